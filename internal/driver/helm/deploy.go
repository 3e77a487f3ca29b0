package helm

import (
	"context"
	"fmt"
	"slices"

	release "helm.sh/helm/v4/pkg/release/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// A deployer runs the Helm action of an intent. Each action has its own file.
type deployer struct {
	*site
	in     *intent
	parser *parser
	out    *transcript
	// force is set if the Unit overrides conflicts with other field managers.
	force bool
}

// run performs the step, and deletes the objects that Helm forgets.
func (d *deployer) run(ctx context.Context) error {
	d.helm.config.KubeClient = writingClient{Client: d.helm.objects, ctx: ctx, site: d.site, writer: d.in.writer}
	perform := d.deploy
	if d.in.step == uninstall {
		perform = d.uninstall
	}
	switch err := perform(ctx); {
	case err == nil:
		return d.deleteLeftovers(ctx)
	case ctx.Err() != nil:
		return &driver.Error{Op: d.in.step.command(), Err: context.Cause(ctx)}
	case cluster.Conflicts(err) != nil: // a hook or an operator has changed an object since the preview
		return &driver.Error{Op: d.in.step.command(), Detail: err.Error(), Fix: conflictRemedy, Err: err}
	default:
		return &driver.Error{Op: d.in.step.command(), Detail: err.Error(), Err: err}
	}
}

// deploy installs, upgrades or rolls back the release, and labels it as the Unit's.
func (d *deployer) deploy(ctx context.Context) error {
	if err := d.failUnfinished(d.out); err != nil {
		return err
	}
	if d.in.idle() {
		return d.claim()
	}
	d.out.log("HELM    %s %s to revision %d with the chart %s", d.in.step, d.spec, d.history.nextRevision(), d.in.chartID)
	if d.in.target != nil {
		return d.rollBack(ctx)
	}
	loaded, err := d.in.chart.load()
	if err != nil {
		return err
	}
	if err := d.in.rendering.annotate(loaded, d.in.values); err != nil {
		return err
	}
	if err := d.applyCRDs(ctx); err != nil {
		return fmt.Errorf("apply the crds/ directory: %w", err)
	}
	perform := d.upgrade
	if d.in.step == install {
		perform = d.install
	}
	deployed, err := perform(ctx, loaded)
	if revision, _ := deployed.(*release.Release); err != nil && revision != nil {
		_, _ = d.parser.read(revision) // the error may quote a value that was generated after the preview
	}
	return err
}

// description marks a successful revision as one of ours.
func (d *deployer) description() string { return describedAs + string(d.in.chartID) }

// forcesConflicts reports whether Helm overrides conflicts. Its client-side apply has none, and refuses the option.
func (d *deployer) forcesConflicts() bool {
	return d.in.writer.serverSide && (d.force || d.adopts())
}

// adopts reports whether the step takes over an existing object.
func (d *deployer) adopts() bool {
	return slices.ContainsFunc(d.in.effects, func(e effect) bool { return e.foreign && !e.shared })
}

// deleteLeftovers completes the planned deletions. Helm compares with one revision, and so forgets the objects of failed ones. It
// also misses those in an API version that the cluster no longer serves.
func (d *deployer) deleteLeftovers(ctx context.Context) error {
	live := d.history.live()
	failures := len(live) > 1 || live.current() == nil
	for _, e := range d.in.effects {
		if e.Action != diff.Destroy || !failures && !d.lacksType(e.ID) {
			continue
		}
		object, err := d.cluster.Get(ctx, e.ID)
		if err != nil {
			return err
		}
		if object == nil || d.spec.newOwner(object) != "" { // another release may have taken it over since the preview
			continue
		}
		if err := d.cluster.Delete(ctx, e.live, metav1.DeletePropagationBackground); err != nil {
			return err
		}
	}
	return nil
}
