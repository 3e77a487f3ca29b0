package planreview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A loss is the part of a plan that destroys or replaces resources, or forgets stranded ones. The policy judges it by the plan alone,
// whatever its cause.
type loss struct {
	// resources begin with those that hold data.
	resources []changeset.Resource
	// unlisted counts the losses that an incomparable plan does not name. Their types are unknown, so they count as holding data.
	unlisted int
}

func lossOf(p driver.Proposal) loss {
	l := loss{resources: p.Resources}.only(changeset.Resource.IsLoss)
	destroyed := 0
	for i, r := range l.resources {
		if r.Action.Destructive() {
			destroyed++
		} else {
			l.resources[i].HoldsData = false // a forgotten resource keeps its data
		}
	}
	l.resources = slices.Concat(l.data().resources, l.withoutData().resources)
	if p.Incomparable != "" {
		l.unlisted = max(0, lossesOf(p)-destroyed)
	}
	return l
}

func (l loss) isEmpty() bool { return len(l.resources) == 0 && l.unlisted == 0 }

func (l loss) only(keep func(changeset.Resource) bool) loss {
	l.resources = slices.DeleteFunc(slices.Clone(l.resources), func(r changeset.Resource) bool { return !keep(r) })
	return l
}

// data returns the part of the loss that holds data.
func (l loss) data() loss { return l.only(func(r changeset.Resource) bool { return r.HoldsData }) }

// irreplaceable returns the part of the loss that "destroy: data" guards: data, and stranded resources.
func (l loss) irreplaceable() loss {
	return l.only(func(r changeset.Resource) bool { return r.HoldsData || r.Stranded != "" })
}

// hasStranded reports whether the loss has a stranded resource.
func (l loss) hasStranded() bool {
	return slices.ContainsFunc(l.resources, func(r changeset.Resource) bool { return r.Stranded != "" })
}

// noun names an irreplaceable loss.
func (l loss) noun() string {
	if l.data().isEmpty() {
		return "resources"
	}
	return "data"
}

// harm says what a plan with an irreplaceable loss does.
func (l loss) harm() string {
	if l.data().isEmpty() {
		return "loses moved or imported resources"
	}
	return "deletes data"
}

// withoutData returns the listed resources that hold none.
func (l loss) withoutData() loss {
	return l.only(func(r changeset.Resource) bool { return !r.HoldsData })
}

// names returns the redacted addresses of the resources, each followed by those of its contents.
func (l loss) names(redact changeset.Redactor) (names []string) {
	for _, r := range l.resources {
		for _, address := range append([]string{r.Address}, r.Contents...) {
			names = append(names, redact(address))
		}
	}
	if l.unlisted > 0 {
		names = append(names, l.describeUnlisted())
	}
	return names
}

func (l loss) describeUnlisted() string {
	return wording.Count(l.unlisted, "resource") + " that the plan does not name"
}

// objection returns the objection that names each part of the loss, or nil if it is empty. It marks those with data, unless the
// caller's summary says that all are.
func (l loss) objection(redact changeset.Redactor, marksData bool) *objection {
	if l.isEmpty() {
		return nil
	}
	o := &objection{summary: "the plan destroys or replaces resources"}
	for _, r := range l.resources {
		c := r.Change(redact)
		o.changes = append(o.changes, c)
		line := c.String()
		if marksData && r.HoldsData {
			line += " (" + driver.DataMark + ")"
		}
		if r.Stranded != "" {
			line += ": " + redact(r.Stranded)
		}
		o.lines = append(o.lines, line)
		for _, content := range r.Contents {
			o.lines = append(o.lines, "  with "+redact(content))
		}
	}
	if l.unlisted > 0 {
		o.lines = append(o.lines, l.describeUnlisted())
	}
	return o
}

// destructive returns an objection if the plan destroys or replaces resources.
func (r *Reviewer) destructive(p driver.Proposal) *objection {
	return lossOf(p).objection(r.redact, true)
}

// guarded returns the part of a plan's loss that needs an approval.
func (r *Reviewer) guarded(s Subject, p driver.Proposal) loss {
	switch {
	case s.Unit.DeliveredExternally(): // its driver deletes nothing; see Pruning
		return loss{}
	case s.withdraws():
		return lossOf(p)
	}
	return r.guardedByPolicy(lossOf(p))
}

// guardedByPolicy returns the part of a loss for which the policy requires an approval.
func (r *Reviewer) guardedByPolicy(all loss) loss {
	switch {
	case r.policy.ForbidDestroy:
		return all
	case r.policy.Destroy == resource.DestroyApprove:
		return r.undisposable(all)
	case r.policy.Destroy == resource.DestroyData:
		return r.undisposable(all).irreplaceable()
	}
	return loss{}
}

// undisposable returns the part of a loss whose types the policy does not list as disposable.
func (r *Reviewer) undisposable(l loss) loss {
	return l.only(func(lost changeset.Resource) bool { return !slices.Contains(r.policy.Disposable, lost.Type) })
}

// WithRoutine returns a copy of the changes of a plan, in which the replacements of disposable servers and resources without data are
// marked as routine. Only pages read that mark.
func (r *Reviewer) WithRoutine(p driver.Proposal, changes driver.Changes) driver.Changes {
	if r.policy.ForbidDestroy {
		return changes
	}
	disposable := map[string]bool{}
	for _, lost := range lossOf(p).resources {
		harmless := (!lost.HoldsData || lost.Server) && lost.Stranded == ""
		disposable[lost.Address] = harmless && slices.Contains(r.policy.Disposable, lost.Type)
	}
	changes.Resources = slices.Clone(changes.Resources)
	for i, c := range changes.Resources {
		if disposable[c.Address] && changeset.Action(c.Action) == changeset.Replace {
			changes.Resources[i].Routine, changes.Resources[i].HoldsData = true, false
		}
	}
	return changes
}

// withdraws reports whether the plan is the teardown of a Unit whose resources are still those of another program.
func (s Subject) withdraws() bool { return s.Unadopted() && s.tearsDown() }

// checkLoss returns the objection to the guarded loss of a plan, or nil.
func (r *Reviewer) checkLoss(s Subject, p driver.Proposal) *objection {
	l := r.guarded(s, p)
	o := l.objection(r.redact, s.withdraws() || !r.policy.GuardsOnlyData() || l.hasStranded())
	switch {
	case o == nil:
		return nil
	case s.withdraws():
		return new(o.forWithdrawal(r.scope.Environment, s.Unit))
	case r.policy.GuardsOnlyData() && l.data().isEmpty():
		o.summary = "the plan loses moved or imported resources (destroy: data)"
		o.answerable = true
	case r.policy.GuardsOnlyData():
		o.summary = "the plan deletes data (destroy: data)"
		o.answerable = true
	default:
		o.summary += " (destroy: approve, or fail-on: destroy)"
	}
	o.notes = r.disposableAdvice(s, l)
	if l.irreplaceable().isEmpty() {
		return o
	}
	o.notes = append(r.keepingAdvice(s, p, l.noun()), o.notes...)
	if s.tearsDown() {
		o.remedies = []remedy.Remedy{keepResources(r.scope.Environment, s.Unit)}
	}
	return o
}

// disposableAdvice returns the sentences that suggest policy.disposable for the servers and the routine types in a guarded loss, or nothing.
func (r *Reviewer) disposableAdvice(s Subject, l loss) []string {
	if r.policy.ForbidDestroy || s.tearsDown() {
		return nil
	}
	types := slices.DeleteFunc(resource.RoutineTypes(), func(routine string) bool {
		return !slices.ContainsFunc(l.withoutData().resources, func(lost changeset.Resource) bool { return lost.Type == routine && lost.Stranded == "" })
	})
	if len(types) == 0 {
		return r.serverAdvice(l)
	}
	return append(r.serverAdvice(l), "If releases replace them routinely, list "+wording.All(types)+" in policy.disposable of the Environment.")
}

// keepResources returns the operation that finishes the deletion of a Unit without its teardown.
func keepResources(environment string, u *observed.Unit) remedy.Remedy {
	return remedy.Remedy{Operation: remedy.StopManaging}.About(environment, u.Name, u.Metadata.UID)
}

// keepingAdvice returns the sentences that say how to keep the data or the stranded resources that a plan would delete.
func (r *Reviewer) keepingAdvice(s Subject, p driver.Proposal, lost string) []string {
	switch {
	case s.tearsDown():
		advice := []string{"To keep the data: " + keepResources(r.scope.Environment, s.Unit).Command(), "Or " + report.KeepInForm + "."}
		if s.InPartition && r.policy.GuardsOnlyData() {
			advice = append(advice, "If this environment has only previews, set policy.destroy: allow in its Environment.")
		}
		return advice
	case s.Restores:
		return []string{"To keep the " + lost + ", do not finish this rollback: lift its hold, and deploy a fix instead."}
	}
	keeping := cmp.Or(p.Keeping, "revert the change that deletes it")
	return append([]string{"To keep the " + lost + ", " + keeping + "."}, r.policy.PromotionAdvice()...)
}

// GuardedData returns the redacted addresses of the things with data that a plan may delete only with an approval.
func (r *Reviewer) GuardedData(s Subject, p driver.Proposal) []string {
	return r.guarded(s, p).data().names(r.redact)
}

// LossWarning returns the warning for the preview of a plan whose loss needs an approval, or nil. It has the approval code of a
// rollback, which needs no review, so that its code depends on nothing that happens before its deployment.
func (r *Reviewer) LossWarning(s Subject, p driver.Proposal) (*report.Explanation, error) {
	o := r.checkLoss(s, p)
	if o == nil {
		return nil, nil
	}
	l := r.guarded(s, p)
	if o.answerable && s.Asked {
		return report.Explain("this plan %s, and answering yes approves that", l.harm()).Quoting(o.lines...), nil
	}
	lost := cmp.Or(wording.List(l.data().names(r.redact)), wording.Some(l.names(r.redact), 5))
	e := report.Explain("this plan destroys or replaces resources, so its deployment will need an approval").Quoting(lost).
		Quoting(r.disposableAdvice(s, l)...)
	if o.answerable {
		e = report.Explain("this plan %s, so its deployment will need an approval", l.harm()).Quoting(o.lines...).Quoting(o.notes...)
	}
	if s.Restores && !s.tearsDown() {
		code, err := r.codeFor(s, p, append(r.checkObjections(s, p), *o))
		if err != nil {
			return nil, err
		}
		e = e.Advising("to approve this rollback, use %s, set to `%s`", report.Option("approve"), code)
	}
	return e.Requiring(report.RequiredApproval{Losses: l.names(r.redact), Advice: append(l.strandings(r.redact), o.notes...)}), nil
}

// strandings returns a sentence for each stranded resource, which says why it is lost.
func (l loss) strandings(redact changeset.Redactor) (sentences []string) {
	for _, r := range l.resources {
		if r.Stranded != "" {
			sentences = append(sentences, redact(r.Address+": "+r.Stranded)+".")
		}
	}
	return sentences
}

// serverAdvice returns the sentence with the policy line that exempts the virtual machines of a loss, or nothing. The line keeps the
// types that are disposable already.
func (r *Reviewer) serverAdvice(l loss) []string {
	var types []string
	for _, lost := range l.resources {
		if lost.Server && lost.Stranded == "" {
			types = append(types, lost.Type)
		}
	}
	if len(types) == 0 {
		return nil
	}
	types = slices.Compact(slices.Sorted(slices.Values(append(types, r.policy.Disposable...))))
	return []string{"If no such server keeps data on its disks, set disposable: [" + strings.Join(types, ", ") + "] in the policy of the Environment."}
}
