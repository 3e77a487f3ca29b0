package desired

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// resolveFrozen writes the document of a Unit in Input.Frozen. It starts from the current document, not from the declaration, and
// replaces only two kinds of values:
//   - Values from a producer that a rollback restored too, once the producer has run again. For example, a rolled-back app must get
//     the address that its rolled-back database has now.
//   - Values of the references in Input.Follows.
func (r *resolver) resolveFrozen(ctx context.Context, in *unitInput, current *observed.Unit) error {
	in.source = current.Source()
	// Only the stored record is used here, because in.references is stored again. References that were derived for a Unit without a
	// record must not be.
	in.references = references.Read(r.State.Desired.Tree, in.name, current.Spec)
	spec := current.Spec
	fingerprints := current.ResolvedInputs().Node()
	for _, outdated := range r.State.OutdatedInputs(in.name, observed.ResolveAgain) {
		receipt, err := r.State.Receipt(outdated.Producer)
		if err != nil {
			return err
		}
		for _, ref := range outdated.References {
			value, err := ref.ValueIn(receipt.Result)
			if err != nil {
				return fmt.Errorf("Unit %s: its restored %s cannot be resolved: %w", in.name, ref, err)
			}
			spec = spec.WithAt(ref.At, value)
			fingerprints = fingerprints.WithAt("/receipts/"+document.PointerToken(ref.Unit), document.NewString(receipt.Blob))
		}
	}
	spec, fingerprints = r.follow(in, spec, fingerprints)
	if len(in.waits) > 0 {
		return nil
	}
	if spec == current.Spec || in.refuse(spec) {
		in.out.keepAttachments(r.State)
		return r.write(in, current.Spec)
	}
	// A producer from which the Unit keeps an older value keeps its fingerprint too, so that status goes on reporting that value.
	for _, pinned := range r.State.OutdatedInputs(in.name, observed.LiftHold) {
		for _, ref := range pinned.References {
			if ref.Kind == expression.FromReceipt {
				fingerprints = fingerprints.WithAt("/receipts/"+document.PointerToken(ref.Unit), current.ResolvedInputs().Node().Path("receipts", ref.Unit))
			}
		}
	}
	return r.complete(ctx, in, spec, fingerprints)
}

// follow returns a frozen Unit's spec and input fingerprints with the current values of its references in Input.Follows. If one
// value is unavailable, it returns both unchanged. The Unit then waits only in a plan: in an apply the wait would be stored, and
// later runs would take it for an unfinished change of the Unit.
func (r *resolver) follow(in *unitInput, spec, fingerprints *document.Node) (_, _ *document.Node) {
	lookup := r.lookup(in, r.Predictions.Planned)
	if r.Predictions.Assumed != nil {
		lookup = assumingLookup{lookup, r.Predictions.Assumed(in.name)}
	}
	var read expression.Inputs
	var waits, assumed []*expression.Unavailable
	next := spec
	for _, ref := range r.Follows[in.name] {
		result, err := expression.Resolve(ref.At, in.name, ref.Node, lookup, false)
		if err != nil || len(result.Missing) > 0 { // an output that is gone must not stop other Units; the status reports it
			return spec, fingerprints
		}
		waits = append(waits, result.Waits...)
		assumed = append(assumed, result.Assumed...)
		read.Merge(result.Inputs)
		if result.Value != nil {
			next = next.WithAt(ref.At, result.Value)
		}
	}
	if r.Predictions.Planned != nil {
		in.waits = waits
	}
	if len(waits) > 0 || (len(assumed) == 0 && document.Equal(next, spec)) {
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
