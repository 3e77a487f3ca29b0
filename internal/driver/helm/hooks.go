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
)

// needsLiveState reports whether the comparison needs the live object. Hooks are normally deleted and created again, so their live
// state does not matter. The exceptions are volumes and Namespaces, whose deletion loses data, and Secrets that something else has
// created: a chart may generate an encryption key once, in an install hook.
func (c *comparer) needsLiveState(e *effect) bool {
	switch {
	case e.next == nil || e.next.hook == "":
		return true
	case e.IsSecret():
		return (c.intent.step == install || c.existing) && !c.hasRunHook(e.ID)
	}
	return e.IsVolume() || e.IsNamespace()
}

// hasRunHook reports whether an unfinished or failed attempt of this Unit has run a hook.
func (c *comparer) hasRunHook(id manifest.ID) bool {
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

// compareHook sets the change of a hook. It is a replacement if the data of a live object is lost. A Secret that Helm does not delete
// first is overwritten.
func (e *effect) compareHook() {
	e.compareManifests()
	if e.live != nil && (e.IsSecret() || e.next.HasPolicy(manifest.BeforeCreation)) {
		e.Action = diff.Replace
	}
}

// pairHooks sets storedHook in the effects of hooks.
func pairHooks(all []*effect, stored []object) {
	var effects []*effect
	var hooks []object
	for _, e := range all {
		if e.next != nil && e.next.hook != "" {
			effects = append(effects, e)
			hooks = append(hooks, *e.next)
		}
	}
	for i, counterpart := range counterparts(hooks, stored) {
		effects[i].storedHook = counterpart
	}
}

// pairOverwrittenSettings corrects storedHook for the settings that a failed revision has written. The deployed revision is often the
// target of the rollback, so a comparison with that would call them unchanged.
func pairOverwrittenSettings(all []*effect, failed *rendering) {
	for _, written := range failed.hooks {
		ran := func(hook *release.Hook) bool {
			return written.isRecordedAs(hook) && !hook.LastRun.StartedAt.Before(beginningOf(failed.revision))
		}
		if !written.IsSettings() || !slices.ContainsFunc(failed.revision.Hooks, ran) {
			continue
		}
		for _, e := range all {
			if e.next != nil && e.next.hook != "" && e.Key() == written.Key() {
				e.storedHook = &written
			}
		}
	}
}

// isRecordedAs reports whether a hook of a stored revision is the object.
func (obj *object) isRecordedAs(hook *release.Hook) bool {
	return hook.Kind == obj.Kind && hook.Name == obj.Name
}

// deletionsByHook checks whether the delete policy of a hook removes a live object that holds data. If it does so before the hook
// runs, the effect becomes a replacement. If it does so afterwards, that deletion is returned.
func (c *comparer) deletionsByHook(ctx context.Context, e *effect) ([]diff.Change, error) {
	isCreatedHook := e.next != nil && e.next.hook != "" && e.Action == diff.Create
	if !isCreatedHook || c.cluster == nil || !loss.HookMayHoldData(e.ID) {
		return nil, nil
	}
	if repeats, err := c.repeatsDeployedHook(e.next.Object); err != nil || repeats {
		return nil, err
	}
	live, err := c.cluster.Get(ctx, e.ID)
	if cluster.IsDenied(err) {
		c.out.Warn("could not check whether the hook %s deletes a live object: %v", e, err)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	change := loss.ByHook(e.next.Object, live)
	if change.Action == diff.None || c.history.failedAttemptCreated(live, c.self) {
		return nil, nil
	}
	if change.Action == diff.Destroy {
		return []diff.Change{change}, nil
	}
	e.live, e.Action = live, diff.Replace
	return nil, nil
}

// repeatsDeployedHook reports whether the deployed revision has a hook as an upgrade or rollback hook with the same delete policy.
func (c *comparer) repeatsDeployedHook(hook manifest.Object) (bool, error) {
	current := c.history.current()
	if current == nil {
		return false, nil
	}
	deployed, err := c.parser.read(current)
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
