package inspect

import (
	"strings"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// forWaiting returns the advice for a Unit in the state WAIT.
//
// If the last apply could not resolve its inputs, the desired branch has the reason as free text. The Python implementation words that
// text differently, so forWaiting only looks in it for names of Units and for the word "promotion".
func (a *adviser) forWaiting(row *report.UnitStatus) report.Advice {
	state := a.view.State
	u := state.Unit(row.Unit)
	reason, unresolved := state.Blocks[row.Unit]
	deleting := u != nil && u.Metadata.Deletion != nil
	switch {
	case u == nil && state.OpaqueRoot(row.Unit), deleting && !a.reader.TearsDown(u):
		return report.Advice{Step: report.StepRecover}
	case deleting && len(teardown.Blockers(state, u.Name)) > 0:
		return report.Advice{Step: report.StepFreeConsumers}
	case deleting:
		return report.Advice{Step: report.StepFinishDeletion}
	case !unresolved && u == nil:
		return a.forNew(row)
	case !unresolved && len(state.OutdatedInputs(row.Unit, observed.ResolveAgain)) > 0:
		return report.Advice{Step: report.StepContinueRollback}
	case !unresolved && len(state.OutdatedInputs(row.Unit, observed.AwaitProducer)) > 0:
		return report.Advice{Step: report.StepAwaitProducers}
	case a.outlook.promotion != nil && strings.Contains(strings.ToLower(reason), "promotion"):
		return a.promote(row.Unit)
	case unresolved && !namedProducersDeployed(state, row.Unit, reason):
		return report.Advice{Step: report.StepAwaitProducers}
	case a.outlook.undeployed == nil && !a.view.Gated(): // its values exist now, and it needs no pushed documents
		return report.Advice{Step: report.StepRun}
	}
	return a.apply(row.Unit)
}

// forNew returns the advice for a Unit that only the worktree has.
func (a *adviser) forNew(row *report.UnitStatus) report.Advice {
	pushed := a.outlook.undeployed
	switch {
	case pushed == nil && a.outlook.promotion != nil:
		return a.promote(row.Unit)
	case pushed != nil && pushed.Error != "":
		return report.Advice{Step: report.StepCorrectDocuments}
	}
	return report.Advice{Step: report.StepPush}
}

// namedProducersDeployed reports whether the reason for a Unit's wait names other Units, and all of them are clean or
// materialized. A Unit whose state cannot be read counts as not deployed.
func namedProducersDeployed(state *observed.State, unit, reason string) bool {
	isSeparator := func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune(`:;,"'()`, c) }
	named := false
	allDeployed := true
	for _, word := range strings.FieldsFunc(reason, isSeparator) {
		if state.Unit(word) == nil || word == unit {
			continue
		}
		named = true
		producer, err := state.Status(word)
		if err != nil || (producer.Condition != observed.Clean && producer.Condition != observed.Materialized) {
			allDeployed = false
		}
	}
	return named && allDeployed
}

// TearsDown reports whether a driver can finish the deletion of a Unit.
func (r *Reader) TearsDown(u *observed.Unit) bool {
	return r.Runner.Drivers.Destroys(u.Kind, u.Spec)
}
