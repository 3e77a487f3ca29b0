package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/schemas"
)

// pagesOf returns the manual's pages, without generated ones and the specification.
func pagesOf(t *testing.T) map[string]string {
	t.Helper()
	pages := map[string]string{}
	err := filepath.WalkDir("../../..", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (strings.HasPrefix(entry.Name(), ".") && entry.Name() != ".." || slices.Contains([]string{"spec", "cli", "node_modules", "internal", "test"}, entry.Name())) && path != "../../..":
			return fs.SkipDir
		case filepath.Ext(path) != ".md":
			return nil
		}
		data, err := os.ReadFile(path)
		pages[strings.TrimPrefix(path, "../../../")] = string(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}

var (
	fence = regexp.MustCompile("(?ms)^```([a-z]*)\n(.*?)^```$")
	// yamlBlock matches a YAML block and the annotation above it.
	yamlBlock = regexp.MustCompile("(?ms)(?:^<!-- (part of|held by) ([^>]+) -->\n)?^```yaml\n(.*?)^```$")
	inline    = regexp.MustCompile("`(gitopsctr [^`]+)`")
	// isCall leaves out names of people, and completion, which the parser adds only when it runs.
	isCall = regexp.MustCompile(`^(-|[a-z-]+( |$))`)
)

// Every command line in the manual parses.
func TestPagesCallCommandsThatExist(t *testing.T) {
	t.Parallel()
	checked := 0
	for name, page := range pagesOf(t) {
		var calls []string
		for _, m := range fence.FindAllStringSubmatch(page, -1) {
			if m[1] == "sh" || m[1] == "console" {
				for line := range strings.Lines(strings.ReplaceAll(m[2], "\\\n", " ")) {
					if _, call, found := strings.Cut(strings.TrimSpace(" "+line), "gitopsctr "); found && !strings.Contains(line, "go install") && !strings.HasPrefix(line, "#") {
						calls = append(calls, call)
					}
				}
			}
		}
		for _, m := range inline.FindAllStringSubmatch(fence.ReplaceAllString(page, ""), -1) {
			calls = append(calls, strings.TrimPrefix(strings.Join(strings.Fields(m[1]), " "), "gitopsctr "))
		}
		for _, call := range calls {
			if !isCall.MatchString(call) {
				continue
			}
			checked++
			if err := callable(call); err != nil {
				t.Errorf("%s: gitopsctr %s: %v", name, call, err)
			}
		}
	}
	if checked == 0 {
		t.Error("found no command line in the manual")
	}
}

// callable parses a command line without running it.
func callable(call string) error {
	root := rootCommand()
	root.InitDefaultCompletionCmd()
	args := words(call)
	c, rest, err := root.Find(args)
	if err != nil {
		return err
	}
	if c == root && len(rest) > 0 && !strings.HasPrefix(rest[0], "-") {
		return fmt.Errorf("there is no command %q", rest[0])
	}
	if err := c.ParseFlags(rest); err != nil && !errors.Is(err, pflag.ErrHelp) {
		return err
	}
	if c.HasAvailableSubCommands() && len(c.Flags().Args()) > 0 {
		return fmt.Errorf("%s has no subcommand %q", c.CommandPath(), c.Flags().Args()[0])
	}
	if help, _ := c.Flags().GetBool("help"); help || !strings.Contains(call, " ") && c.Args != nil && len(rest) == 0 {
		return nil // it is only named
	}
	return c.ValidateArgs(c.Flags().Args())
}

// words splits a command line as a shell does, up to the end of the command.
func words(line string) []string {
	var out []string
	var word strings.Builder
	quote, open := rune(0), false
	for _, r := range line {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '\'' || r == '"'):
			quote, open = r, true
		case quote == 0 && (r == ' ' || r == '\n'):
			if open || word.Len() > 0 {
				out = append(out, word.String())
			}
			word.Reset()
			open = false
		case quote == 0 && (r == '#' && word.Len() == 0 || r == '|' || r == '>' || r == ';' || r == '&' || r == ')'):
			if word.Len() > 0 {
				out = append(out, word.String())
			}
			return out
		default:
			word.WriteRune(r)
		}
	}
	if open || word.Len() > 0 {
		out = append(out, word.String())
	}
	return out
}

// Every document, fragment ("part of KIND.field") and Action step in the manual is valid.
func TestPagesShowDocumentsThatAreRight(t *testing.T) {
	t.Parallel()
	placeholders := strings.NewReplacer("sha256:…", "sha256:"+strings.Repeat("0", 64), "PREVIEW", "pr-123")
	checked := 0
	for name, page := range pagesOf(t) {
		for _, m := range yamlBlock.FindAllStringSubmatch(page, -1) {
			for text := range strings.SplitSeq("\n"+placeholders.Replace(m[3]), "\n---\n") {
				checked++
				if err := rightYAML(text, m[1], m[2]); err != nil {
					t.Errorf("%s: %v in:\n%s", name, err, text)
				}
			}
		}
	}
	if checked == 0 {
		t.Error("found no YAML block in the manual")
	}
}

// rightYAML checks a block; how and what are "part of" and a place in a document, or "held by" and the test that tries it.
func rightYAML(text, how, what string) error {
	var value any
	if err := yaml.Unmarshal([]byte(text), &value); err != nil {
		return err
	}
	if err := knownInputs(value); err != nil {
		return err
	}
	m, _ := value.(map[string]any)
	api, _ := m["apiVersion"].(string)
	_, whole := m["metadata"]
	switch {
	case how == "held by":
		return nil
	case how == "part of":
		return fits(value, what)
	case !whole || !strings.Contains(api, "gitopsctr.io"):
		if _, list := value.([]any); list || m["jobs"] != nil || m["repos"] != nil || api != "" && !strings.Contains(api, "gitopsctr.io") {
			return nil // a workflow, its steps, or another program's file
		}
		return errors.New("this is no whole document: write above it what it is a part of, as <!-- part of Terraform.spec -->")
	}
	n, err := document.Decode("page.yaml", []byte(text))
	if err != nil {
		return err
	}
	profile := resource.Authored
	if kind := n.Get("kind").Str(); kind == "Project" || kind == "Environment" {
		profile = resource.NoProfile
	} else if kind == "Receipt" || n.Get("metadata").Has("uid") {
		return nil // generated documents are shown as excerpts
	}
	return resource.CheckSchema("page.yaml", n, profile)
}

// fits validates a value at a document path, such as "OciImages.spec.build".
func fits(value any, place string) error {
	fields := strings.Split(place, ".")
	for _, field := range slices.Backward(fields[1:]) {
		value = map[string]any{field: value}
	}
	kind, profile, _ := strings.Cut(fields[0], "/")
	name, ok := explainedKinds()[kind]
	if !ok {
		return fmt.Errorf("there is no kind %q", kind)
	}
	if profile != "" {
		name = strings.TrimSuffix(name, "authored") + profile
	}
	violations, err := schemas.Validate(name, value)
	for _, v := range violations {
		if !strings.HasPrefix(v.Message, "missing field") { // the rest of the document is not shown
			err = errors.Join(err, fmt.Errorf("%s: %s", v.Pointer, v.Message))
		}
	}
	return err
}

// knownInputs looks for steps that use the Action, and for inputs that it does not have.
func knownInputs(value any) error {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			if err := knownInputs(item); err != nil {
				return err
			}
		}
	case map[string]any:
		uses, _ := v["uses"].(string)
		with, _ := v["with"].(map[string]any)
		for input := range with {
			if params.Named(input).Text == "" && strings.HasPrefix(uses, "gitopsctr/") {
				return fmt.Errorf("the Action has no input %q", input)
			}
		}
		for _, item := range v {
			if err := knownInputs(item); err != nil {
				return err
			}
		}
	}
	return nil
}
