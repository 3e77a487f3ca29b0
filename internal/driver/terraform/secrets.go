package terraform

import (
	"context"
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// secrets gathers texts that are to be hidden; values that are no text (numbers, booleans) could not be told from others.
type secrets struct{ values []string }

func (s *secrets) add(text string) {
	if text != "" && len(s.values) < maxListed {
		s.values = append(s.values, text)
	}
}

// addValue adds all texts in a decoded JSON value.
func (s *secrets) addValue(value any) { s.addSensitive(value, true) }

// addSensitive adds the texts that a mask of the structured plan marks.
func (s *secrets) addSensitive(value, mask any) {
	if marked, ok := mask.(bool); mask == nil || ok && !marked {
		return
	}
	switch v := value.(type) {
	case string:
		if mask == true {
			s.add(v)
		}
	case []any:
		masks, _ := mask.([]any)
		for i, item := range v {
			switch {
			case mask == true:
				s.addSensitive(item, true)
			case i < len(masks):
				s.addSensitive(item, masks[i])
			}
		}
	case map[string]any:
		masks, _ := mask.(map[string]any)
		for key, member := range v {
			if mask == true {
				s.addSensitive(member, true)
			} else {
				s.addSensitive(member, masks[key])
			}
		}
	}
}

// addNode adds all texts in a document.
func (s *secrets) addNode(n *document.Node) {
	if n == nil {
		return
	}
	if n.Kind == document.String {
		s.add(n.Text)
	}
	for _, item := range n.Items() {
		s.addNode(item)
	}
	for _, f := range n.Fields() {
		s.addNode(f.Value)
	}
}

// quoted are the texts in the HCL or JSON of a variable that is given by the environment.
var quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// hideVariables hides the values of the variables that the root module calls sensitive, before the tool says a word: those of the Unit, and
// those of the environment (TF_VAR_name). It counts whether Terraform's files say so or OpenTofu's: a tool's name does not tell which it is.
func (s *session) hideVariables() {
	sensitive := map[string]bool{}
	for _, tofu := range []bool{false, true} {
		for _, v := range s.driver.modules.Module(workingDirectory{os.DirFS(s.dir)}, ".", tofu).Variables {
			sensitive[v.Name] = sensitive[v.Name] || v.Secret
		}
	}
	var hidden secrets
	for _, file := range s.spec.VarFiles {
		data, _ := os.ReadFile(filepath.Join(s.dir, file)) // the tool reports an unreadable file
		values, _ := config.ReadSettings(file, data)
		for key, value := range values {
			if name, _, _ := strings.Cut(key, "."); sensitive[name] {
				hidden.add(value)
			}
		}
	}
	for name, secret := range sensitive {
		if !secret {
			continue
		}
		hidden.addNode(s.spec.Variables.Get(name))
		value, _ := driver.Lookup(s.env, "TF_VAR_"+name)
		hidden.add(value)
		for _, text := range quoted.FindAllString(value, -1) {
			var plain string
			if json.Unmarshal([]byte(text), &plain) == nil {
				hidden.add(plain)
			}
		}
	}
	s.driver.options.Mask.Add(hidden.values...)
}

// A workingDirectory is a checkout as a tree whose files may change.
type workingDirectory struct{ fs.FS }

func (w workingDirectory) ReadFile(name string) ([]byte, error)       { return fs.ReadFile(w.FS, name) }
func (w workingDirectory) ReadDir(name string) ([]fs.DirEntry, error) { return fs.ReadDir(w.FS, name) }
func (workingDirectory) ID(string) string                             { return "" }

// Secrets returns the texts in a Receipt's result that stay secret although they are recorded: those of sensitive outputs
// that the source allows to be observed.
func (*Driver) Secrets(source fs.FS, spec, result *document.Node) ([]string, error) {
	names, err := optedIn(source, path.Clean(filepath.ToSlash(spec.Path("source", "path").Str())))
	if err != nil {
		return nil, err
	}
	var hidden secrets
	for _, name := range names {
		hidden.addNode(result.Path("outputs", name))
	}
	return hidden.values, nil
}

// learnState hides the values that the state calls sensitive. Where the state cannot be read there is nothing to learn, and the
// step that needs it will say why.
func (s *session) learnState(ctx context.Context) {
	var known secrets
	_ = s.ask(ctx, step{name: "show", args: append([]string{"-no-color", "-json"}, s.variableFlags("show")...)}, func(a *answer) error {
		return a.object("the state", func(key string) error {
			if key != "values" {
				return a.skip(key, nil)
			}
			return a.object(key, func(key string) error {
				if key != "root_module" {
					return a.skip(key, nil)
				}
				return known.readModule(a)
			})
		})
	})
	s.driver.options.Mask.Add(known.values...)
}

// readModule learns from the resources of a module of the state, and of those below it.
func (s *secrets) readModule(a *answer) error {
	return a.object("a module", func(key string) error {
		switch key {
		case "resources":
			return a.array(key, func() error {
				a.allow("a resource")
				var r struct {
					Values    any `json:"values"`
					Sensitive any `json:"sensitive_values"`
				}
				err := a.Decode(&r)
				s.addSensitive(r.Values, r.Sensitive)
				return err
			})
		case "child_modules":
			return a.array(key, func() error { return s.readModule(a) })
		}
		return a.skip(key, nil)
	})
}
