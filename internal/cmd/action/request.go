package action

import (
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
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

// A Request is one checked call of an operation: what the engine is asked for, and how the step reports it. What the operation
// does not use is zero; "" asks for the default.
type Request struct {
	Operation Operation
	// Directory is the absolute path of the repository; Files are relative to it.
	Directory string
	// ApplyRequest says where the operation works and, for those that take documents, on which. For Promote the SourceRevision is
	// a commit of the source environment's desired ref.
	engine.ApplyRequest
	// Units are qualified names: exactly one for Reconcile, none means all.
	Units []string
	// Stacks are those that a Rollback brings back as a whole.
	Stacks []string

	FromEnvironment, ToEnvironment string // Promote
	// DesiredRevision picks a commit of the desired ref, for Prepare and Reconcile.
	DesiredRevision string
	// SpecificationRevision is the commit that a promotion's target documents and configuration are read from.
	SpecificationRevision string
	RollbackRevision      string
	// RequireProvenSource has a Promote refuse source files that the source environment has not run.
	RequireProvenSource bool
	Reason              string // of a Rollback

	// Plan makes a Reconcile show what it would do, Reapply makes it run a clean Unit.
	Plan, Reapply bool
	// AcceptNewResult lets a Reconcile with Reapply record a result that differs from the recorded one.
	AcceptNewResult bool
	// Rebuild makes a Reconcile build anew what is published already.
	Rebuild bool
	// WithoutDependencies leaves out what the Units of a Converge or a Plan read from.
	WithoutDependencies bool
	MaxSteps            int // of a Converge, 0: no limit
	FailOnRepeat        bool
	// EqualInputs is what a Converge does about Units whose documents say the same as before.
	EqualInputs runner.EqualInputs
	// Static forbids every driver, for code that nobody vouches for: documents are resolved and compared only. It says why;
	// "" allows them.
	Static string
	// Review names the commit that documents are read from, in the place of SourceRevision; the zero value is none.
	Review engine.Review
	// Configured has Project and Environment read from the same commit as the documents, not from the worktree.
	Configured bool
	// DocumentsOnly asks for a Plan without drivers.
	DocumentsOnly bool
	// Vouched are the commits that are vouched for, with their histories; code of any other commit is a stranger's. Empty: no
	// commit is asked for.
	Vouched []string
	// ReportDir is where drivers put plan files, as given: relative to Directory, or absolute.
	ReportDir string

	Author gitstate.Identity // of the commits that the step publishes
	Token  Secret            // for the forge and for pushes
	// TemplateToken is for the repositories that StackTemplates are taken from.
	TemplateToken Secret
	// SigningKey is the SSH private key that signs commits, or its path.
	SigningKey Secret
	// Terraform is the path of the tool to use, "" leaves that to the Unit.
	Terraform, TerraformVersion, OpenTofuVersion string
	MaxParallel                                  int           // 0: the default
	LockTimeout                                  time.Duration // 0: the default
	FailOn                                       FailOn
	// CommentMode is how a Plan is brought to its pull request: update, recreate or off.
	CommentMode string
	// Candidate is what a CheckCandidate is about, and a Plan where the event is about a pull request or a merge group.
	Candidate engine.CandidateCheck
	// Proposed is the desired state that a Plan is about, as a commit; "" for one of documents.
	Proposed string
	// PlanJSON is the file with the plan that a Comment posts.
	PlanJSON string
	// DriftIssue keeps an issue about the drift that a Verify finds.
	DriftIssue bool
	// DriverEnv are names of variables that drivers get although they are withheld from them.
	DriverEnv []string
	// BuildImages makes plans build the images that are not published yet.
	BuildImages bool
	// SkipRefresh makes Terraform plans use the stored state.
	SkipRefresh bool
	// Replace lists the addresses of resources that a Reconcile replaces.
	Replace []string
	// Deletion is what a Delete is about; its Target is the Request's.
	Deletion engine.DeleteRequest
	// Stopped and DealtWith are what a person confirms of the Units of a Recover.
	Stopped, DealtWith bool
	// Selector and Name say what a Get asks for.
	Selector, Name string
	// Shards is how many groups of Units a Prepare makes, 0 for none.
	Shards int
}

// environment is the one that reports name.
func (r Request) environment() string {
	if r.Operation == Promote {
		return r.ToEnvironment
	}
	return r.Environment
}

// FailOn says which outcomes that are no failures fail the step nevertheless. Unpublished is about documents that were not
// applied, Stuck about Units that wait for a person, Destroy about what a plan would destroy or replace, Unplanned about changed
// Units that nothing could plan; Destroy includes that.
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
}

// Job is what the inputs and the event of a step ask for: Requests in order, each after the success of the one before.
type Job struct {
	Requests []Request
	// Idle says why there are none, "" when there are.
	Idle string
	// Warnings are for the user: inputs that have no effect.
	Warnings []string
}
