package helm

import (
	"context"
	"slices"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
)

// A step is the Helm action that a Unit needs. Its name is that of the action's hooks.
type step string

const (
	install   step = "install"
	upgrade   step = "upgrade"
	rollback  step = "rollback"
	uninstall step = "delete"
	// restore applies the manifests of the deployed revision again, without hooks. It is skipped if no object has drifted.
	restore step = "restore"
)

// An intent is a step with its inputs and its expected effects.
type intent struct {
	step   step
	values values
	// chartID is always set. A step has either a chart, or a target revision that holds everything it needs.
	chartID chartID
	chart   *loadedChart
	target  *release.Release

	rendering *rendering
	effects   []effect
}

// decide chooses the step. A published chart is downloaded only if no revision has it, so drift checks and rollbacks work
// while its repository does not.
func (o *operation) decide(ctx context.Context) (in *intent, err error) {
	in = &intent{step: upgrade}
	if in.values, err = o.loadValues(ctx); err != nil {
		return nil, err
	}
	o.maskStoredValues(in.values.secret)
	if o.spec.Chart == nil {
		if in.chart, err = o.readChart(ctx); err != nil {
			return nil, err
		}
	}
	deploys := func(revision *release.Release) bool {
		id := chartOf(revision)
		sameChart := in.chart != nil && in.chart.id == id || in.chart == nil && o.spec.Chart.matches(id)
		return sameChart && len(in.values.unknown) == 0 && in.values.equal(revision.Config)
	}
	switch at := slices.IndexFunc(o.history, deploys); {
	case o.history.current() == nil:
		in.step = install
	case at == 0 && o.history.last().Info.Status == status.StatusDeployed:
		in.step, in.target = restore, o.history[at]
	case at >= 0 && o.unit.RolledBack:
		in.step, in.target = rollback, o.history[at]
	}
	return in, o.loadChart(ctx, in)
}

// loadChart completes an intent whose step is chosen.
func (o *operation) loadChart(ctx context.Context, in *intent) (err error) {
	if in.target != nil {
		in.chartID = chartOf(in.target)
		return nil
	}
	if in.chart == nil {
		if in.chart, err = o.fetchChart(ctx); err != nil {
			return err
		}
	}
	in.chartID = in.chart.id
	return nil
}

// preview finds the objects of an intent and its effects on the cluster.
func (o *operation) preview(ctx context.Context, in *intent) (err error) {
	if in.target != nil {
		in.rendering, err = o.read(in.target)
	} else {
		in.rendering, err = o.render(ctx, in.step, in.chart, in.values)
	}
	if err == nil {
		in.effects, err = o.effectsOf(ctx, in)
	}
	return err
}

// idle reports whether there is nothing for Helm to do.
func (in *intent) idle() bool { return in.step == restore && len(in.effects) == 0 }
