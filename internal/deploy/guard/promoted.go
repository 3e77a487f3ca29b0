package guard

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An UnpromotedError refuses documents that no promotion has released.
type UnpromotedError struct{ Environment string }

func (e *UnpromotedError) Error() string { return e.Explain().String() }

// Explain implements report.Explainer.
func (e *UnpromotedError) Explain() *report.Explanation {
	return report.Explain("these documents are not deployed, because `%s` has `changesBy: promotion`, and no promotion has released them", e.Environment).
		Advising("promote them, and then deploy without `authored`, `files` and `source-revision`").
		Hinting("their flags are --authored, --file and --source-revision")
}

// Promoted refuses, under changesBy: promotion, documents from any commit but that of the last promotion.
func (*Guards) Promoted(_ context.Context, view *environment.View, built builder.Result) error {
	documents := built.Documents
	policy, err := view.Rules.Policy()
	if err != nil {
		return err
	}
	withoutDocuments := documents.FromDesiredState && documents.Empty()
	if !policy.ByPromotion() || built.Builder().Promoting != nil || withoutDocuments {
		return nil
	}
	recorded, err := view.Promotions().Last()
	if err != nil {
		return err
	}
	if recorded == nil {
		return &UnpromotedError{view.Environment}
	}
	sameCommit := recorded.SpecificationRevision == documents.Revision
	sameRecord := !documents.FromDesiredState || documents.Followed == view.Promotions().PromotedID()
	if sameCommit && sameRecord {
		return nil
	}
	if !documents.FromDesiredState {
		return &UnpromotedError{view.Environment}
	}
	// The run read its documents from a promotion, and another promotion has been published since.
	return &SupersededError{Unit: documents.Units[0].Name(), Ours: documents.Revision,
		Theirs: recorded.SpecificationRevision}
}
