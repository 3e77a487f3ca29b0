package review

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// The parts of the messages about an adoption.
const (
	markedBut = "Unit is marked as existing, but "
	foundBut  = "Unit takes over an application that runs already (adoption: review), but "

	stateIsEmpty   = "its state is empty, so it would create every resource again"
	noObjectExists = "none of its objects is in the cluster, so it would create them all again"
	otherNames     = "it gives the objects of its release other names, so it would create them all again"
	hasChanges     = "its plan has changes. "

	unlessReviewed = "Its first deployment will be blocked unless they are reviewed or approved.\n"
	unlessApproved = "Its first deployment will be blocked unless it is approved.\n"
	adoptionRemedy = "If it is a new Unit, remove spec.existing from its document."
)

// premiseOf returns the reason for which a subject is compared with its resources.
func premiseOf(s Subject) string {
	if s.Unadopted() {
		return markedBut
	}
	return foundBut
}

// AdoptionWarnings returns the warnings for the preview of a plan that adopts resources, or takes them from another deployer.
func (r *Reviewer) AdoptionWarnings(s Subject, p driver.Proposal) (warnings []string) {
	for _, o := range r.takeovers(p) {
		warnings = append(warnings, "This deployment will be blocked unless it is approved, because "+o.String())
	}
	if problem := r.adoptionProblem(p); s.Adopts(p) && problem != "" {
		warnings = append(warnings, "This "+premiseOf(s)+problem+strings.Join(adoptionAdvice(s, p), " "))
	}
	return warnings
}

// adoptionProblem says how an adoption differs from its resources, and what follows. It is "" if it does not differ.
func (r *Reviewer) adoptionProblem(p driver.Proposal) string {
	a := p.Adoption
	switch {
	case p.EmptyState:
		return emptiness(p) + ". " + unlessApproved
	case a == nil && len(p.Resources) > 0:
		return hasChanges + unlessReviewed
	case a == nil || len(a.Differences)+len(a.Images) == 0:
		return ""
	}
	differences := strings.Join(r.describeDifferences(a), "\n") + "\n"
	switch {
	case slices.ContainsFunc(a.Differences, r.needsApproval), slices.ContainsFunc(a.Images, r.imageNeedsApproval):
		return "its plan replaces or deletes an object, or sets a value that it cannot show. " + unlessApproved + differences
	case len(p.Takeovers) > 0:
		return hasChanges + unlessApproved + differences
	}
	return hasChanges + unlessReviewed + differences
}

// cutPremise splits an adoption's warning after its premise. The premise is "" for any other warning.
func cutPremise(warning string) (premise, rest string) {
	for _, premise := range []string{"This " + markedBut, "This " + foundBut} {
		if rest, found := strings.CutPrefix(warning, premise); found {
			return premise, rest
		}
	}
	return "", ""
}

// IsEmptyStateWarning reports whether a warning is that of an adoption that finds no resources.
func IsEmptyStateWarning(warning string) bool {
	_, problem := cutPremise(warning)
	return slices.ContainsFunc([]string{stateIsEmpty, noObjectExists, otherNames}, func(empty string) bool { return strings.HasPrefix(problem, empty) })
}

// WarningForMerge rewords the warning of an adoption that asks for a review, for the pull request whose plan is that review. It returns
// other warnings as they are.
func WarningForMerge(warning string) string {
	premise, problem := cutPremise(warning)
	advice, asksForReview := strings.CutPrefix(problem, hasChanges+unlessReviewed)
	if !asksForReview {
		return warning
	}
	return premise + hasChanges + "Merging applies them.\n" + strings.TrimSuffix(advice, " "+adoptionRemedy)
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

// adoptionAdvice returns sentences on the usual reasons why a Unit differs from its resources. The advice to remove the mark comes last,
// and only if the Unit may be new.
func adoptionAdvice(s Subject, p driver.Proposal) (advice []string) {
	a := p.Adoption
	switch {
	case a == nil:
		return []string{"Compare its workspace, backend settings and variables with those of the job that deployed it before.", adoptionRemedy}
	case p.EmptyState && a.Release != "":
		return []string{"Put the settings that name the objects of " + a.Release + ", such as fullnameOverride, into " + a.Settings + "."}
	case p.EmptyState && a.Lead != "":
		return []string{a.Lead}
	case p.EmptyState && s.Unadopted():
		return []string{"Compare its cluster, namespace and names with those of the job that deployed it before.", adoptionRemedy}
	}
	if len(a.Differences) > 0 {
		advice = append(advice, "To keep what runs, put the settings of the job or tool that deployed it before into "+a.Settings+".")
	}
	if len(a.Images) > 0 {
		advice = append(advice, "If a running image is another program, remove the Unit's reference to the Artifact. If it is the same, "+
			"check that the new image has only code that may be released.")
	}
	return advice
}

// PromotionAdvice returns the sentence that follows the advice to edit a Unit, if the environment needs one.
func (p Policy) PromotionAdvice() []string {
	if !p.ByPromotion {
		return nil
	}
	return []string{"This environment deploys only promotions, so the corrected Unit needs a new promotion."}
}

// sentence turns a clause that begins with an ASCII letter into a sentence.
func sentence(clause string) string { return strings.ToUpper(clause[:1]) + clause[1:] + "." }
