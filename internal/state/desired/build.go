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
	// Projection are the Stacks of the request, whose Units are among the declarations; nil without Stacks.
	Projection *Projection
	// Source is the tree that input hashes are taken over, with the explicit documents in place of the authored ones. It serves
	// the declarations that name no revision of their own.
	Source *source.Index
	// SourceRevision is the commit of Source, "" for the worktree.
	SourceRevision string
	// Sources opens the tree of a revision that a declaration names; nil when none does.
	Sources func(ctx context.Context, revision string) (*source.Index, error)
	// Materializer renders payloads; nil renders none.
	Materializer Materializer
	// Hasher caches file hashes over several builds of one run.
	Hasher *source.Hasher
	// State are the environment's current planes.
	State *observed.State
	// Usable tells whether a Unit may keep the source revision that it has (chapter B, 3.4 step 6).
	Usable func(ctx context.Context, revision string) (bool, error)
	// ExternalInputs tells which parts of the source outside of a document's inputs, on which its outcome depends, differ between a
	// revision and SourceRevision; nil tells of none.
	ExternalInputs func(ctx context.Context, d *Declaration, revision string) ([]string, error)
	// Promotion is what fromPromotion of roots reads from, nil when none is active: such a reference then waits.
	Promotion *Promotion
	// Partition is the partition that owns the documents, "" for none.
	Partition string
	// Partial is set if Declarations are a selection of the documents. The transition blocks of the others stay.
	Partial bool
	// Frozen are Units that keep their current document and do not wait. Previous must be nil with them.
	Frozen []string
	// FinishesDeletions lets Units that are being deleted wait, since the caller carries the deletions out; else they are faults.
	FinishesDeletions bool
	// Runnable refuses a Unit that this program could not run once it is desired; nil refuses none. It is asked before
	// something is deleted for the Unit's sake; marked tells that this was decided before.
	Runnable func(d *Declaration, marked bool) error
	// Dry resolves with fallbacks.
	Dry bool
	// DryPlan is set to honour whenUnavailableDuringPlan instead of the apply's policy.
	DryPlan bool
	// Previous is the candidate that the same request was built into before, nil for none. The documents, the source and the
	// functions have to be the same; a candidate that was built otherwise, or altered since, is ignored.
	Previous *Candidate
	// Changed are the Units of which Planned tells something else than it did for Previous.
	Changed []string
	// Planned returns the result that a producer's plan predicts where its Receipt is missing or stale; nil outside of plans.
	Planned func(unit string) (expression.Evidence, bool)
	// Assumed stands in for evidence that is missing, stale or not wholly predicted, so that Units which wait for it have a
	// document that a plan can be made from; their decisions say so. nil assumes nothing: what is published never holds any.
	Assumed Assumed
}

// A SourceUnavailableError refuses a retained source revision by policy (chapter B, 3.4).
type SourceUnavailableError struct {
	Unit, Revision string
	// Plan tells that the policy for plans refused it.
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
	links     *links // made when the next candidate is built on this one
	// materialize renders a payload within the build's context.
	materialize func(r Rendering) (Payload, error)
	// tangled says that files are there for the sake of two Units.
	tangled bool
	// unstable says that binding a Stack took Units out again.
	unstable bool
	pruned   map[string]bool           // the Stacks and StackTemplates that their partition no longer has, by kind and name
	roots    map[string]*observed.Root // the current Stacks and StackTemplates, when there is a projection
}

// Build makes the candidate. Faults of authored documents come back joined, each with its file, line and pointer. With
// Input.Previous it decides anew only what may have become different since.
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
	var faults []error
	for _, name := range b.order {
		if err := b.prepare(ctx, b.inputs[name]); err != nil {
			faults = append(faults, b.inputs[name].doc.Placed(err))
		}
	}
	if len(faults) > 0 {
		return nil, errors.Join(faults...)
	}
	if err := b.freeze(); err != nil {
		return nil, err
	}
	for _, name := range b.order {
		if err := b.resolve(b.inputs[name]); err != nil {
			faults = append(faults, b.inputs[name].doc.Placed(err))
		}
	}
	if len(faults) > 0 {
		return nil, errors.Join(faults...)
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

// admit checks the set of documents (chapter B, 2.1 and 2.3) and indexes it by name.
func (b *builder) admit() error {
	var faults []error
	for i := range b.Declarations {
		d := &b.Declarations[i]
		name := d.Name()
		if other := b.inputs[name]; other != nil {
			faults = append(faults, &document.Error{File: d.File, Pointer: "/metadata/name",
				Message: fmt.Sprintf("Unit %q is given twice; the other document is %s", name, other.doc.File),
				Fix:     "remove or rename one of them"})
			continue
		}
		b.inputs[name] = &unitInput{doc: d, name: name}
		b.order = append(b.order, name)
	}
	slices.Sort(b.order)
	for _, name := range b.order {
		faults = append(faults, b.check(b.inputs[name].doc))
	}
	return errors.Join(faults...)
}

// check checks one document, beside all that there are.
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

// carryControl copies what every apply keeps: tombstones, projection contexts and the promotion (chapter B, section 4 step 1),
// and the files that are none of ours.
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

// carryRest keeps every current Unit, Stack and StackTemplate that is not among the documents, as the bytes that are
// there, and marks the missing members of the partition for deletion (chapter B, section 4 steps 7 and 8, and section 7).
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
	if decision.Gone = b.gone(u); decision.Gone != "" {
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

// gone says why a Unit that is not among the documents is marked for deletion, "" when it stays as it is.
func (b *builder) gone(u *observed.Unit) string {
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
			b.tangled = true
		}
	}
}

// writeBlocks records the blocks: those of this apply's Units as just decided, those of others as they were. A block whose
// Unit is neither among the documents nor on the desired ref is dropped (chapter B, section 6).
func (b *builder) writeBlocks() error {
	data, err := b.candidate.Blocks.Encode()
	if data != nil {
		b.candidate.set(resource.BlocksPath, written(data))
	}
	return err
}
