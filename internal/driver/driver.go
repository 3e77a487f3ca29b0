// Package driver defines what a Unit's driver can do, as small optional interfaces found by type assertion, and how
// driver processes are run: in a process group of their own, with a scrubbed environment, their output as one stream.
//
// A driver knows one Unit at a time. It does not know git, refs, Receipts' envelopes or other Units (chapter G).
package driver

import (
	"context"
	"io/fs"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A Driver is one installed Unit kind. What it can do shows in the other interfaces that it implements.
type Driver interface {
	// Kind is the Unit kind, for example "Terraform".
	Kind() string
}

// A Planner previews Reconcile without side effects.
type Planner interface {
	Plan(ctx context.Context, u Unit) (Plan, error)
}

// A Reconciler deploys a Unit and returns the result for its Receipt.
type Reconciler interface {
	Reconcile(ctx context.Context, u Unit) (Result, error)
}

// A Verifier compares the live infrastructure with the Unit, without side effects.
type Verifier interface {
	Verify(ctx context.Context, u Unit) (Drift, error)
}

// A Destroyer removes what Reconcile made.
type Destroyer interface {
	// Destroy returns the details of the teardown evidence. ErrUnsupported means: not for this Unit; it keeps waiting.
	Destroy(ctx context.Context, u Unit) (*document.Node, error)
}

// A DestroyPlanner previews Destroy without side effects.
type DestroyPlanner interface {
	PlanTeardown(ctx context.Context, u Unit) (Plan, error)
}

// A Materializer renders the files that are published beside a Unit's desired document while the desired state advances (chapter G,
// 5.2). It asks no cluster and has no effects: the same Rendering gives the same Payload. It is called only when the Unit's
// resolved spec, its source revision included, is not the one that the last payload was rendered from.
type Materializer interface {
	Materialize(ctx context.Context, r Rendering) (Payload, error)
}

// A BuildContextUser sends its checkout to a builder instead of working in it. The checkout then keeps symbolic links that
// lead out of the repository, which the driver must not follow.
type BuildContextUser interface {
	UsesBuildContext()
}

// A StateLocator identifies where a Unit stores its state, such as a Terraform backend.
type StateLocator interface {
	// StateLocation returns a string that is equal for equal locations, derived only from the files in source.path.
	StateLocation(files map[string][]byte) string
	// StateFiles lists further files that decide the location, relative to source.path.
	StateFiles(spec *document.Node) []string
}

// A Checker finds faults in an authored spec that its schema lets pass and that would only show when the driver runs
// (chapter G, 6). The error is an *Error with a Pointer. Parts that are not written yet are no faults.
type Checker interface {
	Check(authored *document.Node) error
}

// A SecretLister identifies recorded values that must still be redacted. Permission to commit a sensitive output is not
// permission to print it in the logs of its consumers.
type SecretLister interface {
	// Secrets returns the texts in a Receipt's result that no log or report may show. source is the tree of the Unit's source
	// revision, spec the desired spec.
	Secrets(source fs.FS, spec, result *document.Node) ([]string, error)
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

// Timeouts bound what a driver does.
type Timeouts struct {
	// Grace is how long a tool has after SIGINT before it is killed; 0 is DefaultGrace.
	Grace time.Duration
	// Lock is how long terraform waits for a state lock; 0 is not at all.
	Lock time.Duration
}
