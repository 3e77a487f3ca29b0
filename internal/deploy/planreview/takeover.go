package planreview

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// takeovers returns an objection for each deployer from which a plan takes resources. No review overrides it: the plan shows only that
// some labels change, although that deployer may later delete the resources.
func (r *Reviewer) takeovers(p driver.Proposal) (objections []objection) {
	for _, t := range p.Takeovers {
		o := objection{summary: "the Unit takes objects from " + t.From + ", which no Unit has (adoption: review)"}
		for _, address := range t.Addresses {
			o.lines = append(o.lines, r.redact(address))
			o.changes = append(o.changes, changeset.Change{Address: r.redact(address) + " from " + t.From, Action: changeset.Import})
		}
		o.notes = []string{"Upgrading or uninstalling that release may overwrite or delete them."}
		if t.Remedy != "" {
			o.notes = slices.Concat(o.notes, []string{sentence(t.Remedy)}, r.policy.PromotionAdvice())
		}
		objections = append(objections, o)
	}
	return objections
}

// TakeoverWarnings returns the warnings for the preview of a plan that takes resources from another deployer.
func (r *Reviewer) TakeoverWarnings(p driver.Proposal) (warnings []*report.Explanation) {
	for _, o := range r.takeovers(p) {
		e := report.Explain("this Unit takes objects from another release, so its deployment will be blocked unless it is approved")
		warnings = append(warnings, e.Quoting(o.summary).Quoting(o.lines...).Quoting(o.notes...).Requiring(report.RequiredApproval{}))
	}
	return warnings
}

// isStray reports whether a Unit has an approval code although nothing blocks it. The policies "adoption: review", "destroy: data" and
// "reviewedPlan: deletions" accept a code without knowing its cause. If that was an option which this run lacks, the run would apply more than
// was approved.
func (r *Reviewer) isStray(s Subject, p driver.Proposal) bool {
	acceptsAnyCode := r.policy.Adoption || r.policy.GuardsSomeLosses()
	if !acceptsAnyCode || r.policy.TakesApprovals() || !slices.Contains(r.policy.ApprovedUnits(), s.Unit.Name) {
		return false
	}
	deployed := r.finder.initial(s).Receipt != nil
	r.mu.Lock()
	defer r.mu.Unlock()
	return deployed && !s.AwaitsReview && len(p.Resources) > 0 && !r.approved[s.Unit.Name]
}

// sentence turns a clause that begins with an ASCII letter into a sentence.
func sentence(clause string) string { return wording.Capitalize(clause) + "." }
