package helm

import (
	release "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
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

// An intent is the work that an operation has decided on: a step with its chart and values, and the effects that its preview has
// found.
type intent struct {
	step   step
	values values
	// patches are those of the Unit. See patchesOf.
	patches values
	// chartID names the chart to deploy. Exactly one of chart and target is set with it: chart for an installation or upgrade, and
	// target, a stored revision, for a rollback or restore.
	chartID chartID
	chart   *loadedChart
	target  *release.Release
	// undoes is the failed upgrade that a rollback follows because of rollbackOnFailure, or nil.
	undoes *intent

	// The remaining fields are set by the preview.
	rendering *rendering
	writer    *writer
	effects   []effect
	// running are the live objects that the step's manifests describe, without hooks.
	running []*unstructured.Unstructured
	// leftovers are the live Jobs and Pods that keep hooks of the step from running.
	leftovers []*unstructured.Unstructured
	// unready are the custom resources that the step does not wait for. See effect.staysUnready.
	unready []manifest.ID
	// conflicts are the field manager conflicts that would fail the step midway, including those of objects that it does not
	// change.
	conflicts error
	// awaitingHooks are the writes that the server refuses now, and may accept once the pre hooks have run.
	awaitingHooks []effect
	// unadopted are the objects that Argo CD or Flux will still have fields of after the step.
	unadopted managed.Unadopted
}

// declared returns the objects that the release has after the step, without hooks. They are unknown if the chart was not rendered.
func (in *intent) declared() (keys []manifest.Key) {
	if in.rendering == nil {
		return nil
	}
	for _, obj := range in.rendering.objects {
		keys = append(keys, obj.Key())
	}
	return keys
}

// rawChanges returns the change of each effect, with its secrets.
func (in *intent) rawChanges() (changes []diff.Change) {
	for _, e := range in.effects {
		changes = append(changes, e.Change)
	}
	return changes
}

// idle reports whether there is nothing for Helm to do.
func (in *intent) idle() bool { return in.step == restore && len(in.effects) == 0 }
