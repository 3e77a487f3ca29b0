package apply

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
)

// TeardownObstacles says why the next converge would not destroy the resources of a Unit after the Units in marked were marked for
// deletion. It returns nil if that converge would destroy them.
func (op *Operation) TeardownObstacles(view *environment.View, unit string, marked []string) (why reason.List) {
	u := view.State.Unit(unit)
	if u == nil {
		return reason.Marked.List() // its document cannot be read
	}
	if retention := op.Runner.Drivers.Retention(u.Kind, u.Spec); retention != "" {
		return reason.Text(retention)
	}
	if view.Gated() && u.Metadata.Deletion == nil {
		why = why.And(reason.TeardownAwaitsMerge.List())
	}
	if staying := stayingConsumers(view, unit, slices.Concat(marked, view.State.Deleting())); len(staying) > 0 {
		why = why.And(reason.TeardownAwaits.Naming(staying...))
	}
	policy := op.reviewPolicy(view)
	receipt, _ := view.State.Receipt(unit) // an invalid one is no evidence of a deployment
	switch {
	case policy.GuardsLosses() || (planreview.Subject{Unit: u, Receipt: receipt}).Unadopted():
		return why.And(reason.TeardownNeedsApproval.List())
	case policy.Mode == planreview.Require:
		return why.And(reason.TeardownNeedsReview.List())
	}
	return why
}

// nextTeardown describes a teardown without obstacles. Only its plan shows whether it deletes data.
func (op *Operation) nextTeardown(view *environment.View, kind string) reason.List {
	why := reason.NextConvergeDestroys.List()
	if op.reviewPolicy(view).GuardsOnlyData() && op.Runner.Drivers.Capabilities(kind).ProposesChanges {
		return why.And(reason.DataNeedsApproval.List())
	}
	return why
}

func (op *Operation) reviewPolicy(view *environment.View) planreview.Policy {
	declared, err := view.Rules.Policy()
	if err != nil { // the publication reports invalid rules
		return op.Runner.Review
	}
	return op.Runner.Review.Under(declared)
}

// stayingConsumers returns the Units that delay a teardown, directly or through others that are leaving, and are not leaving themselves.
func stayingConsumers(view *environment.View, unit string, leaving []string) (staying []string) {
	queue := []string{unit}
	for i := 0; i < len(queue); i++ {
		for _, consumer := range finalizer.Blockers(view.State, queue[i]) {
			switch {
			case slices.Contains(queue, consumer), slices.Contains(staying, consumer):
			case slices.Contains(leaving, consumer):
				queue = append(queue, consumer)
			default:
				staying = append(staying, consumer)
			}
		}
	}
	return staying
}
