package runner

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	unitinputs "github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
)

// subjectWithContent returns the subject of a task for a review that may need its planreview.Subject.Content.
func (w *Session) subjectWithContent(t Task) planreview.Subject {
	s := t.subject()
	s.Content = func(ctx context.Context) (string, error) { return w.contentOf(ctx, t) }
	return s
}

// contentOf returns a digest of the Unit's kind, files and settings. A value of a producer counts as its reference, so the digest is the
// same before and after the producer has run.
func (w *Session) contentOf(ctx context.Context, t Task) (string, error) {
	settings := resource.SpecSettings(t.Unit.Spec)
	for _, ref := range t.view.Origins().Recorded(t.Unit) {
		settings = settings.WithAt(ref.At, document.NewString(ref.String()+ref.Format))
	}
	content := document.NewMap().With("kind", document.NewString(t.Unit.Kind)).With("settings", settings)
	if src := t.Unit.Source(); src != nil {
		tree, err := w.checkouts.Index(ctx, src.Revision)
		if err != nil {
			return "", err
		}
		files := unitinputs.Digest(w.executor.Drivers, unitinputs.OfDesired(w.scope.Environment, t.Unit.Unit), tree)
		content = content.With("files", document.NewString(files))
	}
	return document.Digest(content), nil
}
