package desired

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Source provides the files that the Units of a request are pinned to.
type Source struct {
	// Tree is the tree to hash for declarations without their own revision. Explicit documents replace the authored ones in it.
	Tree *source.Index
	// Revision is the commit of Tree, "" for the worktree.
	Revision string
	// Unborn is set for the worktree of a clone that has no commit yet.
	Unborn bool
	// At opens the tree of a revision that a declaration names.
	At func(ctx context.Context, revision string) (*source.Index, error)
	// Hasher caches file hashes over several builds of one run.
	Hasher *source.Hasher
	// Usable reports whether a Unit may keep its source revision when it would otherwise move to another.
	Usable func(ctx context.Context, revision, other string) (bool, error)
	// ExternalInputs returns a Unit's external inputs that differ between a revision and the one it would move to. The state has
	// the files that its runs have read.
	ExternalInputs func(ctx context.Context, state *observed.State, d *Declaration, revision string) ([]string, error)
	// Stays, if set, reports whether a Unit is to keep its input hash and revision although its next source has another hash.
	Stays func(unit string, next *resource.Source) bool
}

// pinRemedy returns the remedy for files that need a commit, in a request that reads the worktree.
func pinRemedy(unborn bool) string {
	if unborn {
		return "commit the documents and their source files first"
	}
	return "give --source-revision, for example HEAD"
}

// pin sets in.source: it computes the input hash and chooses the source revision.
//
// A new revision changes the document and so redeploys the Unit. A Unit with an unchanged input hash therefore keeps its current
// revision, unless its Pinning moves it, that revision is no longer usable, or its external inputs have changed.
func (s *Source) pin(ctx context.Context, in *unitInput, state *observed.State, current *observed.Unit, environment string) error {
	authored := in.doc.Unit.Source()
	if authored == nil {
		return nil
	}
	revision := cmp.Or(in.doc.SourceRevision(), s.Revision)
	if revision == "" {
		return in.errorAt("/spec/source", "the Unit has a source, but no source revision is given to pin it to", pinRemedy(s.Unborn))
	}
	hash, err := s.inputHash(ctx, in)
	if err != nil {
		return cmp.Or(s.removedSource(ctx, in, current, environment), err)
	}
	kind, _ := resource.UnitKindOf(in.doc.Unit.Kind)
	in.source = new(*authored)
	in.source.Revision = revision
	in.source.DriverVersion = int64(kind.DriverVersion)
	in.source.InputHash = hash
	if current == nil || current.Source() == nil || current.Source().Revision == "" {
		return nil
	}
	prior := current.Source()
	if prior.InputHash != hash && s.Stays != nil && s.Stays(in.name, in.source) {
		in.source.InputHash = prior.InputHash
	}
	if prior.InputHash != in.source.InputHash {
		return nil
	}
	switch pinned := authored.Revision != ""; {
	case prior.Revision == revision:
		return nil
	case pinned && in.doc.Pinning == MoveAlways:
		in.refreshed = reason.RevisionRefreshed.List()
		return nil
	case pinned && in.doc.Pinning == MoveIfRehashed:
		in.source.Revision = prior.Revision
		return nil
	}
	usable, err := s.Usable(ctx, prior.Revision, revision)
	if err != nil {
		return fmt.Errorf("Unit %s: is its source revision %s still in the history: %w", in.name, prior.Revision, err)
	}
	if usable {
		return s.keepRevision(ctx, in, state, prior.Revision)
	}
	// The Project's policy for lost revisions does not cover a commit that a Stack or a promotion chose.
	in.revisionLost = in.doc.SourceRevision() == ""
	in.refreshed = reason.RevisionRefreshed.List()
	return nil
}

// keepRevision keeps the pinned revision unless external inputs, such as local modules above source.path, have changed. The input hash
// does not cover them, so only a new revision redeploys the Unit.
func (s *Source) keepRevision(ctx context.Context, in *unitInput, state *observed.State, revision string) error {
	var err error
	if in.modules, err = s.ExternalInputs(ctx, state, in.doc, revision); err != nil {
		return fmt.Errorf("Unit %s: compare its external inputs with revision %s: %w", in.name, revision, err)
	}
	if len(in.modules) == 0 {
		in.source.Revision = revision
	}
	return nil
}

// inputHash hashes the normalized spec and the input files. It is empty without a source.
func (s *Source) inputHash(ctx context.Context, in *unitInput) (string, error) {
	authored := in.doc.Unit.Source()
	if authored == nil || in.hash != "" {
		return in.hash, nil
	}
	tree, err := s.treeOf(ctx, in.doc)
	if err != nil {
		return "", fmt.Errorf("Unit %s: %w", in.name, err)
	}
	normal, err := in.doc.hashed().Normal(expression.Normal)
	if err != nil {
		return "", in.locate(err)
	}
	selected, err := tree.Select(authored)
	if err != nil {
		return "", in.sourceError(err)
	}
	files, err := s.Hasher.Hash(ctx, tree, selected)
	if err != nil {
		return "", in.sourceError(err)
	}
	kind, _ := resource.UnitKindOf(in.doc.Unit.Kind)
	in.hash = resource.InputHash(kind, normal, files)
	return in.hash, nil
}

// treeOf returns the tree of a declaration's own revision, or else the run's.
func (s *Source) treeOf(ctx context.Context, d *Declaration) (*source.Index, error) {
	switch authored := d.Unit.Source(); {
	case d.Promoted != nil && d.Promoted.Tree != nil:
		return d.Promoted.Tree, nil
	case authored.Revision == "":
		return s.Tree, nil
	}
	return s.At(ctx, d.SourceRevision())
}

// hashAll hashes the inputs of all documents concurrently.
func (s *Source) hashAll(ctx context.Context, inputs []*unitInput) {
	parallel.Each(len(inputs), func(i int) {
		in := inputs[i]
		if in.doc.Unit != nil && (s.Revision != "" || in.doc.SourceRevision() != "") {
			_, _ = s.inputHash(ctx, in) // pin reports the error
		}
	})
}

// sourceError adds the Unit to an error about its source files, with the position in its document if the error names a field.
func (in *unitInput) sourceError(err error) error {
	if e, ok := errors.AsType[*source.InputError](err); ok {
		return in.errorAt("/spec"+e.Pointer(), e.Error(), "")
	}
	return fmt.Errorf("Unit %s: %w", in.name, err)
}

// removedSource returns the error for a Unit that keeps the source.path of its desired document although that directory is gone, or
// else nil. Removing its directory is how Terraform users retire a root, so the remedy is not to correct the path.
func (s *Source) removedSource(ctx context.Context, in *unitInput, current *observed.Unit, environment string) error {
	authored := in.doc.Unit.Source()
	if current == nil || current.Source() == nil || current.Source().Path != authored.Path {
		return nil
	}
	tree, err := s.treeOf(ctx, in.doc)
	if err != nil {
		return nil //nolint:nilerr // the caller has that error
	}
	if _, err := tree.Select(&resource.Source{Path: authored.Path}); !errors.Is(err, source.ErrMissing) {
		return nil
	}
	return in.errorAt("/spec/source/path", fmt.Sprintf("%q does not exist in the source revision any more", authored.Path),
		"if it has moved, correct the path; "+retirement(current, environment))
}

// retirement returns the steps that delete a desired Unit.
func retirement(u *observed.Unit, environment string) string {
	const retire, orRun = "to retire the Unit and destroy its resources, ", " and then use the operation delete, or run: "
	deletion := remedy.Remedy{Operation: remedy.Delete}.About(environment, u.Name, u.Metadata.UID)
	if owner := u.Metadata.Owner; owner != nil {
		deletion.Kind, deletion.Name, deletion.UID = "stack", owner.Name, owner.UID
		return retire + "remove it from its StackTemplate, or remove the document of the Stack" + orRun + deletion.Command()
	}
	if u.Metadata.Partition() != "" {
		return retire + "remove its document too"
	}
	return retire + "remove its document too" + orRun + deletion.Command()
}
