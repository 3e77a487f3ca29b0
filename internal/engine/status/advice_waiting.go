package status

import (
	"slices"
	"strings"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// forWaiting returns the advice for a Unit in the state WAIT.
//
// If the last apply could not resolve its inputs, the advice depends on the reason that the desired branch has stored.
func (a *adviser) forWaiting(row *report.UnitOverview) report.Advice {
	state := a.view.State
	u := state.Unit(row.Unit)
	_, unresolved := state.Blocks[row.Unit]
	status, _ := state.Status(row.Unit) // the row has read it without an error
	awaited := needsOf(status.Reason)
	deleting := u != nil && u.Metadata.Deletion != nil
	switch {
	case u == nil && state.OpaqueRoot(row.Unit), deleting && !a.reader.Runner.Drivers.Destroys(u.Kind, u.Spec):
		return report.Advice{Step: report.StepRecover}
	case deleting && len(finalizer.Dependents(state, u.Name)) > 0:
		return report.Advice{Step: report.StepFreeConsumers}
	case deleting:
		return a.convergeAll(report.StepFinishDeletion, row.Unit)
	case !unresolved && u == nil:
		return a.forNew(row)
	case !unresolved && len(state.OutdatedInputs(row.Unit, observed.ResolveAgain)) > 0:
		return report.Advice{Step: report.StepContinueRollback}
	case !unresolved && len(state.OutdatedInputs(row.Unit, observed.AwaitProducer)) > 0:
		return report.Advice{Step: report.StepAwaitProducers}
	case a.changesOnlyByPromotion() && !unresolved && readsRemoved(state, row.Unit):
		return a.promote(row.Unit)
	case unresolved && a.outlook.promotion != nil && awaited.promotion:
		return a.promote(row.Unit)
	case unresolved && !producersDeployed(state, row.Unit, awaited.producers):
		return report.Advice{Step: report.StepAwaitProducers}
	case a.outlook.undeployed == nil && !a.view.Gated(): // its values exist now, and it needs no pushed documents
		return a.run(row.Unit)
	}
	return a.apply(row.Unit)
}

// changesOnlyByPromotion reports whether the environment's next documents come from a promotion, and not from a push.
func (a *adviser) changesOnlyByPromotion() bool {
	return a.outlook.undeployed == nil && a.outlook.promotion != nil
}

// readsRemoved reports whether a Unit reads a value that its producer no longer has.
func readsRemoved(state *observed.State, unit string) bool {
	return slices.ContainsFunc(state.OutdatedInputs(unit, observed.ApplyDocuments), func(in observed.OutdatedInput) bool { return in.Removed })
}

// forNew returns the advice for a Unit that only the worktree has.
func (a *adviser) forNew(row *report.UnitOverview) report.Advice {
	pushed := a.outlook.undeployed
	switch {
	case pushed == nil && a.outlook.promotion != nil:
		return a.promote(row.Unit)
	case pushed != nil && pushed.Error != "":
		return report.Advice{Step: report.StepCorrectDocuments}
	}
	return report.Advice{Step: report.StepPush}
}

// needs are the things that a stored reason says a Unit waits for.
type needs struct {
	promotion bool
	// producers may include names that are no Units.
	producers []string
}

// needsOf returns the needs of a stored reason. Text of an unknown form, such as that of the Python implementation, can only be searched
// for names and for the word "promotion".
func needsOf(stored reason.List) (n needs) {
	isSeparator := func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune(`:;,"'()`, c) }
	for _, r := range stored {
		switch {
		case r.WaitsForPromotion():
			n.promotion = true
		case r.Kind == reason.MissingDependency:
			n.producers = append(n.producers, r.Unit)
		case r.Kind == reason.Unresolved && r.Wait.Producer != "":
			n.producers = append(n.producers, r.Wait.Producer)
		default:
			foreign := reason.List{r}.String()
			n.promotion = n.promotion || strings.Contains(strings.ToLower(foreign), "promotion")
			n.producers = append(n.producers, strings.FieldsFunc(foreign, isSeparator)...)
		}
	}
	return n
}

// producersDeployed reports whether some of the names are other Units, and all of those are clean or materialized. A Unit whose state
// cannot be read counts as not deployed.
func producersDeployed(state *observed.State, unit string, names []string) bool {
	named := false
	allDeployed := true
	for _, name := range names {
		if state.Unit(name) == nil || name == unit {
			continue
		}
		named = true
		producer, err := state.Status(name)
		if err != nil || (producer.Condition != observed.Clean && producer.Condition != observed.Materialized) {
			allDeployed = false
		}
	}
	return named && allDeployed
}
