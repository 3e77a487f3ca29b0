package promote

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/content"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// UnpromotedSettings returns the advice to run promote --settings, if that would change Units with the documents at revision. If waiting
// edits refuse that promotion, it explains those. It returns nil if the promotion would change nothing or be refused for another reason.
// An empty revision is HEAD. It logs nothing.
func (op *Operation) UnpromotedSettings(ctx context.Context, view *environment.View, revision string) []*report.Explanation {
	if policy, err := view.Rules.Policy(); err != nil || !policy.Proven() || len(view.State.Names()) == 0 {
		return nil
	}
	trial := op.trial()
	if !trial.Apply.HasUnpromotedEdits(ctx, view, revision) {
		return nil
	}
	source, units, err := trial.previewSettings(ctx, view, revision)
	if waiting, ok := errors.AsType[*content.WaitingError](err); ok {
		return waiting.Edits
	}
	if err != nil || len(units) == 0 {
		return nil
	}
	advice := report.Explain("the edited settings of %s wait for a promotion to `%s`", report.Names(units), view.Environment).Concerning(units...).
		Offering(remedy.Remedy{Operation: remedy.Promote, Environment: view.Environment, Source: source, Settings: true, Converges: true})
	return []*report.Explanation{advice}
}

// previewSettings returns the source of promote --settings, and the Units that it would change.
func (op *Operation) previewSettings(ctx context.Context, view *environment.View, revision string) (source string, units []string, _ error) {
	o, err := op.newOrder(ctx, Request{To: view.Environment, SpecificationRevision: revision, SourceDesiredRevision: LastPromoted,
		AllowUnpushed: true, Dry: true})
	if err != nil {
		return "", nil, err
	}
	spec, err := opener{op, o}.readSpecification(ctx)
	if err != nil {
		return "", nil, err
	}
	if o.From, err = defaultSource(o, spec.tree, view); err != nil {
		return "", nil, err
	}
	envs, err := opener{op, o}.openConfigured(ctx)
	if err != nil {
		return "", nil, err
	}
	p, err := op.choose(ctx, o, envs, view)
	if err != nil {
		return "", nil, err
	}
	units, err = p.changedUnits(ctx, view)
	return o.From, units, err
}

// changedUnits returns the released Units that the promotion changes, or the error of a guard.
func (p *promotion) changedUnits(ctx context.Context, view *environment.View) ([]string, error) {
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return nil, err
	}
	candidate, err := p.applier.ReleasedWithLastValues(ctx, view)
	if err != nil {
		return nil, err
	}
	// This build delays no external manifests, so the pending release of those and of their dependents would look like an edit.
	delayed := slices.DeleteFunc(view.State.Blocks.Units(), func(name string) bool {
		return candidate.Unit(name) == nil || !candidate.Unit(name).DeliveredExternally()
	})
	delayed = append(delayed, selection.OfState(view.State).Deployment(delayed)...)
	units := slices.DeleteFunc(p.content.release.Names(), func(name string) bool {
		stillWaits := view.State.Blocks[name] != "" && (candidate.Unit(name) == nil || slices.Contains(delayed, name))
		return stillWaits || p.applier.LeavesOut(name) || !in.changes(ctx, candidate, name)
	})
	if len(units) == 0 {
		return nil, nil
	}
	return units, p.applier.Admit(ctx, view, candidate)
}
