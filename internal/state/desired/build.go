package desired

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Input is everything that a candidate is built from.
type Input struct {
	Project     *resource.Project
	Environment *resource.Environment
	// Declarations are the Units of the request; only they are applied.
	Declarations []Declaration
	// Projection holds the Stacks of the request, or is nil. Their Units are among the declarations.
	Projection *Projection
	// Source is the tree to hash for declarations without their own revision. Explicit documents replace the authored ones in it.
	Source *source.Index
	// SourceRevision is the commit of Source, "" for the worktree.
	SourceRevision string
	// Sources opens the tree of a revision that a declaration names; nil when none does.
	Sources func(ctx context.Context, revision string) (*source.Index, error)
	// Materializer renders payloads; nil renders none.
	Materializer Materializer
	// Proposed is passed on to the Materializer.
	Proposed ProposedPayloads
	// Hasher caches file hashes over several builds of one run.
	Hasher *source.Hasher
	// State is the environment's current state.
	State *observed.State
	// Usable reports whether a Unit may keep its source revision (docs/spec/b-apply-references.md, section 3.4).
	Usable func(ctx context.Context, revision string) (bool, error)
	// ExternalInputs, if set, returns a Unit's external inputs that differ between a revision and SourceRevision.
	ExternalInputs func(ctx context.Context, d *Declaration, revision string) ([]string, error)
	// Promotion serves fromPromotion in direct Units. If it is nil, such references wait.
	Promotion *Promotion
	// Partition is the partition that owns the documents, "" for none.
	Partition string
	// Partial is set if Declarations are a selection of the documents. The transition blocks of the others stay.
	Partial bool
	// Frozen are Units that keep their current document and do not wait. Previous must be nil with them.
	Frozen []string
	// FinishesDeletions is set if the caller carries out deletions. The document of a marked Unit then waits instead of failing.
	FinishesDeletions bool
	// Runnable, if set, refuses a replacement that could not run, before the old Unit is deleted. marked reports whether the old Unit is
	// already marked.
	Runnable func(d *Declaration, marked bool) error
	// Dry resolves with fallbacks.
	Dry bool
	// DryPlan is set to honour whenUnavailableDuringPlan instead of the apply's policy.
	DryPlan bool
	// Previous is an optional earlier candidate of the same request. It is ignored if it was modified or built from other inputs.
	Previous *Candidate
	// Changed are the Units whose planned outputs have changed since Previous.
	Changed []string
	// Planned returns the result that a producer's plan predicts where its Receipt is missing or stale; nil outside of plans.
	Planned func(unit string) (expression.Evidence, bool)
	// Assumed, if set, supplies values for approximate plans. Such a candidate must not be published.
	Assumed expression.Assumer
}

// A SourceUnavailableError reports that the Project's policy forbids refreshing a lost source revision.
type SourceUnavailableError struct {
	Unit, Revision string
	// Plan is set if the policy for plans applied.
	Plan bool
}

func (e *SourceUnavailableError) Error() string {
	verb, field := "apply", "whenUnavailableDuringApply"
	if e.Plan {
		verb, field = "plan", "whenUnavailableDuringPlan"
	}
	return fmt.Sprintf("Unit %s: its source revision %s is no longer in the history of the given one, and the Project's sourceRevisionPolicy refuses to move it; "+
		"%s from a history that holds the revision, or set spec.sourceRevisionPolicy.%s to refresh", e.Unit, e.Revision, verb, field)
}

type builder struct {
	Input
	candidate *Candidate
	lookup    *observed.Evidence
	inputs    map[string]*unitInput // by Unit name
	order     []string              // names of the inputs, sorted
	decisions []Decision
	links     *links // computed by the first rebuild
	// materialize renders a payload within the build's context.
	materialize func(r Rendering) (Payload, error)
	// sharedFiles is set if a payload file belongs to two Units.
	sharedFiles bool
	// unstable is set if binding a Stack discarded Units.
	unstable bool
	pruned   map[string]bool           // the Stacks and StackTemplates that their partition no longer has, by kind and name
	roots    map[string]*observed.Root // the current Stacks and StackTemplates, when there is a projection
}

// Build returns the candidate, or the errors of all documents with their positions.
func Build(ctx context.Context, in Input) (*Candidate, error) {
	if c := rebuild(ctx, in); c != nil {
		return c, nil
	}
	in.Previous = nil
	size := len(in.Declarations)
	b := &builder{
		Input: in,
		candidate: &Candidate{Files: make(map[string]File, size), Blocks: resource.TransitionBlocks{}, current: in.State.Desired.Tree,
			units: make(map[string]*candidateUnit, size), owned: make(map[string][]string, size)},
		inputs: make(map[string]*unitInput, size),
	}
	b.lookup = &observed.Evidence{State: in.State, Candidate: b.producer, Env: in.Environment.ReferenceValue()}
	b.materialize = in.materializeIn(ctx)
	b.carryControl()
	if err := b.admit(); err != nil {
		return nil, err
	}
	b.hashInputs(ctx)
	var errs []error
	for _, name := range b.order {
		if err := b.prepare(ctx, b.inputs[name]); err != nil {
			errs = append(errs, b.inputs[name].doc.Placed(err))
		}
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	if err := b.freeze(); err != nil {
		return nil, err
	}
	for _, name := range b.order {
		if err := b.resolve(b.inputs[name]); err != nil {
			errs = append(errs, b.inputs[name].doc.Placed(err))
		}
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	for _, name := range b.order {
		if err := b.settle(b.inputs[name]); err != nil {
			return nil, b.inputs[name].doc.Placed(err)
		}
	}
	if err := b.carryRest(); err != nil {
		return nil, err
	}
	if err := b.bind(); err != nil {
		return nil, err
	}
	if err := b.writeBlocks(); err != nil {
		return nil, err
	}
	slices.SortFunc(b.decisions, byUnit)
	b.candidate.Decisions, b.decisions = b.decisions, nil
	b.candidate.compare()
	if !b.unstable && !b.Partial {
		b.candidate.built = b
	}
	return b.candidate, nil
}

func byUnit(x, y Decision) int { return strings.Compare(x.Unit, y.Unit) }

// admit validates the documents and indexes them by name (docs/spec/b-apply-references.md, section 2.3).
func (b *builder) admit() error {
	var errs []error
	for i := range b.Declarations {
		d := &b.Declarations[i]
		name := d.Name()
		if other := b.inputs[name]; other != nil {
			errs = append(errs, &document.Error{File: d.File, Pointer: "/metadata/name",
				Message: fmt.Sprintf("Unit %q is given twice; the other document is %s", name, other.doc.File),
				Fix:     "remove or rename one of them"})
			continue
		}
		b.inputs[name] = &unitInput{doc: d, name: name}
		b.order = append(b.order, name)
	}
	slices.Sort(b.order)
	for _, name := range b.order {
		errs = append(errs, b.check(b.inputs[name].doc))
	}
	return errors.Join(errs...)
}

// check validates one document against the others.
func (b *builder) check(d *Declaration) error {
	if d.Unit == nil {
		return nil
	}
	var direct error
	if d.Owner == nil {
		direct = d.Unit.CheckDirect()
	}
	if err := b.checkProducers(d.Unit); err != nil {
		return errors.Join(direct, d.Placed(err))
	}
	return direct
}

// carryControl copies tombstones, projection contexts, the promotion and files that gitopsctr does not manage.
func (b *builder) carryControl() {
	for _, f := range b.State.Desired.Tree.Files("") {
		if isControl(f.Path) {
			b.candidate.carry(f)
		}
	}
}

func isControl(path string) bool {
	return strings.HasPrefix(path, ".gitopsctr/") && path != resource.BlocksPath || isPromotion(path) || resource.IsForeign(path)
}

func isPromotion(path string) bool {
	return slices.Contains(resource.Representations("promotion"), path)
}

// carryRest keeps the resources that have no document, or marks them for deletion if they belong to the partition
// (docs/spec/b-apply-references.md, section 7).
func (b *builder) carryRest() error {
	if err := b.prune(); err != nil {
		return err
	}
	for _, name := range b.State.Names() {
		if b.inputs[name] == nil {
			if err := b.carryOther(name); err != nil {
				return err
			}
		}
	}
	for name, reason := range b.State.Blocks {
		if b.Partial && b.inputs[name] == nil {
			b.candidate.Blocks[name] = reason
		}
	}
	for _, prefix := range rootDirs {
		for _, f := range b.State.Desired.Tree.Files(prefix) {
			b.candidate.carry(f)
		}
	}
	return b.markPruned()
}

// rootDirs hold the Stacks and StackTemplates.
var rootDirs = []string{"stacks/", "stack-templates/"}

// carryOther keeps or marks one Unit that is not among the documents.
func (b *builder) carryOther(name string) error {
	u := b.State.Unit(name)
	decision := Decision{Unit: name, Disposition: Untouched}
	if decision.Gone = b.deletionReason(u); decision.Gone != "" {
		if err := b.markDeleted(u); err != nil {
			return err
		}
		decision.Disposition, decision.Changed = Marked, true
	} else {
		b.candidate.setFor(name, u.Path, File{Blob: u.Blob})
	}
	b.carryPayload(name)
	if reason, blocked := b.State.Blocks[name]; blocked && !slices.Contains(b.Frozen, name) {
		decision.Reason = reason
		b.candidate.Blocks[name] = reason
	}
	b.decisions = append(b.decisions, decision)
	return nil
}

// deletionReason returns why a Unit without a document is marked for deletion, or "" if it stays.
func (b *builder) deletionReason(u *observed.Unit) string {
	owner := u.Metadata.Owner
	switch {
	case b.released(u):
		return "the Stack " + owner.Name + " no longer has it"
	case u.Metadata.Deletion != nil:
		return ""
	case owner != nil && b.pruned["Stack "+owner.Name]:
		return "its Stack is no longer among the documents of partition " + b.Partition
	case owner == nil && b.Partition != "" && u.Metadata.Partition() == b.Partition:
		return "no longer among the documents of partition " + b.Partition
	}
	return ""
}

func (b *builder) carryPayload(name string) {
	prefix := "materialized/" + name + "/"
	for _, f := range b.State.Desired.Tree.Files(prefix) {
		b.candidate.setFor(name, f.Path, File{Blob: f.Blob})
		below, _, _ := strings.Cut(strings.TrimPrefix(f.Path, prefix), "/")
		if nested := name + "/" + below; b.State.Unit(nested) != nil || b.inputs[nested] != nil {
			b.sharedFiles = true
		}
	}
}

// writeBlocks stores the reasons of waiting Units (docs/spec/b-apply-references.md, section 6).
func (b *builder) writeBlocks() error {
	data, err := b.candidate.Blocks.Encode()
	if data != nil {
		b.candidate.set(resource.BlocksPath, written(data))
	}
	return err
}
