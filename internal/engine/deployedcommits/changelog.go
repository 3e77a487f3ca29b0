package deployedcommits

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An Operation reads changelogs.
type Operation struct {
	Environments *environment.Repository
	// Builder reads documents, and logs nothing.
	Builder *builder.Reader
}

// A Request names a finished converge.
type Request struct {
	Run report.Run
	// Since is the desired commit before the promotion or rollback that the converge has followed, or "".
	Since string
	// Limit is the most commits that the result lists as changed.
	Limit int
	// Recent is the number of the source branch's newest commits that it lists in any case, in a promoted environment.
	Recent int
}

// Read returns the changelog of a converge. In a promoted environment it also has entries for the newest commits of the source branch,
// because the converge may have finished their deployment.
func (op *Operation) Read(ctx context.Context, r Request) (report.Changelog, error) {
	s, err := op.newSearch(ctx, r)
	if err != nil || s.head == "" {
		return report.Changelog{}, err
	}
	units := slices.DeleteFunc(slices.Clone(r.Run.Units), func(u report.UnitResult) bool { return !s.workedOn(u) })
	if len(units) == 0 {
		return report.Changelog{}, nil
	}
	for _, u := range units {
		if err := s.addUnit(ctx, u); err != nil {
			return report.Changelog{}, err
		}
	}
	moved, err := s.newestFirst(ctx, slices.Concat(slices.Collect(maps.Keys(s.brought)), slices.Collect(maps.Keys(s.removed))))
	if err != nil || (len(moved) == 0 && !s.policy.ByPromotion()) {
		return report.Changelog{}, err
	}
	if err := s.addMissing(ctx); err != nil {
		return report.Changelog{}, err
	}
	commits, err := s.withRecent(ctx, moved[:min(len(moved), s.limit)])
	if err != nil {
		return report.Changelog{}, err
	}
	log := report.Changelog{Branch: s.policy.Branch, Truncated: len(moved) >= s.limit}
	for _, commit := range commits {
		log.Entries = append(log.Entries, s.entryOf(commit))
	}
	return log, nil
}

// A search is one Read in progress.
type search struct {
	*reader
	request Request
	// since and now are the desired states before and after the operation.
	since, now *sourceenv.EnvironmentState
	// These hold the lists of a report.ChangelogEntry, by commit.
	brought, removed, missing map[string][]string
}

func (op *Operation) newSearch(ctx context.Context, r Request) (*search, error) {
	view, err := op.Environments.View(ctx, environment.Target{Environment: r.Run.Environment, DesiredRef: r.Run.DesiredRef, ObservedRef: r.Run.ObservedRef})
	if err != nil {
		return nil, err
	}
	s := &search{request: r, brought: map[string][]string{}, removed: map[string][]string{}, missing: map[string][]string{}}
	if s.reader, err = op.newReader(view, r.Limit); err != nil {
		return nil, err
	}
	if s.since, err = s.stateAt(ctx, cmp.Or(r.Since, r.Run.DesiredBefore)); err != nil {
		return nil, err
	}
	s.now, err = s.stateAt(ctx, r.Run.DesiredRevision)
	return s, err
}

// workedOn reports whether the operation has deployed a version of a Unit, or has tried to.
func (s *search) workedOn(u report.UnitResult) bool {
	blob := blobOf(s.now, u.Unit)
	ran := u.Action == report.Apply || u.Is(report.Applied, report.Restamped, report.Failed)
	changedWithoutRun := isDeployed(u) && blob != blobOf(s.since, u.Unit)
	return blob != "" && (ran || changedWithoutRun)
}

func isDeployed(u report.UnitResult) bool {
	return u.State == report.Clean || u.State == report.Materialized
}

// addUnit adds the commits that a Unit has gained and lost.
func (s *search) addUnit(ctx context.Context, u report.UnitResult) error {
	before, err := s.lastDeployed(ctx, u)
	if err != nil {
		return err
	}
	had, err := s.contentOf(ctx, before, u.Unit)
	if err != nil {
		return err
	}
	has, err := s.currentContent(ctx, u.Unit)
	if err != nil {
		return err
	}
	gained, err := s.gained(ctx, had, has)
	if err != nil {
		return err
	}
	add(s.brought, gained, u.Unit)
	if !isDeployed(u) { // it may still run the changes
		return nil
	}
	lost, err := s.lost(ctx, u.Unit, had, has)
	add(s.removed, lost, u.Unit)
	return err
}

// lastDeployed returns the desired state from which a Unit was last deployed before the converge, or nil if it never was.
func (s *search) lastDeployed(ctx context.Context, u report.UnitResult) (*sourceenv.EnvironmentState, error) {
	switch {
	case u.State == report.Materialized: // its publication deploys it
		return s.since, nil
	case s.request.Run.ObservedBefore == "":
		return nil, nil
	}
	observed, err := s.sources.Store.SourceSnapshot(ctx, s.request.Run.ObservedBefore)
	if err != nil {
		return nil, err
	}
	receipt, _ := environment.ReceiptIn(observed, u.Unit) // an invalid one counts as none
	switch {
	case receipt == nil:
		return nil, nil
	case receipt.DesiredRevision == "":
		return s.since, nil
	}
	return s.stateAt(ctx, receipt.DesiredRevision)
}

// currentContent returns the content of a Unit after the operation. A restored Unit has that of its rollback's target.
func (s *search) currentContent(ctx context.Context, unit string) ([]content, error) {
	hold := s.view.Origins().Hold(unit)
	if !hold.RolledBack {
		return s.contentOf(ctx, s.now, unit)
	}
	target, err := s.stateAt(ctx, hold.Rollbacks[len(hold.Rollbacks)-1].Target)
	if err != nil {
		return nil, err
	}
	return s.contentOf(ctx, target, unit)
}

// lost returns the commits that a Unit no longer has, because it was rolled back or got an older release. A rollback also takes out the
// changes whose deployment has failed, which no Receipt has.
func (s *search) lost(ctx context.Context, unit string, had, has []content) ([]string, error) {
	hold := s.view.Origins().Hold(unit)
	if !hold.RolledBack {
		return s.takenBack(ctx, had, has)
	}
	for _, rollback := range hold.Rollbacks {
		replaced, err := s.stateAt(ctx, rollback.From)
		if err != nil {
			return nil, err
		}
		published, err := s.contentOf(ctx, replaced, unit)
		if err != nil {
			return nil, err
		}
		had = slices.Concat(had, published)
	}
	return s.lacking(ctx, has, had)
}

// addMissing adds the commits of the source branch that Units lack. Where pushes deploy, only a rollback makes a Unit lag for long.
func (s *search) addMissing(ctx context.Context) error {
	for _, unit := range s.view.State.Names() {
		if !s.policy.ByPromotion() && !s.view.Origins().Hold(unit).RolledBack {
			continue
		}
		has, err := s.currentContent(ctx, unit)
		if err != nil {
			return err
		}
		has = slices.DeleteFunc(has, func(c content) bool { return c.concerns != nil })
		commits, err := s.lacking(ctx, has, at(has, s.head))
		if err != nil {
			return err
		}
		add(s.missing, commits, unit)
	}
	return nil
}

// withRecent returns the moved commits, and for a promoted environment also the Recent ones and those that Units lack, newest first. A
// pull request that was merged by a rebase may have commits of each kind.
func (s *search) withRecent(ctx context.Context, moved []string) (commits []string, _ error) {
	if !s.policy.ByPromotion() {
		return moved, nil
	}
	newest, err := s.sources.Store.History.FirstParents(ctx, s.head, s.limit)
	for i, commit := range newest {
		if i < s.request.Recent || len(s.missing[commit]) > 0 || slices.Contains(moved, commit) {
			commits = append(commits, commit)
		}
	}
	older := slices.DeleteFunc(moved, func(commit string) bool { return slices.Contains(newest, commit) })
	return append(commits, older...), err
}

// newestFirst sorts commits by their time, and removes duplicates.
func (s *search) newestFirst(ctx context.Context, commits []string) ([]string, error) {
	times := map[string]int64{}
	for _, commit := range commits {
		snapshot, err := s.sources.Store.SourceSnapshot(ctx, commit)
		if err != nil {
			return nil, err
		}
		times[commit] = snapshot.Time().Unix()
	}
	return slices.SortedFunc(maps.Keys(times), func(a, b string) int { return cmp.Or(cmp.Compare(times[b], times[a]), cmp.Compare(a, b)) }), nil
}

// entryOf returns the entry of a commit. A Unit that has only a part of its change, such as the documents without the files, lacks it.
func (s *search) entryOf(commit string) report.ChangelogEntry {
	return report.ChangelogEntry{Commit: commit, Removed: without(s.removed[commit], nil), Missing: without(s.missing[commit], s.removed[commit]),
		Brought: without(s.brought[commit], slices.Concat(s.removed[commit], s.missing[commit]))}
}

func add(units map[string][]string, commits []string, unit string) {
	for _, commit := range commits {
		units[commit] = append(units[commit], unit)
	}
}

// without returns some Units apart from others, sorted and without duplicates.
func without(units, others []string) []string {
	units = slices.Compact(slices.Sorted(slices.Values(units)))
	return slices.DeleteFunc(units, func(unit string) bool { return slices.Contains(others, unit) })
}

// blobOf identifies the document of a Unit in a state, which may be nil. It returns "" for a Unit that is absent or marked for deletion.
func blobOf(s *sourceenv.EnvironmentState, unit string) string {
	if s == nil {
		return ""
	}
	if u := s.State.Unit(unit); u != nil && u.Metadata.Deletion == nil {
		return u.Blob
	}
	return ""
}
