package engine

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/rollback"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A RollbackRequest asks to publish an earlier desired state again, whole or for some Units (chapter F, section 4).
type RollbackRequest struct {
	Target
	rollback.Request
	Dry bool
}

// rollbacks makes rollbacks.
func (e *Engine) rollbacks() rollback.Maker {
	return rollback.Maker{Store: e.store, Effects: e.effects, Emit: e.emit}
}

// Rollback publishes a proven historic state as a new commit on top of the present one. No ref moves backwards.
func (e *Engine) Rollback(ctx context.Context, r RollbackRequest) (Outcome, error) {
	start := e.Now()
	if r.ToDesiredRevision == "" {
		return Outcome{}, e.noTarget(ctx, r.Target)
	}
	reason, err := rollbackReason(r.Reason)
	if err != nil {
		return Outcome{}, err
	}
	if e.Masker.String(reason) != reason {
		return Outcome{}, &UsageError{Message: "the reason contains a secret of this run, and the commit would record it for ever; write it without"}
	}
	r.Reason = reason
	s, err := e.environments.Open(ctx, r.Target)
	if err != nil {
		return Outcome{}, err
	}
	if err := s.CheckGate("rollback"); err != nil {
		return Outcome{}, err
	}
	e.emit(report.RunStarted{Operation: "rollback", Environment: r.Environment})
	p, err := e.environments.Read(ctx, s)
	if err != nil {
		return Outcome{}, err
	}
	if err := p.RequireDesired(); err != nil {
		return Outcome{}, err
	}
	e.emitRefs(p)
	run := e.newRun("rollback", p)
	base := p.Desired
	var b *rollback.Rollback
	var c *publish.Change
	build := func() (_ *publish.Change, err error) {
		if b, err = e.rollbacks().Prepare(ctx, p, r.Request); err != nil {
			return nil, err
		}
		if c, err = b.Change(); err != nil {
			return nil, err
		}
		return c, e.changes.CheckChange(ctx, p, c)
	}
	outcome := Outcome{}
	if r.Dry {
		_, err = build()
	} else {
		outcome.Publication, err = e.publishRollback(ctx, p, build,
			func(c *publish.Change) (*holds.Hold, error) { return e.placeHold(ctx, p, b, r.Reason, c) })
	}
	if err != nil {
		return Outcome{Run: e.failedRun(run, start)}, err
	}
	if !r.Dry {
		e.tidyPins(ctx, p)
	}
	outcome.Provenance = document.EncodeJSON(b.Provenance())
	run.DesiredRevision = p.Desired.Revision()
	run.Result = report.RunUnchanged
	switch {
	case r.Dry:
		units := publish.Units(base, c.Edits)
		e.emitDiffs(units)
		e.emit(report.Note{Word: "DRY", Text: fmt.Sprintf("%s would go back to %s: %s", s.Refs.Desired,
			report.Abbreviate(b.Target.Revision()), rollback.DescribeUnits(units))})
		run.Result = report.RunPlanned
	case outcome.Publication.Revision != "":
		run.Result = outcome.Publication.Result()
	default:
		outcome.Publication = Publication{Revision: p.Desired.Revision(), TargetRef: s.Refs.Desired, Status: "published"}
	}
	if run.Units, err = inspect.Results(p.State, p.State.Names()); err != nil {
		return Outcome{}, err
	}
	run.Duration = e.Now().Sub(start)
	e.emit(report.RunFinished{Run: run})
	outcome.Run = run
	return outcome, nil
}

// publishRollback publishes what a rollback makes, and its hold, once both are approved. Without the one there is not the other.
func (e *Engine) publishRollback(ctx context.Context, p *environment.View, build func() (*publish.Change, error),
	place func(*publish.Change) (*holds.Hold, error)) (Publication, error) {
	var held *holds.Hold
	approved := e.approved(ctx, p, build)
	publication, err := e.changes.Publish(ctx, p, publish.Maker{
		Make: func() (*publish.Change, error) {
			c, err := approved()
			if err == nil && len(c.Edits) > 0 {
				held, err = place(c)
			}
			return c, err
		},
		Admit: func(ctx context.Context, pinned map[string]*gitstate.Snapshot, c *publish.Change) ([]gitstate.Edit, error) {
			return c.Edits, e.refuseLeased(ctx, p, pinned, c.Edits)
		},
	})
	if err != nil && held != nil {
		err = errors.Join(err, holds.Lift(context.WithoutCancel(ctx), e.store, held))
	}
	return publication, err
}

// maxReason bounds a rollback's reason, in characters.
const maxReason = 1000

// rollbackReason makes one line of the reason. The commit message carries it as a trailer: a line of its own could pass for
// another trailer (chapter F, "Do better" 7).
func rollbackReason(reason string) (string, error) {
	if !utf8.ValidString(reason) {
		return "", fmt.Errorf("the reason is not valid UTF-8 text; write it again")
	}
	folded := strings.Join(strings.FieldsFunc(reason,
		func(r rune) bool { return r == '\n' || r == '\r' || r == '\u2028' || r == '\u2029' }), " ")
	folded = strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, folded))
	switch n := utf8.RuneCountInString(folded); {
	case n == 0:
		return "", fmt.Errorf("the reason is blank; say why the environment is rolled back, the commit records it")
	case n > maxReason:
		return "", fmt.Errorf("the reason has %d characters, and the limit is %d; put the details elsewhere and refer to them", n, maxReason)
	}
	return folded, nil
}
