package driver

import (
	"context"
	"io"
	"time"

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

	// The checkout of the source.

	// SourceDir is an absolute, private directory with the tree of source.revision: the driver may write into it.
	// It is "" for a Unit without source.
	SourceDir string
	// Repository is the web address of the source's repository, "" when the remote has none.
	Repository string
	// Prepare runs the commands of spec.prepare once. It is set for a driver with Capabilities.BuildContext, which must call it
	// before it builds.
	Prepare func(ctx context.Context) error
	// SourceTime is the date of the commit and of the files in SourceDir. It is set together with Prepare.
	SourceTime time.Time
	// AttachGit makes SourceDir a Git repository until detach is called. It is nil without a source; use WithGit.
	AttachGit func(ctx context.Context, link GitLink) (detach func(), err error)
	// CheckoutVersion is the version of the rules by which SourceDir was made (docs/spec/deployments.md). A driver must not add
	// newer behavior to a checkout of an older version, because a drift check would report the difference.
	CheckoutVersion resource.CheckoutVersion
	// CheckoutDifferences lists how SourceDir differs from a Git checkout, such as missing submodules. It is nil without a source.
	CheckoutDifferences func() []string
	// ExternalInputs returns a hash of the Unit's external inputs, or "" if it has none. It is nil without a source.
	ExternalInputs func(ctx context.Context) (string, error)
	// Incidental adds to FileUsage.Incidental the paths that only the run reveals. It is nil without a source.
	Incidental func(paths []string)

	// Variables and secrets.

	// Env overrides the job's environment for every tool and API client of this Unit.
	Env Overrides
	// Secrets holds the values of the spec's secret sources.
	Secrets Secrets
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

	// Results of earlier runs.

	// Previous is status.result of the Unit's last Receipt, nil when there is none.
	Previous *document.Node
	// PreviousState is Result.State of the last successful run, "" if none was recorded.
	PreviousState string
	// PreviousSpec returns the last deployed spec, or nil if that is unavailable. The function is nil without a Receipt.
	PreviousSpec func(ctx context.Context) *document.Node
	// WithPrevious passes the last deployed version of the Unit to call, in a checkout of its own. call must not change
	// anything. It is nil without a Receipt.
	WithPrevious func(ctx context.Context, call func(Unit) error) error
	// Recorded holds the intact Artifacts of a Receipt for this same document, which consumers have pinned.
	Recorded map[string]*document.Node
	// Earlier returns the Artifacts of an older document with the same build inputs, or nil. It may fetch: call it only before a build.
	Earlier func(ctx context.Context) map[string]*document.Node
	// MovedFrom describes the Claim of the last deployed document if it is known to differ from the current one, and otherwise
	// returns "". It is nil without a Receipt.
	MovedFrom func(ctx context.Context) string

	// Options and circumstances of this run.

	// Reapply is set if the user asked to repair drift.
	Reapply bool
	// Redeploy is set if an operator reapplies a document that is already deployed.
	Redeploy bool
	// Clean is set if an operator reapplies a Unit that has no pending work.
	Clean bool
	// RolledBack is set while the hold of a rollback freezes the Unit.
	RolledBack bool
	// AcceptNewResult allows a result that differs from Recorded.
	AcceptNewResult bool
	// Rebuild forces a build with fresh base images. For a stateful driver it allows an empty state despite a Receipt.
	Rebuild bool
	// Replace lists the addresses of resources to replace even if they have not changed.
	Replace []string

	// Checks and records that precede a change.

	// Ownership reads the current ownership records, from the remote except in a plan. It is set for a Unit with a payload.
	Ownership func(ctx context.Context) (Ownership, error)
	// Claim, if set, must be called before any change. It fails if another Unit has the same claim.
	Claim func(Claim) error
	// Journal records attempts to change the Unit; nil records nothing.
	Journal Journal
	// Reviewer receives the driver's plan, see Capabilities.ProposesChanges. It is nil if nothing records or checks plans.
	Reviewer Reviewer
	// ReviewLosses submits the whole Unit for review, with the addresses of the resources that the plan destroys. It may be nil,
	// see Capabilities.ListsLosses. After an error the driver must change nothing and return an error that wraps it.
	ReviewLosses func(ctx context.Context, addresses []string, plan Plan) error

	// Inputs of a plan.

	// Unknown lists the JSON Pointers in Spec whose values are placeholders. It is set only for a plan that is recorded, which
	// should show everything that the real values could change.
	Unknown []string
	// Upstream holds the planned states of the Unit's producers.
	Upstream Upstream
}
