package plan

import (
	"context"
	"reflect"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
)

// edits are the direct changes that a commit makes to the Units of an environment.
type edits struct {
	units map[string]inputs.Edit
	// base has the documents that the commit started from. It is nil if they are unknown, or if no converge would deploy them.
	base *apply.Applier
	fork fork
}

// removes reports whether the commit of head has removed the document of a Unit, or of its Stack.
func (e edits) removes(head *apply.Applier, unit string) bool {
	return !head.Documents().Defines(unit) && (e.base == nil || e.base.Documents().Defines(unit))
}

// EditedSince returns the Units that the commits after base have edited for a converge, sorted. It returns nil if that is unknown, or if
// the converge does not deploy those documents.
func (op *Operation) EditedSince(ctx context.Context, r ApplyRequest, base string) ([]string, error) {
	s, err := op.Environments.Open(ctx, r.Target)
	if err != nil {
		return nil, err
	}
	a, view, err := op.read(ctx, s, Request{ApplyRequest: r})
	if err != nil || a.Documents().FromDesiredState {
		return nil, err
	}
	p := op.newPlanning(s, Request{ApplyRequest: r}, a, view)
	head, err := p.readAuthored(ctx, s, r.SourceRevision)
	if err != nil {
		return nil, err
	}
	edited, known := p.compareWith(ctx, head, base)
	if !known {
		return nil, ctx.Err()
	}
	names := []string{}
	for name, edit := range edited.units {
		if edit != inputs.Unedited {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names, nil
}

// pullRequestEdits returns the edits that merging the planned pull request deploys.
func (p *planning) pullRequestEdits(ctx context.Context) (edits, error) {
	if p.proposed != nil {
		return p.candidateEdits(ctx), nil
	}
	// The plan's own documents may be restricted to a selection, or be those of the last promotion.
	head, err := p.readAuthored(ctx, p.scope, p.request.SourceRevision)
	if err != nil {
		return p.allEdited(), ctx.Err() // the plan of the next promotion reports these documents
	}
	edited, err := p.commitEdits(ctx, head)
	if err != nil || !p.applier.Documents().FromDesiredState {
		return edited, err
	}
	for name := range head.Documents().Given { // an edit that waits for a promotion changes nothing yet
		takesEffect := p.known.rewrites(name) || edited.removes(head, name)
		if edited.units[name] != inputs.OwnEdit || !takesEffect {
			edited.units[name] = inputs.Unedited
		}
	}
	return edits{units: edited.units, fork: edited.fork}, nil
}

// commitEdits returns the edits in the commit of head since it left its base branch. All Units count as edited for a commit of that
// branch, for one whose base has no valid documents, and for one that changes how documents are released.
func (p *planning) commitEdits(ctx context.Context, head *apply.Applier) (edits, error) {
	f, err := p.forkOf(ctx, head.Documents().Revision)
	if err != nil {
		return edits{}, err
	}
	all := edits{units: p.allEdited().units, fork: f}
	if f.point == "" || f.point == head.Documents().Revision {
		return all, nil
	}
	edited, known := p.compareWith(ctx, head, f.point)
	if !known {
		return all, ctx.Err()
	}
	edited.fork = f
	return edited, nil
}

// compareWith compares the documents of head with those of an earlier commit. It returns false if those are invalid, or were released in
// another way.
func (p *planning) compareWith(ctx context.Context, head *apply.Applier, base string) (edits, bool) {
	before := p.authoredAt(ctx, base)
	if before == nil || endsPromotions(before.Scope.Configuration, p.scope.Configuration) {
		return edits{}, false
	}
	return edits{units: head.Expansion().Edited(ctx, before.Expansion()), base: before}, true
}

// own returns the Units that have edits of their own.
func (e edits) own() map[string]bool {
	own := map[string]bool{}
	for name, edit := range e.units {
		own[name] = edit == inputs.OwnEdit
	}
	return own
}

func (p *planning) allEdited() edits {
	all := map[string]inputs.Edit{}
	for _, name := range p.units().Known() {
		all[name] = inputs.OwnEdit
	}
	return edits{units: all}
}

// candidateEdits returns the edits of a proposed candidate and its chain.
func (p *planning) candidateEdits(ctx context.Context) edits {
	files := p.op.Apply.Builder.NewComparer()
	units := map[string]inputs.Edit{}
	for _, name := range p.units().Known() {
		switch {
		case !p.known.rewrites(name):
		case p.onlyRepins(ctx, files, name):
			units[name] = inputs.IncidentalEdit
		default:
			units[name] = inputs.OwnEdit
		}
	}
	return edits{units: units}
}

// onlyRepins reports whether a proposal leaves a Unit's settings, values and files as they are, and changes only its source commit or,
// in a later level of the chain, the fingerprints of its producers.
func (p *planning) onlyRepins(ctx context.Context, files *inputs.Comparer, name string) bool {
	before, proposed, after := p.view.State.Unit(name), p.proposed.state.Unit(name), p.known.next.Unit(name)
	inAll := before != nil && proposed != nil && after != nil
	if !inAll || p.known.unresolved(name) {
		return false
	}
	// A producer that has run already has no plan here, so its new fingerprint may stand for any change.
	if !document.Equal(before.ResolvedInputs().Node(), proposed.ResolvedInputs().Node()) {
		return false
	}
	if !reflect.DeepEqual(before.Metadata, after.Metadata) || !document.Equal(resource.SpecUnpinned(before.Spec), resource.SpecUnpinned(after.Spec)) {
		return false
	}
	return after.Source() == nil || files.Same(ctx, inputs.OfDesired(p.scope.Environment, after.Unit), before.SourceRevision(), after.SourceRevision())
}

// rewrites reports whether a Unit gets another desired document, now or once the values that it waits for exist.
func (k *forecast) rewrites(name string) bool {
	before, after := k.view.State.Unit(name), k.next.Unit(name)
	if before == nil || after == nil || before.Blob != after.Blob {
		return true
	}
	return k.unresolved(name)
}

// unresolved reports whether a Unit's next document waits for a value or cannot be built.
func (k *forecast) unresolved(name string) bool {
	d := k.decision(name)
	return d != nil && (len(d.Waits) > 0 || d.Err != nil)
}
