package helm

import (
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
)

// A step is the Helm action that a Unit needs. Its value is the suffix of the action's hook phases, as in "pre-delete".
type step string

const (
	install   step = "install"
	upgrade   step = "upgrade"
	rollback  step = "rollback"
	uninstall step = "delete"
	// restore applies the manifests of the deployed revision again, without hooks. It is skipped if no object has drifted.
	restore step = "restore"
)

// command names the step in errors and in the journal.
func (s step) command() string {
	if s == uninstall {
		return "helm uninstall"
	}
	return "helm " + string(s)
}

// inputs are the chart and the settings of a Unit.
type inputs struct {
	values values
	// patches are those of the Unit. See patchesOf.
	patches values
	// chart is nil for a published chart that has not been downloaded.
	chart *loadedChart
}

// An intent is a step with the inputs that it deploys.
type intent struct {
	step step
	inputs
	// chartID names the chart to deploy. An installation or upgrade has that chart.
	chartID chartID
	// target is the stored revision that a rollback or restore deploys again, and otherwise nil.
	target *release.Release
	// isUndo is set for the rollback that follows a failed upgrade because of rollbackOnFailure.
	isUndo bool
}

// hasUnknown reports whether one of the values or a part of the patches is known only after another Unit's apply.
func (in inputs) hasUnknown() bool { return len(in.values.unknown)+len(in.patches.unknown) > 0 }

// hasSettings reports whether the inputs are known to have the given values and patches.
func (in inputs) hasSettings(chartValues, patches tree) bool {
	return !in.hasUnknown() && in.values.equal(chartValues) && in.patches.equal(patches)
}

// readsCluster reports whether the output of the loaded chart may depend on the cluster.
func (in inputs) readsCluster() bool {
	loaded, err := in.chart.load()
	return err == nil && chart.ReadsCluster(loaded, in.values.tree)
}
