package report

import (
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// A Resumption predicts how an environment continues after a lift.
type Resumption struct {
	Environment string
	// Source is the environment that it is promoted from. If that is "", the pushes of Branch deploy it.
	Source, Branch string
	// Changes are the Units that the next promotion or deployment changes, and Held those that a remaining hold stops.
	Changes, Held []string
	// Unclean are the Units that the source must deploy first. Refused is set if a promotion is refused for another reason.
	Unclean []string
	Refused bool
	// Next is the operation to run, or nil if none would change anything.
	Next *remedy.Remedy
	// OnlyLaterStages is set if Next changes nothing here, but releases the stages that may have waited for the hold.
	OnlyLaterStages bool
}

// Explain returns the prediction.
func (r Resumption) Explain() *Explanation {
	operation := Textf("the next deployment of `%s`", r.Branch)
	if r.Source != "" {
		operation = Textf("the next promotion from `%s`", r.Source)
	}
	switch {
	case len(r.Changes) == 0 && len(r.Held) > 0:
		return Explain("%s still stops at the hold on %s", operation, Names(r.Held))
	case len(r.Unclean) > 0:
		return Explain("the next promotion waits until `%s` has deployed %s", r.Source, Names(r.Unclean))
	case r.Refused:
		return Explain("%s would be refused", operation).Offering(remedy.ShowingStatus(r.Environment))
	case len(r.Changes) > 0:
		return Explain("%s changes %s in `%s`", operation, Names(r.Changes), r.Environment)
	case r.Source != "":
		return Explain("%s changes nothing in `%s`", operation, r.Environment)
	}
	return Explain("`%s` has no edits that wait for a deployment to `%s`", r.Branch, r.Environment)
}
