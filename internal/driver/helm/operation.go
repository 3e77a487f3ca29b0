package helm

import (
	"cmp"
	"context"
	"slices"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
)

// An operation is one call of the driver for one Unit. A reconcile has four stages, and a plan or a drift check stops after the
// third:
//
//   - connect reads the release's history from the cluster.
//   - decide has the loader read the chart and the values, and chooses the step: the Helm action that the Unit needs.
//   - preview has the renderer render the chart, and a comparer find the effects: the step's change to each object.
//   - execute has the effects reviewed, and a deployer run the step.
//
// An intent carries the step, its inputs and its effects from one stage to the next.
type operation struct {
	*liveRelease
	driver *Driver
	unit   driver.Unit
	// planning is set in a plan.
	planning bool

	out      *transcript.Transcript
	secrets  *redactor
	parser   *parser
	loader   *loader
	renderer *renderer
	owners   *ownerGuard
}

func newOperation(d *Driver, u driver.Unit) *operation {
	s := &liveRelease{spec: decodeSpec(u.Spec), self: ownerOf(u.Environment, u.QualifiedName)}
	secrets := &redactor{}
	out := &transcript.Transcript{Output: u.Log, RedactError: secrets.redactError}
	p := &parser{liveRelease: s, secrets: secrets}
	return &operation{liveRelease: s, driver: d, unit: u, out: out, secrets: secrets, parser: p,
		loader:   newLoader(u, s.spec, d.charts),
		renderer: &renderer{liveRelease: s, parser: p, out: out, patches: patchesOf(u), rolledBack: u.Mode.RolledBack},
		owners:   &ownerGuard{liveRelease: s, unit: u}}
}

// decide loads the values and the chart, and chooses the step. It downloads a published chart only for an installation or upgrade, so
// drift checks and rollbacks work while the chart repository is unavailable.
func (o *operation) decide(ctx context.Context) (in *intent, err error) {
	in = &intent{patches: o.renderer.patches}
	if in.values, err = o.valuesToDeploy(ctx); err != nil {
		return nil, err
	}
	o.redactStoredValues(in.values)
	if o.spec.Chart == nil {
		if in.chart, err = o.loader.readChart(ctx); err != nil {
			return nil, err
		}
	}
	in.step, in.target = o.chooseStep(in)
	return in, o.loadChart(ctx, in)
}

// chooseStep returns the step that deploys the chart, values and patches of an intent. For a restore or a rollback, it also returns the
// stored revision to deploy again.
func (o *operation) chooseStep(in *intent) (step, *release.Release) {
	// at is the index of the newest revision with the same inputs. The history is sorted newest first.
	at := slices.IndexFunc(o.history, func(revision *release.Release) bool { return o.hasSameInputs(revision, in) })
	switch {
	case o.history.current() == nil:
		return install, nil
	case at < 0 || o.needsMissingType(o.history[at]):
		return upgrade, nil
	case at == 0 && o.history.last().Info.Status == status.StatusDeployed:
		return restore, o.history[at]
	case o.unit.Mode.RolledBack:
		return rollback, o.history[at]
	}
	return upgrade, nil
}

// hasSameInputs reports whether gitopsctr deployed a revision with the chart, the values and the patches of an intent.
func (o *operation) hasSameInputs(revision *release.Release, in *intent) bool {
	if !in.hasSettings(revision.Config, storedPatches(revision).tree) {
		return false
	}
	if in.chart == nil {
		return o.spec.Chart.matches(chartOf(revision))
	}
	return o.loader.hasChart(in, chartOf(revision), revision.Chart)
}

// needsMissingType reports whether the cluster no longer serves the type of one of a revision's objects, as after its CRD was
// deleted. Only an upgrade can bring the CRD back, because a stored revision is deployed without the chart's crds/ directory.
func (o *operation) needsMissingType(revision *release.Release) bool {
	objects, _ := o.parser.objectsOf(revision.Manifest) // the preview reports a damaged revision
	return slices.ContainsFunc(objects, func(obj object) bool { return o.lacksType(obj.ID) })
}

// loadChart sets the chartID of an intent whose step is chosen. It downloads the published chart if the step needs it.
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
func (o *operation) preview(ctx context.Context, in *intent) error {
	if err := o.findObjects(ctx, in); err != nil {
		return err
	}
	if err := o.keepPasswords(ctx, in); err != nil {
		return err
	}
	return o.compare(ctx, in)
}

// findObjects sets the rendering of an intent, from its stored revision or its chart.
func (o *operation) findObjects(ctx context.Context, in *intent) (err error) {
	if in.target != nil {
		in.rendering, err = o.parser.read(in.target)
	} else {
		in.rendering, err = o.renderer.render(ctx, in.step, in.chart, in.values)
	}
	return err
}

// compare sets the effects of an intent whose objects are known. It first checks that the patches have matched some of them.
func (o *operation) compare(ctx context.Context, in *intent) error {
	warnings, err := checkMatches(ctx, o, in)
	if err != nil {
		return err
	}
	o.out.WarnAll(warnings...)
	in.writer = newWriter(ctx, o.liveRelease, in, o.unit, o.parser.versionsOf, o.chooseApplyMethod(in))
	if in.writer.switches() {
		o.out.Warn("the release changes to server-side apply, because a client-side patch cannot make the change to %s", wording.Some(in.writer.unpatchable, 3))
	}
	c := o.comparer(in)
	err = c.findEffects(ctx)
	in.conflicts = cmp.Or(c.rollbackConflict(), in.conflicts)
	return err
}

func (o *operation) comparer(in *intent) *comparer {
	return &comparer{liveRelease: o.liveRelease, intent: in, parser: o.parser, out: o.out, rolledBack: o.unit.Mode.RolledBack, force: o.forces(),
		existing: o.expectsApplication(), preserves: o.unit.Mode.Preserve, judge: o.newJudge(in),
		neighbors: &neighbors{liveRelease: o.liveRelease, parser: o.parser, queries: map[revisionQuery]history{}}}
}

// forces reports whether the Unit overrides conflicts with other field managers.
func (o *operation) forces() bool { return o.spec.ForceConflicts || o.unit.Mode.Reapply }

// execute passes the changes to the reviewer, records the attempt and runs the step. It stops after the review if the release is
// up to date.
func (o *operation) execute(ctx context.Context, in *intent, changes []diff.Change) error {
	if err := o.review(ctx, in, changes); err != nil {
		return err
	}
	if in.idle() && o.history.owner() == o.self { // with another owner, the deployer must still label the release as the Unit's
		o.out.Log("HELM    revision %d of %s is up to date", in.target.Version, o.spec)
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
	d := &deployer{liveRelease: o.liveRelease, intent: in, parser: o.parser, out: o.out, force: o.forces(), afterHooks: o.comparer(in).validateAfterHooks,
		watcher: o.newWatcher(in), waiting: o.unit.Waiting}
	return d.run(ctx)
}

// passOnWarnings adds the server's new warnings to those of the operation.
func (o *operation) passOnWarnings() {
	if o.cluster == nil {
		return
	}
	for _, warning := range o.cluster.NewWarnings() {
		o.out.Warn("%s", o.secrets.redactError(warning))
	}
}

// redactStoredValues registers the secret values of the stored revisions for redaction, because a plan shows their manifests. These
// are the values that a revision records as secret, and those at the paths of the Unit's present secrets.
//
// A revision that was deployed with the helm command records nothing. Any of its values may be a secret, so the others are
// registered too.
func (o *operation) redactStoredValues(present values) {
	for _, revision := range o.history.traceable() {
		o.driver.options.Mask.Add(stringsBelow(revision.Config, slices.Concat(present.secret, secrecyOf(revision).Values))...)
		if revision.Labels[deployers.UnitLabel] == "" {
			o.secrets.addForeign(revision.Config, present)
		}
	}
}
