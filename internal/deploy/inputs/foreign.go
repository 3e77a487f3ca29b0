package inputs

import (
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// WithoutForeignSettings returns a Comparer that ignores a Unit's foreign settings: the var, backend and values files that only other Units
// of its kind and source directory use. For example, dev.tfvars is in the input hash of production's Unit, which never reads it
// (docs/spec/review-rules.md, "Foreign settings").
//
// The other Units are those of all environments in the given trees, which are read on first use. A nil tree has none.
func (c *Comparer) WithoutForeignSettings(trees ...*authored.Tree) *Comparer {
	without := *c
	without.named = sync.OnceValue(func() namedSettings { return c.readSettings(trees) })
	return &without
}

// WithForeignSettings returns a Comparer that counts foreign settings, as the input hash does.
func (c *Comparer) WithForeignSettings() *Comparer {
	with := *c
	with.named = nil
	return &with
}

// namedSettings is a set of setting files, each with the kind and source directory of a Unit that names it.
type namedSettings map[namedSetting]bool

type namedSetting struct{ kind, dir, file string }

func settingOf(u Unit, file string) namedSetting {
	return namedSetting{kind: u.Kind, dir: path.Clean(u.Source.Path), file: file}
}

func (c *Comparer) readSettings(trees []*authored.Tree) namedSettings {
	named := namedSettings{}
	for _, tree := range trees {
		for _, u := range authoredUnits(tree) {
			for _, file := range c.namedBy(u) {
				named[settingOf(u, file)] = true
			}
		}
	}
	return named
}

// withoutForeign removes the files that are foreign settings of a Unit in both trees, if the Comparer ignores those.
func (c *Comparer) withoutForeign(files []string, u Unit, before, after *source.Index) []string {
	if c.named == nil {
		return files
	}
	return slices.DeleteFunc(files, func(file string) bool {
		return c.named()[settingOf(u, file)] && !c.uses(u, before, file) && !c.uses(u, after, file)
	})
}

// uses reports whether a Unit has a file as input for another reason than the directory that it is in.
func (c *Comparer) uses(u Unit, tree *source.Index, file string) bool {
	if c.settingFiles(u, tree)[file] || mentions(u, file) {
		return true
	}
	used := selection{}
	for _, part := range c.External(u, tree) {
		used.addPart(tree, part)
	}
	for _, target := range tree.LinkTargets(u.Source.Path) { // terraform.tfvars may be a link to dev.tfvars
		used[target] = true
	}
	subject := driver.Subject{Environment: u.Environment, Run: u.Environment, Spec: u.Spec, Tree: tree.FileSystem()}
	for _, read := range c.drivers.Analyze(u.Kind, subject).Files().Reads {
		for _, match := range read.Matches(subject.Tree) {
			used[match] = true
		}
	}
	return used.covers(file)
}

// mentions reports whether a word in a Unit's spec is the path of a file, as in a prepare command or in -var-file=dev.tfvars.
func mentions(u Unit, file string) bool {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\n\"'=;<>|&()", r) }
	words := strings.FieldsFunc(strings.Join(u.Spec.Texts(), " "), isSeparator)
	return slices.ContainsFunc(words, func(word string) bool { return word == file || path.Join(u.Source.Path, word) == file })
}
