package inputs

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Unit's foreign settings are the var, backend and values files that only other Units of its kind and source directory use, in any
// environment. For example, dev.tfvars is in the input hash of production's Unit, which never reads it.

// WithSettingsOf returns a Comparer that finds the Project and the other Units only in some trees. It is for a result that must not depend on
// the checkout, such as a promotion that a change gate replays. A nil tree has no Units.
func (c *Comparer) WithSettingsOf(trees ...*authored.Tree) *Comparer {
	with := *c
	with.checkout, with.withDocuments, with.differences = nil, false, map[comparison][]string{}
	with.projects = sync.OnceValue(func() []environment.Project { return projectsOf(trees...) })
	with.named = sync.OnceValue(func() namedSettings { return c.readSettings(trees...) })
	return &with
}

// projectsOf returns the Projects of those trees that have a valid one.
func projectsOf(trees ...*authored.Tree) (projects []environment.Project) {
	for _, tree := range trees {
		if tree == nil {
			continue
		}
		if p, err := environment.LoadProject(tree); err == nil {
			projects = append(projects, p)
		}
	}
	return projects
}

// WithForeignSettings returns a Comparer that counts foreign settings, as the input hash does. It says whether a Unit gets another desired
// document, and not whether that is another version.
func (c *Comparer) WithForeignSettings() *Comparer {
	with := *c
	with.named = nil
	return &with
}

// OnlyForeign reports whether two commits are known to have other foreign settings of a Unit, and the same inputs. It reads neither commit
// unless another Unit has a setting file for that source.
func (c *Comparer) OnlyForeign(ctx context.Context, u Unit, from, to string) bool {
	if from == to || !c.hasForeignSettings(u) {
		return false
	}
	different, err := c.different(ctx, from, to)
	if err != nil || slices.ContainsFunc(different, func(file string) bool { return c.isPlainInput(u, file) }) {
		return false // without indexing the two trees
	}
	return c.Edit(ctx, u, from, to) == IncidentalEdit
}

func (c *Comparer) hasForeignSettings(u Unit) bool {
	if c.named == nil {
		return false
	}
	for setting := range c.named() {
		if setting == settingOf(u, setting.file) && !slices.Contains(c.namedBy(u), setting.file) {
			return true
		}
	}
	return false
}

// namedSettings is a set of setting files, each with the kind and source directory of a Unit that names it.
type namedSettings map[namedSetting]bool

type namedSetting struct{ kind, dir, file string }

func settingOf(u Unit, file string) namedSetting {
	return namedSetting{kind: u.Kind, dir: path.Clean(u.Source.Path), file: file}
}

// A SettingsCache keeps the setting files that each commit names, because finding them expands all Stacks of all environments. The
// Comparers of a run share one. Its zero value is empty, and it is safe for concurrent use.
type SettingsCache struct {
	byCommit sync.Map // from a revision and a Project's directory to a func() namedSettings
}

func (c *Comparer) readSettings(trees ...*authored.Tree) namedSettings {
	named := namedSettings{}
	for _, tree := range trees {
		maps.Copy(named, c.namedIn(tree))
	}
	return named
}

// namedIn returns the setting files that the documents of a tree name. The caller must not modify the result.
func (c *Comparer) namedIn(tree *authored.Tree) namedSettings {
	read := func() namedSettings {
		named := namedSettings{}
		for _, u := range authoredUnits(tree) {
			for _, file := range c.namedBy(u) {
				named[settingOf(u, file)] = true
			}
		}
		return named
	}
	if tree == nil || tree.Revision() == "" {
		return read()
	}
	cached, _ := c.settings.byCommit.LoadOrStore([2]string{tree.Revision(), tree.Home()}, sync.OnceValue(read))
	once, _ := cached.(func() namedSettings)
	return once()
}

// namedAt returns the setting files that the documents of a commit name. A commit that cannot be read has none.
func (c *Comparer) namedAt(ctx context.Context, revision string) namedSettings {
	commit, err := c.store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil
	}
	return c.namedIn(authored.Follow(commit).Of(c.home))
}

// isSetting reports whether any Unit with the kind and source directory of u names a file as a setting. The checkout does not know the
// file of a removed environment, so the two compared commits decide for a file that it lacks.
func (c *Comparer) isSetting(ctx context.Context, u Unit, file, from, to string) bool {
	if c.named == nil {
		return false
	}
	setting := settingOf(u, file)
	if c.named()[setting] {
		return true
	}
	return c.mayBeRemovedSetting(u, file) && (c.namedAt(ctx, from)[setting] || c.namedAt(ctx, to)[setting])
}

// mayBeRemovedSetting reports whether the checkout lacks a file of a source that has setting files. Only then is it worth reading all
// documents of another commit.
func (c *Comparer) mayBeRemovedSetting(u Unit, file string) bool {
	if c.checkout == nil {
		return false
	}
	_, err := c.checkout.Stat(file)
	return err != nil && (len(c.namedBy(u)) > 0 || c.hasForeignSettings(u))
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
	for _, read := range u.analyze(c.drivers, tree.FileSystem()).Files().Reads {
		for _, match := range read.Matches(tree.FileSystem()) {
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
