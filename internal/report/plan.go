package report

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Forecast describes a Unit's plan: its certainty, its unknown values and the change to its desired document.
type Forecast struct {
	Certainty Certainty `json:"certainty"`
	// Awaited are the unresolved values. A Deferred Unit waits for them, and an Approximate plan assumes them.
	Awaited []Awaited `json:"awaited"`
	// Fallbacks are the fields that were planned with a dryFallback.
	Fallbacks []Fallback `json:"fallbacks"`
	// Changed reports that the desired document would change. Diff may be empty even then.
	Changed bool   `json:"changed"`
	Diff    string `json:"diff"`
	// Teardown reports that the Unit is marked for deletion.
	Teardown bool `json:"teardown"`
	// AlreadyMarked reports that the Unit had that mark before the planned change.
	AlreadyMarked bool `json:"alreadyMarked,omitempty"`
	// Retention says why the teardown leaves the Unit's resources in place. If it is empty, they will all be destroyed.
	Retention string `json:"retention,omitempty"`
	// Held reports that a hold will stop the change: that of an earlier stage, one that refuses a new value, or one that stops a promotion.
	Held bool `json:"held,omitempty"`
	// StoppedBy names the Unit whose failed deployment keeps the merge from deploying this one: the Unit itself, or one that it waits for.
	StoppedBy string `json:"stoppedBy,omitempty"`
	// Remade reports that the Unit is created again after its teardown.
	Remade bool `json:"remade,omitempty"`
	// Unrelated reports that the work was pending on the base of the planned pull request, which therefore does not review it.
	Unrelated bool `json:"unrelated,omitempty"`
}

// Certainty classifies how reliable a plan is.
type Certainty string

// The certainties.
const (
	// Exact plans have known, final inputs.
	Exact Certainty = "exact"
	// ExactPlanned plans read outputs that the producers' own plans show as known.
	ExactPlanned Certainty = "exact with planned outputs"
	// WithFallbacks plans use dryFallback values. The real ones may differ.
	WithFallbacks Certainty = "with fallback values"
	// Approximate plans use a producer's last values in place of those that are known only after its apply.
	Approximate Certainty = "approximate"
	// Deferred Units cannot be planned before a producer has run.
	Deferred Certainty = "deferred"
	// DocumentOnly Units were compared without running a driver.
	DocumentOnly Certainty = "document only"
)

// An Awaited is one value that a Unit waits for.
type Awaited struct {
	// Value names it: "infrastructure.api_url".
	Value string `json:"value"`
	// At is the JSON Pointer of the reference, and Cause the reason why it is unresolved.
	At    string      `json:"pointer"`
	Cause reason.List `json:"cause"`
	// Unknown reports that the Unit was planned with the value unknown, instead of with its last value.
	Unknown bool `json:"unknown,omitempty"`
}

// A Fallback is a use of dryFallback: its JSON Pointer and its reference.
type Fallback struct {
	At        string `json:"pointer"`
	Reference string `json:"reference"`
}

// Losses counts the resources that the Unit's plan destroys or replaces.
func (u UnitResult) Losses() int { return u.Changes.Destroy + u.Changes.Replace }

// Teardown reports whether the Unit is marked for deletion by the plan.
func (u UnitResult) Teardown() bool { return u.Forecast != nil && u.Forecast.Teardown }

// HasWork reports whether a plan shows anything for the Unit.
func (u UnitResult) HasWork() bool { return !u.Is(Unchanged) || u.Teardown() || u.DeleteWith != nil }

// WillNeedApproval reports whether a warning says that the deployment of the Unit's plan will need an approval.
func (u UnitResult) WillNeedApproval() bool {
	return slices.ContainsFunc(u.Warnings, func(w *Explanation) bool { return w.Approval != nil })
}

// Held reports whether a hold will stop the planned change.
func (u UnitResult) Held() bool { return u.Forecast != nil && u.Forecast.Held }

// BehindFailure reports whether the merge does not deploy the Unit, because it does not repeat a failed deployment.
func (u UnitResult) BehindFailure() bool { return u.Forecast != nil && u.Forecast.StoppedBy != "" }

// SplitHeld separates the planned changes that a hold will stop from the others.
func SplitHeld(units []UnitResult) (held, free []UnitResult) {
	for _, u := range units {
		if u.Held() {
			held = append(held, u)
		} else {
			free = append(free, u)
		}
	}
	return held, free
}

// Unrelated reports whether the planned pull request does not reach the Unit; see Forecast.
func (u UnitResult) Unrelated() bool { return u.Forecast != nil && u.Forecast.Unrelated }

// OwnChanges returns a plan without the Units that are unrelated to its pull request.
func OwnChanges(run Run) Run {
	run.Units = slices.DeleteFunc(slices.Clone(run.Units), UnitResult.Unrelated)
	return run
}

// Approximate reports whether the plan was made with last values in place of those that are known only after an apply.
func (u UnitResult) Approximate() bool {
	return u.Forecast != nil && u.Forecast.Certainty == Approximate
}

// Unplanned reports whether the Unit will run without a plan, so that its changes are unknown.
func (u UnitResult) Unplanned() bool {
	f := u.Forecast
	if f == nil || f.Teardown {
		return false
	}
	documentOnly := u.Outcome == Planned && f.Certainty == DocumentOnly
	deferred := u.Is(Waiting) && f.Certainty == Deferred
	return documentOnly || deferred
}

// Predicted summarizes the planned changes. It never says "no changes" for a missing or approximate plan, because the Unit may still
// change.
func (u UnitResult) Predicted() string {
	switch {
	case u.Unplanned():
		return "not planned"
	case u.Approximate() && !u.Changes.Any():
		return "may change"
	}
	return u.Changes.String()
}

// Unauthored returns the notice for a deployed Unit whose document was removed, or "".
func (u UnitResult) Unauthored() string {
	if u.DeleteWith == nil {
		return ""
	}
	const notice = "not authored any more, stays until it is deleted"
	if u.Withdrawn() {
		return notice + ": " + u.DeleteWith.Command() + "; or " + KeepInForm
	}
	return notice + " (add " + remedy.KeepResourcesFlag + " to keep its resources): " + u.DeleteWith.Command()
}

// KeepInForm is the equivalent of delete --keep-resources in the generated workflow.
const KeepInForm = "start a manual run with operation delete and approve: keep-resources"

// Withdrawn reports whether the Unit's document was removed before its resources were adopted, so that DeleteWith keeps them.
func (u UnitResult) Withdrawn() bool {
	return u.DeleteWith != nil && u.DeleteWith.Operation == remedy.StopManaging
}

// unreviewedMessage is the message of Unreviewed. Saved plans contain it, so it must not be reworded; see IsUnreviewed.
const unreviewedMessage = "the deployment will be blocked after the merge, because this plan ran no driver and does not count as reviewed"

// Unreviewed returns the warning for a plan that ran no driver, in an environment that deploys only reviewed plans.
func Unreviewed() Problem {
	p := Explain("the deployment will be blocked after the merge, because no tool ran for this plan, so it is no reviewed plan").
		Advising("for a full plan, push a commit of your own to a branch of this repository").
		Advising("or approve the blocked deployment after the merge").Problem(Warning)
	p.Message = unreviewedMessage
	return p
}

// IsUnreviewed reports whether p is the warning that Unreviewed returns.
//
// It compares the message, because nothing else identifies the warning in a saved plan. The plan of an untrusted pull request is written as
// JSON by one job, and rendered by another (see export.ReadPlan). A Problem has no type in that format.
func (p Problem) IsUnreviewed() bool { return p.Message == unreviewedMessage }

// RefreshNote returns the suffix ", not refreshed" if the plan did not read the live infrastructure, and "" otherwise.
func (u UnitResult) RefreshNote() string {
	if u.Changes.Unrefreshed {
		return ", not refreshed"
	}
	return ""
}
