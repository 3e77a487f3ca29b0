package planreview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// The parts of the messages about an adoption.
const (
	markedBut = "Unit is marked as existing, but "
	foundBut  = "Unit takes over an application that runs already (adoption: review), but "

	stateIsEmpty   = "its state is empty, so it would create every resource again"
	noObjectExists = "none of its objects is in the cluster, so it would create them all again"
	otherNames     = "it gives the objects of its release other names, so it would create them all again"
	hasChanges     = "its plan has changes. "

	deletesResources = "its plan deletes resources (adoption: review)"

	adoptionRemedy = "If it is a new Unit, remove spec.existing from its document."
)

// premiseOf returns the reason for which a subject is compared with its resources.
func premiseOf(s Subject) string {
	if s.Unadopted() {
		return markedBut
	}
	return foundBut
}

// AdoptionWarning returns the warning for the preview of a plan that adopts resources and differs from them, or nil.
func (r *Reviewer) AdoptionWarning(s Subject, p driver.Proposal) *report.AdoptionWarning {
	problem, reviewable := r.adoptionProblem(p)
	if !s.Adopts(p) || problem == "" {
		return nil
	}
	plan := "the first plan"
	if s.Receipt != nil {
		plan = "the plan"
	}
	explain := func(consequence string, advice []string) *report.Explanation {
		lead := "This " + premiseOf(s) + strings.TrimSuffix(problem, ". ")
		if p.Adoption != nil && !p.EmptyState {
			lead += ":\n" + strings.Join(r.describeDifferences(p.Adoption), "\n")
		}
		return report.Explain("%s of this Unit differs from what runs already, and %s", plan, consequence).Quoting(lead, strings.Join(advice, " "))
	}
	if s.Trial && !p.EmptyState {
		e := explain("the cause may be drift or a wrong setting", likelyCauses(s, p))
		return &report.AdoptionWarning{Warning: e, OnMerge: e}
	}
	if !reviewable {
		e := explain("its deployment will be blocked unless it is approved", r.adoptionAdvice(s, p)).Requiring(report.RequiredApproval{})
		return &report.AdoptionWarning{Warning: e, OnMerge: e, EmptyState: p.EmptyState}
	}
	return &report.AdoptionWarning{
		Warning: explain("its deployment will be blocked without a reviewed plan or an approval", r.adoptionAdvice(s, p)).Requiring(report.RequiredApproval{}),
		OnMerge: explain("merging deploys the differences", likelyCauses(s, p)),
	}
}

// adoptionProblem says how an adoption differs from its resources, and whether a review can allow that. The problem is "" if it does not
// differ.
func (r *Reviewer) adoptionProblem(p driver.Proposal) (problem string, reviewable bool) {
	switch a := p.Adoption; {
	case p.EmptyState:
		return emptiness(p) + ". ", false
	case r.deletesAdopted(p):
		return deletesResources, false
	case a == nil && len(p.Resources) > 0:
		return hasChanges, true
	case a == nil || len(a.Differences)+len(a.Images) == 0:
		return "", false
	case len(a.Generated) > 0 && !hasOtherDifferences(a):
		return "its chart generates some values anew. ", false
	case slices.ContainsFunc(a.Differences, r.needsApproval), slices.ContainsFunc(a.Images, r.imageNeedsApproval):
		return "its plan replaces or deletes an object, or sets a value that it cannot show. ", false
	}
	return hasChanges, len(p.Takeovers) == 0
}

// emptiness describes a plan that finds no resources.
func emptiness(p driver.Proposal) string {
	switch {
	case p.Adoption == nil:
		return stateIsEmpty
	case p.Adoption.Release != "":
		return otherNames
	}
	return noObjectExists
}

// adoptionAdvice returns the likelyCauses. It adds the usual cause of deletions, or else the advice to remove the mark if the Unit may
// be new.
func (r *Reviewer) adoptionAdvice(s Subject, p driver.Proposal) []string {
	if r.deletesAdopted(p) {
		return append(likelyCauses(s, p), "If that job built files for Terraform, such as a site, build them in spec.prepare.")
	}
	a := p.Adoption
	foundNothing := a != nil && p.EmptyState && a.Release == "" && a.Lead == ""
	if a == nil || (foundNothing && s.Unadopted()) {
		return append(likelyCauses(s, p), adoptionRemedy)
	}
	return likelyCauses(s, p)
}

// likelyCauses returns sentences on the usual reasons why a Unit differs from its resources.
func likelyCauses(s Subject, p driver.Proposal) (advice []string) {
	a := p.Adoption
	switch {
	case a == nil:
		return []string{"Compare its workspace, backend settings and variables with those of the job that deployed it before."}
	case p.EmptyState && a.Release != "":
		return []string{"Put the settings that name the objects of " + a.Release + ", such as fullnameOverride, into " + a.Settings + "."}
	case p.EmptyState && a.Lead != "":
		return []string{a.Lead}
	case p.EmptyState && s.Unadopted():
		return []string{"Compare its cluster, namespace and names with those of the job that deployed it before."}
	}
	if found := findsOf(a); found != "" && !s.Unadopted() {
		advice = append(advice, "It found "+found+", which another tool has deployed.")
	}
	if hasOtherDifferences(a) {
		advice = append(advice, "To keep what runs, put the settings of the job or tool that deployed it before into "+a.Settings+".")
	}
	if len(a.Generated) > 0 {
		advice = append(advice, "The chart generates the changed fields of "+wording.Some(a.Generated, shownObjects)+" anew in each deployment, "+
			"also with the values of the release. If it is harmless to replace them, including any password or key, approve the deployment.")
	}
	if len(a.Images) > 0 {
		advice = append(advice, "If a running image is another program, remove the Unit's reference to the Artifact. If it is the same, "+
			"check that the new image has only code that may be released.")
	}
	return advice
}

// hasOtherDifferences reports whether an adoption has differences that its chart does not generate.
func hasOtherDifferences(a *driver.Adoption) bool { return len(a.Differences) > len(a.Generated) }

// shownObjects limits the objects that a sentence of advice names.
const shownObjects = 5

// findsOf names the release or the objects because of which a plan is an adoption, or returns "".
func findsOf(a *driver.Adoption) string {
	return cmp.Or(a.Release, wording.Some(a.Found, shownObjects))
}

// PromotionAdvice returns the sentence that follows the advice to edit a Unit, if the environment needs one.
func (p Policy) PromotionAdvice() []string {
	if !p.ByPromotion {
		return nil
	}
	return []string{"This environment deploys only promotions, so the corrected Unit needs a new promotion."}
}
