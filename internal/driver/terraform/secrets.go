package terraform

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// secrets collects strings to mask. Numbers and booleans are too common to be masked.
type secrets struct{ values []string }

func (s *secrets) add(text string) {
	if text != "" && len(s.values) < maxListed {
		s.values = append(s.values, text)
	}
}

// addValue adds all strings in a decoded JSON value.
func (s *secrets) addValue(value any) { s.addSensitive(value, true) }

// addSensitive adds the strings that a mask of the JSON plan marks.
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
		for key, field := range v {
			if mask == true {
				s.addSensitive(field, true)
			} else {
				s.addSensitive(field, masks[key])
			}
		}
	}
}

// addNode adds all strings in a document.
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

// quoted matches the strings in the HCL or JSON value of a TF_VAR_ variable.
var quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// maskVariables masks the values of sensitive variables before the tool runs. It reads both Terraform's and OpenTofu's files,
// because a program's name does not prove which tool it is.
func (c *cli) maskVariables() {
	sensitive := map[string]bool{}
	for _, tofu := range []bool{false, true} {
		for _, v := range config.ReadModule(os.DirFS(c.dir), ".", tofu).Variables {
			sensitive[v.Name] = sensitive[v.Name] || v.Secret
		}
	}
	var hidden secrets
	for _, file := range slices.Concat(c.extra.varFiles(), c.spec.Terraform.VarFiles) {
		from := c.dir
		if slices.Contains(c.spec.Terraform.VarFiles, file) {
			from = c.sourceDir
		}
		dir, base := filepath.Split(absolute(from, file))
		values, _ := config.ReadSettings(os.DirFS(dir), base) // the tool reports an unreadable file
		for key, value := range values {
			if name, _, _ := strings.Cut(key, "."); sensitive[name] {
				hidden.add(value)
			}
		}
	}
	for _, flag := range c.extra.variables {
		if name, value, _ := strings.Cut(strings.TrimPrefix(flag, "-var="), "="); sensitive[name] {
			hidden.add(value)
		}
	}
	for name, secret := range sensitive {
		if !secret {
			continue
		}
		hidden.addNode(c.spec.Terraform.Variables.Get(name))
		value, _ := driver.Lookup(c.env, "TF_VAR_"+name)
		hidden.add(value)
		for _, text := range quoted.FindAllString(value, -1) {
			var plain string
			if json.Unmarshal([]byte(text), &plain) == nil {
				hidden.add(plain)
			}
		}
	}
	c.options.Mask.Add(hidden.values...)
}

// exposedVariables warns about variables that get a secret from fromOutput or fromSops and are not sensitive. Variables of the job
// also carry settings that are not secret.
func (c *cli) exposedVariables() (warnings []string) {
	for _, entry := range c.spec.SecretEnv {
		name, isVariable := strings.CutPrefix(entry.Name, "TF_VAR_")
		v, declared := c.module.Variable(name)
		if !isVariable || !declared || v.Secret || v.Ephemeral || entry.Value.Variable != "" {
			continue
		}
		if value := c.unit.Secrets[entry.Value].Text(); c.options.Mask.String(value) != value {
			warnings = append(warnings, fmt.Sprintf("The variable %q gets a secret but is not sensitive, so plans and logs show values "+
				"that are computed from it. Set `sensitive = true` in its declaration.", name))
		}
	}
	return warnings
}

// Secrets returns the strings of the sensitive outputs that the source allows a Receipt to record.
func (*Driver) Secrets(source fs.FS, desired, recorded *document.Node) ([]string, error) {
	names, err := optedIn(source, path.Clean(filepath.ToSlash(document.As[spec](desired).Source.Path)))
	if err != nil {
		return nil, err
	}
	var hidden secrets
	for _, name := range names {
		hidden.addNode(document.As[result](recorded).Outputs.Get(name))
	}
	return hidden.values, nil
}

// maskStateSecrets masks the sensitive values in the state. A read error is left to the step that needs the state.
func (c *cli) maskStateSecrets(ctx context.Context) {
	var known secrets
	_ = c.runJSON(ctx, c.jsonStep("show"), func(a *jsonReader) error {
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
	c.options.Mask.Add(known.values...)
}

// readModule collects the sensitive values of a module in the state, and of its children.
func (s *secrets) readModule(a *jsonReader) error {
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
