package report

import (
	"time"

	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A Proposal describes a candidate for its reviewers.
type Proposal struct {
	// Lead is the first paragraph; plain text.
	Lead string
	// Facts are the revisions that the candidate was made from, in order.
	Facts []Fact
	// Commits are the revisions of a promotion, which are folded.
	Commits []Fact
	// Notes describe the content of a promotion.
	Notes []Note
	Units []ProposedUnit
	// Warning introduces the findings in Warned. It is shown only if there are any.
	Warning string
	Warned  []string
	// Next describes the effect of a merge, in plain text.
	Next string
}

// A Fact is a name and a value, for example a revision.
type Fact struct{ Name, Value string }

// A ProposedUnit is a Unit whose desired document a candidate changes, or one that waits.
type ProposedUnit struct {
	Unit   string
	Change ChangeKind
	Reason reason.List
	// Diff compares the accepted document with the proposed one; "" when there is none.
	Diff string
	// Level is the Unit's level in an approved chain, where the merge publishes level 1. It is 0 outside a chain.
	Level int
}

// A ChangeKind says what a candidate does to a Unit's desired document.
type ChangeKind string

// The kinds of change, as they are printed.
const (
	ChangeAdded   ChangeKind = "added"
	ChangeEdited  ChangeKind = "changed"
	ChangeRemoved ChangeKind = "removed"
	ChangeMarked  ChangeKind = "marked for deletion"
	ChangeWaits   ChangeKind = "waits"   // an input is missing, so the document stays
	ChangeFollows ChangeKind = "follows" // it changes on a later level of an approved chain
)

// A RollbackPreview describes a rollback that is not published.
type RollbackPreview struct {
	// Target is the desired commit to restore.
	Target, Reason string
	Units          []RestoredUnit
	// Publishes is set unless the environment has the target already. A rollback may change only records, as of a promotion that waits.
	Publishes bool
	// Releases has the unchanged Units too. Only the preview for a stage sets it.
	Releases []ReleaseStep
}

// A ReleaseStep is the way of one Unit in a rollback. From and To are equal if it keeps its release.
type ReleaseStep struct {
	Unit     string
	From, To ReleaseName
	// Released orders the values of From among environments.
	Released time.Time
	// Begun is set if an earlier run has published the rollback.
	Begun bool
}

// A RestoredUnit is a Unit whose desired document a rollback changes. Its Effect has the restored release.
type RestoredUnit struct {
	Effect
	// Service is the name of its Stack or declared service, or else its own.
	Service string
	// From is the release that the rollback withdraws.
	From ReleaseName
}

// Masked redacts the preview with hide.
func (p RollbackPreview) Masked(hide func(string) string) RollbackPreview {
	p.Reason = hide(p.Reason)
	p.Units = masked(p.Units, hide, func(u RestoredUnit, hide func(string) string) RestoredUnit {
		u.Reason = u.Reason.Masked(hide)
		u.Release = u.Release.Masked(hide)
		u.From = u.From.Masked(hide)
		return u
	})
	p.Releases = masked(p.Releases, hide, func(s ReleaseStep, hide func(string) string) ReleaseStep {
		s.From, s.To = s.From.Masked(hide), s.To.Masked(hide)
		return s
	})
	return p
}

// A PromotionRecord describes a promotion for the job summary.
type PromotionRecord struct {
	From, To                                     string
	SourceDesired, SourceObserved, Specification string
	CandidateRef, CandidateRevision              string // "" without a gate
	PublishedRef, PublishedRevision              string
	// Images are the immutable image references among the source's Units, sorted.
	Images []string
	// Notes describe the commits that it brings and holds back.
	Notes []Note
}
