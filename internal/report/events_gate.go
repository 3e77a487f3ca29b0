package report

import (
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// ApprovalNeeded reports that an approved chain cannot continue without another review.
type ApprovalNeeded struct {
	Ref   string
	Cause error
}

func (ApprovalNeeded) event() {}
func (e ApprovalNeeded) note() Note {
	return notef("CHAIN", "the follow-up change on %s needs an approval of its own: %s", e.Ref, e.Cause)
}

// ChainProgress reports how many levels of an approved chain are published.
type ChainProgress struct {
	Merge        string
	Done, Levels int
	Waiting      []string
	Protected    bool // the desired branch refuses direct pushes
}

func (ChainProgress) event() {}
func (e ChainProgress) note() Note {
	follow := "without another review"
	if e.Protected {
		follow = "as pull requests with the proof of their approval"
	}
	return notef("CHAIN", "%d of %d levels of the change that was merged with %s have their documents; %s will follow %s",
		e.Done, e.Levels, Abbreviate(e.Merge), wording.List(e.Waiting), follow)
}

// BranchProtected reports that a level of an approved chain has to be proposed instead of pushed.
type BranchProtected struct {
	Ref, Level string
	Cause      error
}

func (BranchProtected) event() {}
func (e BranchProtected) note() Note {
	return notef("PROTECTED", "%s rejects direct pushes (%s), so %s of the approved change will be proposed with the proof of its approval",
		e.Ref, e.Cause, e.Level)
}

// LevelPublished reports a level of an approved chain that was published without another review.
type LevelPublished struct {
	Level, Merge string
	Units        []string
}

func (LevelPublished) event() {}
func (e LevelPublished) note() Note {
	return notef("APPROVED", "%s, by the merge of %s: %s", e.Level, Abbreviate(e.Merge), wording.List(e.Units))
}

// ProposalDeferred reports that there is nothing to review while Units wait.
type ProposalDeferred struct{ Ref string }

func (ProposalDeferred) event() {}
func (e ProposalDeferred) note() Note {
	return notef("KEEP", "nothing is proposed for %s until its Units' references resolve", e.Ref)
}

// PullRequestOpen reports the pull request of a candidate.
type PullRequestOpen struct {
	URL     string
	Existed bool
}

func (PullRequestOpen) event() {}
func (e PullRequestOpen) note() Note {
	if e.Existed {
		return notef("REVIEW", "is open at %s", e.URL)
	}
	return notef("REVIEW", "opened %s", e.URL)
}

// PullRequestNeeded reports that the user has to open the pull request.
type PullRequestNeeded struct{ Instructions string }

func (PullRequestNeeded) event() {}
func (e PullRequestNeeded) note() Note {
	return notef("REVIEW", "%s", e.Instructions)
}

// CandidateVerified reports a successful check-candidate.
type CandidateVerified struct{ Head, Base, Operation string }

func (CandidateVerified) event() {}
func (e CandidateVerified) note() Note {
	return notef("CANDIDATE", "%s is based directly on %s and is %s", Abbreviate(e.Head), Abbreviate(e.Base), e.Operation)
}

// CandidateRemoved reports the deletion of a candidate branch.
type CandidateRemoved struct {
	Ref, Successor   string
	Merged, Outdated bool
}

func (CandidateRemoved) event() {}
func (e CandidateRemoved) note() Note {
	why := e.Successor + " supersedes it"
	if e.Merged {
		why = "it is merged"
	} else if e.Outdated {
		why = "it was proposed again on the current state"
	}
	return notef("REMOVED", "%s, as %s", e.Ref, why)
}

// BranchInitialized reports the first commit of a gated desired branch.
type BranchInitialized struct{ Ref, Revision string }

func (BranchInitialized) event() {}
func (e BranchInitialized) note() Note {
	return notef("INIT", "%s now exists, empty, at %s: the base of pull requests", e.Ref, Abbreviate(e.Revision))
}

// CandidatePublished reports a candidate branch.
type CandidatePublished struct {
	Ref, Revision, Subject string
	Existed                bool
}

func (CandidatePublished) event() {}
func (e CandidatePublished) note() Note {
	if e.Existed {
		return notef("KEEP", "%s proposes exactly this already, at %s: %s", e.Ref, Abbreviate(e.Revision), e.Subject)
	}
	return notef("CANDIDATE", "%s is at %s: %s", e.Ref, Abbreviate(e.Revision), e.Subject)
}

// ChainNotPlanned reports a candidate whose later levels are missing from its plan.
type ChainNotPlanned struct{ Cause error }

func (ChainNotPlanned) event() {}
func (e ChainNotPlanned) note() Note {
	return notef("CHAIN", "the later levels of this change are not planned, because its approval record cannot be verified: %s", e.Cause)
}
