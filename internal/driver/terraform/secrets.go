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
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// quoted matches the strings in the HCL or JSON value of a TF_VAR_ variable. Its second group is the separator after a key.
var quoted = regexp.MustCompile(`("(?:[^"\\]|\\.)*")(\s*[:=])?`)

// maskVariables registers the values of the module's sensitive variables for redaction, before the tool runs. It looks in the var
// files, Terragrunt's -var flags, terraform.variables and the TF_VAR_ variables. It reads the declarations both as Terraform and as
// OpenTofu would, because the name of a program does not prove which of the two it is.
func (c *cli) maskVariables() {
	sensitive := map[string]bool{}
	for _, tofu := range []bool{false, true} {
		for _, v := range config.ReadModule(os.DirFS(c.dir), ".", tofu).Variables {
			sensitive[v.Name] = sensitive[v.Name] || v.Secret
		}
	}
	var hidden plans.Secrets
	for _, file := range slices.Concat(c.extra.varFiles(), c.spec.Terraform.VarFiles) {
		from := c.dir
		if slices.Contains(c.spec.Terraform.VarFiles, file) {
			from = c.sourceDir
		}
		dir, base := filepath.Split(platform.Absolute(from, file))
		values, _ := config.ReadSettings(os.DirFS(dir), base) // the tool reports an unreadable file
		for key, value := range values {
			if name, _, _ := strings.Cut(key, "."); sensitive[name] {
				hidden.Add(value)
			}
		}
	}
	for _, flag := range c.extra.variables {
		if name, value, _ := strings.Cut(strings.TrimPrefix(flag, "-var="), "="); sensitive[name] {
			hidden.Add(value)
		}
	}
	for name, secret := range sensitive {
		if !secret {
			continue
		}
		hidden.AddNode(c.spec.Terraform.Variables.Get(name))
		value, _ := driver.Lookup(c.env, "TF_VAR_"+name)
		hidden.Add(value)
		addQuotedStrings(&hidden, value)
	}
	c.options.Mask.Add(hidden.Values...)
}

// addQuotedStrings adds each string inside a value such as ["a", "b"], because the tool prints the elements separately.
func addQuotedStrings(hidden *plans.Secrets, value string) {
	for _, match := range quoted.FindAllStringSubmatch(value, -1) {
		var plain string
		switch {
		case json.Unmarshal([]byte(match[1]), &plain) != nil:
		case match[2] != "":
			hidden.AddKey(plain)
		default:
			hidden.Add(plain)
		}
	}
}

// exposedVariables returns a warning for each variable that gets a secret but is not sensitive. The warning must come while the run has
// the secret, because a later plan that removes it cannot redact its old value.
func (c *cli) exposedVariables() (warnings []string) {
	env := c.unit.Env.Apply(c.options.Env) // c.env also has the inputs of Terragrunt
	for _, v := range c.module.Variables {
		name := "TF_VAR_" + v.Name
		value, _ := driver.Lookup(env, name)
		isRedacted := c.options.Mask.String(value) != value
		if isRedacted && !v.Secret && !v.Ephemeral && c.carriesSecret(name) {
			warnings = append(warnings, fmt.Sprintf("The variable %q gets a secret but is not sensitive, so plans show values that are "+
				"computed from it, and its old value once it is removed. Set `sensitive = true` in its declaration.", v.Name))
		}
	}
	return warnings
}

// carriesSecret reports whether an environment variable of the tool is meant for a secret. The job's variables also carry settings, so
// they count only if a name suggests it.
func (c *cli) carriesSecret(name string) bool {
	for _, entry := range c.spec.SecretEnv {
		fromJob := entry.Value.Variable
		if entry.Name == name && (fromJob == "" || driver.SuggestsSecret(fromJob)) {
			return true
		}
	}
	return driver.SuggestsSecret(name)
}

// Secrets implements driver.SecretLister. A Receipt can contain sensitive outputs if the source allows that (see optIn). Secrets
// returns their strings from the recorded result, so that they can be redacted.
func (*Driver) Secrets(source fs.FS, desired, recorded *document.Node) ([]string, error) {
	names, err := optedIn(source, path.Clean(filepath.ToSlash(document.As[spec](desired).Source.Path)))
	if err != nil {
		return nil, err
	}
	var hidden plans.Secrets
	for _, name := range names {
		hidden.AddNode(document.As[result](recorded).Outputs.Get(name))
	}
	return hidden.Values, nil
}

// maskStateSecrets masks the sensitive values in the state. A read error is left to the step that needs the state.
func (c *cli) maskStateSecrets(ctx context.Context) {
	var known plans.Marked
	_ = c.runJSON(ctx, c.jsonStep("show"), func(stream *jsonstream.Reader) error {
		return stream.Object("the state", func(key string) error {
			if key != "values" {
				return stream.Skip(key, nil)
			}
			return known.ReadState(stream)
		})
	})
	known.Register(c.options.Mask)
}
