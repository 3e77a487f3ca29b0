package helm

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/loss"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file keeps an undo, which nobody reviews, from losing data. Secrets never stop it, because the stored revision has their content.

// spareObjects returns an undo without the removals that it must not make, and a warning for each of these objects.
func spareObjects(undo, failed *preview) (_ *preview, warnings []string) {
	p := undo.withEffects(slices.Clone(undo.effects))
	for i, e := range undo.effects {
		if reason := reasonToSpare(e, failed, undo.release); reason != "" {
			p.effects[i] = e.leaving(reason)
			p.spared = append(slices.Clip(p.spared), e.Key())
			warnings = append(warnings,
				fmt.Sprintf("%s stays as the failed upgrade left it, because %s; the restored release does not have it", e, reason))
		}
	}
	return p, warnings
}

// reasonToSpare says why an undo must not delete an object that it removes from the release. It returns "" if it may, or if the effect is no
// such removal. The history of s ends with the revision of the failed upgrade.
func reasonToSpare(e effect, failed *preview, s *liveRelease) string {
	staysForAnother := e.membership == departed && e.next == nil && s.spec.owns(e.live)
	switch {
	case e.indirect, e.Action != diff.Destroy && !staysForAnother:
		return ""
	case predatesFailures(e.live, failed, s.history):
		return "it existed before"
	case manifest.HoldsData(e.live):
		return "it may hold data"
	case e.IsJob() && manifest.String(e.live, "status", "completionTime") == "":
		return "it has not completed"
	}
	return ""
}

// predatesFailures reports whether an object is older than the failed revisions that follow the deployed one. Its annotations cannot show
// that, because an adopted object keeps them after an undo.
func predatesFailures(live *unstructured.Unstructured, failed *preview, h history) bool {
	revisions := h.live()
	failures := revisions[:len(revisions)-1]
	if len(failures) == 1 { // its preview has seen what existed, so no clocks need to agree
		return slices.ContainsFunc(failed.running, func(before *unstructured.Unstructured) bool {
			return manifest.IDOf(before).Key() == manifest.IDOf(live).Key()
		})
	}
	began := beginningOf(failures[len(failures)-1])
	return live.GetCreationTimestamp().Time.Before(began.Truncate(time.Second))
}

// lostByUpgrade returns the objects whose data the failed upgrades have deleted, so that an undo would start the release with empty ones.
// It reads that from the live objects where it can: an earlier attempt may have deleted them, and this one may have failed before it did.
func lostByUpgrade(ctx context.Context, undo, failed *preview) (addresses []string) {
	add := func(id manifest.ID) {
		if !id.IsSecret() {
			addresses = append(addresses, id.String())
		}
	}
	for _, e := range undo.effects {
		if e.Action == diff.Create && !e.Hook && manifest.HoldsData(e.next.Content) {
			add(e.ID)
		}
		if e.Action == diff.Update {
			for _, claim := range loss.ByScaling(ctx, nil, diff.Between(e.ID, e.After, e.Before)) { // the upgrade's change is the reverse
				add(claim.ID)
			}
		}
	}
	for _, live := range undo.running {
		if live.GetDeletionTimestamp() != nil && manifest.HoldsData(live) {
			add(manifest.IDOf(live))
		}
	}
	for _, e := range failed.effects {
		if leavesNoTrace := e.indirect || e.Action == diff.Replace; leavesNoTrace && e.losesData() {
			add(e.ID)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(addresses)))
}

// lostByUndo returns the objects whose data an undo would delete although it spares some, such as the claims of a StatefulSet that shrinks.
func lostByUndo(undo *preview) (addresses []string) {
	for _, e := range undo.effects {
		if e.losesData() && !e.IsSecret() {
			addresses = append(addresses, e.String())
		}
	}
	return addresses
}
