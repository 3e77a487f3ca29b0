package helm

import (
	"context"
	"fmt"
	"slices"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// This file decides about a patch that matches no object. Kustomize ignores it, so a typo or an object that a new chart has renamed would
// silently drop a setting such as a security context.

// checkMatches returns an error for the first unmatched patch that is new or edited, or whose chart is. It returns warnings for the others:
// they have passed this check before, and a lookup may hide their object now.
func checkMatches(ctx context.Context, o *operation, in *intent) (warnings []string, _ error) {
	for _, index := range in.rendering.unmatched {
		finding := fmt.Sprintf("spec.patches[%d] matches no object or hook of the chart", index)
		switch {
		case o.unit.Mode.RolledBack, wasDeployed(ctx, o, in, index):
			warnings = append(warnings, finding)
		case o.planning && (namesUnknownObject(o, in, index) || mayRenderOtherObjects(ctx, o, in)):
			warnings = append(warnings, finding+" in this plan; the deployment fails unless the final values or the cluster add one")
		default:
			return nil, patchError(index, "the patch matches no object or hook of the chart",
				"correct the kind, name or namespace that it selects, or remove it; the chart's crds/ directory is not patched")
		}
	}
	return warnings, nil
}

// wasDeployed reports whether the Unit's last deployment had a patch, and the chart of the intent.
func wasDeployed(ctx context.Context, o *operation, in *intent, index int) bool {
	previous := o.unit.Previous
	var files *helmchart.Chart
	if current := o.history.current(); current != nil {
		files = current.Chart
	}
	if previous.Spec == nil || !o.loader.hasChart(in, document.As[result](previous.Result).Release.Chart, files) {
		return false
	}
	entry := o.spec.Patches.Items()[index]
	return slices.ContainsFunc(previous.Spec(ctx).Get("patches").Items(), func(earlier *document.Node) bool { return document.Equal(earlier, entry) })
}

// namesUnknownObject reports whether a plan lacks the name or the namespace that a patch selects.
func namesUnknownObject(o *operation, in *intent, index int) bool {
	at := patchPointer(index) + "/patch"
	selecting := []string{at, at + "/metadata", at + "/metadata/name", at + "/metadata/namespace"}
	return slices.ContainsFunc(slices.Concat(in.patches.unknown, o.unit.Guessed), func(pointer string) bool { return slices.Contains(selecting, pointer) })
}

// mayRenderOtherObjects reports whether the deployment may render other objects than a plan, which lacks values or the cluster's final state.
func mayRenderOtherObjects(ctx context.Context, o *operation, in *intent) bool {
	isChartInput := func(pointer string) bool { return !below(pointer, []string{patchesPointer, clusterPointer}) }
	if len(in.values.unknown) > 0 || slices.ContainsFunc(o.unit.Guessed, isChartInput) {
		return true
	}
	clusterMayDiffer := o.cluster == nil || o.awaitsProducer(ctx, in)
	return clusterMayDiffer && in.readsCluster()
}

// unmatchedInBoth returns those of a step's unmatched patches that match nothing in the other of installation and upgrade either.
func (rd *renderer) unmatchedInBoth(ctx context.Context, s step, c *loadedChart, v values, unmatched []int) []int {
	if len(unmatched) == 0 {
		return nil
	}
	otherStep := install
	if s == install {
		otherStep = upgrade
	}
	other, err := rd.renderVariant(ctx, otherStep, c, variant{values: v.copy(), lenient: true})
	if err != nil { // many charts refuse an upgrade until lookup finds their password
		return unmatched
	}
	return slices.DeleteFunc(slices.Clone(unmatched), func(index int) bool { return !slices.Contains(other.unmatched, index) })
}
