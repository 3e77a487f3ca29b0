package runner

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	unitinputs "github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// CarriesTo reports whether a Unit is deployed, and needs no run to move to another source under its environment's policy. That is so
// under CarryEqual, if only its foreign settings differ.
func (e *Executor) CarriesTo(ctx context.Context, view *environment.View, name string, next *resource.Source) bool {
	u := view.State.Unit(name)
	policy, err := view.Rules.Policy()
	if u == nil || err != nil || EqualInputs(policy.EqualInputs) != CarryEqual || !mayCarry(view.State, u) {
		return false
	}
	status, err := view.State.Status(name)
	if err != nil || (status.Condition != observed.Clean && status.Condition != observed.Materialized) {
		return false
	}
	return e.onlyForeignSettings(ctx, view.Environment, u.Unit, u.Spec.With("source", next.Node()))
}

// onlyForeignSettings reports whether a desired spec differs from that of a Unit only in fingerprints and in a source commit that has
// other foreign settings. A rendered payload must be the same.
func (e *Executor) onlyForeignSettings(ctx context.Context, environment string, u *resource.Unit, next *document.Node) bool {
	moved := unitinputs.OfSpec(environment, u.Kind, next)
	if u.Source() == nil || !document.Equal(resource.SpecUnpinned(u.Spec), resource.SpecUnpinned(next)) {
		return false
	}
	return e.ForeignEdits.Only(ctx, moved, u.Source().Revision, moved.Source.Revision)
}
