package action

import (
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/notify"
)

// A Request is one validated operation of a step.
type Request struct {
	Operation params.Operation
	// Environment is the one that reports name: the target, in a promotion.
	Environment string
	// Call points to the operation's own request, such as an engine.ConvergeRequest. It is nil for comment, which needs no engine.
	Call any
	params.Settings
	// Review holds the conditions for applying a plan. PlanAuthor is another account whose plan comments count.
	Review     review.Policy
	PlanAuthor string
	Reporting
	Trust
}

// Reporting says what the step does with a result.
type Reporting struct {
	FailOn FailOn
	// CommentMode is update, recreate or off.
	CommentMode string
	// ReportDir receives plan files. It is absolute or relative to Directory.
	ReportDir string
	// PlanOut is the file for the record of a plan.
	PlanOut string
	// PlanJSON is the file with the plan that Comment posts.
	PlanJSON string
	// DriftIssue maintains an issue about the drift that Verify finds.
	DriftIssue bool
	// ListCommits asks for Result.Commits.
	ListCommits bool
}

// A Result is what became of a Request.
type Result struct {
	engine.Outcome
	// Prepared tells that a Prepare looked for the desired state: the Outcome's Revision is it, "" when there is none yet.
	Prepared bool
	// Shards are the groups of Units that a Prepare with shards made, which share no dependency; nil without.
	Shards [][]string
	// Text is the answer of a Get for people, JSON that of a Status or a Get for programs.
	Text, JSON string
	// Commits are the recent commits that a converge may have delivered.
	Commits notify.RecentCommits
}

// Job is what the inputs and the event of a step ask for: Requests in order. A failure skips the rest, except a drift check.
type Job struct {
	Requests []Request
	// Idle says why there are none, "" when there are.
	Idle string
	// Warnings are for the user: inputs that have no effect.
	Warnings []string
}
