package driver

import (
	"context"
	"io"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A Unit is one desired Unit and the place to work on it.
type Unit struct {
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
	// SourceDir is an absolute, private directory with the tree of source.revision: the driver may write into it.
	// It is "" for a Unit without source.
	SourceDir string
	// Prepare and SourceTime are set for a driver with Capabilities.BuildContext. It must call Prepare before it builds; that runs
	// spec.prepare once. SourceTime is the date of the commit and of the files in SourceDir.
	Prepare    func(ctx context.Context) error
	SourceTime time.Time
	// AttachGit makes SourceDir a Git repository until detach is called. It is nil without a source; use WithGit.
	AttachGit func(ctx context.Context, link GitLink) (detach func(), err error)
	// CheckoutVersion is the version of SourceDir. A driver adds no property to an older one, because a drift check would see it.
	CheckoutVersion resource.CheckoutVersion
	// Unlike lists how SourceDir differs from a Git checkout, such as missing submodules. It is nil without a source.
	Unlike func() []string
	// Env overrides the job's environment for every tool and API client of this Unit.
	Env Overrides
	// Secrets holds the values of the spec's secret sources, and Sops serves Decrypt.
	Secrets Secrets
	Sops    Decrypter
	// SecretsChanged reports that a secret may differ from the last successful run, so equal specs do not prove that nothing is to
	// do. A new value of a job variable cannot be detected.
	SecretsChanged bool
	// TempDir is an absolute, private directory, removed after the call.
	TempDir string
	// ReportDir is the absolute directory for plan files that the user asked for, "" for none.
	ReportDir string
	// ReportTrees are further directories with untrusted content, such as a job's workspace; see outfile.
	ReportTrees []string
	// KeepDir is the absolute directory for a Leftover, or "". It need not exist.
	KeepDir string
	// Payload holds the rendered files by slash-separated path; nil for a kind that renders none.
	Payload map[string][]byte
	// Published is, for a Plan of a document that is not published yet, the payload that the desired ref has: empty for a new
	// Unit. Otherwise it is nil.
	Published map[string][]byte
	// SameAt reports whether a commit is on the desired branch and has the same Unit and payload. It is never nil in a run.
	SameAt func(ctx context.Context, revision string) (bool, error)
	// Previous is status.result of the Unit's last Receipt, nil when there is none.
	Previous *document.Node
	// PreviousState is Result.State of the last successful run, "" if none was recorded.
	PreviousState string
	// WithPrevious makes a read-only call with the Unit that the last Receipt is about, in its own checkout. It is nil without a Receipt.
	WithPrevious func(ctx context.Context, call func(Unit) error) error
	// PreviousSpec returns the spec that the last Receipt is about, or nil. It is nil without a Receipt.
	PreviousSpec func(ctx context.Context) *document.Node
	// Ownership reads the current ownership records, from the remote except in a plan. It is set for a Unit with a payload.
	Ownership func(ctx context.Context) (Ownership, error)
	// Reapply is set if the user asked to repair drift.
	Reapply bool
	// Redeploy is set if an operator reapplies a document that is deployed already, and Clean if no other work is pending either.
	Redeploy, Clean bool
	// RolledBack is set while the hold of a rollback freezes the Unit.
	RolledBack bool
	// Recorded holds the intact Artifacts of a Receipt for this same document, which consumers have pinned.
	Recorded map[string]*document.Node
	// Earlier returns the Artifacts of an older document with the same build inputs, or nil. It may fetch: call it only before a build.
	Earlier func(ctx context.Context) map[string]*document.Node
	// AcceptNewResult allows a result that differs from Recorded.
	AcceptNewResult bool
	// ExternalInputs returns a hash of the Unit's external inputs, or "" if it has none. It is nil without a source.
	ExternalInputs func(ctx context.Context) (string, error)
	// Incidental adds to FileUsage.Incidental the paths that only the run reveals. It is nil without a source.
	Incidental func(paths []string)
	// Rebuild forces a build with fresh base images. For a stateful driver it allows an empty state despite a Receipt.
	Rebuild bool
	// Replace lists the addresses of resources to replace even if they have not changed.
	Replace []string
	// Repository is the web address of the source's repository, "" when the remote has none.
	Repository string
	// Claim, if set, must be called before any change. It fails if another Unit has the same claim.
	Claim func(Claim) error
	// MovedFrom describes the claim of the last deployed document if it is known to differ. It is nil without a Receipt.
	MovedFrom func(ctx context.Context) string
	// Tool, if set, receives the name and version of the tool: "terraform 1.11.4".
	Tool func(name string)
	// Journal records attempts to change the Unit; nil records nothing.
	Journal Journal
	// Reviewer is described at Capabilities.ProposesChanges; nil if nothing records or checks plans.
	Reviewer Reviewer
	// ReviewLosses reviews the Unit as a whole, with the addresses of the resources that a plan destroys. Its error is like a Reviewer's.
	ReviewLosses func(ctx context.Context, addresses []string, plan Plan) error
	// Unknown lists the JSON Pointers in Spec whose values are placeholders. It is set only for a plan that is recorded, which
	// should show everything that the real values could change.
	Unknown []string
	// Upstream is set for a plan.
	Upstream Upstream
	// Log receives the transcript, line by line. Never nil.
	Log io.Writer
}
