package promote

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/content"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Preview is the result that a promotion without a selection would have.
type Preview struct {
	// Candidate has all pending changes, including those that HoldEffect stops. It is nil if it cannot be built, and may be set although a
	// guard refuses it.
	Candidate  *desired.Candidate
	HoldEffect guard.HoldEffect
	// Unclean are the Units that the source must deploy first.
	Unclean []string
	// LeftOut are the services that are not ready.
	LeftOut selection.Exclusions
	// Warnings describe the risks, such as commits that the target would lose.
	Warnings []report.Note
}

// Preview builds the promotion without a selection from the current state of the source environment, with the documents at revision.
// Like Promote, it takes the services that are ready. If that fails, it shows all
// pending changes, even if the source is not clean yet. If the promotion would be refused, Preview returns both the candidate and the error.
// It starts no tool and logs nothing.
func (op *Operation) Preview(ctx context.Context, view, source *environment.View, revision string) (Preview, error) {
	op = op.trial()
	r := Request{From: source.Environment, To: view.Environment, Authored: true, SpecificationRevision: revision, AllowUnpushed: true}
	o := order{Request: r, selection: op.selection(r), basis: preview}
	envs, err := op.openPreviewed(ctx, o, source)
	if err != nil {
		return Preview{}, err
	}
	ready, refused := previewer{op, o, envs}.preview(ctx, view)
	if ready.Candidate != nil {
		return ready, refused
	}
	o.allowsUnclean = true
	pending, err := previewer{op, o, envs}.preview(ctx, view)
	if err == nil && len(pending.Unclean) == 0 { // waiting for the source would not help
		return pending, refused
	}
	return pending, err
}

// openPreviewed returns the environments of an order, with the source pinned to a view.
func (op *Operation) openPreviewed(ctx context.Context, o order, source *environment.View) (environments, error) {
	envs, err := opener{op, o}.openConfigured(ctx)
	if err != nil {
		return environments{}, err
	}
	envs.previewed = source
	envs.pinned = &sourceenv.Source{Environment: envs.source.Configuration, Refs: envs.source.Refs,
		Desired: source.Desired, Observed: source.Observed, Head: source.Desired.Revision()}
	return envs, nil
}

// A previewer finds the pending changes of an order whose basis is preview.
type previewer struct {
	op    *Operation
	order order
	envs  environments
}

// preview returns the pending changes, and the effect that the holds of the view have on them.
func (v previewer) preview(ctx context.Context, view *environment.View) (Preview, error) {
	result, refused := v.pending(ctx, view.WithHolds(nil))
	if result.Candidate == nil || len(view.Holds) == 0 {
		return result, refused
	}
	holdEffect, err := v.holdEffect(ctx, view)
	holdEffect.LeftOut = slices.DeleteFunc(slices.Clone(holdEffect.LeftOut), func(service selection.Exclusion) bool {
		return slices.ContainsFunc(service.Units, result.LeftOut.Has) // it would be left out without a hold too
	})
	result.HoldEffect = holdEffect
	return result, cmp.Or(refused, err)
}

// holdEffect makes the promotion's selection under the holds of a view, and asks its guard.
func (v previewer) holdEffect(ctx context.Context, view *environment.View) (guard.HoldEffect, error) {
	p, err := v.op.choose(ctx, v.order, v.envs, view)
	if notReady, ok := errors.AsType[notReadyError](err); ok { // the remaining services need the held ones
		return guard.HoldEffect{LeftOut: notReady.leftOut}, nil
	}
	if err != nil {
		return guard.HoldEffect{}, err
	}
	return p.applier.HoldEffect(ctx, view)
}

// pending builds the preview on a view without holds.
func (v previewer) pending(ctx context.Context, view *environment.View) (Preview, error) {
	p, err := v.op.choose(ctx, v.order, v.envs, view)
	if err != nil {
		return Preview{}, err
	}
	result := Preview{LeftOut: p.content.leftOut}
	if v.order.allowsUnclean {
		if result.Unclean, err = p.uncleanUnits(ctx); err != nil {
			return Preview{}, err
		}
	}
	if result.Candidate, err = p.applier.ReleasedWithLastValues(ctx, view); err != nil {
		return result, err
	}
	if p.content.release != nil {
		result.Warnings = p.content.release.Warnings
	}
	dropped, err := v.dropped(ctx, p, view, result.Candidate)
	for _, note := range dropped {
		if !slices.ContainsFunc(result.Warnings, func(other report.Note) bool { return other.Text == note.Text }) {
			result.Warnings = append(result.Warnings, note)
		}
	}
	return result, cmp.Or(p.checkVetoes(), p.applier.Admit(ctx, view, result.Candidate), err)
}

// dropped returns a warning for each Unit that would lose commits, such as a hotfix, if the candidate were published.
// For a proven promotion it checks only the documents, because the release already warns about source files.
func (v previewer) dropped(ctx context.Context, p *promotion, view *environment.View, c *desired.Candidate) (notes []report.Note, err error) {
	files := v.op.newComparer(v.envs)
	for _, name := range c.ChangedUnits() {
		current := view.State.Unit(name)
		decision, _ := c.Decision(name)
		if current == nil {
			continue
		}
		lost, err := v.droppedDocuments(ctx, view, p.applier.Documents(), name)
		if err != nil {
			return notes, err
		}
		hasOwnFiles := current.Source() != nil && decision.Source != nil && view.State.Roots.SourceRepository(current) == "."
		if lost == "" && p.content.release == nil && hasOwnFiles {
			from := current.Source().Revision
			to := decision.Source.Revision
			changed, err := files.Changed(ctx, inputs.OfDesired(view.Environment, current.Unit), from, to)
			if err != nil || len(changed) == 0 {
				continue // after an error, the preview's list of changes shows that the source was not compared
			}
			if lost, err = v.op.Sources.Commits(ctx, from, changed, to); err != nil {
				return notes, err
			}
		}
		if lost != "" {
			notes = append(notes, content.DropsNote(name, lost, view.Environment))
		}
	}
	return notes, nil
}

// droppedDocuments describes the commits that changed a Unit's currently promoted documents and that are missing from
// the specification revision. It returns "" if there are none.
func (v previewer) droppedDocuments(ctx context.Context, view *environment.View, documents *builder.Documents, unit string) (string, error) {
	origin, err := view.Origins().Of(unit)
	if err != nil || origin.Document == "" || origin.Document == v.envs.revision {
		return "", err
	}
	promoted, err := v.op.Environments.Store.SourceSnapshot(ctx, origin.Document)
	if err != nil {
		return "", ctx.Err() // the promoted commit cannot be fetched, so there is nothing to compare with
	}
	now, err := v.op.Environments.Store.SourceSnapshot(ctx, v.envs.revision)
	if err != nil {
		return "", err
	}
	edited := slices.DeleteFunc(v.envs.documentsOf(documents, unit), func(file string) bool { return promoted.BlobID(file) == now.BlobID(file) })
	if len(edited) == 0 {
		return "", nil
	}
	return v.op.Sources.Commits(ctx, origin.Document, edited, v.envs.revision)
}
