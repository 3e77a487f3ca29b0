package promote

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// LastPromoted is the SourceDesiredRevision that names the state which the selected Units were last promoted from.
const LastPromoted = "last"

func (t *target) fromScope() *environment.Scope {
	return &environment.Scope{Target: environment.Target{Environment: t.from.Name}, Project: t.scope.Project, Configuration: t.from, Refs: t.fromRefs}
}

// pinSource chooses the source's desired commit, unless it is pinned. A proven hotfix stays at the last promoted one by default, so that
// it releases nothing else.
func (t *target) pinSource(ctx context.Context, r Request, view *environment.View) (err error) {
	if t.pinned {
		return nil
	}
	revision := r.SourceDesiredRevision
	if revision == LastPromoted || revision == "" && r.Hotfix && t.policy.Proven() {
		if revision, err = t.lastPromoted(ctx, r, view); err != nil {
			return err
		}
		if revision == "" && r.SourceDesiredRevision != "" {
			return fmt.Errorf("the selected Units of %s have not been promoted from %s yet; leave out --source-desired-revision", r.To, r.From)
		}
	}
	if t.source, err = t.svc.Sources.Pin(ctx, t.fromScope(), revision); err != nil {
		return err
	}
	t.svc.Report.Emit(report.RefRead{Plane: "source", Ref: t.fromRefs.Desired, Revision: t.source.Desired.Revision(),
		Subject: t.source.Desired.Subject()})
	return nil
}

// lastPromoted returns the newest desired commit of the source that one of the selected Units was promoted from, or "".
func (t *target) lastPromoted(ctx context.Context, r Request, view *environment.View) (newest string, err error) {
	record, err := view.Origins().Promotions()
	if err != nil {
		return "", err
	}
	names := slices.Concat(r.Units, r.Stacks)
	for name, u := range record.Units {
		if u.Promotion.Environment != r.From || len(names) > 0 && !slices.Contains(names, name) && !slices.Contains(names, resource.StackOf(name)) {
			continue
		}
		newer := newest == ""
		if !newer && newest != u.Promotion.DesiredRevision {
			if newer, err = t.svc.Environments.Store.History.IsAncestor(ctx, newest, u.Promotion.DesiredRevision); err != nil {
				return "", err
			}
		}
		if newer {
			newest = u.Promotion.DesiredRevision
		}
	}
	return newest, nil
}

// pinRecorded opens the source of a recorded promotion. Both commits must be on the source's branches.
func (t *target) pinRecorded(ctx context.Context, recorded *resource.Promotion) error {
	if recorded.DesiredRef != t.fromRefs.Desired || recorded.ObservedRef != t.fromRefs.Observed {
		return fmt.Errorf("the recorded branches are not those of %s", recorded.Environment)
	}
	opened, err := t.svc.Sources.Open(ctx, recorded)
	if err != nil {
		return err
	}
	if opened.Lapsed != "" {
		return errors.New(opened.Lapsed)
	}
	store := t.svc.Environments.Store
	t.source, t.pinned = &promotion.Source{Environment: t.from, Refs: t.fromRefs, Observed: gitstate.EmptySnapshot()}, true
	if t.source.Desired, err = store.SourceSnapshot(ctx, recorded.DesiredRevision); err != nil || recorded.ObservedRevision == "" {
		return err
	}
	t.source.Observed, err = store.SourceSnapshot(ctx, recorded.ObservedRevision)
	return err
}

// prove returns a *promotion.UncleanError unless the source's Units that the promotion needs are clean.
func (t *target) prove(ctx context.Context) error {
	if !t.pinned {
		err := t.svc.Sources.Prove(ctx, t.svc.Environments, t.fromScope(), t.source)
		if unclean, ok := errors.AsType[*promotion.UncleanError](err); ok {
			unclean.Proven = t.release != nil
		}
		return err
	}
	unclean, err := t.source.Unclean(t.source.Observed, observed.NewCache())
	if err == nil && len(unclean) > 0 {
		err = &promotion.UncleanError{Environment: t.from.Name, Revision: t.source.Desired.Revision(), Units: unclean, Proven: t.release != nil}
	}
	return err
}
