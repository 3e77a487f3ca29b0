package builder

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A queued or repeated run may start after a newer commit was applied. Applying its own commit would be an unintended rollback.
//
// A Unit's source revision changes only with its source files, so it is not enough to detect such a run. Commits that are pushed
// directly to the desired branch therefore record their source in two trailers. Candidates behind a change gate have no trailers,
// because their messages identify them.
//
//	Source-Revision: the applied commit
//	Newest-Source-Revision: a newer commit that was applied to other Units

// An OlderError reports that the source of a run is older than the applied one. The run stops without failing.
type OlderError struct {
	Ref string
	// Unit is a Unit that would be reverted, "" if the whole promotion is older.
	Unit string
	// Ours is the commit that this run applies, Theirs the newer one.
	Ours, Theirs string
	// Lacks lists the merged commits that the Unit would lose, if Ours is not an ancestor of Theirs but on another branch.
	Lacks string
	// Unpulled reports that the clone's branch is behind the remote, which is the likely cause.
	Unpulled bool
}

func (e *OlderError) Error() string {
	const flag = "--allow-older-source (the input allow-older-source)"
	if e.Lacks != "" {
		return fmt.Sprintf("commit %s lacks merged changes that %s has now: %s; nothing was changed; "+
			"check out the newest commit of the deployed branch, or merge it; to revert them on purpose, use %s",
			report.Abbreviate(e.Ours), e.Unit, e.Lacks, flag)
	}
	what := e.Ref
	if e.Unit != "" {
		what = fmt.Sprintf("Unit %s on %s", e.Unit, e.Ref)
	}
	pull := ""
	if e.Unpulled {
		pull = "run git pull, or "
	}
	return fmt.Sprintf("commit %s is older than the applied commit: %s comes from the newer commit %s; nothing was changed; "+
		"%sto go back to that commit on purpose, use %s, or roll back", report.Abbreviate(e.Ours), what, report.Abbreviate(e.Theirs), pull, flag)
}

// Explain implements report.Explainer.
func (e *OlderError) Explain() *report.Explanation {
	lead := "commit `" + report.Abbreviate(e.Ours) + "` is not deployed, because"
	if e.Lacks != "" {
		return report.Explain("%s it lacks merged changes that `%s` has now", lead, e.Unit).Quoting(e.Lacks).
			Advising("check out the newest commit of the deployed branch, or merge it").
			Advising("to revert them on purpose, set `allow-older-source`")
	}
	what := "the environment"
	if e.Unit != "" {
		what = "`" + e.Unit + "`"
	}
	x := report.Explain("%s %s already has the newer commit `%s`", lead, what, report.Abbreviate(e.Theirs))
	if e.Unpulled {
		x = x.Advising("run `git pull`")
	}
	return x.Advising("to go back on purpose, roll back, or set `allow-older-source`")
}

// Older describes a deliberate return to an older commit, for the commit trailers.
type Older struct {
	checked bool // NotOlder need not run again
	// Than is the newer commit that is replaced, "" for none.
	Than string
	// Why names the override that allowed it.
	Why string
	// Newest is the newest applied commit, unless it is this run's.
	Newest string
}

// NotOlder refuses a candidate that returns Units to an older commit, unless the request allows that. It judges the state at the
// start of the run; NotSuperseded covers later changes.
func (g *Guards) NotOlder(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	if g.Older.checked || g.documents().Revision == "" || view.Desired.Revision() == "" {
		return nil
	}
	if g.documents().FromDesiredState {
		// The run took its commit from the desired state. That commit may be old on purpose, as after a rollback.
		return nil
	}
	stale, err := g.findNewer(ctx, view, c)
	if stale == nil && err == nil {
		stale, err = g.findDropped(ctx, view, c)
	}
	if err != nil {
		return err
	}
	if stale == nil {
		// A promotion is checked again for each view: another promotion may bring newer content from the same commit of the documents.
		g.Older.checked = g.builder.Promoting == nil
		return nil
	}
	switch forced, err := g.forcedBack(ctx); {
	case err != nil:
		return err
	case forced:
		g.Older.Why = "the push forced " + g.builder.Request.ForcedBranch + " back to it"
	case g.builder.Request.AllowOlderSource:
		g.Older.Why = "--allow-older-source"
	default:
		return stale
	}
	g.Older.checked = true
	g.Older.Than = stale.Theirs
	g.reader.Emit(g.olderNote())
	return nil
}

// Warnings returns the guards that the request overrode and the changes that it drops, for the run's report.
func (g *Guards) Warnings() []report.Problem {
	if g.Older.Than == "" {
		return g.dropped
	}
	e := report.Explain("commit `%s` replaces the newer commit `%s` on purpose", report.Abbreviate(g.documents().Revision), report.Abbreviate(g.Older.Than)).
		Quoting(g.Older.Why)
	return append(slices.Clip(g.dropped), g.olderNote().Problem(report.Warning).Explained(e))
}

func (g *Guards) olderNote() report.Note {
	return report.Notef("OLDER", "commit %s is applied on purpose (%s) although the newer commit %s was applied before",
		report.Abbreviate(g.documents().Revision), g.Older.Why, report.Abbreviate(g.Older.Than)).AsWarning()
}

// forcedBack reports whether a force push reset the branch to the source commit, and the branch is still there.
func (g *Guards) forcedBack(ctx context.Context) (bool, error) {
	if g.builder.Request.ForcedBranch == "" {
		return false, nil
	}
	head, _, err := g.reader.Store.Remote.Head(ctx, g.builder.Request.ForcedBranch)
	return head == g.documents().Revision, err
}

// findNewer returns an OlderError if the candidate would change a Unit that comes from a newer commit, and otherwise nil. It looks for a
// newer commit in the last promotion, in the source revisions of the changed Units, and in the trailers of the desired branch.
func (g *Guards) findNewer(ctx context.Context, view *environment.View, c *desired.Candidate) (*OlderError, error) {
	stale := &OlderError{Ref: g.builder.Scope.Refs.Desired, Ours: g.documents().Revision, Unpulled: g.unpulled != ""}
	if p := g.builder.Promoting; p != nil && p.Proven != nil {
		return g.findNewerRelease(ctx, view, stale)
	}
	if recorded, _ := view.Promotions().Last(); recorded != nil && g.builder.Promoting != nil { // a promotion replaces an invalid record
		if newer, err := g.isOlderThan(ctx, recorded.SpecificationRevision); newer || err != nil {
			stale.Theirs = recorded.SpecificationRevision
			return stale, err
		}
	}
	units := g.affectedUnits(view, c)
	for _, name := range slices.Sorted(maps.Keys(units)) {
		u := view.State.Unit(name)
		if u == nil || u.Source() == nil {
			continue
		}
		revision := u.Source().Revision
		if revision == "" || view.State.Roots.SourceRepository(u) != "." {
			continue
		}
		if newer, err := g.isOlderThan(ctx, revision); newer || err != nil {
			stale.Unit = name
			stale.Theirs = revision
			return stale, err
		}
	}
	if len(units) == 0 || g.builder.Promoting != nil {
		return nil, nil
	}
	return g.findNewerByTrailers(ctx, view, units, stale)
}

// findNewerByTrailers is the part of findNewer that reads the trailers of the desired branch. units is the result of affectedUnits.
func (g *Guards) findNewerByTrailers(ctx context.Context, view *environment.View, units map[string][]string,
	stale *OlderError) (*OlderError, error) {
	newest, err := g.reader.newestApplied(ctx, view)
	if err != nil || newest == "" {
		return nil, err
	}
	if newer, err := g.isOlderThan(ctx, newest); err != nil || !newer {
		return nil, err
	}
	g.Older.Newest = newest
	// The newer commit may have been applied to other Units only.
	origins, err := g.lastAppliedTo(ctx, view, units)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(origins)) {
		newer, err := g.isOlderThan(ctx, origins[name])
		if newer || err != nil {
			stale.Unit = name
			stale.Theirs = origins[name]
			return stale, err
		}
	}
	return nil, nil
}

// findNewerRelease is findNewer for a proven promotion. It compares the documents and the files of each released Unit.
func (g *Guards) findNewerRelease(ctx context.Context, view *environment.View, stale *OlderError) (*OlderError, error) {
	record, err := view.Origins().Promotions()
	if err != nil {
		return nil, err
	}
	released := g.builder.Promoting.Proven.Units
	for _, stale.Unit = range slices.Sorted(maps.Keys(released)) {
		stale.Theirs = record.Unit(stale.Unit).Promotion.SpecificationRevision
		if newer, err := g.isOlderThan(ctx, stale.Theirs); newer || err != nil {
			return stale, err
		}
		current := view.State.Unit(stale.Unit)
		ours := released[stale.Unit].Revision
		if current == nil || current.Source() == nil || ours == "" {
			continue
		}
		if slices.Contains(g.builder.Promoting.Replaces, current.Source().Revision) {
			continue
		}
		if newer, err := g.precedes(ctx, ours, current.Source().Revision); newer || err != nil {
			stale.Ours = ours
			stale.Theirs = current.Source().Revision
			return stale, err
		}
	}
	return nil, nil
}

// affectedUnits returns the changed Units and their document paths. Without a candidate it returns all declared Units.
func (g *Guards) affectedUnits(view *environment.View, c *desired.Candidate) map[string][]string {
	out := map[string][]string{}
	if c == nil {
		for i := range g.documents().Declarations {
			out[g.documents().Declarations[i].Name()] = nil
		}
		return out
	}
	for _, edit := range c.Edits() {
		if name, ok := resource.QualifiedNameOf(edit.Path, resource.UnitsPath); ok {
			out[name] = append(out[name], edit.Path)
		}
	}
	return out
}

// isOlderThan reports whether this run's source is a proper ancestor of another commit. A lost commit is not newer.
func (g *Guards) isOlderThan(ctx context.Context, other string) (bool, error) {
	ours := g.documents().Revision
	if other == "" || other == ours {
		return false, nil
	}
	forward, err := g.inHistory(ctx, other)
	if err != nil || forward {
		return false, err
	}
	return g.precedes(ctx, ours, other)
}

// precedes reports whether ours is a proper ancestor of other. It reports false if a commit no longer exists.
func (g *Guards) precedes(ctx context.Context, ours, other string) (bool, error) {
	if other == "" || other == ours {
		return false, nil
	}
	newer, err := g.reader.Store.History.IsAncestor(ctx, ours, other)
	var unreachable *transport.FetchError
	if errors.As(err, &unreachable) || ctx.Err() != nil {
		return false, err
	}
	return err == nil && newer, nil
}

// inHistory reports whether a commit is an ancestor of this run's source. It reports false if the commit no longer exists.
func (g *Guards) inHistory(ctx context.Context, revision string) (bool, error) {
	if _, known := g.ancestors[revision]; !known {
		within, err := g.reader.Store.History.IsAncestor(ctx, revision, g.documents().Revision)
		if err != nil && (errors.As(err, new(*transport.FetchError)) || ctx.Err() != nil) {
			return false, err
		}
		g.ancestors[revision] = err == nil && within
	}
	return g.ancestors[revision], nil
}
