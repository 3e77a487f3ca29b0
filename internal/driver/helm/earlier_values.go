package helm

import (
	"bytes"
	"context"
	"reflect"
	"slices"

	chartloader "helm.sh/helm/v4/pkg/chart/v2/loader"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// valuesToDeploy returns the Unit's values, or the values that an earlier version of gitopsctr made of the same spec.
//
// Earlier versions read spec.values in Helm's YAML dialect, which takes a string such as "012345678901" for a number. Upgrading
// gitopsctr must not change a release by itself. So if the history shows that this spec was deployed with the earlier reading,
// drift checks, repairs and rollbacks keep that reading. The correct one arrives with the Unit's next change, where it is planned
// and reviewed.
func (o *operation) valuesToDeploy(ctx context.Context) (values, error) {
	inline, err := o.loader.inlineValues()
	if err != nil {
		return values{}, err
	}
	present, err := o.loader.loadValues(ctx, inline)
	if err != nil || len(inline) == 0 || len(present.unknown) > 0 {
		return present, err
	}
	asYAML, err := chartloader.LoadValues(bytes.NewReader(document.EncodeYAML(o.spec.Values)))
	if err != nil || reflect.DeepEqual(inline, asYAML) { // values that are unreadable as YAML were never deployed in that way
		return present, nil
	}
	unchanged := o.unit.Previous.Spec != nil && document.Equal(o.unit.Previous.Spec(ctx), o.unit.Spec)
	if !unchanged && !o.unit.Mode.RolledBack {
		return present, nil
	}
	earlier, err := o.loader.loadValues(ctx, asYAML)
	if err != nil {
		return values{}, err
	}
	earlierAt, presentAt := o.history.indexOf(earlier), o.history.indexOf(present)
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
