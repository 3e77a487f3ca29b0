package builder

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A SupersededError tells that another run applied a newer commit while this one was at work. What this run was asked to
// apply is old by now: to apply it once more would take the newer state back, and nobody would notice.
type SupersededError struct {
	Ref  string
	Unit string
	// Ours is the commit that this run applies. Theirs is the newer one, "" when the Unit was deleted instead.
	Ours, Theirs string
}

func (e *SupersededError) Error() string {
	what := fmt.Sprintf("its Unit %s is now that of the newer commit %s", e.Unit, report.Abbreviate(e.Theirs))
	if e.Theirs == "" {
		what = fmt.Sprintf("its Unit %s was deleted", e.Unit)
	}
	return fmt.Sprintf("%s was changed by another run meanwhile: %s, so that of commit %s was not applied; to go back to that commit on purpose, run again",
		e.Ref, what, report.Abbreviate(e.Ours))
}

// CheckSuperseded compares the Units on the desired ref with those that this run saw last. The first look is at what was
// there before the run: an older commit than that may be applied on purpose.
func (a *Intake) CheckSuperseded(ctx context.Context, p *environment.View) error {
	if a.seen == nil || a.Documents.Revision == "" {
		a.RememberState(p)
		return nil
	}
	changed, known := p.State.Touched(a.seen)
	if !known {
		changed = slices.Concat(a.seen.Names(), p.State.Names())
		slices.Sort(changed)
		changed = slices.Compact(changed)
	}
	fault := &SupersededError{Ref: a.Scope.Refs.Desired, Ours: a.Documents.Revision}
	for _, name := range changed {
		if !a.Documents.Given[name] {
			continue
		}
		before, now := a.seen.Unit(name), p.State.Unit(name)
		if before != nil && before.Metadata.Deletion == nil &&
			(now == nil && p.State.Blocks[name] == "" || now != nil && now.Metadata.Deletion != nil) {
			fault.Unit = name
			return fault
		}
	}
	for _, name := range changed {
		u, before := p.State.Unit(name), a.seen.Unit(name)
		if u == nil || before != nil && before.Blob == u.Blob {
			continue
		}
		src := u.Source()
		if src == nil || src.Revision == "" || src.Revision == a.Documents.Revision || p.State.SourceRepository(u) != "." {
			continue
		}
		newer, err := a.Store.IsAncestor(ctx, a.Documents.Revision, src.Revision)
		var unreachable *gitstate.FetchError
		switch {
		case errors.As(err, &unreachable) || ctx.Err() != nil:
			return err
		case err == nil && newer: // a commit that nobody has any more is not newer
			fault.Unit, fault.Theirs = name, src.Revision
			return fault
		}
	}
	a.RememberState(p)
	return nil
}

// RememberState remembers the state.
func (a *Intake) RememberState(p *environment.View) { a.seen = p.State }
