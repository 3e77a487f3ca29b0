package inputs

import (
	"context"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// WithoutOwnSettings returns files without the var, backend and values files that only one of two Units names. Such a file, like
// prod.tfvars, belongs to that Unit even if it lies in a directory that both have as input. Links are followed at revision.
func (c *Comparer) WithoutOwnSettings(ctx context.Context, files []string, a, b Unit, revision string) ([]string, error) {
	if len(files) == 0 {
		return nil, nil
	}
	tree, err := c.analyzer.Index(ctx, revision)
	if err != nil {
		return nil, err
	}
	ofA, ofB := c.settingFiles(a, tree), c.settingFiles(b, tree)
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool { return ofA[file] != ofB[file] }), nil
}

// settingFiles returns the paths of a Unit's setting files and of their link targets.
func (c *Comparer) settingFiles(u Unit, tree *source.Index) map[string]bool {
	files := map[string]bool{}
	for _, file := range c.namedBy(u) {
		files[file] = true
		if target, found := tree.Real(file); found {
			files[target] = true
		}
	}
	return files
}

// namedBy returns the paths of the setting files in a Unit's spec.
func (c *Comparer) namedBy(u Unit) (files []string) {
	subject := driver.Subject{Environment: u.Environment, Run: u.Environment, Spec: u.Spec}
	for _, name := range c.drivers.Analyze(u.Kind, subject).SettingFiles {
		files = append(files, path.Join(u.Source.Path, name))
	}
	return files
}
