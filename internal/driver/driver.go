// Package driver defines what a Unit's driver can do, as small optional interfaces found by type assertion, and how
// driver processes are run: in a process group of their own, with a scrubbed environment, their output as one stream.
//
// A driver knows one Unit at a time. It does not know git, refs, Receipts' envelopes or other Units (chapter G).
package driver

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A Driver is one installed Unit kind. What it can do shows in the other interfaces that it implements.
type Driver interface {
	// Kind is the Unit kind, for example "Terraform".
	Kind() string
}

// A Planner tells what Reconcile would do, without side effects.
type Planner interface {
	Plan(ctx context.Context, u Unit) (Plan, error)
}

// A Reconciler makes the world as the Unit says and returns the evidence.
type Reconciler interface {
	Reconcile(ctx context.Context, u Unit) (Result, error)
}

// A Verifier compares the world with the Unit, without side effects.
type Verifier interface {
	Verify(ctx context.Context, u Unit) (Drift, error)
}

// A Destroyer removes what Reconcile made.
type Destroyer interface {
	// Destroy returns the details of the teardown evidence. ErrUnsupported means: not for this Unit; it keeps waiting.
	Destroy(ctx context.Context, u Unit) (*document.Node, error)
}

// A Foreteller tells what Destroy would remove, without side effects.
type Foreteller interface {
	PlanTeardown(ctx context.Context, u Unit) (Plan, error)
}

// A Materializer renders the files that are published beside a Unit's desired document while the desired state advances (chapter G,
// 5.2). It asks no cluster and has no effects: the same Rendering gives the same Payload. It is called only when the Unit's
// resolved spec, its source revision included, is not the one that the last payload was rendered from.
type Materializer interface {
	Materialize(ctx context.Context, r Rendering) (Payload, error)
}

// A Keeper tells where a source keeps what says what it made, for example a Terraform state.
type Keeper interface {
	// Keeps is one text for one place, as far as the files of the Unit's source.path say it; it holds no more than they do.
	Keeps(files map[string][]byte) string
}

// A Checker finds faults in an authored spec that its schema lets pass and that would only show when the driver runs
// (chapter G, 9). The error is an *Error with a Pointer. Parts that are not written yet are no faults.
type Checker interface {
	Check(authored *document.Node) error
}

// A Discreet driver knows which texts of its results stay secret although they are recorded: their author said that they may be
// committed, which does not say that every log of every consumer may show them.
type Discreet interface {
	// Secrets returns the texts in a Receipt's result that no log or report may show. source is the tree of the Unit's source
	// revision, spec the desired spec.
	Secrets(source fs.FS, spec, result *document.Node) ([]string, error)
}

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
	// SourceDir is an absolute, private directory with the tree of source.revision: the driver may write into it, but that of
	// OciImages, whose Units share it. It is "" for a Unit without source.
	SourceDir string
	// Unlike names what SourceDir lacks of a checkout of git, or has otherwise, such as the files of submodules; nil without a source.
	Unlike func() []string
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
	// Recorded are the artifacts of the Unit's last Receipt by their names, when that is about this very document and they are
	// sound: what others pinned. nil is none.
	Recorded map[string]*document.Node
	// Earlier are the artifacts of the last Receipt when that is about an older document which built the same from the same files, so that
	// what it made serves this one as well; nil when there are none. It may ask the remote: call it only before a build.
	Earlier func(ctx context.Context) map[string]*document.Node
	// AcceptNewResult tells that a result which differs from Recorded may take its place.
	AcceptNewResult bool
	// Beside names the content of what the Unit depends on outside of its source (Dependent), "" when there is nothing of the sort: the
	// input hash does not cover it. nil is a Unit without source.
	Beside func(ctx context.Context) (string, error)
	// Rebuild tells that what the Unit builds is to be built anew, bases included, although it is there already.
	Rebuild bool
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
	// Log receives the transcript, line by line. Never nil.
	Log io.Writer
}

// A Plan says what a Reconcile would change.
type Plan struct {
	Changes Changes
	// Text is the tool's own human-readable plan, sensitive values hidden; "" when there is none.
	Text string
	// Warnings are what the tool warned of, each with its explanation.
	Warnings []string
	// Outputs are the output values that the plan shows as known after apply would be done; nil when unknown.
	Outputs *document.Node
}

// Changes counts the resources that a plan touches and lists them, destroys and replacements first.
type Changes struct {
	Create, Update, Replace, Destroy int
	// Forget counts resources that will not be managed any more, although they stay. Move and Import count those whose place
	// in the state changes; they may be counted as updated or replaced as well.
	Forget, Move, Import int
	// Outputs counts changed outputs. OutputNames are their names, of very many the first.
	Outputs     int
	OutputNames []string
	// Resources lists each changed resource once; of a very large plan the first of each action.
	Resources []ResourceChange
}

// Any tells whether the plan changes anything.
func (c Changes) Any() bool {
	return c.Create+c.Update+c.Replace+c.Destroy+c.Forget+c.Move+c.Import+c.Outputs > 0
}

// Resourceful tells whether the plan changes a resource, and not only outputs.
func (c Changes) Resourceful() bool {
	c.Outputs = 0
	return c.Any()
}

// String returns the counts as "1 to create, 2 to update, 1 to replace, 3 to destroy, 1 to forget", zero counts left out, or "no changes".
func (c Changes) String() string {
	s := ""
	add := func(n int, what string) {
		if n > 0 {
			if s != "" {
				s += ", "
			}
			s += fmt.Sprintf("%d %s", n, what)
		}
	}
	add(c.Create, "to create")
	add(c.Update, "to update")
	add(c.Replace, "to replace")
	add(c.Destroy, "to destroy")
	add(c.Forget, "to forget")
	add(c.Move, "to move")
	add(c.Import, "to import")
	if s == "" {
		if c.Outputs > 0 {
			return wording.Count(c.Outputs, "output") + " to change"
		}
		return "no changes"
	}
	return s
}

// A ResourceChange is one changed resource of a plan. Action is one of Actions.
type ResourceChange struct{ Address, Action string }

// Actions are what can happen to a resource, what is lost first.
func Actions() []string {
	return []string{"destroy", "replace", "forget", "update", "move", "import", "create"}
}

// A Result is the evidence of a Reconcile.
type Result struct {
	// Result is status.result of the Receipt, in the kind's shape and key order (chapter G, 1.5).
	Result *document.Node
	// Artifacts are the payloads of the declared artifacts by name: the members that follow producer, in order.
	Artifacts map[string]*document.Node
	// Changes is what the applied plan said, Text its own words, and Warnings what the tool warned of, for reports only.
	Changes  Changes
	Text     string
	Warnings []string
}

// A Drift is the outcome of a Verify.
type Drift struct {
	Drifted bool
	Changes Changes
	// Text is the tool's own description of the drift, sensitive values hidden.
	Text string
	// Warnings are what the tool warned of, whether the Unit has drifted or not.
	Warnings []string
	// Outputs are the values that the world has now of what a result records as outputs; nil when the driver does not say.
	Outputs *document.Node
}

// A Registry finds drivers by Unit kind.
type Registry map[string]Driver

// NewRegistry returns a Registry of the drivers.
func NewRegistry(drivers ...Driver) Registry {
	r := Registry{}
	for _, d := range drivers {
		r[d.Kind()] = d
	}
	return r
}

// An Error is a driver's failure: what failed, and the tool's last words. Its text holds no argv and no secret.
type Error struct {
	// Op is what was tried: "terraform apply".
	Op string
	// Detail is what the tool said, or what is wrong with the Unit.
	Detail string
	// Pointer is the JSON Pointer below spec that caused it, "" when no single field did.
	Pointer string
	// Fix says what to do next, "" when the detail says it.
	Fix string
	// EffectUnknown tells that the tool was killed, so that it may or may not have changed something.
	EffectUnknown bool
	// Leftover is what the tool left for people, nil for nothing.
	Leftover *Leftover
	Err      error
}

func (e *Error) Error() string {
	s := e.Op
	if e.Detail != "" {
		if s != "" {
			s += ": "
		}
		s += e.Detail
	} else if e.Err != nil {
		s += ": " + e.Err.Error()
	}
	if e.Fix != "" {
		s += "; " + e.Fix
	}
	return s
}

func (e *Error) Unwrap() error { return e.Err }

// ErrUnsupported is returned by a driver that cannot do this for this Unit.
var ErrUnsupported = fmt.Errorf("not supported for this Unit")

// Timeouts bound what a driver does.
type Timeouts struct {
	// Grace is how long a tool has after SIGINT before it is killed; 0 is DefaultGrace.
	Grace time.Duration
	// Lock is how long terraform waits for a state lock; 0 is not at all.
	Lock time.Duration
}
