package helm

import (
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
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
