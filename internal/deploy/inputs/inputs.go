// Package inputs compares the input files of a Unit between commits. The inputs are the files that its source selects, the
// external inputs that its driver finds, such as local modules, and the targets of its links. Its foreign settings, such as the var file of
// another environment, are none. These files identify a version of the Unit for all operations (docs/spec/releases.md).
//
// It knows nothing about the state of environments: callers name the commits.
package inputs

import (
	"context"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Unit is the part of a Unit that determines its input files. Its spec, which may be authored or desired, must have a source.
type Unit struct {
	Environment, Kind string
	Spec              *document.Node
	Source            *resource.Source
}

// OfSpec returns the inputs that a spec defines.
func OfSpec(environment, kind string, spec *document.Node) Unit {
	return Unit{Environment: environment, Kind: kind, Spec: spec, Source: document.As[*resource.Source](spec.Get("source"))}
}

// OfAuthored returns the inputs of an authored Unit.
func OfAuthored(environment string, u *resource.AuthoredUnit) Unit {
	return OfSpec(environment, u.Kind, u.Spec)
}

// OfDesired returns the inputs of a desired Unit.
func OfDesired(environment string, u *resource.Unit) Unit { return OfSpec(environment, u.Kind, u.Spec) }

// At returns the Unit with another revision in its source.
func (u Unit) At(revision string) Unit {
	u.Source = new(*u.Source)
	u.Source.Revision = revision
	return u
}

// A Comparer compares the inputs of Units between commits. It caches the differences of each pair of commits, and is not
// safe for concurrent use.
type Comparer struct {
	store    *gitstate.Store
	analyzer *ownership.Analyzer
	drivers  driver.Registry
	// documents are the files and directories of the documents that are ignored.
	documents []string
	// named returns the setting files that the Units of all environments name. It is nil if foreign settings count.
	named func() namedSettings
	// checkout is the tree that named reads, unless the caller has chosen others.
	checkout *authored.Tree
	// home is the directory of the Project document.
	home          string
	namedByCommit map[string]namedSettings
	differences   map[[2]string][]string // by the two commits
	searched      map[string]bool        // the commits that LastChange has passed
}

// NewComparer returns a Comparer for a repository. The documents of its checkout say which files are foreign settings.
func NewComparer(r *environment.Repository, analyzer *ownership.Analyzer, drivers driver.Registry) *Comparer {
	c := &Comparer{store: r.Store, analyzer: analyzer, drivers: drivers, checkout: r.Work, home: r.Work.Home(),
		namedByCommit: map[string]namedSettings{}, differences: map[[2]string][]string{}, searched: map[string]bool{}}
	c.named = sync.OnceValue(func() namedSettings { return c.readSettings(r.Work) })
	return c
}

// WithoutDocuments returns a Comparer that ignores the documents of a Project, which a Unit at the root of the repository would
// otherwise have among its inputs. tree supplies the names of the environments.
func (c *Comparer) WithoutDocuments(p environment.Project, tree *authored.Tree) (*Comparer, error) {
	names, err := environment.Names(tree, p)
	if err != nil {
		return nil, err
	}
	without := new(*c)
	without.differences, without.searched = map[[2]string][]string{}, map[string]bool{}
	without.documents = []string{p.File}
	for _, name := range names {
		without.documents = slices.Concat(without.documents, authored.Collections(p.EnvironmentsPath, name),
			authored.TemplatesOf(p.EnvironmentsPath, name, p.StackTemplatesPath),
			resource.Representations(path.Join(p.EnvironmentsPath, name, "environment")))
	}
	return without, nil
}

// Changed returns the files that differ between two commits and are inputs of a Unit at either of them, sorted.
func (c *Comparer) Changed(ctx context.Context, u Unit, from, to string) ([]string, error) {
	different, err := c.different(ctx, from, to)
	if err != nil || len(different) == 0 {
		return nil, err
	}
	before, err := c.analyzer.Index(ctx, from)
	if err != nil {
		return nil, err
	}
	after, err := c.analyzer.Index(ctx, to)
	if err != nil {
		return nil, err
	}
	selected := selection{}
	for _, tree := range []*source.Index{before, after} {
		selected.addSource(tree, u.Source)
		for _, part := range c.External(u, tree) {
			if ownership.Differs(part, before, after) {
				selected.addPart(tree, part)
			}
		}
	}
	changed := slices.DeleteFunc(slices.Clone(different), func(file string) bool { return !selected.covers(file) })
	return slices.DeleteFunc(changed, func(file string) bool {
		return c.isSetting(ctx, u, file, from, to) && !c.uses(u, before, file) && !c.uses(u, after, file)
	}), nil
}

// Same reports whether the inputs of a Unit are known to be equal at two commits. It returns false if a commit cannot be read.
func (c *Comparer) Same(ctx context.Context, u Unit, from, to string) bool {
	changed, err := c.Changed(ctx, u, from, to)
	return err == nil && len(changed) == 0
}

// NotRun returns the input files that u shares with a deployed Unit and that the deployed Unit has not run yet, sorted.
// These are the shared files that differ between the deployed Unit's source revision and revision.
func (c *Comparer) NotRun(ctx context.Context, u Unit, revision string, deployed Unit) ([]string, error) {
	ours, err := c.Changed(ctx, u, deployed.Source.Revision, revision)
	if err != nil || len(ours) == 0 {
		return nil, err
	}
	theirs, err := c.Changed(ctx, deployed, deployed.Source.Revision, revision)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(ours, func(file string) bool {
		_, shared := slices.BinarySearch(theirs, file)
		return !shared
	}), nil
}

// External returns the inputs of a Unit in a tree that its input hash does not cover.
func (c *Comparer) External(u Unit, tree *source.Index) []driver.Part {
	return external(c.drivers, u, tree)
}

func external(drivers driver.Registry, u Unit, tree *source.Index) []driver.Part {
	subject := driver.Subject{Environment: u.Environment, Run: u.Environment, Spec: u.Spec, Tree: tree.FileSystem()}
	return append(drivers.Analyze(u.Kind, subject).ExternalInputs(), ownership.LinkTargets(tree, u.Source)...)
}

// Exist reports whether a commit can be read and has all inputs that a source names.
func (c *Comparer) Exist(ctx context.Context, src *resource.Source, revision string) bool {
	tree, err := c.analyzer.Index(ctx, revision)
	if err != nil {
		return false
	}
	_, err = tree.Select(src)
	return err == nil
}

// different returns the files that differ between two commits and are not ignored, sorted.
func (c *Comparer) different(ctx context.Context, from, to string) ([]string, error) {
	key := [2]string{from, to}
	if files, known := c.differences[key]; known || from == to {
		return files, nil
	}
	before, err := c.store.SourceSnapshot(ctx, from)
	if err != nil {
		return nil, err
	}
	after, err := c.store.SourceSnapshot(ctx, to)
	if err != nil {
		return nil, err
	}
	var files []string
	for _, d := range after.Since(before) {
		if !c.ignores(d.Path) {
			files = append(files, d.Path)
		}
	}
	slices.Sort(files)
	c.differences[key] = files
	return files, nil
}

func (c *Comparer) ignores(file string) bool {
	return slices.ContainsFunc(c.documents, func(own string) bool {
		return file == own || (strings.HasPrefix(file, own+"/") && authored.IsDocument(file))
	})
}

// A selection is a set of files and directories.
type selection map[string]bool

func (s selection) addSource(tree *source.Index, src *resource.Source) {
	files, err := tree.Select(src)
	if err != nil { // an input is missing there, so any file may be one
		s[path.Clean(src.Path)] = true
	}
	for _, f := range files {
		s[f.File.Path] = true
	}
}

func (s selection) addPart(tree *source.Index, part driver.Part) {
	s[part.Path] = true
	if target, found := tree.Real(part.Path); found {
		s[target] = true
	}
	for _, target := range tree.LinkTargets(part.Path) {
		s[target] = true
	}
}

// covers reports whether the set has a file or one of its directories.
func (s selection) covers(file string) bool {
	for !s[file] && file != "." {
		file = path.Dir(file)
	}
	return s[file]
}
