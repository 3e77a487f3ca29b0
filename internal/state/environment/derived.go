package environment

import (
	"bytes"
	"context"
	"iter"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

// A Unit that a rollback restored must take the new values of its restored producers. Its reference record says which fields those are
// (see package references), but older releases wrote no records. This file derives one by finding the Unit's authored document.

// ExactReferences derives the references of a Unit of the state that a rollback restores. It returns nil unless the Unit's authored
// document is known for certain: a Stack's Unit must be bound to the Stack's current projection, and a direct Unit must have a
// source, whose commit has the document.
func (v *View) ExactReferences(ctx context.Context, restored *observed.State, u *observed.Unit) references.Record {
	certain := u.Source() != nil
	if u.Metadata.Owner != nil {
		certain = stack.IsBound(restored.Roots.StackSpec(u), u.Metadata.Name)
	}
	if !certain {
		return nil
	}
	return v.repository.deriveReferences(ctx, v.State, u, restored.Desired.Revision)
}

// deriveReferences returns the references of a restored Unit that has no record, or nil. It reads only documents that the restored
// desired commit names, so no later edit has an effect. Anything unreadable is skipped, and the Unit then waits.
func (r *Repository) deriveReferences(ctx context.Context, state *observed.State, u *observed.Unit, restored string) references.Record {
	at, err := r.Store.SourceSnapshot(ctx, restored)
	if err != nil {
		return nil
	}
	target, err := observed.Load(observed.Plane{Revision: restored, Tree: at}, observed.Plane{Tree: gitstate.EmptySnapshot()}, nil)
	if err != nil {
		return nil
	}
	names := append([]string{u.Name}, u.Metadata.FormerNames()...)
	i := slices.IndexFunc(names, func(name string) bool { return target.Unit(name) != nil })
	if i < 0 {
		return nil
	}
	renames := references.RenamesIn(state)
	for d := range r.documentsOf(ctx, state.Environment, target, target.Unit(names[i])) {
		d.Spec = resource.LocalizeOutputs(d.Kind, expression.Localize(d.Spec, state.Environment), state.Environment)
		if record := references.Derive(d, u.Unit, renames); record != nil {
			return record
		}
	}
	return nil
}

// documentsOf yields the authored documents that a Unit of a state may have been built from, most likely first.
func (r *Repository) documentsOf(ctx context.Context, environment string, state *observed.State, u *observed.Unit) iter.Seq[*resource.AuthoredUnit] {
	return func(yield func(*resource.AuthoredUnit) bool) {
		if owner := u.Metadata.Owner; owner != nil {
			units := stack.Declared(state.Roots.StackSpec(u).Get("structuralProjection"))
			if i := slices.IndexFunc(units, func(d stack.Unit) bool { return d.Name == u.Metadata.Name }); i >= 0 {
				yield(&resource.AuthoredUnit{Kind: units[i].Kind, Spec: stack.Concrete(owner.Name, units[i], units).Get("spec")})
			}
			return
		}
		for _, revision := range r.authoringCommits(ctx, state, u) {
			commit, err := r.Store.SourceSnapshot(ctx, revision)
			if err != nil {
				continue
			}
			tree := authored.Follow(commit).Of(r.Work.Home())
			for _, file := range filesFor(tree, commit, environment, u.Name) {
				if d := readUnit(tree, file); d != nil && d.Name == u.Name && !yield(d) {
					return
				}
			}
		}
	}
}

// filesFor returns the files that may hold the authored document of a Unit. If its environment's directory has one, that is the
// only result. Otherwise the Unit may have been applied with --file, so all documents outside other environments' Unit
// directories are returned.
func filesFor(tree *authored.Tree, commit *gitstate.Snapshot, environment, unit string) (files []string) {
	p, err := LoadProject(tree)
	if err != nil {
		return nil
	}
	own := authored.UnitsOf(p.EnvironmentsPath, environment)
	for _, file := range resource.Representations(own + "/" + unit) {
		if readUnit(tree, file) != nil {
			return []string{file}
		}
	}
	for _, f := range commit.Files("") {
		dir := path.Dir(f.Path)
		isUnitDirectory := dir == authored.UnitsOf(p.EnvironmentsPath, path.Base(path.Dir(dir)))
		ofOtherEnvironment := isUnitDirectory && dir != own
		if authored.IsDocument(f.Path) && !ofOtherEnvironment {
			files = append(files, f.Path)
		}
	}
	return files
}

// readUnit decodes a file as an authored Unit. It returns nil if the file is unreadable or anything else.
func readUnit(tree *authored.Tree, file string) *resource.AuthoredUnit {
	data, err := tree.ReadFile(file)
	if err != nil || !bytes.Contains(data, []byte(resource.UnitAPI)) {
		return nil
	}
	n, err := document.DecodeAuthored(file, data)
	if err != nil {
		return nil
	}
	u, _ := resource.AuthoredUnitFromNode(file, n) // nil if it is invalid
	return u
}

// maxTrailerSearch limits the desired commits that are searched for applied source commits.
const maxTrailerSearch = 20

// authoringCommits returns the source commits that may have the document of a direct Unit. A Unit with a source has it in its own
// source revision, because any edit of the document changes the input hash and so the revision. For other Units it guesses: the
// commits in the Source-Revision trailers of recent desired commits, the commit of the promotion, and the source revisions of the
// other Units.
func (r *Repository) authoringCommits(ctx context.Context, state *observed.State, u *observed.Unit) (commits []string) {
	if source := u.Source(); source != nil {
		return []string{source.Revision}
	}
	add := func(revision string) {
		if revision != "" && !slices.Contains(commits, revision) {
			commits = append(commits, revision)
		}
	}
	visited := 0
	_ = r.Store.History.Walk(ctx, state.Desired.Revision, func(at *gitstate.Snapshot) (bool, error) { // without history, use the sources below
		add(trailers.Source(at.Message()))
		visited++
		return visited < maxTrailerSearch, nil
	})
	if at, err := r.Store.SourceSnapshot(ctx, state.Desired.Revision); err == nil { // a merged candidate has no trailer
		if last, _ := origin.RecordsAt(at).Last(); last != nil {
			add(last.SpecificationRevision)
		}
	}
	for _, name := range append(u.Producers(), state.Names()...) {
		if other := state.Unit(name); other != nil && other.Source() != nil {
			add(other.Source().Revision)
		}
	}
	return commits
}
