package terraform

import (
	"context"
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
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
	for _, file := range c.moduleVarFiles() {
		dir, base := filepath.Split(file)
		values, _ := config.ReadSettings(os.DirFS(dir), base) // the tool reports an unreadable file
		for key, value := range values {
			if name, _, _ := strings.Cut(key, "."); sensitive[name] {
				hidden.Add(value)
			}
		}
	}
	for name, value := range c.extra.assignments() {
		if sensitive[name] {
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

// moduleVarFiles returns the absolute paths of the var files that the module, Terragrunt and the Unit provide. Some may not exist.
func (c *cli) moduleVarFiles() (files []string) {
	for _, file := range slices.Concat(config.AutoVarFiles(os.DirFS(c.dir), "."), c.extra.varFiles()) {
		files = lists.AppendNew(files, platform.Absolute(c.dir, file))
	}
	for _, file := range c.spec.Terraform.VarFiles {
		files = lists.AppendNew(files, platform.Absolute(c.sourceDir, file))
	}
	return files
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
