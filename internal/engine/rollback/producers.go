package rollback

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A chart and the image that only it reads are one release. If the image's Unit kept the bad version, the chart would take that image
// again as soon as its hold is lifted. So a rollback restores such producers too.

// addProducers adds the producers of Artifacts that only the restored Units read.
func (b *Builder) addProducers(ctx context.Context, view *environment.View) error {
	accept := func(producer string) (bool, error) { return b.acceptsProducer(ctx, view, producer) }
	selected, err := selection.OfState(b.current).WithOwnArtifacts(selection.Result{Units: b.materialized}, accept)
	b.materialized = selected.Units
	b.producers = selected.Added
	return err
}

// acceptsProducer reports whether the rollback restores a producer that no other Unit of the environment reads. The user has not asked for
// it, so an obstacle is only a warning.
func (b *Builder) acceptsProducer(ctx context.Context, view *environment.View, name string) (bool, error) {
	if _, reported := b.leftOut[name]; reported {
		return false, nil
	}
	if b.replayed != nil {
		obstacle, err := b.producerObstacle(ctx, view, name)
		return obstacle == "" && slices.Contains(b.replayed.Restored, name), err
	}
	if shared, err := view.HasExternalConsumers(ctx, name); shared || err != nil {
		return false, err
	}
	obstacle, err := b.producerObstacle(ctx, view, name)
	if obstacle == "" && err == nil {
		obstacle, err = b.driverObstacle(ctx, view, name)
	}
	if err != nil {
		return false, err
	}
	if obstacle != "" {
		e := report.Explain("this Unit is not rolled back with the Units that use its build").Quoting(obstacle).
			Advising("keep the hold until you release the fix").Hinting("%s lifts it with that release", report.Option("lift-hold"))
		b.skippedProducers = append(b.skippedProducers, e.UnitProblem(report.Warning, name))
	}
	return obstacle == "", nil
}

// producerObstacle returns the reason why a producer cannot get its document of the target, or "".
func (b *Builder) producerObstacle(ctx context.Context, view *environment.View, name string) (string, error) {
	now, then := b.current.Unit(name), b.historic.Unit(name)
	target := report.Abbreviate(b.Target.Revision())
	switch {
	case then == nil:
		return "it did not exist at " + target, nil
	case now.Metadata.Deletion != nil:
		return "it is being deleted", nil
	case now.Kind != then.Kind:
		return "it had another kind at " + target, nil
	}
	for _, producer := range then.Producers() {
		if u := b.current.Unit(producer); u == nil || u.Metadata.Deletion != nil {
			return "it needed " + producer + ", which has been deleted", nil
		}
	}
	if deployed, err := b.wasDeployed(ctx, view, b.nameAtTarget(name)); deployed || err != nil {
		return "", err
	}
	return "it was never deployed as " + target + " has it", nil
}

// driverObstacle returns the reason why a producer's driver cannot deploy the document of the target now, or "".
func (b *Builder) driverObstacle(ctx context.Context, view *environment.View, name string) (string, error) {
	locks, err := b.locks(ctx, view, func(unit string) bool { return unit == name })
	if err != nil {
		return "", err
	}
	if len(locks) > 0 {
		return "another run has locked it", nil
	}
	then := b.historic.Unit(name)
	deployed, err := b.current.Deployed(name, then.Blob)
	if deployed || err != nil || then.Source() == nil {
		return "", err
	}
	if err := b.checkSource(ctx, then); err != nil {
		return fmt.Sprintf("its source commit %s is not available (%s)", report.Abbreviate(then.Source().Revision), err), ctx.Err()
	}
	return "", nil
}

// producersByReader returns the added producers of each restored Unit, or nil if there are none.
func (b *Builder) producersByReader() map[string][]string {
	if len(b.producers) == 0 {
		return nil
	}
	producers := map[string][]string{}
	for _, added := range b.producers {
		for _, reader := range b.current.Consumers(added.Unit) {
			producers[reader] = append(producers[reader], added.Unit)
			slices.Sort(producers[reader])
		}
	}
	return producers
}
