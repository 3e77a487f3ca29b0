// Package judge decides whether the cluster will take the writes of a deployment, for the Helm and Kubernetes drivers. It changes nothing.
//
// A write is judged in two steps. The first finds the objection to it: by a dry run where the credentials allow one, and otherwise with
// package precheck. A dry run sees the cluster as it is, so the second step asks whether the deployment removes the cause of that
// objection, and gives the [Decision].
//
// The package does not know the order in which a tool writes, nor when its hooks run. A driver passes what follows from those as a [Prospect].
package judge

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/forbidden"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/precheck"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// A Judge judges the writes of one plan or deployment. It is safe for concurrent use.
type Judge struct {
	Cluster *cluster.Cluster
	Schemas *precheck.Schemas
	// Deployers knows the other Units.
	Deployers *deployers.Finder
	// Planning is set in a plan, whose credentials may have fewer rights than those of the deployment.
	Planning bool
	// RolledBack is set while the Unit deploys a rollback, which should restore as much as it can.
	RolledBack bool
	// MadeUp is set if the plan has a value that a valid manifest may refuse.
	MadeUp bool
	// Guessed is set if the plan has a value that is known only after the apply of a producer.
	Guessed bool
	// ClientSide is set for a client-side apply, which drops unknown fields.
	ClientSide bool
	// Recreates is set if the Unit replaces an object whose immutable field changes.
	Recreates bool
	// Pending are the producers that are deployed first, and may change the cluster's types.
	Pending []string
	// Deployed are the objects of the Unit's earlier deployments.
	Deployed iter.Seq[manifest.Key]
	// KubeContext names the cluster in a printed command. It may be "".
	KubeContext string
	// Reapply is the remedy that overwrites the manual edits of the Unit's objects.
	Reapply remedy.Remedy
	// Explain returns the error of a failed write, with the remedy that names the settings of the Unit's kind.
	Explain func(manifest.ID, error) *driver.Error
	Warn    func(format string, args ...any)
}

// A Write is the apply of one manifest.
type Write struct {
	manifest.ID
	// Body is the manifest. Live is nil for a new object.
	Body, Live *unstructured.Unstructured
	// Predicted is the result of an update as predicted without the server, or nil.
	Predicted *unstructured.Unstructured
	// Edits are the fields of other managers that the write changes. One of them may be irreversible, such as the expansion of a volume.
	Edits []cluster.Conflict
	// Err is the objection to the write, or nil.
	Err error
}

// A Prospect says whether a step that only the driver knows, such as a hook or another Unit, removes the cause of an objection.
type Prospect int

// The prospects of an objection.
const (
	Stays Prospect = iota
	MayEnd
	Ends
)

// A Decision says whether the cluster will take a write. The zero value accepts it.
type Decision struct {
	// Refusal is set if the write will fail. It has the remedy.
	Refusal error
	// Unchecked is the note for an object about which the objection proves nothing, or "". Warning is set with it if the write may fail.
	Unchecked string
	Warning   error
}

// Decide returns the decision on a write. changes are those that the deployment makes before it or together with it.
func (j Judge) Decide(ctx context.Context, w Write, changes []diff.Change, prospect Prospect) Decision {
	doubt := func(warning error) Decision { return Decision{Unchecked: "not checked", Warning: warning} }
	createsNamespace := func(c diff.Change) bool { return c.IsNamespace() && c.Name == w.Namespace }
	isForbidden, isInvalid := forbidden.Is(w.ID, w.Err), cluster.IsInvalid(w.Err)
	isAboutObject := isForbidden || isInvalid || cluster.IsMissingPrerequisite(w.Err)
	switch {
	case w.Err == nil:
		return Decision{}
	case cluster.IsDenied(w.Err): // no change gives the credentials a permission in time
	case prospect == Ends, Redefines(changes, w.ID), cluster.IsNamespaceMissing(w.Err) && slices.ContainsFunc(changes, createsNamespace):
		return Decision{Unchecked: "not checked: its Namespace or CustomResourceDefinition must be applied first"}
	case isForbidden && !forbidden.Stays(manifest.Object{ID: w.ID, Content: w.Body}, w.Err, changes):
		return Decision{Unchecked: "not checked: an object that it depends on must be applied first"}
	case j.Planning && len(j.Pending) > 0 && dependsOnDefinition(w):
		return doubt(fmt.Errorf("%s was not checked, because the deployment of %s may change the cluster's types: %w",
			w.ID, wording.Some(j.Pending, 3), w.Err))
	case isForbidden && !isInvalid && (j.Planning || j.RolledBack):
		return doubt(fmt.Errorf("the deployment will probably fail: %w", j.Failure(ctx, w)))
	case prospect == MayEnd, !isAboutObject:
		return doubt(j.Warning(ctx, w))
	}
	if j.FailsAnyway(w.Err) {
		return Decision{Refusal: finalError{j.Failure(ctx, w)}}
	}
	return Decision{Refusal: j.Failure(ctx, w)}
}

// Report prints the warning of a decision, adds its note to the object's change, and returns its refusal.
func (j Judge) Report(decision Decision, change *diff.Change) error {
	if decision.Unchecked != "" {
		change.Notes = append(change.Notes, decision.Unchecked)
	}
	if decision.Warning != nil {
		j.Warn("%v", decision.Warning)
	}
	return decision.Refusal
}

// Redefines reports whether one of the changes writes the CustomResourceDefinition of an object's kind.
func Redefines(changes []diff.Change, id manifest.ID) bool {
	return slices.ContainsFunc(changes, func(c diff.Change) bool {
		return c.IsCRD() && c.After != nil && manifest.DefinedKind(c.After) == id.Key().GroupKind
	})
}

// dependsOnDefinition reports whether a new or changed CustomResourceDefinition may end an objection: the object's kind is unknown, or it
// is a malformed custom resource.
func dependsOnDefinition(w Write) bool {
	isCustom := !scheme.Scheme.IsGroupRegistered(w.GVK().Group) && !w.IsCRD()
	return cluster.IsKindMissing(w.Err) || (isCustom && cluster.IsMalformed(w.Err))
}

// FailsAnyway reports whether an objection will also hold with the next value of a producer. A change to an immutable field does not
// count, because that value may be part of the object's name.
func (j Judge) FailsAnyway(err error) bool {
	if cluster.IsKindMissing(err) {
		return true
	}
	return !j.MadeUp && cluster.IsMalformed(err) && !cluster.IsImmutable(err)
}

// A finalError is a refusal for which Judge.FailsAnyway holds.
type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }

// IsFinal reports whether an error has a refusal that no producer's new value will end.
func IsFinal(err error) bool { return errors.As(err, new(finalError)) }
