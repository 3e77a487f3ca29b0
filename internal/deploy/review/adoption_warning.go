package review

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// The parts of the messages about a Unit that is marked as existing.
const (
	markedBut      = "This Unit is marked as existing, but "
	stateIsEmpty   = "its state is empty, so it would create every resource again"
	noObjectExists = "none of its objects is in the cluster, so it would create them all again"
	unlessReviewed = "Its first deployment will be blocked unless they are reviewed or approved.\n"
	unlessApproved = "Its first deployment will be blocked unless it is approved.\n"
	hasChanges     = markedBut + "its plan has changes. "
	adoptionRemedy = "If it is a new Unit, remove spec.existing from its document."
)

// AdoptionWarning returns the warning for the preview of a plan whose Subject adopts resources, or "" if the Unit matches them.
func (r *Reviewer) AdoptionWarning(p driver.Proposal) string {
	advice := adoptionCauses(p) + " " + adoptionRemedy
	switch {
	case p.EmptyState:
		return markedBut + emptiness(p) + ". " + unlessApproved + advice
	case p.Adoption == nil && len(p.Resources) > 0:
		return hasChanges + unlessReviewed + advice
	case p.Adoption == nil || len(p.Adoption.Differences) == 0:
		return ""
	}
	advice = strings.Join(r.describeDifferences(p.Adoption.Differences), "\n") + "\n" + advice
	if slices.ContainsFunc(p.Adoption.Differences, r.needsApproval) {
		return markedBut + "its plan replaces or deletes an object, or sets a value that it cannot show. " + unlessApproved + advice
	}
	return hasChanges + unlessReviewed + advice
}

// IsEmptyStateWarning reports whether a warning is the AdoptionWarning of a plan that finds no resources.
func IsEmptyStateWarning(warning string) bool {
	return strings.HasPrefix(warning, markedBut+stateIsEmpty) || strings.HasPrefix(warning, markedBut+noObjectExists)
}

// WarningForMerge rewords an AdoptionWarning that asks for a review, for the pull request whose plan is that review. It returns other
// warnings as they are.
func WarningForMerge(warning string) string {
	advice, asksForReview := strings.CutPrefix(warning, hasChanges+unlessReviewed)
	if !asksForReview {
		return warning
	}
	return hasChanges + "Merging applies them.\n" + strings.TrimSuffix(advice, " "+adoptionRemedy)
}

// emptiness describes a plan that finds no resources.
func emptiness(p driver.Proposal) string {
	if p.Adoption != nil {
		return noObjectExists
	}
	return stateIsEmpty
}

// adoptionCauses returns advice on the usual reasons why a Unit differs from its resources.
func adoptionCauses(p driver.Proposal) string {
	switch {
	case p.Adoption == nil:
		return "Compare its workspace, backend settings and variables with those of the job that deployed it before."
	case p.EmptyState:
		return "Compare its cluster, namespace and names with those of the job that deployed it before."
	}
	return "To keep what runs, put the settings of the job or tool that deployed it before into " + p.Adoption.Settings + "."
}
