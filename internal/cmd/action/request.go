package action

import (
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// An Operation is what a step does.
type Operation = params.Operation

// The operations.
const (
	Prepare        = params.Prepare
	Apply          = params.Apply
	Converge       = params.Converge
	Reconcile      = params.Reconcile
	Promote        = params.Promote
	Rollback       = params.Rollback
	Plan           = params.Plan
	Verify         = params.Verify
	Comment        = params.Comment // done by this package alone
	CheckCandidate = params.CheckCandidate
	LiftHold       = params.LiftHold
	Delete         = params.Delete
	Recover        = params.Recover
	Status         = params.Status
	Get            = params.Get
	Validate       = params.Validate
)

// A Request is one validated operation of a step.
type Request struct {
	Operation Operation
	// Environment is the one that reports name: the target, in a promotion.
	Environment string
	// Call has the inputs that are specific to the operation. It is nil for Comment, which needs no engine.
	Call Call
	Settings
	Reporting
	Trust
}

// Settings configure the engine. Zero values select the defaults.
type Settings struct {
	// Directory is the absolute path of the repository.
	Directory string
	Author    gitstate.Identity
	// Token is for the forge and for pushes, TemplateToken for the repositories of StackTemplates.
	Token, TemplateToken Secret
	// SigningKey is the SSH private key that signs commits, or its path.
	SigningKey Secret
	// Terraform is the path of the tool; "" leaves the choice to the Unit.
	Terraform, TerraformVersion, OpenTofuVersion string
	MaxParallel                                  int
	LockTimeout                                  time.Duration
	// DriverEnv names withheld environment variables that drivers get anyway.
	DriverEnv []string
	// BuildImages makes plans build unpublished images.
	BuildImages bool
	// SkipRefresh makes Terraform plans use the stored state.
	SkipRefresh bool
	// Review holds the conditions for applying a plan. PlanAuthor is a further account whose plan comments count.
	Review     review.Policy
	PlanAuthor string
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

// FailOn says which outcomes that are no failures fail the step nevertheless. Unpublished is about documents that were not
// applied, Stuck about Units that wait for a person, Destroy about what a plan would destroy or replace, Unplanned about changed
// Units that nothing could plan.
type FailOn struct{ Unpublished, Stuck, Waiting, Drift, Destroy, Unplanned bool }

// A Secret is a string that does not show when it is printed or encoded.
type Secret string

// String hides the secret.
func (Secret) String() string { return "***" }

// GoString hides the secret.
func (Secret) GoString() string { return "***" }

// MarshalText hides the secret.
func (Secret) MarshalText() ([]byte, error) { return []byte("***"), nil }

// Reveal returns the secret itself.
func (s Secret) Reveal() string { return string(s) }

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
	Commits RecentCommits
}

// Job is what the inputs and the event of a step ask for: Requests in order. A failure skips the rest, except a drift check.
type Job struct {
	Requests []Request
	// Idle says why there are none, "" when there are.
	Idle string
	// Warnings are for the user: inputs that have no effect.
	Warnings []string
}
