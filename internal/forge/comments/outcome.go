package comments

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// outcomeMark ends the plan and its record in a comment that has an outcome. In the comments of earlier releases, the outcome is
// below it.
const outcomeMark = "\n\n" + markPrefix + "outcome" + markSuffix

// foldStart and foldEnd enclose the plan below an outcome. Both are part of the text that the record's checksum covers, because readers
// accept nothing between the record and outcomeMark.
const (
	foldStart = "<details><summary>The plan before the merge</summary>\n\n"
	foldEnd   = "\n\n</details>\n"
)

// PutOutcome puts a text above the environment's plan, replacing any earlier outcome. The first outcome folds the plan, and passes its text
// through withoutAdvice. PutOutcome returns the same results as Put.
func (t *Thread) PutOutcome(ctx context.Context, text Text, withoutAdvice func(plan string) string) (string, error) {
	text.withoutAdvice = withoutAdvice
	return t.put(ctx, text, nil)
}

// recordFirst moves the comment with the newest plan to the front if that plan has a review record, and turns Recreate off. The
// outcome then goes into that comment, because a copy would hide who wrote and edited the record.
func (t *Thread) recordFirst(notes []note, by Run) []note {
	i := slices.IndexFunc(notes, note.hasPlan)
	if i < 0 || notes[0].by.after(by) || !strings.Contains(notes[i].plan(), recordMark) {
		return notes
	}
	t.Recreate = false
	return slices.Concat(notes[i:i+1], notes[:i], notes[i+1:])
}

// A Status summarizes the comment of one environment. It is zero if there is none.
type Status struct {
	Key string
	// Line, Scope and By are those of the newest Text.
	Line       string
	Scope      Scope
	By         Run
	HasOutcome bool
}

// Status finds the comment with a key among all comments of the pull request.
func (t *Thread) Status(ctx context.Context, all []forge.Comment, key string) (Status, error) {
	page, err := t.own(ctx, all)
	return page.status(key), err
}

// ReadStatus is like Status, but reads the comments.
func (t *Thread) ReadStatus(ctx context.Context, key string) (Status, error) {
	page, err := t.read(ctx)
	return page.status(key), err
}

func (p page) status(key string) Status {
	if notes := p.of(key); len(notes) > 0 {
		return notes[0].status()
	}
	return Status{}
}

func (n note) status() Status {
	return Status{Key: n.key, Line: n.line, Scope: n.scope, By: n.by, HasOutcome: n.hasOutcome()}
}

// withOutcome returns a note with the outcome and the newest plan of notes, for the pull request number. Only the outcome is shortened
// to fit.
func withOutcome(notes []note, outcome Text, number, limit int) note {
	const headline = 500 // bytes that the outcome gets even if the plan leaves no room
	// Readers recognize a comment without a plan by the empty text before outcomeMark.
	above, below := outcomeMark, ""
	if i := slices.IndexFunc(notes, note.hasPlan); i >= 0 {
		above, below = "", beforeMark+notes[i].foldedPlan(number, outcome.withoutAdvice)+outcomeMark
	}
	// Unlike a plan, the outcome may use the reserve.
	available := limit + reserve - len(noteFor(outcome, above+below).Body)
	return noteFor(outcome, above+Escape(outcome.Body(max(available, headline)))+below)
}

// foldedPlan returns the note's plan as a collapsed section, followed by its record. The record gets a new checksum only if the old one
// was valid, so that the edit of a plan is still detected.
func (n note) foldedPlan(number int, withoutAdvice func(string) string) string {
	notice, plan, outdated := strings.Cut(n.plan()+"\n", beforeMark)
	if !outdated {
		notice, plan = "", notice
	}
	if strings.HasPrefix(plan, foldStart) { // the text above it is an earlier outcome, or the notice of FoldPlan
		return strings.TrimRight(plan, "\n")
	}
	visible, line, hasRecord := strings.Cut(plan, recordMark)
	text := foldStart + strings.TrimSpace(withoutAdvice(notice)+"\n"+withoutAdvice(visible)) + foldEnd
	if r, valid := parseRecord(number, n.key, visible, line); valid {
		text += r.line(number, n.key, text)
	} else if hasRecord {
		text += recordMark + line
	}
	return strings.TrimRight(text, "\n")
}

func (n note) hasOutcome() bool { return strings.Contains(normal(n.Body), outcomeMark) }

func (n note) hasPlan() bool { return n.plan() != "" }

func (n note) withoutOutcome() note {
	n.Body, _, _ = strings.Cut(normal(n.Body), outcomeMark)
	return n
}

// plan returns the text between the marker and outcomeMark, including the record. It is empty if the comment has only an outcome.
func (n note) plan() string {
	_, text, _ := strings.Cut(n.withoutOutcome().Body, markSuffix)
	return strings.TrimRight(text, "\n")
}
