package phrase

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Headline is the outcome of a run in one line, with its environment.
type Headline struct {
	Mark Mark
	Text string
}

func (h Headline) String() string { return strings.TrimPrefix(string(h.Mark)+" "+h.Text, " ") }

// A Mark is the symbol that starts a Headline.
type Mark string

// The marks.
const (
	Failed  Mark = "❌"
	Risky   Mark = "⚠️"
	Waiting Mark = "⏳"
	Paused  Mark = "⏸️"
	Changes Mark = "📝"
	// Settled means that nothing is left to deploy. All releases read it from the marker of a comment, to find the pull requests that
	// still need an outcome.
	Settled Mark = "✅"
)

// Outranks reports whether a mark needs more attention than another.
func (m Mark) Outranks(other Mark) bool {
	urgency := []Mark{Settled, Changes, Paused, Waiting, Risky, Failed}
	return slices.Index(urgency, m) > slices.Index(urgency, other)
}

// namedFailures limits the Units that a headline names.
const namedFailures = 3

// Headline returns the outcome of a run.
func (s Style) Headline(run report.Run) Headline {
	switch {
	case run.OnlyCancelled():
		return Headline{Waiting, s.Title(run.Operation, run.Environment) + " was cancelled"}
	case run.Operation == report.OpValidate:
		return s.validation(run)
	case SubjectOf(run) == DriftCheck:
		return s.driftHeadline(run, len(run.Units))
	case PromotesNothing(run):
		return s.emptiedHeadline(run)
	case SubjectOf(run) == Plan:
		return s.planHeadline(report.Shown(run))
	}
	return s.deploymentHeadline(run)
}

// titles name the operations of the Action and of the form, with the preposition for their environment.
var titles = map[report.Operation]struct{ noun, preposition string }{
	report.OpConverge:      {"Deployment", "to"},
	report.OpReconcile:     {"Deployment", "to"},
	report.OpApply:         {"Update", "of"},
	report.OpPromote:       {"Promotion", "to"},
	report.OpRollback:      {"Rollback", "of"},
	report.OpDelete:        {"Deletion", "in"},
	report.OpDeleteRemoved: {"Deletion", "in"},
	report.OpCancelDelete:  {"Cancelling the deletion", "in"},
	report.OpReapply:       {"Deployment", "to"},
	report.OpPlan:          {"Plan", "for"},
	report.OpPlanPromotion: {"Plan", "for"},
	report.OpVerify:        {"Drift check", "of"},
	report.OpHold:          {"Hold", "on"},
	report.OpLiftHold:      {"Lifting the hold", "on"},
	report.OpRecover:       {"Recovery", "of"},
	report.OpStatus:        {"Status", "of"},
}

// Title names an operation and its environment, if it has one.
func (s Style) Title(operation report.Operation, environment string) string {
	title, known := titles[operation]
	if !known {
		title.noun, title.preposition = s.Text(wording.Capitalize(clip(string(operation), longestName))), "in"
	}
	if environment == "" {
		return title.noun
	}
	return title.noun + " " + title.preposition + " " + s.name(environment)
}

// detailed appends the details to a statement, if there are any.
func detailed(statement, details string) string {
	if details == "" {
		return statement
	}
	return statement + ": " + details
}

func (s Style) failure(title string, run report.Run) string {
	return detailed(title+" failed", s.Names(report.Named(run, report.Failed), namedFailures))
}

func hasFailed(run report.Run) bool {
	return run.Result == report.RunFailed || len(report.Named(run, report.Failed)) > 0
}

func (s Style) validation(run report.Run) Headline {
	documents := "The documents"
	if run.Environment != "" {
		documents += " of " + s.name(run.Environment)
	}
	if run.Result == report.RunFailed {
		return Headline{Failed, documents + " are invalid"}
	}
	return Headline{Settled, documents + " are valid"}
}

// driftHeadline returns the outcome of a drift check that covered a number of Units. The run may have only some of them.
func (s Style) driftHeadline(run report.Run, all int) Headline {
	environment := s.name(run.Environment)
	n := Grouping{Subject: DriftCheck}.census(run.Units)
	drifted := n[Drifted]
	var gaps clauses
	gaps.count(n[Unchecked], "Unit was not checked", "Units were not checked")
	var found clauses
	switch {
	case drifted > 0:
		one, many := "Unit differs from Git", "Units differ from Git"
		if drifted < all {
			one, many = fmt.Sprintf("of %d Units differs from Git", all), fmt.Sprintf("of %d %s", all, many)
		}
		found.count(drifted, one, many)
		return Headline{Risky, detailed("Drift in "+environment, append(found, gaps...).String())}
	case hasFailed(run):
		return Headline{Failed, s.failure("Drift check of "+environment, run)}
	}
	one, many := MatchingUnits(run)
	found.count(n[Matching], one, many)
	if run.AwaitsPromotion {
		found = append(found, "merged edits wait for a promotion")
	}
	if len(gaps) > 0 {
		return Headline{Waiting, detailed("Drift check of "+environment+" is incomplete", append(found, gaps...).String())}
	}
	return Headline{Settled, detailed("No drift in "+environment, found.String())}
}

// MatchingUnits returns the words for one Unit and for several that pass a drift check.
func MatchingUnits(run report.Run) (one, many string) {
	if run.AwaitsPromotion {
		return "Unit matches its release", "Units match their release"
	}
	return "Unit matches Git", "Units match Git"
}

func (s Style) deploymentHeadline(run report.Run) Headline {
	title := s.Title(run.Operation, run.Environment)
	done, left := accomplished(run), remaining(run)
	all := slices.Concat(done, left).String()
	failed := report.Named(run, report.Failed)
	n := GroupingOf(run).census(run.Units)
	onlyBlocked := len(failed) > 0 && n[Failing] == 0
	switch {
	case onlyBlocked:
		return Headline{Failed, detailed(title+" is blocked", s.Names(failed, namedFailures))}
	case hasFailed(run):
		return Headline{Failed, s.failure(title, run)}
	case run.Result == report.RunHeld:
		return Headline{Waiting, s.held(title, run, slices.Concat(done, left))}
	case run.Result == report.RunProposed:
		return Headline{Waiting, detailed(title+" needs a review", all)}
	case run.Result == report.RunStale:
		return Headline{Waiting, title + " was skipped: a newer commit is deployed"}
	case run.WouldPublish:
		return Headline{Changes, title + " is a dry run: nothing was changed"}
	case n[FailedEarlier] > 0:
		return Headline{Risky, detailed(title, all)}
	case run.Operation == report.OpStatus: // its Units do not show the changes that are pushed but not applied, so it claims no success
		return Headline{Changes, detailed(title, all)}
	case len(left) > 0 && run.Result == report.RunPublished:
		return Headline{Waiting, detailed(title+" is recorded", all)}
	case len(left) > 0, run.Result == report.RunWaiting, run.LeavesWork:
		return Headline{Waiting, detailed(title+" is incomplete", all)}
	case len(done) > 0, run.Result == report.RunPublished:
		return Headline{Settled, detailed(title+" succeeded", all)}
	}
	return Headline{Settled, detailed(title, withRemoved("nothing to do", run.Units))}
}

// held says which changes a hold has stopped.
func (s Style) held(title string, run report.Run, details clauses) string {
	if run.Stopped || len(run.LeftOut) == 0 {
		return detailed(title+" is on hold", append(clauses{"the new changes were left out"}, details...).String())
	}
	var services []string
	for _, l := range run.LeftOut {
		services = append(services, l.Service)
	}
	return detailed(title+" left out "+s.Names(services, namedFailures), details.String())
}

// accomplished counts the Units that a deployment changed, and the resources that they lost.
func accomplished(run report.Run) (c clauses) {
	grouping := GroupingOf(run)
	n := grouping.census(run.Units)
	c.count(n[Applied], "Unit was deployed", "Units were deployed")
	c.count(n[Published], "Unit was published", "Units were published")
	c.count(n[Deleted], "Unit was deleted", "Units were deleted")
	c.count(n[Recreated], "Unit was deleted and recreated", "Units were deleted and recreated")
	c.count(n[Unlocked], "Unit was unlocked", "Units were unlocked")
	if len(c) == 0 {
		c.count(n[Idle], "Unit ran without changes", "Units ran without changes")
	}
	var lost report.Losses
	for _, u := range grouping.In(run.Units, Applied) {
		changes := u.Changes.WithoutRoutine()
		lost.Destroy += changes.Destroy
		lost.Replace += changes.Replace
	}
	c.count(lost.Destroy, "resource was destroyed", "resources were destroyed")
	c.count(lost.Replace, "resource was replaced", "resources were replaced")
	return c
}

// remaining counts the Units that a later run must deploy.
func remaining(run report.Run) (c clauses) {
	n := GroupingOf(run).census(run.Units)
	c.count(n[FailedEarlier], "Unit failed earlier", "Units failed earlier")
	c.count(n[NeedsRecovery], "Unit needs recovery", "Units need recovery")
	c.count(n[Waits], "Unit waits", "Units wait")
	c.count(n[Unobserved], "Unit was published, but is not checked yet", "Units were published, but are not checked yet")
	c.count(n[NotDeployed]+n[Skipped], "Unit is not deployed yet", "Units are not deployed yet")
	return c
}

// withRemoved adds the Units whose documents were removed to the details of a headline.
func withRemoved(details string, units []report.UnitResult) string {
	var removed clauses
	removed.count(Grouping{}.census(units)[Removed], "removed Unit stays deployed", "removed Units stay deployed")
	if len(removed) == 0 {
		return details
	}
	return details + "; " + removed.String()
}

func (s Style) planHeadline(run report.Run) Headline {
	own := report.OwnChanges(run).Units
	title := "Plan for " + s.name(run.Environment)
	switch {
	case run.Stopped:
		title += ", which is on hold"
	case run.StartsFirstDeployment():
		title += ", whose first deployment starts with this merge"
		own = run.Units
	}
	work, losses := plannedWork(own), plannedLosses(own)
	h := Headline{Changes, detailed(title, plannedChangesOf(own))}
	switch {
	case hasFailed(run):
		h = Headline{Failed, s.failure("Plan for "+s.name(run.Environment), run)}
		if len(losses) > 0 {
			h.Text += "; " + losses.String()
		}
	case len(losses) > 0:
		h.Mark = Risky
	case len(work) == 0 && len(run.AfterLift) > 0:
		h.Mark = Waiting
	case len(work) == 0:
		h.Mark = Settled
	}
	h.Text += laterChanges(run)
	return h
}

// PlanOutcome returns the headline of a plan for a place whose title names the plan. It repeats that title only to qualify it.
func (s Style) PlanOutcome(run report.Run) string {
	run = report.Shown(run)
	if run.Stopped || run.StartsFirstDeployment() || hasFailed(run) || PromotesNothing(run) {
		return s.Headline(run).Text
	}
	return plannedChangesOf(report.OwnChanges(run).Units) + laterChanges(run)
}

// plannedChangesOf counts the work and the losses of planned Units.
func plannedChangesOf(units []report.UnitResult) string {
	return withRemoved(cmp.Or(slices.Concat(plannedWork(units), plannedLosses(units)).String(), "no changes"), units)
}

// laterChanges summarizes all changes of a plan that the merge does not cause.
func laterChanges(run report.Run) string {
	if run.Trial {
		return later("other Units", Pending(run))
	}
	held, promoted := report.SplitHeld(run.NextPromotion)
	pending := later("already pending", Pending(run))
	if run.StartsFirstDeployment() { // the merge deploys those too
		pending = ""
	}
	return pending + later("on hold", slices.Concat(run.AfterLift, held)) + later("next promotion", promoted)
}

// Pending returns the work that a plan found on the base of its pull request. It leaves out the Units that only await a deletion.
func Pending(run report.Run) []report.UnitResult {
	return slices.DeleteFunc(slices.Clone(run.Units), func(u report.UnitResult) bool {
		return !u.Unrelated() || (u.Is(report.Unchanged) && !u.Teardown())
	})
}

// later summarizes changes that the merge does not cause, for the end of a headline.
func later(label string, units []report.UnitResult) string {
	if len(units) == 0 {
		return ""
	}
	if isRisky(units) {
		label = string(Risky) + " " + label
	}
	return " · " + detailed(label, cmp.Or(slices.Concat(plannedWork(units), plannedLosses(units)).String(), "no changes"))
}

// isRisky reports whether planned Units lose resources, or have no valid plan.
func isRisky(units []report.UnitResult) bool {
	return len(plannedLosses(units)) > 0 || report.CountPlan(report.Run{Units: units}).Failed > 0
}

// plannedWork counts the Units that a plan would run, apart from deletions.
func plannedWork(units []report.UnitResult) (c clauses) {
	n := Grouping{Subject: Plan}.census(units)
	changing, uncertain := n[Changing], n[MayChange]
	c.count(n[Failing]+n[Blocked]+n[Skipped], "Unit has no valid plan", "Units have no valid plan")
	if changing > 0 && uncertain > 0 {
		c = append(c, fmt.Sprintf("up to %d Units change", changing+uncertain))
	} else {
		c.count(changing, "Unit changes", "Units change")
		c.count(uncertain, "Unit may change", "Units may change")
	}
	c.count(n[RunsScript], "script will run", "scripts will run")
	c.count(n[Unplanned], "Unit is not planned", "Units are not planned")
	c.count(n[Waits], "Unit waits", "Units wait")
	if len(c) == 0 {
		c.count(n[Idle], "Unit runs without changes", "Units run without changes")
	}
	return c
}

// plannedLosses counts the Units that a plan deletes, and the resources that the other Units lose.
func plannedLosses(units []report.UnitResult) (c clauses) {
	units = slices.Clone(units)
	for i, u := range units {
		units[i].Changes = u.Changes.WithoutRoutine()
	}
	n := report.CountPlan(report.Run{Units: units})
	c.count(Grouping{Subject: Plan}.census(units)[Deleted], "Unit is deleted", "Units are deleted")
	c.count(n.Certain.Destroy, "resource is destroyed", "resources are destroyed")
	c.count(n.Certain.Replace, "resource is replaced", "resources are replaced")
	c.count(n.Certain.Forget, "resource is no longer managed", "resources are no longer managed")
	c.count(n.Approximate.Destroy, "resource may be destroyed", "resources may be destroyed")
	c.count(n.Approximate.Replace, "resource may be replaced", "resources may be replaced")
	c.count(n.Approximate.Forget, "resource may no longer be managed", "resources may no longer be managed")
	return c
}
