package environment

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// Restoring reports whether a Unit's next run deploys a rollback. That is so until the first complete success after the rollback,
// however long its hold stays.
func (v *View) Restoring(ctx context.Context, name string) (bool, error) {
	if v.Hold == nil || v.Desired.Revision() == v.Hold.From || !v.asRestored(ctx, name, map[string]bool{}) {
		return false, nil
	}
	if status, err := v.State.Status(name); err != nil || status.Condition != observed.Ready {
		return false, err
	}
	receipt, err := v.State.Receipt(name)
	if err != nil || receipt == nil || receipt.Deployment.Deferred != "" {
		return err == nil, err
	}
	return v.repository.Store.History.IsAncestor(ctx, receipt.DesiredRevision, v.Hold.From)
}

// asRestored reports whether a Unit has the document of the rollback, apart from the recorded references to restored producers.
// The hold guarantees that for frozen Units, unless their references were derived or they have taken values of other environments.
// Later commits may edit the Units that the rollback left unchanged.
func (v *View) asRestored(ctx context.Context, name string, known map[string]bool) bool {
	u := v.State.Unit(name)
	if restored, seen := known[name]; seen || u == nil || u.Metadata.Deletion != nil || !v.Hold.Restores(name) {
		return restored
	}
	record := references.Read(v.Desired, name, u.Spec)
	guaranteed := record != nil || len(u.ResolvedInputs().Get("receipts").Fields()) == 0
	_, taken := v.unchangedExternal(ctx, u)
	if known[name] = v.RolledBack(name) && guaranteed && !taken; known[name] {
		return true
	}
	then, recorded := v.restoredSpec(ctx, u)
	if then == nil {
		return false
	}
	expected := then
	for _, ref := range recorded {
		receipt, _ := v.State.Receipt(ref.Unit) // the producer's status reports an invalid one
		if ref.Kind != expression.FromReceipt || !record.Has(ref) || receipt == nil || !v.asRestored(ctx, ref.Unit, known) {
			continue
		}
		if value, err := receipt.Result.At(ref.Pointer); err == nil {
			expected = expected.WithAt(ref.At, value)
		}
	}
	settings := func(spec *document.Node) *document.Node {
		return spec.Without("resolvedInputs").Without("materialization")
	}
	known[name] = slices.Equal((&resource.Unit{Kind: u.Kind, Spec: then}).Producers(), u.Producers()) &&
		(document.Equal(settings(expected), settings(u.Spec)) || document.Equal(settings(then), settings(u.Spec)))
	return known[name]
}

// UnpinnedProducers returns the Units of other environments whose new values a held Unit may take. There are none until its
// rollback is deployed, which must not wait for their review.
func (v *View) UnpinnedProducers(ctx context.Context, u *observed.Unit) []string {
	producers, _ := v.unchangedExternal(ctx, u)
	if len(producers) == 0 {
		return nil
	}
	deployed, _ := v.State.Deployed(u.Name, u.Blob)
	status, _ := v.State.Status(u.Name) // a Unit that is only published has no Receipt
	if !deployed && status.Condition != observed.Materialized && v.asRestored(ctx, u.Name, map[string]bool{}) {
		return nil
	}
	return producers
}

// unchangedExternal returns the Units of other environments of which a held Unit reads only values that the rollback did not change.
// taken is set if the Unit has got another such value since.
func (v *View) unchangedExternal(ctx context.Context, u *observed.Unit) (producers []string, taken bool) {
	if len(u.ExternalProducers()) == 0 {
		return nil, false
	}
	before := v.repository.UnitAt(ctx, v.Hold.From, u.Name)
	then, _ := v.restoredSpec(ctx, u)
	if before == nil || then == nil {
		return nil, false
	}
	var changed []string
	for _, ref := range references.Read(v.Desired, u.Name, u.Spec) {
		restored, _ := then.At(ref.At)
		if replaced, err := before.Spec.At(ref.At); err != nil || !document.Equal(restored, replaced) {
			changed = append(changed, ref.Unit)
		} else if present, _ := u.Spec.At(ref.At); resource.IsExternal(ref.Unit) {
			producers, taken = append(producers, ref.Unit), taken || !document.Equal(present, restored)
		}
	}
	return slices.DeleteFunc(producers, func(name string) bool { return slices.Contains(changed, name) }), taken
}

// restoredSpec returns a Unit's spec and reference record at the target of the rollback, with the present names. The spec is nil if
// it cannot be read.
func (v *View) restoredSpec(ctx context.Context, u *observed.Unit) (*document.Node, references.Record) {
	target, err := v.repository.Store.SourceSnapshot(ctx, v.Hold.Target)
	if err != nil {
		return nil, nil
	}
	for _, name := range append([]string{u.Name}, u.Metadata.FormerNames()...) {
		if then := UnitIn(target, name); then != nil {
			renames := renamesIn(v.State)
			return renames.Spec(then.Kind, then.Spec), renames.Record(references.Read(target, name, then.Spec))
		}
	}
	return nil, nil
}
