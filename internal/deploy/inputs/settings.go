package inputs

import (
	"context"
	"path"
	"slices"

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

// OwnSettings returns the setting files of a Unit that none of its counterparts names, with their link targets. It returns none if the
// Unit's revision cannot be read.
func (c *Comparer) OwnSettings(ctx context.Context, u Unit, counterparts ...Unit) Settings {
	if len(c.namedBy(u)) == 0 {
		return nil
	}
	tree, err := c.analyzer.Index(ctx, u.Source.Revision)
	if err != nil {
		return nil
	}
	own := c.settingFiles(u, tree)
	for _, other := range counterparts {
		for file := range c.settingFiles(other, tree) {
			delete(own, file)
		}
	}
	return own
}

// Settings is a set of var, backend and values files.
type Settings map[string]bool

// Cover reports whether all of some files are in the set.
func (s Settings) Cover(files []string) bool {
	return !slices.ContainsFunc(files, func(file string) bool { return !s[file] })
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
	for _, name := range u.analyze(c.drivers, nil).SettingFiles {
		files = append(files, path.Join(u.Source.Path, name))
	}
	return files
}
