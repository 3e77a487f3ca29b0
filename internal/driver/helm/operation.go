package helm

import (
	"context"
	"slices"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// An operation is one driver call. It orders the stages, and its parts do the work: the loader reads the inputs, the renderer and
// a comparer preview the step, and a deployer runs it.
type operation struct {
	*site
	driver *Driver
	unit   driver.Unit

	out      *transcript
	parser   *parser
	loader   *loader
	renderer *renderer
	owners   *ownerGuard
}

func newOperation(d *Driver, u driver.Unit) *operation {
	s := &site{spec: decodeSpec(u.Spec), self: ownerOf(u.Environment, u.QualifiedName)}
	out := &transcript{output: u.Log, secrets: &redactor{}}
	p := &parser{site: s, secrets: out.secrets}
	return &operation{site: s, driver: d, unit: u, out: out, parser: p,
		loader:   newLoader(u, s.spec, d.charts),
		renderer: &renderer{site: s, parser: p, out: out, rolledBack: u.RolledBack},
		owners:   &ownerGuard{site: s, unit: u}}
}

// decide chooses the step. A published chart is downloaded only if no revision has it, so drift checks and rollbacks work
// while its repository does not.
func (o *operation) decide(ctx context.Context) (in *intent, err error) {
	in = &intent{step: upgrade}
	if in.values, err = o.valuesToDeploy(ctx); err != nil {
		return nil, err
	}
	o.redactStoredValues(in.values)
	if o.spec.Chart == nil {
		if in.chart, err = o.loader.readChart(ctx); err != nil {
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
	case at < 0 || o.needsMissingType(o.history[at]):
	case at == 0 && o.history.last().Info.Status == status.StatusDeployed:
		in.step, in.target = restore, o.history[at]
	case o.unit.RolledBack:
		in.step, in.target = rollback, o.history[at]
	}
	return in, o.loadChart(ctx, in)
}

// needsMissingType reports whether the definition of one of a revision's objects was deleted. Only an upgrade can restore that.
func (o *operation) needsMissingType(revision *release.Release) bool {
	objects, _ := o.parser.objectsOf(revision.Manifest) // the preview reports a damaged revision
	return slices.ContainsFunc(objects, func(b object) bool { return o.lacksType(b.ID) })
}

// loadChart completes an intent whose step is chosen.
func (o *operation) loadChart(ctx context.Context, in *intent) (err error) {
	if in.target != nil {
		in.chartID = chartOf(in.target)
		return nil
	}
	if in.chart == nil {
		if in.chart, err = o.loader.fetchChart(ctx, o.history); err != nil {
			return err
		}
	}
	in.chartID = in.chart.id
	return nil
}

// preview finds the objects of an intent and its effects on the cluster.
func (o *operation) preview(ctx context.Context, in *intent) (err error) {
	if in.target != nil {
		in.rendering, err = o.parser.read(in.target)
	} else {
		in.rendering, err = o.renderer.render(ctx, in.step, in.chart, in.values)
	}
	if err != nil {
		return err
	}
	return o.compare(ctx, in)
}

// compare sets the effects of an intent whose objects are known.
func (o *operation) compare(ctx context.Context, in *intent) error {
	in.writer = newWriter(o.site, in, o.unit.RolledBack)
	return o.comparer(in).findEffects(ctx)
}

func (o *operation) comparer(in *intent) *comparer {
	return &comparer{site: o.site, in: in, parser: o.parser, out: o.out, rolledBack: o.unit.RolledBack, force: o.forces(),
		neighbors: &neighbors{site: o.site, parser: o.parser, queries: map[revisionQuery]history{}}}
}

// forces reports whether the Unit overrides conflicts with other field managers.
func (o *operation) forces() bool { return o.spec.ForceConflicts || o.unit.Reapply }

// execute has the changes of an intent reviewed, records the attempt and runs the step.
func (o *operation) execute(ctx context.Context, in *intent, changes []diff.Change) error {
	if err := in.review(ctx, o.site, o.unit.Reviewer, changes); err != nil {
		return err
	}
	if in.idle() && o.history.owner() == o.self {
		o.out.log("HELM    revision %d of %s is up to date", in.target.Version, o.spec)
		return nil
	}
	revision := o.history.nextRevision()
	if in.step == uninstall {
		revision = o.history.last().Version
	}
	change := driver.Change{Step: in.step.command(), Planned: diff.Count(changes), Inventory: []string{o.attemptEntry(revision)}}
	if err := o.unit.BeginChange(ctx, change); err != nil {
		return err
	}
	return (&deployer{site: o.site, in: in, parser: o.parser, out: o.out, force: o.forces()}).run(ctx)
}

// redactStoredValues registers the secrets that the stored manifests may still contain. A revision that was deployed with helm
// probably has them where the Unit's present values do, and may have them anywhere else.
func (o *operation) redactStoredValues(present values) {
	for _, revision := range o.history.traceable() {
		o.driver.options.Mask.Add(stringsBelow(revision.Config, slices.Concat(present.secret, secrecyOf(revision).Values))...)
		if revision.Labels[unitLabel] == "" {
			o.out.secrets.addForeign(revision.Config, present)
		}
	}
}
