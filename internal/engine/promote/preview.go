package promote

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotionsource"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// Preview builds the promotion without a selection from the current state of the source environment, with the documents at revision.
// Like Promote, it takes the independent services that are ready. If that fails, or the services are not independent, it shows all
// pending changes, even if the source is not clean yet. If the promotion would be refused, Preview returns both the candidate and the error.
func (op *Operation) Preview(ctx context.Context, view, source *environment.View, revision string) (inspect.PromotionPreview, error) {
	r := Request{From: source.Environment, To: view.Environment, Authored: true, SpecificationRevision: revision, AllowUnpushed: true}
	t, err := op.openPromotionTarget(ctx, r)
	if err != nil {
		return inspect.PromotionPreview{}, err
	}
	t.rules = op.Environments.ReadRules(ctx, t.scope)
	t.previewed = source
	var refused error
	if view.Independent() {
		var ready inspect.PromotionPreview
		if ready, refused = t.previewOn(ctx, r, view); ready.Candidate != nil {
			return ready, refused
		}
	}
	t.allowsUnclean = true
	pending, err := t.previewOn(ctx, r, view)
	if err == nil && len(pending.Unclean) == 0 { // waiting for the source would not help
		return pending, refused
	}
	return pending, err
}

// previewOn returns the pending changes of a request, and the effect that the holds of the view have on them.
func (t *target) previewOn(ctx context.Context, r Request, view *environment.View) (inspect.PromotionPreview, error) {
	preview, refused := t.forPreview().pending(ctx, r, view.WithHolds(nil))
	if preview.Candidate == nil || len(view.Holds) == 0 {
		return preview, refused
	}
	stoppage, err := t.forPreview().stoppage(ctx, r, view)
	stoppage.LeftOut = slices.DeleteFunc(slices.Clone(stoppage.LeftOut), func(service selection.Exclusion) bool {
		return slices.ContainsFunc(service.Units, preview.LeftOut.Has) // it would be left out without a hold too
	})
	preview.Stoppage = stoppage
	return preview, cmp.Or(refused, err)
}

// forPreview returns a copy of the target whose source is the previewed one.
func (t *target) forPreview() *target {
	fresh := *t
	fresh.source = &promotionsource.Source{Environment: t.from, Refs: t.fromRefs, Desired: t.previewed.Desired, Observed: t.previewed.Observed,
		Head: t.previewed.Desired.Revision()}
	return &fresh
}

// stoppage makes the promotion's selection under the holds of a view, and asks its guard.
func (t *target) stoppage(ctx context.Context, r Request, view *environment.View) (builder.Stoppage, error) {
	a, err := t.applier(ctx, r, view)
	if notReady, ok := errors.AsType[notReadyError](err); ok { // the remaining services need the held ones
		return builder.Stoppage{LeftOut: notReady.leftOut}, nil
	}
	if err != nil {
		return builder.Stoppage{}, err
	}
	return a.Stoppage(ctx, view)
}

// pending builds the preview of a request on a view without holds.
func (t *target) pending(ctx context.Context, r Request, view *environment.View) (inspect.PromotionPreview, error) {
	a, err := t.applier(ctx, r, view)
	if err != nil {
		return inspect.PromotionPreview{}, err
	}
	slices.Sort(t.unclean)
	preview := inspect.PromotionPreview{Unclean: slices.Compact(t.unclean), LeftOut: t.leftOut}
	if preview.Candidate, err = a.ReleasedWithLastValues(ctx, view); err != nil {
		return preview, err
	}
	if t.release != nil {
		preview.Warnings = t.release.Warnings
	}
	dropped, err := t.dropped(ctx, view, a.Documents(), preview.Candidate)
	for _, note := range dropped {
		if !slices.Contains(preview.Warnings, note) {
			preview.Warnings = append(preview.Warnings, note)
		}
	}
	return preview, cmp.Or(a.Admit(ctx, view, preview.Candidate), err)
}

// tolerateUnclean lets a preview continue after a *promotion.UncleanError: it records the unclean Units and returns
// nil. It returns other errors, and all errors outside a preview, unchanged.
func (t *target) tolerateUnclean(err error) error {
	unclean, ok := errors.AsType[*promotionsource.UncleanError](err)
	if !ok || !t.allowsUnclean {
		return err
	}
	for _, status := range unclean.Units {
		t.unclean = append(t.unclean, status.Unit)
	}
	return nil
}

// dropped returns a warning for each Unit that would lose commits, such as a hotfix, if the candidate were published.
// For a proven promotion it checks only the documents, because the release already warns about source files.
func (t *target) dropped(ctx context.Context, view *environment.View, documents *builder.Documents, c *desired.Candidate) (notes []report.Note, err error) {
	files := t.newComparer()
	for _, name := range c.ChangedUnits() {
		current := view.State.Unit(name)
		decision, _ := c.Decision(name)
		if current == nil {
			continue
		}
		lost, err := t.droppedDocuments(ctx, view, documents, name)
		if err != nil {
			return notes, err
		}
		hasOwnFiles := current.Source() != nil && decision.Source != nil && view.State.Roots.SourceRepository(current) == "."
		if lost == "" && t.release == nil && hasOwnFiles {
			from := current.Source().Revision
			to := decision.Source.Revision
			changed, err := files.Changed(ctx, inputs.OfDesired(view.Environment, current.Unit), from, to)
			if err != nil || len(changed) == 0 {
				continue // after an error, the preview's list of changes shows that the source was not compared
			}
			if lost, err = t.op.Sources.Commits(ctx, from, changed, to); err != nil {
				return notes, err
			}
		}
		if lost != "" {
			notes = append(notes, report.Notef("DROPS", "%s: %s, which %s has now", name, lost, view.Environment))
		}
	}
	return notes, nil
}

// droppedDocuments describes the commits that changed a Unit's currently promoted documents and that are missing from
// the specification revision. It returns "" if there are none.
func (t *target) droppedDocuments(ctx context.Context, view *environment.View, documents *builder.Documents, unit string) (string, error) {
	origin, err := view.Origins().Of(unit)
	if err != nil || origin.Document == "" || origin.Document == t.revision {
		return "", err
	}
	promoted, err := t.op.Environments.Store.SourceSnapshot(ctx, origin.Document)
	if err != nil {
		return "", ctx.Err() // the promoted commit cannot be fetched, so there is nothing to compare with
	}
	now, err := t.op.Environments.Store.SourceSnapshot(ctx, t.revision)
	if err != nil {
		return "", err
	}
	edited := slices.DeleteFunc(t.documentsOf(documents, unit), func(file string) bool { return promoted.BlobID(file) == now.BlobID(file) })
	if len(edited) == 0 {
		return "", nil
	}
	return t.op.Sources.Commits(ctx, origin.Document, edited, t.revision)
}
