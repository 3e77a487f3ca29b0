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

// keepConvertedHooks cancels the removal of each object that a pre hook of the step creates, unless the hook's own policy deletes it.
func (c *comparer) keepConvertedHooks(all []*effect) {
	if c.intent.step == uninstall {
		return
	}
	hooks := map[manifest.Key]*effect{}
	for _, e := range all {
		if e.next != nil && e.next.hook != "" && e.next.RunsIn(manifest.Phase("pre-"+c.intent.step)) {
			hooks[e.Key()] = e
		}
	}
	for _, removal := range all {
		hook := hooks[removal.Key()]
		if hook == nil || removal.next != nil || removal.left {
			continue
		}
		c.intent.writer.spared = append(c.intent.writer.spared, removal.Key())
		switch {
		case removal.Action == diff.None: // it does not exist
		case hook.next.HasPolicy(manifest.OnSuccess) && !hook.IsCRD():
			removal.Change = loss.AfterSuccess(removal.ID)
			removal.indirect = true
		default:
			removal.Action = diff.None
			hook.Notes = append(hook.Notes, "it leaves the release's manifest, and stays as a hook")
		}
	}
}

// keepRestoredHooks cancels the removal of each object that the chart of a rollback has as a lasting hook, such as the ServiceAccount
// of a migration. The rollback does not run that hook, but the restored pods may need the object.
func (c *comparer) keepRestoredHooks(all []*effect) {
	if !c.rolledBack || c.intent.step == uninstall {
		return
	}
	for _, hook := range c.intent.rendering.hooks {
		deploys := hook.RunsIn(manifest.PreInstall, manifest.PostInstall, manifest.PreUpgrade, manifest.PostUpgrade)
		runs := hook.RunsIn(manifest.Phase("pre-"+c.intent.step), manifest.Phase("post-"+c.intent.step))
		lasts := !hook.RunsOnce() && !hook.HasPolicy(manifest.OnSuccess)
		if !deploys || runs || !lasts {
			continue
		}
		for _, e := range all {
			if e.Key() == hook.Key() && e.Action == diff.Destroy {
				e.leave("the restored chart has it as a hook")
			}
		}
	}
}

// wasOwnHook reports whether a hook of the release has created a live object. A hook lacks Helm's annotations of ownership, so the
// revert of such a conversion would otherwise be refused.
func (c *comparer) wasOwnHook(e *effect) bool {
	isHook := manifest.Object{ID: e.ID, Content: e.live}.IsHook()
	if !isHook || c.spec.newOwner(e.live) != "" || managed.Fields(e.live, fieldManager).Empty() {
		return false
	}
	return slices.ContainsFunc(c.history.live(), func(revision *release.Release) bool {
		stored, err := c.parser.read(revision) // candidates has reported a damaged revision
		return err == nil && slices.ContainsFunc(stored.hooks, func(hook object) bool { return hook.Key() == e.Key() })
	})
}
