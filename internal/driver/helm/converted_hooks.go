package helm

import (
	"slices"

	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/loss"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file handles an object that a chart turns into a pre hook, such as the ConfigMap of a migration, and the way back. Helm would
// create the hook, and then prune it because the release's manifest no longer has it.

// keepConvertedHooks returns the effects without the removal of each object that a pre hook of the step creates, unless the hook's own
// policy deletes it. converted are all these objects, which Helm must not prune.
func keepConvertedHooks(s step, effects []effect) (all []effect, converted []manifest.Key) {
	all = slices.Clone(effects)
	hooks := map[manifest.Key]*effect{}
	for i, e := range all {
		if e.isHook() && e.next.RunsIn(manifest.Phase("pre-"+s)) {
			hooks[e.Key()] = &all[i]
		}
	}
	for i, e := range effects {
		hook := hooks[e.Key()]
		if hook == nil || e.next != nil || e.membership == departed {
			continue
		}
		converted = append(converted, e.Key())
		switch {
		case e.Action == diff.None: // it does not exist
		case hook.next.HasPolicy(manifest.OnSuccess) && !hook.IsCRD():
			all[i].Change = loss.AfterSuccess(e.ID)
			all[i].indirect = true
		default:
			all[i].Action = diff.None
			hook.Change = withNote(hook.Change, "it leaves the release's manifest, and stays as a hook")
		}
	}
	return all, converted
}

// keepRestoredHooks returns the effects of a rollback without the removal of each object that its chart has as a lasting hook, such as the
// ServiceAccount of a migration. The rollback does not run that hook, but the restored pods may need the object.
func keepRestoredHooks(s step, hooks []object, effects []effect) []effect {
	all := slices.Clone(effects)
	for _, hook := range hooks {
		deploys := hook.RunsIn(manifest.PreInstall, manifest.PostInstall, manifest.PreUpgrade, manifest.PostUpgrade)
		runs := hook.RunsIn(manifest.Phase("pre-"+s), manifest.Phase("post-"+s))
		lasts := !hook.RunsOnce() && !hook.HasPolicy(manifest.OnSuccess)
		if !deploys || runs || !lasts {
			continue
		}
		for i, e := range all {
			if e.Key() == hook.Key() && e.Action == diff.Destroy {
				all[i] = e.leaving("the restored chart has it as a hook")
			}
		}
	}
	return all
}

// wasOwnHook reports whether a hook of the release has created a live object. A hook lacks Helm's annotations of ownership, so the
// revert of such a conversion would otherwise be refused.
func (r *ownerResolver) wasOwnHook(e effect) bool {
	isHook := manifest.Object{ID: e.ID, Content: e.live}.IsHook()
	if !isHook || r.spec.newOwner(e.live) != "" || managed.Fields(e.live, fieldManager).Empty() {
		return false
	}
	return slices.ContainsFunc(r.history.live(), func(revision *release.Release) bool {
		stored, err := r.parser.read(revision) // the candidateFinder has reported a damaged revision
		return err == nil && slices.ContainsFunc(stored.hooks, func(hook object) bool { return hook.Key() == e.Key() })
	})
}
