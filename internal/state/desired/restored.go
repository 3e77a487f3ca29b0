package desired

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// resolveFrozen writes a frozen Unit. Its references to restored producers that have run, and those that it follows, get their
// new values. Everything else stays as it is.
func (r *resolver) resolveFrozen(ctx context.Context, in *unitInput, current *observed.Unit) error {
	in.source, in.references = current.Source(), references.Read(r.State.Desired.Tree, in.name, current.Spec) // derived ones are not stored
	spec, fingerprints := current.Spec, current.ResolvedInputs()
	for _, outdated := range r.State.OutdatedInputs(in.name, observed.ResolveAgain) {
		receipt, err := r.State.Receipt(outdated.Producer)
		if err != nil {
			return err
		}
		for _, ref := range outdated.References {
			value, err := receipt.Result.At(ref.Pointer)
			if err != nil {
				return fmt.Errorf("Unit %s: its restored %s cannot be resolved: %w", in.name, ref, err)
			}
			spec = spec.WithAt(ref.At, value)
			fingerprints = fingerprints.WithAt("/receipts/"+document.PointerToken(ref.Unit), document.NewString(receipt.Blob))
		}
	}
	if spec, fingerprints = r.follow(in, spec, fingerprints); len(in.waits) > 0 {
		return nil
	}
	if spec == current.Spec || in.refuse(spec) {
		in.out.keepAttachments(r.State)
		return r.write(in, current.Spec)
	}
	return r.complete(ctx, in, spec, fingerprints)
}

// follow returns a frozen Unit's spec and fingerprints with the present values of the references that it follows. It takes all of
// them or none. Only in a plan does the Unit wait for one, because a stored wait would stand for a change that is pending.
func (r *resolver) follow(in *unitInput, spec, fingerprints *document.Node) (_, _ *document.Node) {
	lookup := r.lookup(in)
	if r.Predictions.Assumed != nil {
		lookup = assuming{lookup, r.Predictions.Assumed}
	}
	var read expression.Inputs
	var waits, assumed []*expression.Unavailable
	next := spec
	for _, ref := range r.Follows[in.name] {
		result, err := expression.Resolve(ref.At, in.name, ref.Node, lookup, false)
		if err != nil { // an output that is gone must not stop other Units; the status reports it
			return spec, fingerprints
		}
		waits, assumed = append(waits, result.Waits...), append(assumed, result.Assumed...)
		if read.Merge(result.Inputs); result.Value != nil {
			next = next.WithAt(ref.At, result.Value)
		}
	}
	if r.Predictions.Planned != nil {
		in.waits = waits
	}
	if len(waits) > 0 || len(assumed) == 0 && document.Equal(next, spec) {
		return spec, fingerprints
	}
	in.assumed = assumed
	for _, kind := range read.Node().Fields() {
		for _, f := range kind.Value.Fields() {
			fingerprints = fingerprints.WithAt("/"+kind.Key+"/"+document.PointerToken(f.Key), f.Value)
		}
	}
	return next, fingerprints
}
