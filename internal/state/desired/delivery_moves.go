package desired

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An object that moves between external Units must leave its giver in the commit in which it reaches its receiver. Otherwise the
// controller would prune it in between.

// An object is an entry of a payload's inventory.
type object struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace"`
	Name       string `json:"name"`
}

// objectsOf returns the inventory of a Unit's payload.
func objectsOf(u *resource.Unit) []object {
	return document.As[[]object](u.Materialization().Path("metadata", "inventory"))
}

// mayEqual reports whether two entries can name one object. The controller chooses the namespace of a manifest without one.
func (o object) mayEqual(other object) bool {
	sameKind := o.Kind == other.Kind && path.Dir(o.APIVersion) == path.Dir(other.APIVersion)
	sameNamespace := o.Namespace == other.Namespace || o.Namespace == "" || other.Namespace == ""
	return sameKind && sameNamespace && o.Name == other.Name
}

// droppedObjects returns the published objects that a Unit's new external manifests lack.
func (r *resolver) droppedObjects(name string) []object {
	current := r.State.Unit(name)
	if current == nil || !current.DeliveredExternally() || !r.publishesManifests(name) {
		return nil
	}
	next := objectsOf(r.inputs[name].out.unit.Unit)
	return slices.DeleteFunc(objectsOf(current.Unit), func(o object) bool { return slices.ContainsFunc(next, o.mayEqual) })
}

// movedObject returns one of some dropped objects that the next document of a receiver adds to its manifests.
func (r *resolver) movedObject(dropped []object, receiver string, next *resource.Unit) (_ object, found bool) {
	current := r.State.Unit(receiver)
	for _, o := range dropped {
		isPublished := current != nil && slices.Contains(objectsOf(current.Unit), o)
		if !isPublished && slices.ContainsFunc(objectsOf(next), o.mayEqual) {
			return o, true
		}
	}
	return object{}, false
}

// awaitReceiver returns the delay of a Unit that gives an object to a waiting Unit. It waits for the same event as that receiver.
func (o deliveryOrder) awaitReceiver(ctx context.Context, giver string) (_ delay, gives bool) {
	dropped := o.droppedObjects(giver)
	if len(dropped) == 0 {
		return delay{}, false
	}
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(o.inputs)), o.State.Blocks.Units()) {
		next, isDraft := o.awaitedDocument(ctx, name)
		if next == nil || !next.DeliveredExternally() {
			continue
		}
		moved, found := o.movedObject(dropped, name, next)
		if !found {
			continue
		}
		move := fmt.Sprintf("%s %s moves to %s", moved.Kind, moved.Name, name)
		if o.awaitsDependentOf(name, giver, map[string]bool{}) {
			return delay{err: o.inputs[giver].errorAt("/spec/source", move+", which waits for the deployment of this Unit",
				"keep the object here until "+name+" has published it, and remove it in a later commit"), needsDocuments: true}, true
		}
		wait := expression.Unavailable{Cause: expression.DependencyNotReady, Producer: name, Detail: move, Reference: &expression.Reference{}}
		if in := o.inputs[name]; in != nil {
			wait.Cause, wait.Producer = in.waits[0].Cause, in.waits[0].Producer
		}
		return delay{waits: []*expression.Unavailable{&wait}, needsDocuments: isDraft}, true
	}
	return delay{}, false
}

// awaitedDocument returns the next document of a waiting Unit, or nil if it does not wait or its document is unknown. isDraft is set if the
// document has substitutes for some values.
func (r *resolver) awaitedDocument(ctx context.Context, name string) (_ *resource.Unit, isDraft bool) {
	switch in := r.inputs[name]; {
	case in == nil:
		return delayedDocument(r.State, name), false
	case len(in.waits) == 0 || in.blocked != "":
		return nil, false
	case r.undelayed[name].unit != nil:
		return r.undelayed[name].unit.Unit, false
	default:
		return r.renderDraft(ctx, in), true
	}
}

// renderDraft renders an external Unit that waits for values, to learn the names of its objects. It returns nil if that fails.
func (r *resolver) renderDraft(ctx context.Context, in *unitInput) *resource.Unit {
	if in.doc.Unit == nil || !(&resource.Unit{Spec: in.doc.Unit.Spec}).DeliveredExternally() {
		return nil
	}
	lookup := assumingLookup{r.lookup(in, nil), substitutes{r.State}}
	values := map[string]*document.Node{}
	for _, template := range in.doc.Unit.Templates() {
		result, err := expression.Resolve(template.Pointer, in.name, template.Node, lookup, true)
		if err != nil || result.Value == nil {
			return nil
		}
		values[template.Pointer] = result.Value
	}
	spec, draft := in.doc.Unit.Substitute(values), newUnitInput(in.doc)
	draft.source = in.source
	materialization, err := r.materialization(ctx, draft, spec, nil)
	if err != nil || materialization == nil {
		return nil
	}
	return &resource.Unit{Spec: spec.With("materialization", materialization)}
}

// substitutes assumes the last value of a reference, or else a placeholder.
type substitutes struct{ state *observed.State }

// Assume implements expression.Assumer.
func (s substitutes) Assume(ref *expression.Reference) (expression.Evidence, bool) {
	if last := s.state.LastValue(ref); last != nil {
		return expression.Evidence{Document: last}, true
	}
	return expression.Evidence{Document: document.NewString(expression.Placeholder)}, true
}

// awaitsDependentOf reports whether a Unit waits for a giver, or for the deployment of a Unit that depends on it. Delaying the giver would
// then be a deadlock. visited has the Units that the search has reached.
func (o deliveryOrder) awaitsDependentOf(name, giver string, visited map[string]bool) bool {
	if name == giver || visited[name] {
		return name == giver
	}
	visited[name] = true
	next := o.dependenciesOf(name)
	switch in := o.inputs[name]; {
	case in != nil && len(in.waits) > 0:
		next = nil
		for _, w := range in.waits {
			next = append(next, w.Producer)
		}
	case in != nil && in.doc.Unit != nil:
		next = append(next, Producers(in.doc.Unit)...)
	case in == nil && o.State.Blocks[name] != "": // this build cannot end its wait anyway
		return false
	}
	return slices.ContainsFunc(next, func(producer string) bool { return o.awaitsDependentOf(producer, giver, visited) })
}
