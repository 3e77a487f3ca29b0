package forecast

import (
	"context"
	"reflect"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/engine/edits"
)

// pullRequestEdits returns the edits that merging the planned pull request deploys.
func (p *planning) pullRequestEdits(ctx context.Context) (edits.Set, error) {
	if p.proposed != nil {
		return p.candidateEdits(ctx), nil
	}
	// The plan's own documents may be restricted to a selection, or be those of the last promotion.
	head, err := p.edits().Head(ctx)
	if err != nil {
		return edits.All(p.units().Known()), ctx.Err() // the plan of the next promotion reports these documents
	}
	edited, err := p.edits().Of(ctx, head, p.units().Known())
	if err != nil || !p.applier.Documents().FromDesiredState {
		return edited, err
	}
	for name := range head.Documents().Given { // an edit that waits for a promotion changes nothing yet
		takesEffect := p.known.rewrites(name) || edited.Removes(head, name)
		if edited.Units[name] != inputs.OwnEdit || !takesEffect {
			edited.Units[name] = inputs.Unedited
		}
	}
	return edits.Set{Units: edited.Units, Fork: edited.Fork}, nil
}

// candidateEdits returns the edits of a proposed candidate and its chain.
func (p *planning) candidateEdits(ctx context.Context) edits.Set {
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
	return edits.Set{Units: units}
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
func (k *knowledge) rewrites(name string) bool {
	before, after := k.view.State.Unit(name), k.next.Unit(name)
	if before == nil || after == nil || before.Blob != after.Blob {
		return true
	}
	return k.unresolved(name)
}

// unresolved reports whether a Unit's next document waits for a value or cannot be built.
func (k *knowledge) unresolved(name string) bool {
	d := k.decision(name)
	return d != nil && (len(d.Waits) > 0 || d.Err != nil)
}
