package inspect

import (
	"strings"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// remedy returns the action that status suggests for a Unit in the state WAIT. It returns "" for other Units, and if the user has
// nothing to do yet.
//
// A Unit is blocked if the last apply could not resolve its inputs. The desired branch then has the reason as free text. The Python
// implementation words that text differently, so remedy only looks in it for names of Units and for the word "promotion".
func (r *Reader) remedy(s *environment.Scope, state *observed.State, status observed.Status) report.Remedy {
	if status.Condition != observed.Wait {
		return ""
	}
	u := state.Unit(status.Unit)
	reason, blocked := state.Blocks[status.Unit]
	apply := report.RemedyApply
	if s.Configuration.ChangeGate == resource.PullRequestGate {
		apply = report.RemedyMerge
	}
	deleting := u != nil && u.Metadata.Deletion != nil
	switch {
	case u == nil && state.OpaqueRoot(status.Unit): // only a cleanup record of the Unit is left
		return report.RemedyRecover
	case deleting && !r.TearsDown(u):
		return report.RemedyRecover
	case deleting && len(teardown.Blockers(state, u.Name)) > 0:
		return report.RemedyConsumer
	case deleting:
		return report.RemedyConverge
	case !blocked && len(state.OutdatedInputs(status.Unit, observed.ResolveAgain, observed.AwaitProducer)) > 0:
		return report.RemedyRollback
	case !blocked:
		return apply
	case strings.Contains(strings.ToLower(reason), "promotion"):
		return report.RemedyPromote
	}
	if namedProducersDeployed(state, status.Unit, reason) {
		return apply // the inputs exist now, so the next apply can resolve them
	}
	return ""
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
