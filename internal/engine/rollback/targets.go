package rollback

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// shownTargets limits the rollback targets listed in an error.
const shownTargets = 10

// maxTargets limits how many commits are searched for rollback targets. With a selection, only those that change it count.
const maxTargets = 200

// RollbackTargets returns up to limit states to which the selection of a request can be rolled back, newest first.
//
// One deployment can make several desired commits, one for each dependency level. Only the last of them is a useful target,
// because Units still wait in the others. So each target is listed once, with the earlier commits of its deployment folded
// in.
func (op *Operation) RollbackTargets(ctx context.Context, r Request, limit int) ([]releasenotes.Event, error) {
	view, err := op.Environments.View(ctx, r.Target)
	if err != nil {
		return nil, err
	}
	if _, err := workset.Named(view, r.Units, r.Stacks); err != nil {
		return nil, err
	}
	if err := view.RequireDesired(); err != nil {
		return nil, err
	}
	var rows []*row
	releases := op.newReleaseCursor(ctx, view, r.Selection)
	defer releases.stop()
	newer := view.Desired // the state that was listed last
	searched := 0
	for event, err := range op.Timeline.Events(ctx, view.Desired.Revision()) {
		if err != nil {
			return nil, fmt.Errorf("read the history of %s: %w", view.Refs.Desired, err)
		}
		if searched == maxTargets {
			break
		}
		state, err := op.Environments.Store.SourceSnapshot(ctx, event.Revision)
		if err != nil {
			return nil, err
		}
		event.Units = slices.DeleteFunc(event.Units, func(unit string) bool { return !r.covers(unit) })
		if !r.limited() || len(event.Units) > 0 {
			searched++
		}
		isTarget := false
		if slices.ContainsFunc(observed.ChangedUnits(state, newer), r.covers) {
			if isTarget, err = op.restorable(ctx, view, r.Selection, state); err != nil {
				return nil, err
			}
		}
		if isTarget && len(rows) == limit {
			break
		}
		if isTarget {
			release, err := releases.seek(event.Revision)
			if err != nil {
				return nil, err
			}
			rows = append(rows, &row{Event: event, state: state, release: release})
			newer = state
		} else if len(rows) > 0 {
			rows[len(rows)-1].fold(event, r.limited())
		}
	}
	var targets []releasenotes.Event
	namer := op.Timeline.NewNamer(view.Scope)
	for _, row := range rows {
		outcome, err := releases.outcomeOf(ctx, row.release)
		if err != nil {
			return nil, err
		}
		row.What = op.describeChange(ctx, view.Scope, row.state, row.Event) + remarkOn(outcome)
		row.Release = namer.Row(ctx, row.Event, outcome)
		targets = append(targets, row.Event)
	}
	return targets, nil
}

// covers reports whether a selection names a Unit or its Stack. An empty one covers all.
func (s Selection) covers(unit string) bool {
	return history.Scope(slices.Concat(s.Units, s.Stacks)).Covers(unit)
}

// restorable reports whether a state is a valid rollback target: none of the selected Units was waiting in it, and a
// rollback to it passes all checks. Leases are not checked.
func (op *Operation) restorable(ctx context.Context, view *environment.View, s Selection, state *gitstate.Snapshot) (bool, error) {
	if !s.limited() && state.BlobID(resource.BlocksPath) != "" {
		return false, nil
	}
	s.ToDesiredRevision = state.Revision()
	r, _, err := op.rehearse(ctx, view, s)
	if _, unreachable := errors.AsType[*transport.FetchError](err); unreachable || ctx.Err() != nil {
		return false, cmp.Or(ctx.Err(), err)
	}
	if err != nil {
		return false, nil //nolint:nilerr // a refused state is no target
	}
	return len(r.units) > 0 && !slices.ContainsFunc(r.states.atTarget.Blocks.Units(), s.covers), nil
}

// rehearse builds a rollback and checks it, without publishing it. It reads no leases.
func (op *Operation) rehearse(ctx context.Context, view *environment.View, s Selection) (*Restoration, *publish.Change, error) {
	r, err := op.Rollbacks.choose(ctx, view, s, lockTable{}, nil)
	if err != nil {
		return nil, nil, err
	}
	if err := checkSources(ctx, op.Rollbacks.Store, r.states, r.units); err != nil {
		return nil, nil, err
	}
	if err := op.checkStates(ctx, r); err != nil {
		return nil, nil, err
	}
	c, err := r.Change()
	if err != nil {
		return nil, nil, err
	}
	return r, c, op.Apply.Publisher.CheckChange(ctx, view, c)
}

var fullRevision = regexp.MustCompile(`\b[0-9a-f]{40}\b`)

// describeChange names a change by its promotion or source commit.
func (op *Operation) describeChange(ctx context.Context, s *environment.Scope, at *gitstate.Snapshot, event releasenotes.Event) string {
	what := fullRevision.ReplaceAllStringFunc(event.What, report.Abbreviate)
	if event.What != apply.DocumentsPurpose(s.Environment, &builder.Documents{}, "").Message {
		return what
	}
	source := event.Source
	for _, name := range event.Units {
		if u := observed.UnitIn(at, name); source == "" && u != nil && u.Source() != nil {
			source = u.Source().Revision
		}
	}
	if source == "" {
		return what
	}
	commit, err := op.Environments.Store.SourceSnapshot(ctx, source)
	if err != nil {
		return what
	}
	return fmt.Sprintf("%s (%s)", commit.Subject(), report.Abbreviate(source))
}

// asReleases describes targets in the words of the terminal and the pages, instead of by their commit messages.
func asReleases(targets []releasenotes.Event) []releasenotes.Event {
	targets = slices.Clone(targets)
	for i, t := range targets {
		targets[i].What = t.Release.Description(report.LongestSubject) + " (" + string(t.Release.State) + ")"
	}
	return targets
}

// noTarget returns the usage error for a missing target revision, with the possible targets.
func (op *Operation) noTarget(ctx context.Context, r Request) error {
	targets, err := op.RollbackTargets(ctx, r, shownTargets)
	if err != nil {
		return err
	}
	units := cmp.Or(wording.All(slices.Concat(r.Stacks, r.Units)), "all Units")
	if len(targets) == 0 {
		return &operation.NoTargetError{Listing: fmt.Sprintf("; %s has no earlier state in which %s worked", r.Environment, units)}
	}
	return &operation.NoTargetError{Targets: targets,
		Listing: fmt.Sprintf("; the states of %s in which %s worked:\n", r.Environment, units),
		Table:   op.Runner.Masker.String(releasenotes.HistoryTable(asReleases(targets), op.Report.Now()))}
}

// A row is one entry in the list of rollback targets.
type row struct {
	releasenotes.Event
	state   *gitstate.Snapshot
	release *history.Release
	// complete is set once the list has reached a commit of an earlier deployment.
	complete bool
}

// fold adds an earlier commit to a row, if it belongs to the same deployment. The row takes its description from the earliest commit,
// which started the deployment. selective is set if the user selected Units. Commits that touch none of them are then ignored, and if
// the target itself touches none, it takes its time and author from the newest commit that does.
func (r *row) fold(earlier releasenotes.Event, selective bool) {
	if selective && len(earlier.Units) == 0 {
		return
	}
	// A later commit may have finished the release, and a rollback then deploys its documents.
	appliesOtherCommit := len(r.Units) > 0 && earlier.What == r.What && earlier.Source != r.Source
	r.complete = r.complete || appliesOtherCommit || !r.release.Has(earlier.Revision)
	if r.complete {
		return
	}
	if len(r.Units) == 0 && selective {
		r.Time = earlier.Time
		r.By = earlier.By
	}
	r.What = earlier.What
	r.Source = earlier.Source
	r.Units = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Units, earlier.Units))))
}

// A releaseCursor finds the releases of the rows, from new to old. The caller must call stop.
type releaseCursor struct {
	walk    *history.Walk
	current *history.Release
	next    func() (*history.Release, error, bool)
	stop    func()
}

func (op *Operation) newReleaseCursor(ctx context.Context, view *environment.View, s Selection) *releaseCursor {
	c := &releaseCursor{walk: op.newWalk(view, s), current: &history.Release{}}
	c.next, c.stop = iter.Pull2(c.walk.Releases(ctx))
	return c
}

// seek returns the release of a desired commit. It is empty for a commit that is no state, such as one of a branch that was merged by hand.
func (c *releaseCursor) seek(revision string) (*history.Release, error) {
	for !c.current.Has(revision) {
		release, err, more := c.next()
		if err != nil || !more {
			return &history.Release{}, err
		}
		c.current = release
	}
	return c.current, nil
}

// outcomeOf describes the release of a target. A rollback restores the whole selection, so the target counts as withdrawn if any of its
// Units is.
func (c *releaseCursor) outcomeOf(ctx context.Context, release *history.Release) (history.ChangeResult, error) {
	change, err := c.walk.ChangeOf(ctx, release)
	if err != nil {
		return history.ChangeResult{}, err
	}
	if release.Rollback != nil {
		return history.ChangeResult{Change: change, State: report.ReleaseRolledBack}, nil
	}
	reverted, err := c.walk.Reverted(ctx, release)
	if reverted {
		return history.ChangeResult{Change: change, State: report.ReleaseReverted}, nil
	}
	return history.ChangeResult{Change: change, State: report.ReleaseDeployed}, err
}

// remarkOn returns the suffix of a row's description that says how its release was withdrawn, or "".
func remarkOn(o history.ChangeResult) string {
	switch o.State {
	case report.ReleaseRolledBack:
		return " [rolled back: " + o.Release.Rollback.Reason + "]"
	case report.ReleaseReverted:
		return " [reverted]"
	}
	return ""
}
