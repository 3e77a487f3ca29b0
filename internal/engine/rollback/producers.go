package rollback

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A chart and the image that only it reads are one release. If the image's Unit kept the bad version, the chart would take that image
// again as soon as its hold is lifted. So a rollback restores such producers too.

// A producerFinder decides which producers a rollback adds to its request.
type producerFinder struct {
	store  *gitstate.Store
	view   *environment.View
	states *states
	// locks is empty for a rollback that is only replayed or rehearsed.
	locks lockTable
	// replayed is the rollback that Replay builds again, and otherwise nil.
	replayed *RecordedRollback
}

// A skippedProducer is a producer that the rollback would add, but cannot restore. The user has not asked for it, so its obstacle is only
// a warning.
type skippedProducer struct{ unit, obstacle string }

// withOwnProducers returns the restored Units with the producers of the Artifacts that only they read, and the producers that cannot be
// restored. It ignores the Units that are left out already.
func (f producerFinder) withOwnProducers(ctx context.Context, restored unitSet, leftOut map[string]omission,
	wasDeployed deploymentCheck) (selection.Result, []skippedProducer, error) {
	var skipped []skippedProducer
	accept := func(name string) (bool, error) {
		if _, reported := leftOut[name]; reported {
			return false, nil
		}
		accepted, obstacle, err := f.judge(ctx, name, wasDeployed)
		if obstacle != "" {
			skipped = append(skipped, skippedProducer{unit: name, obstacle: obstacle})
		}
		return accepted, err
	}
	selected, err := selection.OfState(f.states.current).WithOwnArtifacts(selection.Result{Units: restored}, accept)
	return selected, skipped, err
}

// judge reports whether the rollback restores a producer that no other Unit of the environment reads. If it does not, obstacle is the
// reason to warn about, or "" if the user need not know.
func (f producerFinder) judge(ctx context.Context, name string, wasDeployed deploymentCheck) (accepted bool, obstacle string, err error) {
	if f.replayed != nil {
		obstacle, err = producerObstacle(f.states.current, f.states.historic, name, wasDeployed)
		return obstacle == "" && slices.Contains(f.replayed.Restored, name), "", err
	}
	if shared, err := f.view.HasExternalConsumers(ctx, name); shared || err != nil {
		return false, "", err
	}
	obstacle, err = producerObstacle(f.states.current, f.states.historic, name, wasDeployed)
	if obstacle != "" || err != nil {
		return false, obstacle, err
	}
	obstacle, err = f.driverObstacle(ctx, name)
	return obstacle == "", obstacle, err
}

// producerObstacle returns the reason why a producer cannot get its document of the target, or "".
func producerObstacle(current, historic *observed.State, name string, wasDeployed deploymentCheck) (string, error) {
	now, then := current.Unit(name), historic.Unit(name)
	target := report.Abbreviate(historic.Desired.Revision)
	switch {
	case then == nil:
		return "it did not exist at " + target, nil
	case now.Metadata.Deletion != nil:
		return "it is being deleted", nil
	case now.Kind != then.Kind:
		return "it had another kind at " + target, nil
	}
	for _, producer := range then.Producers() {
		if isGone(current.Unit(producer)) {
			return "it needed " + producer + ", which has been deleted", nil
		}
	}
	if deployed, err := wasDeployed(name); deployed || err != nil {
		return "", err
	}
	return "it was never deployed as " + target + " has it", nil
}

// driverObstacle returns the reason why a producer's driver cannot deploy the document of the target now, or "".
func (f producerFinder) driverObstacle(ctx context.Context, name string) (string, error) {
	locks, err := f.locks.reasons(ctx, func(unit string) bool { return unit == name })
	if err != nil {
		return "", err
	}
	if len(locks) > 0 {
		return "another run has locked it", nil
	}
	then := f.states.historic.Unit(name)
	deployed, err := f.states.current.Deployed(name, then.Blob)
	if deployed || err != nil || then.Source() == nil {
		return "", err
	}
	if err := checkSource(ctx, f.store, f.states.historic, then); err != nil {
		return fmt.Sprintf("its source commit %s is not available (%s)", report.Abbreviate(then.Source().Revision), err), ctx.Err()
	}
	return "", nil
}

// producersByReader returns the added producers of each restored Unit, or nil if there are none.
func producersByReader(current *observed.State, additions []selection.Addition) map[string][]string {
	if len(additions) == 0 {
		return nil
	}
	producers := map[string][]string{}
	for _, added := range additions {
		for _, reader := range current.Consumers(added.Unit) {
			producers[reader] = append(producers[reader], added.Unit)
			slices.Sort(producers[reader])
		}
	}
	return producers
}
