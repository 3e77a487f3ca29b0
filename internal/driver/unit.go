package driver

import (
	"context"
	"io"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A Unit is one desired Unit and the place to work on it.
type Unit struct {
	Environment   string
	Name          string // local name, metadata.name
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
	// Unlike names what SourceDir lacks of a checkout of git, or has otherwise, such as the files of submodules; nil without a source.
	Unlike func() []string
	// Env overrides the job's environment for every tool and API client of this Unit.
	Env Overrides
	// TempDir is an absolute, private directory, removed after the call.
	TempDir string
	// ReportDir is the absolute directory for plan files that the user asked for, "" for none.
	ReportDir string
	// ReportTrees are directories besides clones whose content is a stranger's, such as a job's workspace; see outfile.
	ReportTrees []string
	// KeepDir is the absolute directory for what a tool leaves for people after a failure; it need not exist. "" is none.
	KeepDir string
	// Payload are the files that were rendered for the Unit, by their paths with slashes; nil for a kind that renders none.
	Payload map[string][]byte
	// Published is, for a Plan of a document that is not published yet, the payload that the desired ref has: empty for a new
	// Unit. Otherwise it is nil.
	Published map[string][]byte
	// SameAt tells whether another commit of the desired ref has this very Unit, its payload included; false for a commit that is
	// not of the ref. Never nil in a run.
	SameAt func(ctx context.Context, revision string) (bool, error)
	// Previous is status.result of the Unit's last Receipt, nil when there is none.
	Previous *document.Node
	// PreviousState is Result.State of the last successful run, "" if none was recorded.
	PreviousState string
	// WithPrevious makes a read-only call with the Unit that the last Receipt is about, in its own checkout. It is nil without a Receipt.
	WithPrevious func(ctx context.Context, call func(Unit) error) error
	// PreviousSpec returns the spec that the last Receipt is about, or nil. It is set for a Unit with a payload and a Receipt.
	PreviousSpec func(ctx context.Context) *document.Node
	// Ownership reads the current ownership records, from the remote except in a plan. It is set for a Unit with a payload.
	Ownership func(ctx context.Context) (Ownership, error)
	// Reapply is set if the user asked to repair drift.
	Reapply bool
	// Redeploy is set if an operator reapplies a document that is deployed already, and Clean if no other work is pending either.
	Redeploy, Clean bool
	// RolledBack is set while the hold of a rollback freezes the Unit.
	RolledBack bool
	// Recorded are the artifacts of the Unit's last Receipt by their names, when that is about this very document and they are
	// sound: what others pinned. nil is none.
	Recorded map[string]*document.Node
	// Earlier are the artifacts of the last Receipt when that is about an older document which built the same from the same files, so that
	// what it made serves this one as well; nil when there are none. It may ask the remote: call it only before a build.
	Earlier func(ctx context.Context) map[string]*document.Node
	// AcceptNewResult tells that a result which differs from Recorded may take its place.
	AcceptNewResult bool
	// ExternalInputs names the content of what the Unit depends on outside of its source, "" when there is nothing of the sort: the
	// input hash does not cover it. nil is a Unit without source.
	ExternalInputs func(ctx context.Context) (string, error)
	// Rebuild tells that what the Unit builds is to be built anew, bases included, although it is there already.
	// For Terraform it allows starting from an empty state although the Unit has a Receipt.
	Rebuild bool
	// Replace lists the addresses of resources to replace even if they have not changed.
	Replace []string
	// Repository is the web address of the source's repository, "" when the remote has none.
	Repository string
	// Claim is told what the Unit manages once the driver knows that for certain, and before it does anything; its error says
	// that another Unit manages the same, and ends the call. nil accepts everything.
	Claim func(Claim) error
	// MovedFrom names what the Unit managed by the document that its last Receipt is about, when that is something else than by
	// this one; "" when it is the same, or not known. nil is for a Unit that was not applied before.
	MovedFrom func(ctx context.Context) string
	// Tool is told which program does the work, as "terraform 1.11.4", once that is known; nil for nobody.
	Tool func(name string)
	// Journal records attempts to change the Unit; nil records nothing.
	Journal Journal
	// Reviewer is described at Capabilities.ProposesChanges; nil if nothing records or checks plans.
	Reviewer Reviewer
	// Unknown lists the JSON Pointers in Spec whose values are placeholders. It is set only for a plan that is recorded, which
	// should show everything that the real values could change.
	Unknown []string
	// Log receives the transcript, line by line. Never nil.
	Log io.Writer
}
