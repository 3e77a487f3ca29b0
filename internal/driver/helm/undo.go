package helm

import (
	"context"
	"errors"
	"fmt"
	"strings"

	status "helm.sh/helm/v4/pkg/release/common"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
)

// This file implements rollbackOnFailure. Helm's own option would delete new volumes and adopted objects, and restore revoked passwords.
// So the undo is a second operation, which previews and runs the same rollback as that of an operator.

// An upgradeError is the error of an upgrade that Helm has begun, and so has stored as a revision.
type upgradeError struct {
	revision int
	err      error
}

func (e *upgradeError) Error() string { return e.err.Error() }
func (e *upgradeError) Unwrap() error { return e.err }

// undoFailure rolls back the failed step of an operation if the Unit asks for that, and returns the error of the deployment. That stays the
// step's own, cause. A warning says why an upgrade is not undone.
func undoFailure(ctx context.Context, o *operation, failed *intent, cause error) error {
	failure, _ := errors.AsType[*driver.Error](cause)
	upgraded, isUpgrade := errors.AsType[*upgradeError](cause)
	if !o.spec.RollbackOnFailure || !isUpgrade || o.unit.Mode.RolledBack {
		return cause
	}
	if errors.Is(cause, driver.ErrPreexisting) && !o.unit.Previous.MayBeAtFault {
		o.out.Warn("the upgrade is not rolled back, because only a workload that was not ready before has failed it")
		return cause
	}
	u := o.unit
	u.Mode.RolledBack, u.Reviewer = true, nil
	back := continuation(o, u)
	defer back.passOnWarnings()
	in, warnings, err := prepareUndo(ctx, back, failed, upgraded.revision)
	if err != nil {
		o.out.Warn("the upgrade is not rolled back: %v", err)
		return cause
	}
	o.out.WarnAll(warnings...)
	failure = withoutLogAdvice(*failure)
	if err := back.execute(ctx, in, nil); err != nil { // without changes, the attempt record keeps those of the upgrade
		o.out.Warn("the rollback to revision %d has failed too: %v", in.target.Version, err)
		return failure
	}
	failure.Detail += fmt.Sprintf("; the release was rolled back to revision %d", in.target.Version)
	failure.Err = errors.Join(failure.Err, driver.ErrUndone)
	return failure
}

// withoutLogAdvice returns a copy of an upgrade's error that advises no kubectl logs for the pods that a rollback deletes, even a failed one.
func withoutLogAdvice(failure driver.Error) *driver.Error {
	if pods, ok := errors.AsType[*rollout.Failure](failure.Err); ok {
		failure.Detail = strings.Replace(failure.Detail, pods.Error(), pods.AfterRollback(), 1)
	}
	return &failure
}

// continuation returns an unconnected operation for another version or mode of the Unit. It shares the transcript and the secrets of o.
func continuation(o *operation, u driver.Unit) *operation {
	next := newOperation(o.driver, u)
	next.out, next.renderer.out = o.out, o.out
	next.secrets, next.parser.secrets = o.secrets, o.secrets
	return next
}

// prepareUndo returns the previewed rollback of a failed upgrade, which has made a revision, and the warnings about the objects that it
// leaves. It changes nothing. Its error says why the upgrade must stay.
func prepareUndo(ctx context.Context, o *operation, failed *intent, revision int) (in *intent, warnings []string, err error) {
	if err := o.connect(ctx, o.driver.clusters, o.unit); err != nil {
		return nil, nil, err
	}
	last, target := o.history.last(), o.history.current()
	switch {
	case last == nil || last.Version != revision:
		return nil, nil, errors.New("another program has changed the release meanwhile")
	case target == nil || target == last || target.Info.Status != status.StatusDeployed:
		return nil, nil, errors.New("no earlier revision is deployed")
	}
	in = &intent{step: rollback, undoes: failed, target: target, chartID: chartOf(target),
		values: values{tree: target.Config, secret: secrecyOf(target).Values}}
	if err := o.preview(ctx, in); err != nil {
		return nil, nil, err
	}
	if lost := lostByUpgrade(ctx, in); len(lost) > 0 {
		return nil, nil, fmt.Errorf("it deletes the data of %s, which revision %d needs", wording.Some(lost, 5), target.Version)
	}
	for i := range in.effects {
		e := &in.effects[i]
		if reason := reasonToSpare(e, failed, o.liveRelease); reason != "" {
			e.leave(reason)
			in.writer.spared = append(in.writer.spared, e.Key())
			warnings = append(warnings, fmt.Sprintf("%s stays as the failed upgrade left it, because %s; the restored release does not have it", e, reason))
		}
	}
	if lost := lostByUndo(in); len(lost) > 0 {
		return nil, nil, fmt.Errorf("that would delete the data of %s", wording.Some(lost, 5))
	}
	return in, warnings, in.conflicts
}

// renderUndoTarget is renderTarget for an undo, whose Unit has the chart of the failed upgrade.
//
// The Unit's last deployment has the target's chart, unless another program has made the target. Then the stored chart must do.
// It lacks its dependencies, so the failed chart takes its place if it has any.
func renderUndoTarget(ctx context.Context, o *operation, in *intent) (now *rendering, err error) {
	plain := intent{target: in.target, values: in.values}
	if in.chartID == "" || o.unit.Previous.WithUnit == nil {
		if plain.chart = storedChart(in.target); len(in.target.Chart.Metadata.Dependencies) > 0 {
			plain.chart = in.undoes.chart
		}
		return o.renderTarget(ctx, &plain)
	}
	err = o.unit.Previous.WithUnit(ctx, func(u driver.Unit) (err error) {
		earlier := continuation(o, u)
		if err := earlier.connect(ctx, o.driver.clusters, o.unit); err != nil { // its own credentials may have expired
			return err
		}
		if earlier.spec.Chart == nil {
			if plain.chart, err = earlier.loader.readChart(ctx); err != nil {
				return err
			}
		}
		now, err = earlier.renderTarget(ctx, &plain)
		return err
	})
	return now, err
}
