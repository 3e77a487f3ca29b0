package comments

import (
	"context"
	"net/url"
	"strings"
)

// A pull request is planned again when its title changes or a job is repeated, and that plan may fail or run no driver. It must not void the
// review of the same change. So a text without a record keeps the earlier plan of its head and its base branch, folded below it.

// keptStart begins that folded plan.
const keptStart = "<details><summary>The plan of this commit from an earlier run, which still counts as reviewed</summary>\n\n"

// baseLine returns the hidden line that names the base branch of a plan with a record. It is a part of the plan's text, so the record's
// checksum covers it, and every release keeps it when it moves the plan.
func baseLine(branch string) string {
	return "\n" + markPrefix + "base " + url.QueryEscape(branch) + markSuffix
}

// KeepsRecord reports whether Put would keep an earlier review record for a text without one. It reads only Key, By and Base.
func (t *Thread) KeepsRecord(ctx context.Context, text Text) (bool, error) {
	page, err := t.read(ctx)
	return text.keptFrom(page.of(text.Key), t.Number) != "", err
}

// keptFrom returns the folded plan and the record that the text keeps from the first of the notes, or "".
func (t Text) keptFrom(notes []note, number int) string {
	if t.Record != "" || len(notes) == 0 {
		return ""
	}
	plan, line, _ := strings.Cut(notes[0].withoutOutcome().earlier(), recordMark)
	r, valid := parseRecord(number, t.Key, plan, line)
	sameChange := r.commit == t.By.SHA && strings.Contains(plan, baseLine(t.Base))
	if !valid || !sameChange {
		return ""
	}
	if isFolded := strings.HasPrefix(plan, keptStart) || strings.HasPrefix(plan, foldStart); !isFolded {
		plan = keptStart + strings.TrimSpace(plan) + foldEnd
	}
	return plan + r.line(number, t.Key, plan)
}

// roomAbove returns the part of a comment that has the kept plan, if any, and the limit of the text above it. Like the notice of
// MarkOutdated, that text may use half of the reserve. If that leaves too little room, the earlier plan is dropped.
func roomAbove(kept string, limit int) (below string, available int) {
	available = min(limit, limit+reserve/2-len(kept))
	if kept == "" || available < reserve/4 {
		return "", limit
	}
	return beforeMark + kept, available
}
