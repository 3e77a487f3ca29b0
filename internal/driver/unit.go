package driver

import (
	"context"
	"io"
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A Unit is the argument of a driver call. It holds one desired Unit, the directories to work in, the results of earlier
// runs, and callbacks into the controller. Most drivers need only a few of the fields. Fields that are costly to compute are
// functions.
type Unit struct {
	// Identity and desired state.

	Environment   string
	QualifiedName string // "name", or "stack/name"
	Kind          string
	UID           string
	// DeletionGeneration is set for Destroy.
	DeletionGeneration int64
	// Spec is the desired spec: complete, ordered, without references.
	Spec *document.Node
	// DesiredRevision is the commit of the desired ref that holds this document.
	DesiredRevision string
	// Payload holds the rendered files by slash-separated path; nil for a kind that renders none.
	Payload map[string][]byte
	// Published is the payload that is now on the desired branch. It is set only when an unpublished document is planned, and is
	// then empty for a new Unit.
	Published map[string][]byte
	// SameAt reports whether a commit is on the desired branch and has the same Unit and payload. It is never nil in a run.
	SameAt func(ctx context.Context, revision string) (bool, error)

	// Checkout holds the Unit's source files.
	Checkout Checkout
	// Commit, if set, returns the unmodified files of source.revision, or of the job's HEAD for a Unit without a source.
	Commit func() (fs.FS, error)
	// Previous holds the results of the Unit's earlier runs.
	Previous Previous
	// Mode says how this run differs from an ordinary deployment.
	Mode Mode
	// Rollout holds the rules for the Unit's pods.
	Rollout RolloutRules

	// Variables and secrets.

	// Env overrides the job's environment for every tool and API client of this Unit.
	Env Overrides
	// SecretsOfOthers, if set, returns the job's variables that other Units of the Project read as secrets. It reads all documents.
	SecretsOfOthers func() []string
	// Secrets holds the values of the spec's secret sources.
	Secrets Secrets
	// WorkflowSecrets names the job's variables that its workflow sets from the forge's secrets. The run does not redact all of them.
	WorkflowSecrets []string
	// Sops decrypts SOPS files. Drivers use it through Decrypt.
	Sops Decrypter
	// SecretsChanged reports that a secret may differ from the last successful run, so equal specs do not prove that nothing is to
	// do. A new value of a job variable cannot be detected.
	SecretsChanged bool

	// Directories and output.

	// TempDir is an absolute, private directory, removed after the call.
	TempDir string
	// ReportDir is the absolute directory for plan files that the user asked for, "" for none.
	ReportDir string
	// ReportTrees are further directories with untrusted content, such as a job's workspace; see outfile.
	ReportTrees []string
	// KeepDir is the absolute directory for a Leftover, or "". It need not exist.
	KeepDir string
	// Log receives the transcript, line by line. Never nil.
	Log io.Writer
	// Tool, if set, receives the name and version of the tool: "terraform 1.11.4".
	Tool func(name string)
	// Pins, if set, returns the versions to install for the Unit's dependencies. It may fetch.
	Pins func() (Pins, error)
	// OnResolved, if set, receives the versions of those dependencies as soon as they are installed, and again if the tool turns out to use
	// others. After an error the driver must change nothing, and return an error that wraps it.
	OnResolved func(Resolved) error
	// OnWaiting and OnLoading, if set, receive the calls of Waiting and Loading.
	OnWaiting func()
	OnLoading func(ctx context.Context) (done func(), err error)

	// Checks and records that precede a change.

	// Ownership reads the current ownership records, from the remote except in a plan. It is set for a Unit with a payload.
	Ownership func(ctx context.Context) (Ownership, error)
	// Neighbors, if set, returns the other Units that may declare the same objects, sorted by name.
	Neighbors func() []Neighbor
	// Unpublished, if set, returns a Neighbor for each such Unit whose document in Git is not on the desired branch. It reads all
	// documents of the environment, so use it only before a deletion.
	Unpublished func() []Neighbor
	// Earlier, if set, returns such Units as they were in the commit that the Unit's rollback returns to, if they have changed since. It
	// reads that commit, so use it only before a deletion.
	Earlier func() []Neighbor
	// Claim, if set, must be called before any change. It fails if another Unit has the same claim.
	Claim func(Claim) error
	// CheckOutputs, if set, refuses outputs that would commit a secret. The controller checks them after the call, so a driver needs it
	// only to refuse its planned outputs before it changes anything.
	CheckOutputs func(outputs *document.Node) error
	// Journal records attempts to change the Unit; nil records nothing.
	Journal Journal
	// Reviewer receives the driver's plan, see Capabilities.ProposesChanges. It is nil if nothing records or checks plans.
	Reviewer Reviewer
	// Existing is set if the Reviewer checks that the Unit matches the resources that it adopts. See Proposal.Adoption.
	Existing *Existing
	// ReviewsAdoption is set if the Reviewer applies the policy "adoption: review" to the Unit. See Analysis.Adopts.
	ReviewsAdoption bool
	// ReviewLosses submits the whole Unit for review, with the resources that the plan destroys. It may be nil,
	// see Capabilities.ListsLosses. After an error the driver must change nothing and return an error that wraps it.
	ReviewLosses func(ctx context.Context, losses Losses, plan Plan) error

	// Inputs of a plan.

	// Unknown lists the JSON Pointers in Spec whose values are placeholders. The plan should
	// show everything that the real values could change.
	Unknown []string
	// Guessed lists the JSON Pointers in Spec whose real values are known only after an apply. They hold placeholders, last values or
	// dryFallbacks.
	Guessed []string
	// MadeUp lists the values with a Guessed part that was absent, null or empty in their producer's last result.
	MadeUp []string
	// Upstream holds the planned states of the Unit's producers.
	Upstream Upstream
}

// Waiting reports that the call now mostly waits, as for a cloud or a cluster, so another Unit may use its processor. That holds until
// the next Loading. It may be called repeatedly and concurrently.
func (u Unit) Waiting() {
	if u.OnWaiting != nil {
		u.OnWaiting()
	}
}

// Loading blocks until the machine has room for a tool that needs a processor and much memory to start. The turn ends with Waiting or
// with done, and until then the caller must not wait for another Unit. Loading fails only if ctx ends first.
func (u Unit) Loading(ctx context.Context) (done func(), err error) {
	if u.OnLoading == nil {
		return func() {}, nil
	}
	return u.OnLoading(ctx)
}

// A Mode says how a run differs from an ordinary deployment, because of the user's options or a rollback. The zero value is an
// ordinary deployment.
type Mode struct {
	// Reapply is set if the user asked to repair drift.
	Reapply bool
	// Redeploy is set if an operator reapplies a document that is already deployed.
	Redeploy bool
	// Clean is set if an operator reapplies a Unit that has no pending work.
	Clean bool
	// Preserve is set for every Unit of a run that repairs drift. Such a run refuses deletions, so a driver leaves the deferred ones to a later run.
	Preserve bool
	// RolledBack is set while the hold of a rollback freezes the Unit.
	RolledBack bool
	// Approximate is set in a plan whose spec has substitutes for values that are known only after an apply.
	Approximate bool
	// New is set in the plan of a Unit that has no Receipt, also under a former name, and no attempt that changed anything.
	New bool
	// AcceptNewResult allows a result that differs from Previous.Recorded.
	AcceptNewResult bool
	// Rebuild forces a build with fresh base images. For a stateful driver it allows an empty state despite a Receipt.
	Rebuild bool
	// Replace lists the addresses of resources to replace even if they have not changed.
	Replace []string
}

// RolloutRules say how a driver judges the pods of a deployment, and what it may show of them.
type RolloutRules struct {
	Policy resource.Rollout
	// PublicLog is set if anyone can read the Unit's Log.
	PublicLog bool
	// CommandFollows, if set, reports whether a Command Unit runs after the Unit. It may replace the pods that a deployment cannot.
	CommandFollows func() bool
}
