package environment

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/state/freshness"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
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

// asRestored reports whether a Unit has the document of the rollback, apart from new outputs of restored producers. The hold
// guarantees that for frozen Units. Later commits may edit the Units that the rollback left unchanged.
func (v *View) asRestored(ctx context.Context, name string, known map[string]bool) bool {
	u := v.State.Unit(name)
	if restored, seen := known[name]; seen || u == nil || u.Metadata.Deletion != nil || !v.Hold.Restores(name) {
		return restored
	}
	if known[name] = v.RolledBack(name); known[name] {
		return true
	}
	then := v.repository.UnitAt(ctx, v.Hold.Target, name)
	if then == nil || u.Source() != nil && !document.Equal(then.Spec.Get("source"), u.Spec.Get("source")) {
		return false
	}
	var results []*document.Node
	for _, producer := range u.Producers() {
		if receipt, _ := v.State.Receipt(producer); receipt != nil && v.asRestored(ctx, producer, known) {
			results = append(results, receipt.Result)
		}
	}
	settings := func(spec *document.Node) *document.Node {
		return spec.Without("resolvedInputs").Without("materialization")
	}
	known[name] = slices.Equal(then.Producers(), u.Producers()) && freshness.Follows(settings(then.Spec), settings(u.Spec), results)
	return known[name]
}
