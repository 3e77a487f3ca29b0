package comments

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// outcomeMark separates the reviewed plan from the outcome of its deployment.
const outcomeMark = "\n\n" + markPrefix + "outcome" + markSuffix

// PutOutcome adds a text below the environment's plan, replacing any earlier outcome. It returns the same results as Put.
func (t *Thread) PutOutcome(ctx context.Context, text Text) (string, error) {
	text.outcome = true
	return t.put(ctx, text, nil)
}

// recordFirst moves the comment with the newest plan to the front if that plan has a review record, and turns Recreate off. The
// outcome then goes into that comment, because a copy would hide who wrote and edited the record.
func (t *Thread) recordFirst(notes []note, by Run) []note {
	i := slices.IndexFunc(notes, func(n note) bool { return n.plan() != "" })
	if i < 0 || notes[0].by.after(by) || !strings.Contains(notes[i].plan(), recordMark) {
		return notes
	}
	t.Recreate = false
	return slices.Concat(notes[i:i+1], notes[:i], notes[i+1:])
}

// A Status summarizes the comment of one environment. It is zero if there is none.
type Status struct {
	// Line and By are those of the newest Text.
	Line       string
	By         Run
	HasOutcome bool
}

// Status finds the comment with a key among all comments of the pull request.
func (t *Thread) Status(ctx context.Context, all []forge.Comment, key string) (Status, error) {
	page, err := t.own(ctx, all)
	notes := page.of(key)
	if len(notes) == 0 {
		return Status{}, err
	}
	return Status{Line: notes[0].line, By: notes[0].by, HasOutcome: strings.Contains(normal(notes[0].Body), outcomeMark)}, nil
}

// Has reports whether the pull request has a comment with a key.
func (t *Thread) Has(ctx context.Context, key string) (bool, error) {
	page, err := t.read(ctx)
	return len(page.of(key)) > 0, err
}

// withOutcome returns a note with the newest plan of notes and the outcome. Only the outcome is shortened to fit.
func withOutcome(notes []note, outcome Text, limit int) note {
	const headline = 500 // bytes that the outcome gets even if the plan leaves no room
	plan := ""
	for _, n := range notes {
		plan = cmp.Or(plan, n.plan())
	}
	text := plan + outcomeMark
	if plan != "" {
		text += "\n---\n\n"
	}
	// Unlike a plan, the outcome may use the reserve.
	available := limit + reserve - len(noteFor(outcome, text).Body)
	return noteFor(outcome, text+Escape(outcome.Body(max(available, headline))))
}

func (n note) withoutOutcome() note {
	n.Body, _, _ = strings.Cut(normal(n.Body), outcomeMark)
	return n
}

// plan returns the text between the marker and the outcome, including the record.
func (n note) plan() string {
	_, text, _ := strings.Cut(n.withoutOutcome().Body, markSuffix)
	return strings.TrimRight(text, "\n")
}
