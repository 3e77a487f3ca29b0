package apply

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// WithLastValues builds a candidate in which consumers do not wait for their changed producers, but take their last values. It shows
// the edits of all levels at once, and must not be published.
func (a *Applier) WithLastValues(ctx context.Context, view *environment.View) (_ *desired.Candidate, err error) {
	a.built, err = a.Builder.Build(ctx, view, builder.Predictions{Assumed: lastValues{view.State}}, a.built)
	return a.built.Candidate, err
}

// ReleasedWithLastValues is WithLastValues without the services that the request or a hold leaves out.
func (a *Applier) ReleasedWithLastValues(ctx context.Context, view *environment.View) (*desired.Candidate, error) {
	built, err := a.Build(ctx, view, builder.Predictions{Assumed: lastValues{view.State}})
	return built.Candidate, err
}

// lastValues assumes the values in the last Receipts and Artifacts.
type lastValues struct{ state *observed.State }

// Assume implements expression.Assumer. An unreadable record has no values.
func (l lastValues) Assume(ref *expression.Reference) (expression.Evidence, bool) {
	var recorded *document.Node
	switch ref.Kind {
	case expression.FromReceipt:
		if receipt, _ := l.state.Receipt(ref.Unit); receipt != nil {
			recorded = receipt.Result
		}
	case expression.FromArtifact:
		artifacts, _ := observed.ArtifactsOf(l.state).Last(ref.Unit)
		recorded = resource.ArtifactFor(artifacts[ref.Name], ref.Pointer)
	}
	if recorded == nil {
		return expression.Evidence{}, false
	}
	value, err := recorded.At(ref.Pointer)
	if err != nil {
		return expression.Evidence{}, false
	}
	return expression.Evidence{Document: value, Fingerprint: PlannedBlob}, true
}
