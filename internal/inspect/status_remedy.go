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

// remedy returns the action that unblocks a waiting Unit. Another implementation may have written the reason, so only Unit names and the
// word promotion are read from it.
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
	case u == nil && state.OpaqueRoot(status.Unit), deleting && !r.TearsDown(u):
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
	// The reason names its producers. If all of them are deployed, only an apply is missing.
	settled := true
	named := false
	for _, word := range strings.FieldsFunc(reason, func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune(`:;,"'()`, c) }) {
		producer := state.Unit(word)
		if producer == nil || word == status.Unit {
			continue
		}
		named = true
		if now, err := state.Status(word); err != nil || (now.Condition != observed.Clean && now.Condition != observed.Materialized) {
			settled = false
		}
	}
	if named && settled {
		return apply
	}
	return ""
}

// TearsDown reports whether a driver can finish the deletion of a Unit.
func (r *Reader) TearsDown(u *observed.Unit) bool {
	return r.Runner.Drivers.Destroys(u.Kind, u.Spec)
}
