package promote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotioncontent"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotionsource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// LastPromoted is a special value of Request.SourceDesiredRevision. It selects the source commit from which the
// selected Units were last promoted.
const LastPromoted = "last"

// fromScope returns the scope of the source environment, which is the environment that is promoted from.
func (t *target) fromScope() *environment.Scope {
	return &environment.Scope{Target: environment.Target{Environment: t.from.Name}, Project: t.scope.Project, Configuration: t.from, Refs: t.fromRefs}
}

// pinSource chooses the commits of the source environment to promote from, and stores them in t.source. It does
// nothing if a record, a plan or a preview has already chosen them. A hotfix under `promote: proven` defaults to the
// last promoted commits, so that it releases nothing but the fix.
func (t *target) pinSource(ctx context.Context, r Request, view *environment.View) (err error) {
	if t.pinned || t.previewed != nil {
		return nil
	}
	revision := r.SourceDesiredRevision
	var last resource.Promotion
	hotfixByDefault := revision == "" && r.Hotfix && t.policy.Proven()
	if revision == LastPromoted || hotfixByDefault {
		if last, err = t.lastPromoted(ctx, r, view); err != nil {
			return err
		}
		revision = last.DesiredRevision
		if revision == "" && r.SourceDesiredRevision == LastPromoted {
			return notPromotedFrom(r, view)
		}
	} else if revision != "" {
		if revision, err = t.resolveRelease(ctx, r, view); err != nil {
			return err
		}
	}
	if t.source, err = t.op.Sources.Pin(ctx, t.fromScope(), revision); err != nil {
		return err
	}
	if t.policy.Proven() {
		if err := t.pinReceipts(ctx, last.ObservedRevision); err != nil {
			return err
		}
	}
	t.op.Report.Emit(report.RefRead{Plane: "source", Ref: t.fromRefs.Desired, Revision: t.source.Desired.Revision(),
		Subject: t.source.Desired.Subject()})
	return nil
}

// notPromotedFrom returns the error for a setting whose Units have no promotion from its source.
func notPromotedFrom(r Request, view *environment.View) error {
	others, err := lastSources(r, view)
	if err != nil {
		return err
	}
	if len(others) == 0 {
		return fmt.Errorf("the selected Units of %s have not been promoted from %s yet; leave out --settings", r.To, r.From)
	}
	return fmt.Errorf("the selected Units of %s were last promoted from %s, not from %s; name %s as the source, or none",
		r.To, wording.List(others), r.From, others[0])
}

// explainGoneSource replaces the error of a setting whose source was renamed or removed since the last promotion. It returns other
// errors unchanged.
func (t *target) explainGoneSource(ctx context.Context, r Request, view *environment.View, cause error) error {
	if !environment.IsMissing(cause) || !r.wantsLastState() {
		return cause
	}
	last, err := t.lastPromoted(ctx, r, view)
	if err != nil || last.DesiredRevision == "" {
		return cmp.Or(err, cause)
	}
	return fmt.Errorf("the selected Units of %s were last promoted from %s, which has no document any more; "+
		"to change a setting, release them from the present source first, or %s", r.To, r.From, promotioncontent.HotfixRemedy(last.SpecificationRevision))
}

// pinReceipts makes the promotion read the source's Receipts at revision, the observed commit of an earlier
// promotion. The promoted Artifacts then stay the same even if the source has built newer ones. It does nothing if
// revision is empty or is no longer on the observed branch.
func (t *target) pinReceipts(ctx context.Context, revision string) error {
	store, head := t.op.Environments.Store, t.source.Observed.Revision()
	if revision == "" || head == "" {
		return nil
	}
	onBranch, err := store.History.IsAncestor(ctx, revision, head)
	if err != nil || !onBranch {
		return err
	}
	t.source.Observed, err = store.SourceSnapshot(ctx, revision)
	return err
}

// lastPromoted looks at the last promotion of each selected Unit, and returns the one that used the newest desired
// commit of the source environment. It returns the zero value if no selected Unit was promoted from there.
func (t *target) lastPromoted(ctx context.Context, r Request, view *environment.View) (newest resource.Promotion, err error) {
	record, err := view.Origins().Promotions()
	if err != nil {
		return newest, err
	}
	for _, name := range slices.Sorted(maps.Keys(record.Units)) {
		last := record.Units[name].Promotion
		if !r.selects(name) || last.Environment != r.From || last.DesiredRevision == newest.DesiredRevision {
			continue
		}
		if newest.DesiredRevision == "" {
			newest = last
			continue
		}
		newer, err := t.op.Environments.Store.History.IsAncestor(ctx, newest.DesiredRevision, last.DesiredRevision)
		if err != nil {
			return newest, err
		}
		if newer {
			newest = last
		}
	}
	return newest, nil
}

// keepsValues reports whether each Unit keeps the values of its own last promotion instead of taking new ones from
// t.source. That is the case if the user asks for LastPromoted, and in a hotfix whose source commit is the last
// promoted one. With a reviewed plan, "last" refers to the target's desired commit at the time of the plan.
func (t *target) keepsValues(ctx context.Context, r Request, view *environment.View) (bool, error) {
	if !r.Hotfix {
		return r.SourceDesiredRevision == LastPromoted, nil
	}
	if t.variant.LateHotfix {
		return true, nil
	}
	if t.reviewed != nil && t.reviewed.Promotion.Base != view.Desired.Revision() {
		if t.reviewed.Promotion.Base == "" {
			return false, nil
		}
		base, err := t.op.Environments.Store.SourceSnapshot(ctx, t.reviewed.Promotion.Base)
		if err != nil {
			return false, fmt.Errorf("read the desired commit that the reviewed plan was made for: %w", err)
		}
		if view, err = t.op.Environments.ReadUnder(t.rules, base, nil); err != nil {
			return false, err
		}
	}
	last, err := t.lastPromoted(ctx, r, view)
	return last.DesiredRevision == t.source.Desired.Revision(), err
}

// pinRecorded sets t.source to the desired and observed commits of a recorded promotion. It fails unless both are
// still on the branches of the source environment.
func (t *target) pinRecorded(ctx context.Context, recorded *resource.Promotion) error {
	if recorded.DesiredRef != t.fromRefs.Desired || recorded.ObservedRef != t.fromRefs.Observed {
		return fmt.Errorf("the recorded branches are not those of %s", recorded.Environment)
	}
	opened, err := t.op.Sources.Open(ctx, recorded)
	if err != nil {
		return err
	}
	if opened.Lapsed != "" {
		return errors.New(opened.Lapsed)
	}
	store := t.op.Environments.Store
	t.source = &promotionsource.Source{Environment: t.from, Refs: t.fromRefs, Observed: gitstate.EmptySnapshot()}
	t.pinned = true
	t.source.Desired, err = store.SourceSnapshot(ctx, recorded.DesiredRevision)
	if err != nil {
		return err
	}
	if recorded.ObservedRevision == "" {
		return nil
	}
	t.source.Observed, err = store.SourceSnapshot(ctx, recorded.ObservedRevision)
	return err
}

// checkSourceClean checks that the source environment has successfully deployed the Units that the promotion needs. It returns a
// *promotion.UncleanError if it has not. A pinned source is checked against its pinned observed commit only.
func (t *target) checkSourceClean(ctx context.Context) error {
	if !t.pinned {
		err := t.op.Sources.Prove(ctx, t.op.Environments, t.fromScope(), t.source)
		if unclean, ok := errors.AsType[*promotionsource.UncleanError](err); ok {
			unclean.Proven = t.release != nil
		}
		return err
	}
	unclean, err := t.source.Unclean(t.source.Observed, observed.NewCache())
	if err != nil || len(unclean) == 0 {
		return err
	}
	return &promotionsource.UncleanError{Environment: t.from.Name, Revision: t.source.Desired.Revision(), Units: unclean, Proven: t.release != nil}
}
