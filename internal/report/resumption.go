package report

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/remedy"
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

// String returns the prediction as a clause.
func (r Resumption) String() string {
	const most = 10
	operation := "the next deployment of " + r.Branch
	if r.Source != "" {
		operation = "the next promotion from " + r.Source
	}
	switch {
	case len(r.Changes) == 0 && len(r.Held) > 0:
		return fmt.Sprintf("%s still stops at the hold on %s", operation, wording.Some(r.Held, most))
	case len(r.Unclean) > 0:
		return fmt.Sprintf("the next promotion waits until %s has deployed %s", r.Source, wording.Some(r.Unclean, most))
	case r.Refused:
		return fmt.Sprintf("%s would be refused; to see why: gitopsctr status -e %s", operation, r.Environment)
	case len(r.Changes) > 0:
		return fmt.Sprintf("%s changes %s in %s", operation, wording.Some(r.Changes, most), r.Environment)
	case r.Source != "":
		return operation + " changes nothing in " + r.Environment
	}
	return fmt.Sprintf("%s has no edits that wait for a deployment to %s", r.Branch, r.Environment)
}

// Explain returns the prediction in the words of a page.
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
		return Explain("%s would be refused", operation).Offering(remedy.Remedy{Operation: remedy.ShowStatus, Environment: r.Environment})
	case len(r.Changes) > 0:
		return Explain("%s changes %s in `%s`", operation, Names(r.Changes), r.Environment)
	case r.Source != "":
		return Explain("%s changes nothing in `%s`", operation, r.Environment)
	}
	return Explain("`%s` has no edits that wait for a deployment to `%s`", r.Branch, r.Environment)
}
