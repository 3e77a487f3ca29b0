package phrase

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// An action is a change of a resource, with the forms of its verb.
type action struct {
	name                      string // one of driver.Actions
	infinitive, present, past string
	count                     func(driver.Changes) int
}

// destructiveActions are the first of actions.
const destructiveActions = 3

var actions = []action{
	{"destroy", "destroy", "destroys", "destroyed", func(c driver.Changes) int { return c.Destroy }},
	{"replace", "replace", "replaces", "replaced", func(c driver.Changes) int { return c.Replace }},
	{"forget", "stop managing", "stops managing", "stopped managing", func(c driver.Changes) int { return c.Forget }},
	{"create", "create", "creates", "created", func(c driver.Changes) int { return c.Create - c.Hooks() }},
	{"update", "update", "updates", "updated", func(c driver.Changes) int { return c.Update }},
	{"import", "import", "imports", "imported", func(c driver.Changes) int { return c.Import }},
	{"move", "move", "moves", "moved", func(c driver.Changes) int { return c.Move }},
}

// The verbs for work that changes no resource.
var (
	running  = action{infinitive: "run", present: "runs", past: "ran"}
	building = action{infinitive: "build", present: "builds", past: "built"}
	copying  = action{infinitive: "copy", present: "copies", past: "copied"}
)

//exhaustive:enforce
var publications = map[driver.Publication]struct {
	action action
	noun   string
}{
	driver.BuildImage:  {building, "image"},
	driver.CopyImage:   {copying, "image"},
	driver.BuildBundle: {building, "bundle"},
}

func infinitive(a action) string { return a.infinitive }

func past(a action) string { return a.past }

// resourceChanges counts the changed resources by action: "replace 1 resource, create 2 resources".
func resourceChanges(c driver.Changes, verb func(action) string) (parts []string) {
	if p, publishes := publications[c.Publication]; publishes {
		return []string{verb(p.action) + " 1 " + p.noun}
	}
	for _, a := range actions {
		if n := a.count(c); n > 0 {
			parts = append(parts, verb(a)+" "+wording.Count(n, "resource"))
		}
	}
	if n := c.Hooks(); n > 0 {
		parts = append(parts, verb(running)+" "+wording.Count(n, "hook"))
	}
	return parts
}

// futures has the words of Will for the groups that need no more.
var futures = map[Group]string{
	Blocked: "be blocked", Failing: "fail", Skipped: "be skipped", Deleted: "be deleted", Unplanned: "run; not planned", Waits: "wait",
	Removed: "stay deployed", Idle: "run without changes",
}

// Will completes the sentence "The Unit will …" for a plan, and "A repair would …" for drift.
func Will(u report.UnitResult) string {
	switch group := (Grouping{Subject: Plan}).Of(u); {
	case group == Deleted && u.Teardown() && u.Forecast.Remade:
		return "be deleted and recreated"
	case futures[group] != "":
		return futures[group]
	case u.Delivery.Observed && u.Is(report.Drifted):
		return "only wait for a sync"
	case HidesEffects(u):
		return "run; effects not shown"
	case IsScript(u):
		return "run the script"
	case group == MayChange:
		return "perhaps " + plannedChanges(u) + u.RefreshNote()
	}
	return plannedChanges(u) + u.RefreshNote()
}

func plannedChanges(u report.UnitResult) string {
	switch c := u.Changes; {
	case c.ChangesResources():
		return wording.List(resourceChanges(c, infinitive))
	case c.Outputs > 0:
		return "change " + wording.Count(c.Outputs, "output")
	case u.Outcome == report.Drifted:
		return "run again"
	}
	return "change"
}

// results has the words of Result for the groups that need no more.
var results = map[Group]string{
	Blocked: "blocked", NeedsRecovery: "needs recovery", Waits: "waits", Deleted: "deleted", Removed: "stays deployed",
	NotDeployed: "not deployed yet", FailedEarlier: "failed earlier", Unlocked: "unlocked", Recreated: "deleted and recreated",
}

// Result says what a deployment did with a Unit of a group.
func (s Style) Result(u report.UnitResult, group Group) string {
	u.Changes = u.Changes.WithoutUnknownOutputs()
	switch {
	case results[group] != "":
		return results[group]
	case group == Published, group == Unobserved:
		return u.DescribePublication()
	case u.Cancelled:
		return "cancelled"
	case !u.Is(report.Applied):
		return s.Text(u.Label())
	case u.Delivery.Observed:
		return "deployed"
	case IsScript(u):
		return "ran"
	case !u.Changes.Any():
		return "deployed; no resource changed" + u.RefreshNote()
	}
	parts := resourceChanges(u.Changes, past)
	if outputs := s.changedOutputs(u.Changes); outputs != "" {
		parts = append(parts, outputs)
	}
	return wording.List(parts) + u.RefreshNote()
}

func (s Style) changedOutputs(c driver.Changes) string {
	const named = 3
	switch {
	case c.Outputs == 0:
		return ""
	case c.Outputs > named || c.Outputs != len(c.OutputNames):
		return "changed " + wording.Count(c.Outputs, "output")
	case c.Outputs == 1:
		return "changed the output " + s.name(c.OutputNames[0])
	}
	return "changed the outputs " + s.Names(c.OutputNames, named)
}

// Losses says in whole sentences which resources a destructive Unit loses. It names at most a number of addresses, and counts the others.
func (s Style) Losses(u report.UnitResult, addresses int) string {
	earlier, found := u.EarlierApply()
	if !found {
		return s.taskLosses(u, addresses)
	}
	u.Earlier.Applied = nil
	if !u.Earlier.TornDown { // the deletion came before the earlier applies
		earlier.Earlier.Deleted, u.Earlier.Deleted = u.Earlier.Deleted, false
	}
	var parts []string
	for _, task := range []report.UnitResult{earlier, u} {
		if IsDestructive(task) && !task.Overtaken() { // the changes of an overtaken Unit are the earlier ones
			parts = append(parts, s.taskLosses(task, addresses))
		}
	}
	return strings.Join(parts, " ")
}

// taskLosses is Losses for a result without earlier applies.
func (s Style) taskLosses(u report.UnitResult, addresses int) string {
	subject, verb := s.name(u.Unit), lossVerb(u)
	if u.Outcome == report.Drifted {
		subject = "A repair of " + subject
	}
	var sentences []string
	add := func(predicate string) {
		sentences = append(sentences, subject+" "+predicate+".")
		subject = "It"
	}
	if deletion := s.deletion(u); deletion != "" {
		add(deletion)
	}
	if IsScript(u) && !u.Earlier.Deleted { // the script of a successor is its apply command
		add(verb(running) + " its destroy command")
		return strings.Join(sentences, " ")
	}
	changes := " changes"
	if IsDeployed(u) {
		changes = " changed"
	}
	u.Changes = u.Changes.WithoutRoutine()
	named := lostResources(u.Changes, addresses)
	for _, a := range lossActions(named) {
		lost := slices.DeleteFunc(slices.Clone(named), func(r driver.ResourceChange) bool { return r.Action != a.name })
		if n := a.count(u.Changes); n > 0 {
			add(verb(a) + " " + s.lost(lost, n, changes))
		}
	}
	return strings.Join(sentences, " ")
}

// Effect says in whole sentences what a planned Unit does to some of its resources. It names at most a number of addresses for each action.
func (s Style) Effect(u report.UnitResult, changes []driver.ResourceChange, addresses int) string {
	var sentences []string
	subject, verb := s.name(u.Unit), lossVerb(u)
	for _, a := range actions {
		all := slices.DeleteFunc(driver.DataFirst(changes), func(r driver.ResourceChange) bool { return r.Action != a.name })
		if len(all) > 0 {
			sentences = append(sentences, subject+" "+verb(a)+" "+s.lost(all[:min(addresses, len(all))], len(all), " changes")+".")
			subject = "It"
		}
	}
	return strings.Join(sentences, " ")
}

// ApprovalAdvice returns the remedies of a LossApproval as sentences, each after a space.
func (s Style) ApprovalAdvice(e *report.Explanation) (text string) {
	const longestSentence = 2000
	for _, sentence := range e.Approval.Advice {
		text += " " + strings.TrimSuffix(s.Text(clip(sentence, longestSentence)), ".") + "."
	}
	for _, advice := range e.Advice {
		text += " " + wording.Capitalize(s.Clause(advice)) + "."
	}
	return text
}

// lossVerb chooses the form of a verb that says how certain the Unit's losses are.
func lossVerb(u report.UnitResult) func(action) string {
	return func(a action) string {
		switch {
		case IsDeployed(u):
			return a.past
		case u.Outcome == report.Failed && u.Forecast == nil:
			return "was to " + a.infinitive
		case u.Outcome != report.Planned && !u.Teardown():
			return "would " + a.infinitive
		case u.Approximate():
			return "may " + a.infinitive
		}
		return a.present
	}
}

// deletion returns the predicate for a Unit that is deleted, or "".
func (s Style) deletion(u report.UnitResult) string {
	switch {
	case u.Outcome == report.Destroyed:
		return "was deleted"
	case isRecreated(u):
		return "was deleted and recreated"
	case u.Earlier.Deleted:
		return "was deleted, and is not recreated yet"
	case !u.Teardown():
		return ""
	}
	text := "is deleted"
	if u.Forecast.Remade {
		text += " and recreated"
	}
	switch {
	case u.Forecast.Retention != "":
		return text + "; " + s.Text(clip(u.Forecast.Retention, longestName))
	case u.Changes.Destroy == 0:
		return text + ", with everything that it manages"
	}
	return text
}

// lostResources returns the losses to name: those with data, and then the others by action.
func lostResources(c driver.Changes, most int) (lost []driver.ResourceChange) {
	for _, a := range actions[:destructiveActions] {
		for _, r := range c.Resources {
			if r.Action == a.name && r.Address != "" {
				lost = append(lost, r)
			}
		}
	}
	return driver.DataFirst(lost)[:min(most, len(lost))]
}

// lossActions returns the destructive actions. It begins with that of the first loss, if that holds data.
func lossActions(lost []driver.ResourceChange) []action {
	all := actions[:destructiveActions]
	if len(lost) == 0 || !lost[0].HoldsData {
		return all
	}
	i := slices.IndexFunc(all, func(a action) bool { return a.name == lost[0].Action })
	return slices.Concat(all[i:i+1], all[:i], all[i+1:])
}

// namedContents limits the contents that are listed for one lost resource.
const namedContents = 5

// lost lists some of total resources, with their contents and the attributes that force their replacement. verb follows each attribute.
func (s Style) lost(named []driver.ResourceChange, total int, verb string) string {
	switch {
	case len(named) == 0:
		return wording.Count(total, "resource")
	case total == 1 && named[0].ForcedBy != "" && !named[0].HoldsData:
		return s.name(named[0].Address) + ", because " + s.name(named[0].ForcedBy) + verb
	}
	var items []string
	for _, r := range named {
		items = append(items, s.name(r.Address)+s.lossRemarks(r, verb))
	}
	if rest := total - len(named); rest > 0 {
		items = append(items, wording.Count(rest, "more resource"))
	}
	return wording.All(items)
}

// lossRemarks returns the parenthesis that follows the address of a loss, or "".
func (s Style) lossRemarks(r driver.ResourceChange, verb string) string {
	var remarks []string
	if r.HoldsData {
		remarks = append(remarks, driver.DataMark)
	}
	if r.ForcedBy != "" {
		remarks = append(remarks, s.name(r.ForcedBy)+verb)
	}
	if len(r.Contents) > 0 {
		remarks = append(remarks, "with "+s.Names(r.Contents, namedContents))
	}
	if len(remarks) == 0 {
		return ""
	}
	return " (" + strings.Join(remarks, "; ") + ")"
}
