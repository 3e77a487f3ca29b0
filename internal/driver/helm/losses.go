package helm

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/loss"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
)

// A lossFinder finds the data that a step deletes indirectly: through a hook, a StatefulSet, a Namespace or a CRD.
type lossFinder struct{ dryRunner }

// withLosses returns the compared effects of a step with the data that each deletes, followed by the indirect deletions.
func (l lossFinder) withLosses(ctx context.Context, effects []effect) (all []effect, warnings []transcript.Warning, _ error) {
	var indirect []effect
	for _, e := range effects {
		f, deletions, err := l.lossByHook(ctx, e)
		if err != nil {
			return nil, warnings, err
		}
		all = append(all, f.effect)
		warnings = append(warnings, f.warnings...)
		for _, deletion := range append(deletions, l.deletionsByScaling(ctx, f.effect)...) {
			isListed := func(other effect) bool { return other.Key() == deletion.Key() && other.Action == diff.Destroy }
			if !slices.ContainsFunc(effects, isListed) {
				indirect = append(indirect, effect{Change: deletion, indirect: true})
			}
		}
	}
	all = append(all, indirect...)
	for i := range all {
		var lost []effect
		for j, inside := range all {
			if all[i].takesAlong(inside) {
				lost = append(lost, inside)
				all[j].Action = diff.None
			}
		}
		all[i].Change = loss.WithClaims(ctx, l.cluster, withContents(all[i].Change, lost))
	}
	return all, warnings, nil
}

// deletionsByScaling returns the claims that the update or creation of a StatefulSet deletes.
func (l lossFinder) deletionsByScaling(ctx context.Context, e effect) []diff.Change {
	mayDelete := loss.DeletesWhenScaled(e.live) || loss.DeletesWhenScaled(e.After)
	writes := e.Action == diff.Update || e.Action == diff.Create
	if !writes || !mayDelete {
		return nil
	}
	if e.live == nil {
		return loss.ByScaling(ctx, l.cluster, e.Change)
	}
	// The change may be that between two manifests, which lack the replicas that an autoscaler or an operator has set.
	return loss.ByScaling(ctx, l.cluster, l.liveChange(ctx, e, l.prepare(ctx, e, e.next)))
}

// takesAlong reports whether the effect deletes a Namespace or CRD that contains another object, which Helm itself would leave. That
// object becomes part of its change instead of being reported as staying.
func (e effect) takesAlong(inside effect) bool {
	container := cmp.Or(e.live, e.Before)
	if !e.Action.Destructive() || container == nil {
		return false
	}
	stays := inside.Action == diff.Forget || inside.Action == diff.Move
	return stays && manifest.Contains(container, inside.Key())
}

// withContents returns the deletion of a Namespace or CRD with the objects that it takes along.
func withContents(deletion diff.Change, lost []effect) diff.Change {
	if len(lost) == 0 {
		return deletion
	}
	var names []string
	for _, inside := range lost {
		names = append(names, inside.String())
		if manifest.HoldsData(cmp.Or(inside.live, inside.Before)) {
			deletion.Contents = append(slices.Clip(deletion.Contents), inside.String())
		}
	}
	return withNote(deletion, "even "+wording.All(names)+", which Helm would leave")
}

// asUninstallation completes the review entry of a release that is uninstalled, which stands for all its objects. The release holds
// data if one of them does, or if they are not known.
func (p *preview) asUninstallation(release changeset.Resource) changeset.Resource {
	var contents []string
	for _, e := range p.effects {
		if e.losesData() {
			contents = slices.Concat(contents, []string{e.String()}, e.Contents)
		}
	}
	release.Type = ""
	release.Contents = slices.Compact(slices.Sorted(slices.Values(contents)))
	release.HoldsData = len(contents) > 0 || p.rendering == nil
	return release
}

// losesData reports whether the effect deletes a live object that holds data.
func (e effect) losesData() bool {
	if e.indirect {
		return true
	}
	return e.Action.Destructive() && e.live != nil && manifest.HoldsData(e.live)
}
