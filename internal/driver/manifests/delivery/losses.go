package delivery

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/loss"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// planLosses completes a changeSet with the data that it deletes indirectly.
func (pl *planner) planLosses(ctx context.Context, set *changeSet) error {
	for _, hooks := range [][]hookRun{set.preHooks, set.postHooks} {
		for i := range hooks {
			change, err := pl.lossByHook(ctx, hooks[i])
			switch {
			case err != nil:
				return err
			case change.Action == diff.Destroy:
				set.addLosses(change)
			case change.Action == diff.Replace && !set.deletes(change.Key()):
				hooks[i].Action = diff.Replace
			}
		}
	}
	for _, w := range set.writes {
		change := w.Change
		switch {
		case w.Action == diff.Replace: // After lacks the replicas that are kept for an autoscaler
			change.After = w.object.Content
		case w.Action == diff.Update && w.dryRunErr != nil: // After is only the manifest then
			change.After = pl.previewer.predict(ctx, w).Object
		}
		set.addLosses(loss.ByScaling(ctx, pl.cluster, change)...)
	}
	for _, r := range set.restorations {
		set.addLosses(loss.ByScaling(ctx, pl.cluster, r.Change)...)
	}
	for _, r := range set.removals {
		r.Change = loss.WithClaims(ctx, pl.cluster, r.Change)
	}
	return nil
}

// addLosses adds the deletions that the changeSet does not list yet.
func (s *changeSet) addLosses(deletions ...diff.Change) {
	for _, deletion := range deletions {
		if !s.deletes(deletion.Key()) {
			s.losses = append(s.losses, deletion)
		}
	}
}

// deletes reports whether the changeSet lists the deletion of an object.
func (s *changeSet) deletes(key manifest.Key) bool {
	return slices.ContainsFunc(s.changes(), func(c diff.Change) bool { return c.Key() == key && c.Action == diff.Destroy })
}

// lossByHook returns the change with which the delete policy of a hook removes a live object that holds data. Its action is None if
// there is no such object, or if its removal is routine.
func (pl *planner) lossByHook(ctx context.Context, h hookRun) (diff.Change, error) {
	if h.Action == diff.Replace || h.Cascades() || !loss.HookMayHoldData(h.ID) {
		return diff.Change{}, nil
	}
	live, err := pl.cluster.Get(ctx, h.ID)
	if cluster.IsDenied(err) { // the hook cannot delete an object that it cannot read
		return diff.Change{}, nil
	}
	change := loss.ByHook(h.object, live)
	if err != nil || change.Action == diff.None {
		return diff.Change{}, err
	}
	staysAnyway := manifest.Protection(live) != "" || len(pl.peers.declaring(ctx, h.Key())) > 0
	deployed := pl.deployedVersions(ctx, h, live)
	repeats := slices.ContainsFunc(deployed, func(o manifest.Object) bool { return loss.Repeats(h.object, o) })
	if staysAnyway || repeats || pl.failedAttemptCreated(live, len(deployed) > 0) {
		return diff.Change{}, nil
	}
	return change, nil
}

// deployedVersions returns the manifests that the deployed payload has for the object of a hook. A Unit that continues the release of
// Helm or of another Unit has no such payload, and takes the annotations of the live object instead.
func (pl *planner) deployedVersions(ctx context.Context, h hookRun, live *unstructured.Unstructured) (deployed manifest.Objects) {
	installs := h.phase == manifest.PreInstall || h.phase == manifest.PostInstall
	switch {
	case installs:
		return nil
	case pl.history.digest == "":
		return manifest.Objects{{Content: live}}
	case pl.history.digest == pl.spec.Materialization.Digest:
		return manifest.Objects{h.object}
	}
	for _, version := range pl.previewer.versions(ctx, h.Key()) {
		if version.Deployed {
			deployed = append(deployed, manifest.Object{Content: version.Body})
		}
	}
	return deployed
}

// failedAttemptCreated reports whether an attempt since the last delivery has created the live object of a hook. If the deployed
// payload has the object too, only another UID shows that.
func (pl *planner) failedAttemptCreated(live *unstructured.Unstructured, wasDeployed bool) bool {
	if !pl.history.markers[hooksStarted] || !slices.Contains(managed.Appliers(live), pl.peers.manager) {
		return false
	}
	delivered := pl.history.owned[manifest.IDOf(live).Key()].uid
	if delivered == "" {
		return !wasDeployed
	}
	return delivered != string(live.GetUID())
}
