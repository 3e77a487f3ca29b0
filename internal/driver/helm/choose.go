package helm

import (
	"bytes"
	"context"
	"reflect"
	"slices"

	chartloader "helm.sh/helm/v4/pkg/chart/v2/loader"
	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A chooser chooses the step that brings a release to the Unit's chart and values.
type chooser struct {
	*liveRelease
	unit   driver.Unit
	loader *loader
	// mask gets the secret values of the stored revisions.
	mask *driver.Masker
}

func (d *Driver) newChooser(s *liveRelease, u driver.Unit) chooser {
	return chooser{liveRelease: s, unit: u, loader: newLoader(u, s.spec, d.charts), mask: d.options.Mask}
}

// choose loads the values and the chart, and chooses the step. It downloads a published chart only for an installation or upgrade, so
// drift checks and rollbacks work while the chart repository is unavailable.
func (c chooser) choose(ctx context.Context) (intent, error) {
	v, err := c.valuesToDeploy(ctx)
	if err != nil {
		return intent{}, err
	}
	c.redactStoredValues(c.mask, v)
	in := inputs{values: v, patches: patchesOf(c.unit)}
	if c.spec.Chart == nil {
		if in.chart, err = c.loader.readChart(ctx); err != nil {
			return intent{}, err
		}
	}
	next, target := c.chooseStep(in)
	if target != nil {
		return intent{step: next, inputs: in, chartID: chartOf(target), target: target}, nil
	}
	return c.fromChart(ctx, next, in)
}

// fromChart returns the intent of an installation or upgrade. It downloads a published chart.
func (c chooser) fromChart(ctx context.Context, next step, in inputs) (_ intent, err error) {
	if in.chart == nil {
		if in.chart, err = c.loader.fetchChart(ctx, c.history); err != nil {
			return intent{}, err
		}
	}
	return intent{step: next, inputs: in, chartID: in.chart.id}, nil
}

// chooseStep returns the step that deploys the inputs. For a restore or a rollback, it also returns the
// stored revision to deploy again.
func (c chooser) chooseStep(in inputs) (step, *release.Release) {
	// at is the index of the newest revision with the same inputs. The history is sorted newest first.
	at := slices.IndexFunc(c.history, func(revision *release.Release) bool { return c.hasSameInputs(revision, in) })
	switch {
	case c.history.current() == nil:
		return install, nil
	case at < 0 || c.needsMissingType(c.history[at]):
		return upgrade, nil
	case at == 0 && c.history.last().Info.Status == status.StatusDeployed:
		return restore, c.history[at]
	case c.unit.Mode.RolledBack:
		return rollback, c.history[at]
	}
	return upgrade, nil
}

// hasSameInputs reports whether gitopsctr deployed a revision with the same chart, values and patches.
func (c chooser) hasSameInputs(revision *release.Release, in inputs) bool {
	if !in.hasSettings(revision.Config, storedPatches(revision).tree) {
		return false
	}
	if in.chart == nil {
		return c.spec.Chart.matches(chartOf(revision))
	}
	return c.loader.hasChart(in, chartOf(revision), revision.Chart)
}

// needsMissingType reports whether the cluster no longer serves the type of one of a revision's objects, as after its CRD was
// deleted. Only an upgrade can bring the CRD back, because a stored revision is deployed without the chart's crds/ directory.
func (c chooser) needsMissingType(revision *release.Release) bool {
	objects, _ := c.parser.objectsOf(revision.Manifest) // the preview reports a damaged revision
	return slices.ContainsFunc(objects, func(obj object) bool { return c.lacksType(obj.ID) })
}

// valuesToDeploy returns the Unit's values, or the values that an earlier version of gitopsctr made of the same spec.
//
// Earlier versions read spec.values in Helm's YAML dialect, which takes a string such as "012345678901" for a number. Upgrading
// gitopsctr must not change a release by itself. So if the history shows that this spec was deployed with the earlier reading,
// drift checks, repairs and rollbacks keep that reading. The correct one arrives with the Unit's next change, where it is planned
// and reviewed.
func (c chooser) valuesToDeploy(ctx context.Context) (values, error) {
	inline, err := c.loader.inlineValues()
	if err != nil {
		return values{}, err
	}
	present, err := c.loader.loadValues(ctx, inline)
	if err != nil || len(inline) == 0 || len(present.unknown) > 0 {
		return present, err
	}
	asYAML, err := chartloader.LoadValues(bytes.NewReader(document.EncodeYAML(c.spec.Values)))
	if err != nil || reflect.DeepEqual(inline, asYAML) { // values that are unreadable as YAML were never deployed in that way
		return present, nil
	}
	unchanged := document.Equal(c.unit.History.DeployedSpec(ctx), c.unit.Spec)
	if !unchanged && !c.unit.Mode.RolledBack {
		return present, nil
	}
	earlier, err := c.loader.loadValues(ctx, asYAML)
	if err != nil {
		return values{}, err
	}
	earlierAt, presentAt := c.history.indexOf(earlier), c.history.indexOf(present)
	if earlierAt < 0 {
		return present, nil
	}
	onlyEarlierDeployed := presentAt < 0
	earlierDeployedLast := earlierAt < presentAt // the history is sorted newest first
	if onlyEarlierDeployed || (unchanged && earlierDeployedLast) {
		return earlier, nil
	}
	return present, nil
}

// indexOf returns the index of the newest revision that gitopsctr deployed with these values, or -1. It ignores the secret values,
// which may have changed since.
func (h history) indexOf(v values) int {
	return slices.IndexFunc(h, func(revision *release.Release) bool {
		expected := values{tree: v.copy()}
		for _, pointer := range v.secret {
			setAt(expected.tree, pointer, manifest.ValueAt(revision.Config, pointer))
		}
		return chartOf(revision) != "" && expected.equal(revision.Config)
	})
}
