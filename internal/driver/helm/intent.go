package helm

import (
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

// command names the step in errors and in the journal.
func (s step) command() string {
	if s == uninstall {
		return "helm uninstall"
	}
	return "helm " + string(s)
}

// An intent is a step with its inputs and its expected effects.
type intent struct {
	step   step
	values values
	// chartID is always set. A step has either a chart, or a target revision that holds everything it needs.
	chartID chartID
	chart   *loadedChart
	target  *release.Release

	rendering *rendering
	writer    *writer
	effects   []effect
	// conflicts are those that would fail the step after it has begun, also for objects that it does not change.
	conflicts error
}

// idle reports whether there is nothing for Helm to do.
func (in *intent) idle() bool { return in.step == restore && len(in.effects) == 0 }
