package terraform

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/fileusage"
)

// AnalyzeFiles finds the files that the module reads.
func (d *Driver) AnalyzeFiles(s driver.Subject) driver.FileUsage {
	dir, exists := s.Tree.Real(path.Clean(s.Spec.Path("source", "path").Str()))
	if !exists {
		return driver.FileUsage{}
	}
	return fileusage.Analyze(s.Tree, dir, d.stringVariables(s, dir))
}

// stringVariables returns the root module's variables, as far as they are strings, in Terraform's order of precedence.
func (d *Driver) stringVariables(s driver.Subject, dir string) map[string]string {
	values := map[string]string{}
	overrides, _ := driver.ResolveOverrides(resource.SettingsOf(s.Spec), d.options.Env, nil) // the runner reports missing secrets
	for _, entry := range overrides.Apply(d.options.Env) {
		if assignment, ok := strings.CutPrefix(entry, "TF_VAR_"); ok {
			name, value, _ := strings.Cut(assignment, "=")
			values[name] = value
		}
	}
	automatic := []string{"terraform.tfvars", "terraform.tfvars.json"}
	entries, _ := s.Tree.ReadDir(dir)
	for _, entry := range entries {
		if strings.HasSuffix(strings.TrimSuffix(entry.Name(), ".json"), ".auto.tfvars") {
			automatic = append(automatic, entry.Name())
		}
	}
	for _, file := range slices.Concat(automatic, s.Spec.Path("terraform", "varFiles").Strs()) {
		maps.Copy(values, fileusage.ReadVarFile(s.Tree, path.Join(dir, file)))
	}
	if variables := s.Spec.Path("terraform", "variables"); !variables.IsNull() {
		for _, f := range variables.Fields() {
			values[f.Key] = fileusage.Unknown
			if f.Value.Kind == document.String {
				values[f.Key] = f.Value.Text
			}
		}
	}
	return values
}
