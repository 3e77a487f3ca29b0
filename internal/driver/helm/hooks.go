package helm

import (
	"context"
	"slices"
	"time"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/loss"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
)

// needsLiveState reports whether the comparison needs the live object. Hooks are normally deleted and created again, so their live
// state does not matter. The exceptions are volumes and Namespaces, whose deletion loses data, and Secrets that something else has
// created: a chart may generate an encryption key once, in an install hook.
func (c *objectComparer) needsLiveState(e effect) bool {
	switch {
	case !e.isHook():
		return true
	case e.IsSecret():
		return (c.step == install || c.existing) && !c.hasRunHook(e.ID)
	}
	return e.IsVolume() || e.IsNamespace()
}

// hasRunHook reports whether an unfinished or failed attempt of this Unit has run a hook.
func (c *objectComparer) hasRunHook(id manifest.ID) bool {
	for _, revision := range c.history.live() {
		for _, hook := range revision.Hooks {
			ran := hook.Kind == id.Kind && hook.Name == id.Name && !hook.LastRun.StartedAt.IsZero()
			if ran && (history{revision}).owner() == c.self {
				return true
			}
		}
	}
	return false
}

// hookChange returns the change of a hook. It is a replacement if the data of a live object is lost. A Secret that Helm does not delete
// first is overwritten.
func (e effect) hookChange() diff.Change {
	change := e.manifestChange()
	if e.live != nil && (e.IsSecret() || e.next.HasPolicy(manifest.BeforeCreation)) {
		change.Action = diff.Replace
	}
	return change
}

// isRecordedAs reports whether a hook of a stored revision is the object.
func (obj *object) isRecordedAs(hook *release.Hook) bool {
	return hook.Kind == obj.Kind && hook.Name == obj.Name
}

// lossByHook checks whether the delete policy of a hook removes a live object that holds data. If it does so before the hook runs, the
// returned effect is a replacement. If it does so afterwards, that deletion is returned.
func (l lossFinder) lossByHook(ctx context.Context, e effect) (_ finding, deletions []diff.Change, _ error) {
	isCreatedHook := e.isHook() && e.Action == diff.Create
	if !isCreatedHook || l.cluster == nil || !loss.HookMayHoldData(e.ID) {
		return finding{effect: e}, nil, nil
	}
	if repeats, err := l.repeatsDeployedHook(e.next.Object); err != nil || repeats {
		return finding{effect: e}, nil, err
	}
	live, err := l.cluster.Get(ctx, e.ID)
	if cluster.IsDenied(err) {
		warning := transcript.Warningf("could not check whether the hook %s deletes a live object: %v", e.ID, err)
		return finding{effect: e, warnings: []transcript.Warning{warning}}, nil, nil
	}
	if err != nil {
		return finding{effect: e}, nil, err
	}
	switch change := loss.ByHook(e.next.Object, live); {
	case change.Action == diff.None || l.history.failedAttemptCreated(live, l.self):
	case change.Action == diff.Destroy:
		deletions = append(deletions, change)
	default:
		e.live, e.Action = live, diff.Replace
	}
	return finding{effect: e}, deletions, nil
}

// repeatsDeployedHook reports whether the deployed revision has a hook as an upgrade or rollback hook with the same delete policy.
func (l lossFinder) repeatsDeployedHook(hook manifest.Object) (bool, error) {
	current := l.history.current()
	if current == nil {
		return false, nil
	}
	deployed, err := l.parser.read(current)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(deployed.hooks, func(other object) bool {
		return other.Key() == hook.Key() && loss.Repeats(hook, other.Object)
	}), nil
}

// failedAttemptCreated reports whether a failed or unfinished revision of a Unit has created a live object as a hook.
func (h history) failedAttemptCreated(live *unstructured.Unstructured, unit owner) bool {
	for _, revision := range h.live() {
		failed := revision.Info.Status == status.StatusFailed || unfinished(revision)
		if !failed || (history{revision}).owner() != unit {
			continue
		}
		for _, hook := range revision.Hooks {
			started := hook.LastRun.StartedAt
			// A rollback copies the hooks of its target, with the times of their earlier runs.
			ran := hook.Kind == live.GetKind() && hook.Name == live.GetName() && !started.Before(beginningOf(revision))
			deletesFirst := len(hook.DeletePolicies) == 0 || slices.Contains(hook.DeletePolicies, release.HookBeforeHookCreation)
			existedBefore := live.GetCreationTimestamp().Time.Before(started.Truncate(time.Second))
			if ran && (deletesFirst || !existedBefore) {
				return true
			}
		}
	}
	return false
}
