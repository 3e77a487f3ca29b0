package helm

import (
	"context"
	"fmt"
	"slices"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A patchChecker decides about a patch that matches no object. Kustomize ignores it, so a typo or an object that a new chart has renamed
// would silently drop a setting such as a security context.
type patchChecker struct {
	*liveRelease
	unit   driver.Unit
	loader *loader
	// planning is set in a plan.
	planning bool
}

// check returns an error for the first unmatched patch that is new or edited, or whose chart is. It returns warnings for the others:
// they have passed this check before, and a lookup may hide their object now.
func (c patchChecker) check(ctx context.Context, in inputs, unmatched []int) (warnings []string, _ error) {
	for _, index := range unmatched {
		problem := fmt.Sprintf("spec.patches[%d] matches no object or hook of the chart", index)
		switch {
		case c.unit.Mode.RolledBack, c.wasDeployed(ctx, in, index):
			warnings = append(warnings, problem)
		case c.planning && (c.namesUnknownObject(in, index) || c.mayRenderOtherObjects(ctx, c.unit, in)):
			warnings = append(warnings, problem+" in this plan; the deployment fails unless the final values or the cluster add one")
		default:
			return nil, patchError(index, "the patch matches no object or hook of the chart",
				"correct the kind, name or namespace that it selects, or remove it; the chart's crds/ directory is not patched")
		}
	}
	return warnings, nil
}

// wasDeployed reports whether the Unit's last deployment had a patch, and the same chart.
func (c patchChecker) wasDeployed(ctx context.Context, in inputs, index int) bool {
	var files *helmchart.Chart
	if current := c.history.current(); current != nil {
		files = current.Chart
	}
	if !c.unit.History.HasReceipt() || !c.loader.hasChart(in, document.As[result](c.unit.Previous.Result).Release.Chart, files) {
		return false
	}
	entry := c.spec.Patches.Items()[index]
	return slices.ContainsFunc(c.unit.History.DeployedSpec(ctx).Get("patches").Items(), func(earlier *document.Node) bool { return document.Equal(earlier, entry) })
}

// namesUnknownObject reports whether a plan lacks the name or the namespace that a patch selects.
func (c patchChecker) namesUnknownObject(in inputs, index int) bool {
	at := patchPointer(index) + "/patch"
	selecting := []string{at, at + "/metadata", at + "/metadata/name", at + "/metadata/namespace"}
	unknown := slices.Concat(in.patches.unknown, c.unit.Guessed)
	return slices.ContainsFunc(unknown, func(pointer string) bool { return slices.Contains(selecting, pointer) })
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
