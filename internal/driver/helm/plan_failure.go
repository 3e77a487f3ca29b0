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
func (o *operation) judgeRendering(ctx context.Context, in *intent, failure error) severity {
	says := func(text string) bool { return strings.Contains(failure.Error(), text) }
	cause := chart.Failure(failure.Error())
	var mayRenderLater bool
	switch {
	case errors.Is(failure, errLastDeployment):
		return excused
	case in.target != nil, cause.IsSyntaxError():
		return broken
	case asPatchError(failure) != nil:
		mayRenderLater = hasUnknownStructure(in, asPatchError(failure)) || mayRenderOtherObjects(ctx, o, in)
	case in.values.madeUp, anyBelow(o.unit.Guessed, "/chart"), cause.IsInGuessedValue(o.unit.Spec, "/values", o.unit.Guessed):
		mayRenderLater = true
	case says("values don't meet the specifications of the schema"):
		return broken
	case cause.IsNilValue():
		mayRenderLater = o.rendersAsUpgrade(ctx, in)
	case o.cluster == nil, o.awaitsProducer(ctx, in):
		mayRenderLater = says("chart requires kubeVersion") || in.readsCluster() || o.rendersAsUpgrade(ctx, in)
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
func hasUnknownStructure(in *intent, failure *document.Error) bool {
	return slices.ContainsFunc(in.patches.unknown, func(pointer string) bool {
		return below("/spec"+pointer, []string{failure.Pointer}) && !operationValue.MatchString(pointer)
	})
}

// awaitsProducer reports whether another Unit may change the cluster before this one is deployed.
func (o *operation) awaitsProducer(ctx context.Context, in *intent) bool {
	if len(o.unit.Guessed) > 0 || in.hasUnknown() {
		return true
	}
	if o.unit.Ownership == nil {
		return false
	}
	ownership, err := o.unit.Ownership(ctx)
	return err == nil && len(ownership.Pending) > 0 // after an error, the caller reports the chart's failure
}

// readsCluster reports whether the output of the loaded chart may depend on the cluster.
func (in *intent) readsCluster() bool {
	loaded, err := in.chart.load()
	return err == nil && chart.ReadsCluster(loaded, in.values.tree)
}

// rendersAsUpgrade reports whether a chart has failed only because a plan without a cluster renders an upgrade as an installation.
func (o *operation) rendersAsUpgrade(ctx context.Context, in *intent) bool {
	if o.cluster != nil || o.isNew() {
		return false
	}
	_, err := o.renderer.renderVariant(ctx, upgrade, in.chart, variant{values: in.values.copy()})
	return err == nil
}

// withGuesses adds the remedy for a chart that needs the new value of a producer.
func (o *operation) withGuesses(err error) error {
	if failure, ok := errors.AsType[*driver.Error](err); ok && anyBelow(o.unit.Guessed, "/values") {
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
