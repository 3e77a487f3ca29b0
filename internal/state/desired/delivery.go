package desired

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Another controller, such as Argo CD, deploys external manifests as soon as they are published. No schedule can order them, so the build
// does: it resolves all Units, delays those whose new manifests must not be published yet, and resolves their dependents again.

// A delay keeps a resolved Unit out of the candidate. It has waits or an error.
type delay struct {
	waits []*expression.Unavailable
	err   error
	// needsDocuments is set if a run without documents could not tell when the delay ends.
	needsDocuments bool
}

// resolveInOrder is resolveDue with the delays of external manifests.
func (r *resolver) resolveInOrder(ctx context.Context) (outcomes, error) {
	units, err := r.resolveDue(ctx)
	switch {
	case err == nil && r.Predictions.Planned != nil:
		return r.resolveWithRefusals(ctx, units)
	case err != nil, r.Predictions.Assumed != nil:
		return units, err
	}
	r.undelayed = units
	r.delays = map[string]delay{}
	for err == nil {
		found := r.findDelays(ctx)
		if len(found) == 0 {
			break
		}
		units, err = r.resolveWith(ctx, found)
	}
	return units, err
}

// resolveWith adds delays, and resolves their Units and the dependents again.
func (r *resolver) resolveWith(ctx context.Context, delays map[string]delay) (outcomes, error) {
	maps.Copy(r.delays, delays)
	r.before = maps.Clone(r.inputs)
	r.markDue(slices.Collect(maps.Keys(delays))...)
	return r.resolveDue(ctx)
}

// resolveWithRefusals returns the outcomes of a plan, in which no manifests wait, but the givers fail that a deployment would refuse. It
// finds them with one build without predictions, whose result the plan's later builds take over.
func (r *resolver) resolveWithRefusals(ctx context.Context, units outcomes) (outcomes, error) {
	dropsObjects := func(name string) bool { return len(r.droppedObjects(name)) > 0 }
	if r.delays != nil || !slices.ContainsFunc(r.order, dropsObjects) {
		return units, nil
	}
	in := r.Input
	in.Predictions, in.Dry = Predictions{Payloads: in.Predictions.Payloads}, false
	deployment, err := newResolver(ctx, in)
	if err != nil {
		return nil, err
	}
	_, _ = deployment.resolveInOrder(ctx) // its errors may come from the values that only the plan has
	maps.DeleteFunc(deployment.delays, func(_ string, d delay) bool { return d.err == nil })
	r.delays = map[string]delay{}
	return r.resolveWith(ctx, deployment.delays)
}

// findDelays returns the delays of the Units that are still resolved. It looks for moved objects only once no dependency delays a Unit.
func (r *resolver) findDelays(ctx context.Context) map[string]delay {
	publishing := slices.DeleteFunc(slices.Clone(r.order), func(name string) bool { return !r.publishesManifests(name) })
	if len(publishing) == 0 {
		return nil
	}
	order := deliveryOrder{resolver: r, ofTemplates: r.Projection.TemplateDependencies()}
	found := map[string]delay{}
	for _, name := range publishing {
		if waits := order.undeployedDependencies(ctx, name); len(waits) > 0 {
			found[name] = delay{waits: waits}
		} else if r.Withheld != nil && r.Withheld(name) {
			found[name] = delay{waits: []*expression.Unavailable{{Cause: expression.OnHold, Reference: &expression.Reference{}}}}
		}
	}
	if len(found) > 0 {
		return found
	}
	for _, name := range publishing {
		if d, gives := order.awaitReceiver(ctx, name); gives {
			found[name] = d
		}
	}
	return found
}

// publishesManifests reports whether the candidate has new external manifests for a Unit that may be delayed.
func (r *resolver) publishesManifests(name string) bool {
	in := r.inputs[name]
	if in == nil || in.out.unit == nil || !in.out.unit.DeliveredExternally() {
		return false
	}
	if current := r.State.Unit(name); current != nil && current.PayloadDigest() == in.out.unit.PayloadDigest() {
		return false
	}
	return !slices.Contains(r.Frozen, name) && (r.Undelayed == nil || !r.Undelayed(name))
}

// A deliveryOrder answers which Units must be deployed before others.
type deliveryOrder struct {
	*resolver
	// ofTemplates has the dependsOn of the projected Unit templates.
	ofTemplates map[string][]string
}

// dependenciesOf returns the Units in the dependsOn and rerunAfter of a Unit, and in the dependsOn of its template.
func (o deliveryOrder) dependenciesOf(name string) []string {
	in, current := o.inputs[name], o.State.Unit(name)
	switch {
	case in != nil && in.doc.Unit != nil:
		return slices.Concat(resource.DependencyNames(in.doc.Unit.Spec), o.ofTemplates[name])
	case in != nil && in.doc.Delayed:
		return resource.DependencyNames(in.doc.Canonical.Spec)
	case current != nil:
		return slices.Concat(resource.DependencyNames(current.Spec), o.State.Roots.TemplateDependencies(current))
	}
	return nil
}

// undeployedDependencies returns a wait for each dependency of a Unit that has yet to be deployed. As in a schedule, the dependencies of a
// deployed one count too, unless they belong to a third service.
func (o deliveryOrder) undeployedDependencies(ctx context.Context, unit string) (waits []*expression.Unavailable) {
	reached := slices.Compact(slices.Sorted(slices.Values(o.dependenciesOf(unit))))
	for i := 0; i < len(reached); i++ {
		name := reached[i]
		if !o.isDeployedFor(ctx, name, unit) {
			waits = append(waits, &expression.Unavailable{Cause: expression.DependencyNotDeployed, Producer: name, Reference: &expression.Reference{}})
			continue
		}
		for _, next := range o.dependenciesOf(name) {
			if next != unit && !slices.Contains(reached, next) && !o.State.ServiceUnits.Separates(name, next) {
				reached = append(reached, next)
			}
		}
	}
	return waits
}

// isDeployedFor reports whether a dependency lets the manifests of a Unit be published. It needs a Receipt for its document in the
// candidate, unless it never gets one, or must be published in the same commit because it gives the Unit an object.
func (o deliveryOrder) isDeployedFor(ctx context.Context, dependency, unit string) bool {
	u, _, ready := o.producer(ctx, dependency)
	if waitsUndeclared := o.inputs[dependency] == nil && o.State.Blocks[dependency] != ""; !ready || waitsUndeclared {
		return false
	}
	receiver := Transition{Before: DocumentIn(o.State, unit), After: o.inputs[unit].out.unit.Unit}
	if slices.ContainsFunc(o.droppedObjects(dependency), receiver.adds) || !u.Reconciles() {
		return true
	}
	_, err := o.evidence.Receipt(dependency) // the dependency's own status reports an invalid Receipt
	return err == nil && len(o.State.OutdatedInputs(dependency, observed.Rerun)) == 0
}
