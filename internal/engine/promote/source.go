package promote

import (
	"context"
	"errors"
	"fmt"
	"maps"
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
	if t.pinned || t.previews {
		return nil
	}
	revision := r.SourceDesiredRevision
	var last resource.Promotion
	if revision == LastPromoted || (revision == "" && r.Hotfix && t.policy.Proven()) {
		if last, err = t.lastPromoted(ctx, r, view); err != nil {
			return err
		}
		if revision = last.DesiredRevision; revision == "" && r.SourceDesiredRevision != "" {
			return fmt.Errorf("the selected Units of %s have not been promoted from %s yet; leave out --source-desired-revision", r.To, r.From)
		}
	}
	if t.source, err = t.svc.Sources.Pin(ctx, t.fromScope(), revision); err != nil {
		return err
	}
	if t.policy.Proven() {
		if err := t.pinReceipts(ctx, last.ObservedRevision); err != nil {
			return err
		}
	}
	t.svc.Report.Emit(report.RefRead{Plane: "source", Ref: t.fromRefs.Desired, Revision: t.source.Desired.Revision(),
		Subject: t.source.Desired.Subject()})
	return nil
}

// pinReceipts moves the source to the observed commit of an earlier promotion, if there is one and the branch still has it. The
// promoted Artifacts then stay the same, whatever the source has built since.
func (t *target) pinReceipts(ctx context.Context, revision string) error {
	store, head := t.svc.Environments.Store, t.source.Observed.Revision()
	if revision == "" || head == "" {
		return nil
	}
	kept, err := store.History.IsAncestor(ctx, revision, head)
	if err != nil || !kept {
		return err
	}
	t.source.Observed, err = store.SourceSnapshot(ctx, revision)
	return err
}

// lastPromoted returns the promotion of the selected Units that has the newest desired commit of the source, or the zero value.
func (t *target) lastPromoted(ctx context.Context, r Request, view *environment.View) (newest resource.Promotion, err error) {
	record, err := view.Origins().Promotions()
	if err != nil {
		return newest, err
	}
	selected := slices.Concat(r.Units, r.Stacks)
	for _, name := range slices.Sorted(maps.Keys(record.Units)) {
		p := record.Units[name].Promotion
		isSelected := len(selected) == 0 || slices.Contains(selected, name) || slices.Contains(selected, resource.StackOf(name))
		if !isSelected || p.Environment != r.From || p.DesiredRevision == newest.DesiredRevision {
			continue
		}
		newer := newest.DesiredRevision == ""
		if !newer {
			if newer, err = t.svc.Environments.Store.History.IsAncestor(ctx, newest.DesiredRevision, p.DesiredRevision); err != nil {
				return newest, err
			}
		}
		if newer {
			newest = p
		}
	}
	return newest, nil
}

// keepsValues reports whether each Unit keeps the source state of its own last promotion. In a hotfix it does, unless the user has
// chosen another state than the last. For a plan, that is judged on the desired commit that it was made for.
func (t *target) keepsValues(ctx context.Context, r Request, view *environment.View) (bool, error) {
	if !r.Hotfix {
		return r.SourceDesiredRevision == LastPromoted, nil
	}
	if t.lateHotfix {
		return true, nil
	}
	if t.reviewed != nil && t.reviewed.Promotion.Base != view.Desired.Revision() {
		if t.reviewed.Promotion.Base == "" {
			return false, nil
		}
		base, err := t.svc.Environments.Store.SourceSnapshot(ctx, t.reviewed.Promotion.Base)
		if err != nil {
			return false, fmt.Errorf("read the desired commit that the reviewed plan was made for: %w", err)
		}
		if view, err = t.svc.Environments.ReadAt(t.scope, base, nil); err != nil {
			return false, err
		}
	}
	last, err := t.lastPromoted(ctx, r, view)
	return last.DesiredRevision == t.source.Desired.Revision(), err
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
