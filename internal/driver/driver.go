// Package driver defines the contract between the controller and the implementation of a Unit kind, and runs a driver's tools.
//
// A driver handles one Unit at a time and knows nothing of Git or of how Receipts are stored.
package driver

import (
	"context"
	"io/fs"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A Driver implements one Unit kind. The other interfaces of this file are optional operations.
type Driver interface {
	// Kind is the Unit kind, for example "Terraform".
	Kind() string
	Capabilities() Capabilities
	// Analyze reads a Unit's spec and source. It runs no tool and uses no network.
	Analyze(s Subject) Analysis
	// Plan previews Reconcile without side effects.
	Plan(ctx context.Context, u Unit) (Plan, error)
	// Reconcile deploys a Unit and returns the result for its Receipt.
	Reconcile(ctx context.Context, u Unit) (Result, error)
}

// Capabilities describe how a driver treats all its Units. The zero value promises nothing.
type Capabilities struct {
	// AnnouncesChanges promises that Reconcile and Destroy call Unit.BeginChange before their first side effect. After a call
	// that ends earlier, the last Receipt stays valid and a deletion can still be cancelled.
	AnnouncesChanges bool
	// ProposesChanges promises to call Reviewer.Review, if the Unit IsReviewed, in plans and before the first side effect. Otherwise a Unit is
	// reviewed as a whole, by its spec.
	ProposesChanges bool
	// RunsFiles reports that the input files decide what the driver does. A review of the whole Unit then covers them too.
	RunsFiles bool
	// ListsLosses promises to call Reviewer.ReviewLosses in Plan and before the first side effect of Reconcile. The review of
	// the whole Unit waits for that call.
	ListsLosses bool
	// PrintsFloats reports that the tool holds every number as a float, and so prints 1234567 as 1.234567e+06.
	PrintsFloats bool
	// Replaces reports that Plan and Reconcile honor Mode.Replace.
	Replaces bool
	// ReadsPending reports that Plan needs Upstream.Pending, for which the documents of other environments are built.
	ReadsPending bool
	// Claims reports that an Analysis may have a Claim.
	Claims bool
	// Stateful reports that the tool keeps a state, which Mode.Rebuild allows to be empty.
	Stateful bool
	// BuildContext reports that the checkout is sent to a builder. It then keeps symbolic links that lead out of the
	// repository, which the driver must not follow.
	BuildContext bool
}

// A Verifier compares the live infrastructure with the Unit, without side effects.
type Verifier interface {
	Verify(ctx context.Context, u Unit) (Drift, error)
}

// A Destroyer removes the resources that Reconcile created.
type Destroyer interface {
	// Destroy returns the details of the teardown evidence. After ErrUnsupported or ErrPostponed the Unit keeps waiting.
	Destroy(ctx context.Context, u Unit) (*document.Node, error)
}

// A DestroyPlanner previews Destroy without side effects.
type DestroyPlanner interface {
	PlanTeardown(ctx context.Context, u Unit) (Plan, error)
}

// A RenderingJudge is a Materializer that can tell whether the failure of a rendering with assumed values is final.
type RenderingJudge interface {
	// MayRenderLater reports whether the real values may remove an error of Materialize. The Unit has only Spec, Guessed and MadeUp.
	MayRenderLater(u Unit, err error) bool
}

// A Materializer renders files that are published with a Unit's desired document.
type Materializer interface {
	// Materialize is deterministic and contacts no cluster. It is called when the resolved spec or source revision changes.
	Materialize(ctx context.Context, r Rendering) (Payload, error)
	// Compare shows how Unit.Payload differs from Unit.Published, with secrets redacted. It runs no tool and uses no network.
	Compare(ctx context.Context, u Unit) (Plan, error)
}

// A Rehearser finds out which image or bundle Reconcile would publish. It may build, but publishes nothing.
type Rehearser interface {
	// Rehearse returns the digest, or "" if there is nothing to build or copy it from. After an error the answer is unknown.
	Rehearse(ctx context.Context, u Unit) (digest string, err error)
}

// A ToolRunner runs the Unit's tool with an operator's arguments.
type ToolRunner interface {
	// RunTool returns the tool's exit code. An error means that the tool did not start or did not finish properly.
	RunTool(ctx context.Context, u Unit, in Invocation) (int, error)
}

// A SecretLister identifies recorded values that must still be redacted. Permission to commit a sensitive output is not
// permission to print it in the logs of its consumers.
type SecretLister interface {
	// Secrets returns the strings in a Receipt's result that no log or report may show. source is the tree of the Unit's source
	// revision, spec the desired spec.
	Secrets(source fs.FS, spec, result *document.Node) ([]string, error)
}

// A ModuleReader reads the code of modules. Units of other kinds may run such code too, so callers ask every driver.
type ModuleReader interface {
	// ModuleParts returns the parts that a file declares for its module, and one entry for each use of a part of another module. A part is
	// "variable NAME" or "output NAME". A file in another language has none.
	ModuleParts(name string, data []byte) (declared, used []string)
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

// Capabilities returns the capabilities of a kind's driver, or none if there is no driver.
func (r Registry) Capabilities(kind string) Capabilities {
	if d := r[kind]; d != nil {
		return d.Capabilities()
	}
	return Capabilities{}
}

// Destroys reports whether a driver can finish the deletion of a Unit.
func (r Registry) Destroys(kind string, spec *document.Node) bool {
	_, ok := r[kind].(Destroyer)
	return ok && !r[kind].Analyze(Subject{Spec: spec}).ManualTeardown
}

// Retention returns the Analysis.Retention of a Unit.
func (r Registry) Retention(kind string, spec *document.Node) string {
	return r.Analyze(kind, Subject{Spec: spec}).Retention
}

// Verifies reports whether a driver can check a Unit for drift.
func (r Registry) Verifies(kind string, spec *document.Node) bool {
	_, ok := r[kind].(Verifier)
	return ok && !r[kind].Analyze(Subject{Spec: spec}).Unverifiable
}

// Timeouts limit how long a driver waits.
type Timeouts struct {
	// Grace is how long a tool has after SIGINT before it is killed; 0 is DefaultGrace.
	Grace time.Duration
	// Lock is how long terraform waits for a state lock; 0 is not at all.
	Lock time.Duration
}
