package helm

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
)

// A severity says what a failed rendering means for a plan.
type severity int

const (
	// broken fails the plan.
	broken severity = iota
	// doubtful is an error too, but the controller defers the plan if the Unit waits for values.
	doubtful
	// excused is a warning, because the deployment will know more than the plan.
	excused
)

// errLastDeployment marks the failure to render the chart with which previewOffline compares the new one.
var errLastDeployment = errors.New("its last deployment is not available for a comparison")

// judgeRendering decides about the error of a chart in a plan. Helm's errors have no types, so it reads their text.
func (pl *planner) judgeRendering(ctx context.Context, in intent, failure error) severity {
	says := func(text string) bool { return strings.Contains(failure.Error(), text) }
	cause := chart.Failure(failure.Error())
	var mayRenderLater bool
	switch {
	case errors.Is(failure, errLastDeployment):
		return excused
	case in.target != nil, cause.IsSyntaxError():
		return broken
	case asPatchError(failure) != nil:
		mayRenderLater = hasUnknownStructure(in.inputs, asPatchError(failure)) || pl.mayRenderOtherObjects(ctx, pl.unit, in.inputs)
	case in.values.madeUp, anyBelow(pl.unit.Guessed, "/chart"), cause.IsInGuessedValue(pl.unit.Spec, "/values", pl.unit.Guessed):
		mayRenderLater = true
	case says("values don't meet the specifications of the schema"):
		return broken
	case cause.IsNilValue():
		mayRenderLater = pl.rendersAsUpgrade(ctx, in)
	case pl.cluster == nil, awaitsProducer(ctx, pl.unit, in.inputs):
		mayRenderLater = says("chart requires kubeVersion") || in.readsCluster() || pl.rendersAsUpgrade(ctx, in)
	}
	switch {
	case !mayRenderLater:
		return broken
	case says("YAML parse error"): // far more often a mistake in the template than the effect of a value
		return doubtful
	}
	return excused
}

// operationValue matches the JSON Pointers in the value of a JSON Patch operation, which cannot make that operation fail.
var operationValue = regexp.MustCompile(`^/patches/\d+/patch/\d+/value(/|$)`)

// hasUnknownStructure reports whether a patch may have failed because an unknown value stands for a mapping or a list.
func hasUnknownStructure(in inputs, failure *document.Error) bool {
	return slices.ContainsFunc(in.patches.unknown, func(pointer string) bool {
		return below("/spec"+pointer, []string{failure.Pointer}) && !operationValue.MatchString(pointer)
	})
}

// mayRenderOtherObjects reports whether the deployment may render other objects than a plan, which lacks values or the cluster's
// final state.
func (s *liveRelease) mayRenderOtherObjects(ctx context.Context, u driver.Unit, in inputs) bool {
	isChartInput := func(pointer string) bool { return !below(pointer, []string{patchesPointer, clusterPointer}) }
	if len(in.values.unknown) > 0 || slices.ContainsFunc(u.Guessed, isChartInput) {
		return true
	}
	clusterMayDiffer := s.cluster == nil || awaitsProducer(ctx, u, in)
	return clusterMayDiffer && in.readsCluster()
}

// awaitsProducer reports whether another Unit may change the cluster before this one is deployed.
func awaitsProducer(ctx context.Context, u driver.Unit, in inputs) bool {
	if len(u.Guessed) > 0 || in.hasUnknown() {
		return true
	}
	ownership, err := u.Neighborhood.Ownership(ctx)
	return err == nil && len(ownership.Pending) > 0 // after an error, the caller reports the chart's failure
}

// rendersAsUpgrade reports whether a chart has failed only because a plan without a cluster renders an upgrade as an installation.
func (pl *planner) rendersAsUpgrade(ctx context.Context, in intent) bool {
	if pl.cluster != nil || isNew(pl.unit) {
		return false
	}
	_, err := pl.renderer.renderVariant(ctx, upgrade, in.chart, variant{values: in.values.copy()})
	return err == nil
}

// withGuesses adds the remedy for a chart that needs the new value of a producer.
func withGuesses(u driver.Unit, err error) error {
	if failure, ok := errors.AsType[*driver.Error](err); ok && anyBelow(u.Guessed, "/values") {
		failure.Fix = "correct the chart or its values; if it only lacks a producer's new value, give that reference a dryFallback"
	}
	return err
}

// isInSource reports whether an error is in the Unit's own chart or values files.
func isInSource(err error) bool {
	failure, ok := errors.AsType[*driver.Error](err)
	return ok && below(failure.Pointer, []string{"/source", "/valuesFiles"})
}

func anyBelow(pointers []string, parent string) bool {
	return slices.ContainsFunc(pointers, func(pointer string) bool { return below(pointer, []string{parent}) })
}
