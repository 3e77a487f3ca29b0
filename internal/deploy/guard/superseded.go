package guard

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A SupersededError reports that another run applied a newer commit during this one. Publishing again would silently undo it.
type SupersededError struct {
	Unit string
	// Ours is the commit that this run applies. Theirs is the newer one, "" when the Unit was deleted instead.
	Ours, Theirs string
}

func (e *SupersededError) Error() string { return e.Explain().String() }

// Explain implements report.Explainer.
func (e *SupersededError) Explain() *report.Explanation {
	what := report.Textf("given `%s` the newer commit `%s`", e.Unit, report.Abbreviate(e.Theirs))
	if e.Theirs == "" {
		what = report.Textf("deleted `%s`", e.Unit)
	}
	return report.Explain("commit `%s` is not deployed, because another run has meanwhile %s", report.Abbreviate(e.Ours), what).
		Advising("to go back to that commit on purpose, run again")
}

// NotSuperseded refuses to overwrite newer commits and deletions that other runs published since the last Observe.
func (g *Guards) NotSuperseded(ctx context.Context, view *environment.View, built builder.Result) error {
	if g.seen == nil || built.Documents.Revision == "" {
		g.Observe(view)
		return nil
	}
	changed, known := view.State.Touched(g.seen)
	if !known {
		changed = slices.Concat(g.seen.Names(), view.State.Names())
		slices.Sort(changed)
		changed = slices.Compact(changed)
	}
	refusal := &SupersededError{Ours: built.Documents.Revision}
	for _, name := range changed {
		if !built.Documents.Given[name] {
			continue
		}
		before, now := g.seen.Unit(name), view.State.Unit(name)
		wasLive := before != nil && before.Metadata.Deletion == nil
		gone := now == nil && view.State.Blocks[name] == ""
		marked := now != nil && now.Metadata.Deletion != nil
		if wasLive && (gone || marked) {
			refusal.Unit = name
			return refusal
		}
	}
	for _, name := range changed {
		u, before := view.State.Unit(name), g.seen.Unit(name)
		if u == nil || (before != nil && before.Blob == u.Blob) {
			continue
		}
		if view.State.Roots.SourceRepository(u) != "." {
			continue
		}
		newer, err := g.ancestryOf(built).isOlderThan(ctx, u.SourceRevision())
		if err != nil {
			return err
		}
		if newer {
			refusal.Unit = name
			refusal.Theirs = u.SourceRevision()
			return refusal
		}
	}
	g.Observe(view)
	return nil
}
