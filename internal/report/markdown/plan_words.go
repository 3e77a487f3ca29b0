package markdown

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// errorLine returns the tool's first error message, or else the first line.
func errorLine(text string) string {
	for line := range strings.Lines(text) {
		if message, ok := wording.ToolError(line); ok {
			return message
		}
	}
	return firstLine(text)
}

// exitStatus ends the first line of a failed command's error. The last lines of its output follow.
var exitStatus = regexp.MustCompile(`exit status \d+:?$`)

// failureMessage returns the cause of a failure in one line, with the command's message in place of its exit status.
func failureMessage(u report.UnitResult) string {
	line := errorLine(cmp.Or(u.Err, u.Reason))
	_, output, _ := strings.Cut(strings.TrimSpace(u.Err), "\n")
	message := output[strings.LastIndexByte(output, '\n')+1:]
	if u.Blocked { // checks print their findings first, and totals last
		message = cmp.Or(u.CheckOutput, message)
	}
	if words := strings.Fields(message); len(words) > 0 {
		return exitStatus.ReplaceAllLiteralString(line, strings.Join(words, " "))
	}
	return line
}

// digestLine is a changed line of a document whose value is a digest, a commit or the ID of a future Receipt.
var digestLine = regexp.MustCompile(`^[+-]\s*(- )?[\w./-]+:\s*["']?(sha256:)?([0-9a-f]{32,64}|\(known after apply\))["']?\s*$`)

// sameButDigests reports whether a diff changes only digests and revisions.
func sameButDigests(diff string) bool {
	changed := false
	for line := range strings.Lines(diff) {
		switch {
		case strings.HasPrefix(line, "---"), strings.HasPrefix(line, "+++"), !strings.HasPrefix(line, "+") && !strings.HasPrefix(line, "-"):
		case !digestLine.MatchString(strings.TrimRight(line, "\r\n")):
			return false
		default:
			changed = true
		}
	}
	return changed
}

// resourceActions lists the actions, destructive ones first.
var resourceActions = []string{"destroy", "replace", "forget", "create", "update", "import", "move"}

// changedResources lists a plan's resources by action, in about limit bytes. Each destructive change gets its own line.
func changedResources(u report.UnitResult, limit int) string {
	counts := map[string]int{
		"destroy": u.Changes.Destroy, "replace": u.Changes.Replace, "forget": u.Changes.Forget, "create": u.Changes.Create,
		"update": u.Changes.Update, "import": u.Changes.Import, "move": u.Changes.Move,
	}
	var b strings.Builder
	for _, action := range resourceActions {
		var shown []string
		used := b.Len()
		for _, r := range u.Changes.Resources {
			address := codeSpan(shorten(r.Address, 300))
			if r.Action != action || address == "" {
				continue
			}
			if used += len(address) + 16; used > limit {
				break
			}
			shown = append(shown, address)
		}
		rest := max(0, counts[action]-len(shown))
		switch lost := slices.Contains(resourceActions[:3], action); {
		case counts[action] == 0 && len(shown) == 0:
		case lost:
			for _, address := range shown {
				b.WriteString("- ❗ " + action + " " + address + "\n")
			}
			if rest > 0 {
				fmt.Fprintf(&b, "- ❗ %d more to %s\n", rest, action)
			}
		case len(shown) > 0:
			b.WriteString("- " + action + " " + strings.Join(shown, ", "))
			if rest > 0 {
				fmt.Fprintf(&b, " and %d more", rest)
			}
			b.WriteString("\n")
		}
	}
	if b.Len() > 0 {
		b.WriteString("\n")
	}
	return b.String()
}

// nextSteps lists the actions that the reader should take.
func (p planPage) nextSteps() section {
	run := p.run
	s := section{name: "next step", open: "\n#### Next steps\n\n"}
	add := func(text string) { s.parts = append(s.parts, part{"- " + text + "\n", rankAttention}) }
	c := report.CountPlan(run)
	fix, teardown := "Fix the errors and push again before you merge.", " Existing marks take effect even without this merge."
	if p.withoutMerge {
		fix, teardown = "Fix the errors and plan again.", ""
	}
	if c.Failed > 0 || run.Result == report.RunFailed {
		add(fix)
	}
	if c.Unplanned > 0 {
		add("Review the units that are not planned with care: their changes are unknown and may be destructive.")
	}
	if slices.ContainsFunc(run.Units, usesLastValues) {
		add("Approximate plans use the last known values. The new values may change or replace more resources.")
	}
	if c.Teardown > 0 {
		add("The next converge destroys units that are marked for deletion." + teardown)
	}
	blocked := slices.ContainsFunc(run.Problems, func(p report.Problem) bool { return p.Message == report.Unreviewed().Message })
	mergeDeploys := c.Failed == 0 && !blocked && !p.withoutMerge
	if run := c.Change - c.Teardown + c.May + c.Run + c.Unplanned; run > 0 && mergeDeploys {
		add("Merge to deploy " + wording.Count(run, "unit") + ".")
	}
	return s
}

func usesLastValues(u report.UnitResult) bool {
	return u.Approximate() && slices.ContainsFunc(u.Forecast.Awaited, func(a report.Awaited) bool { return !a.Unknown })
}

// why returns a Unit's reason, shortened for a table cell.
func why(u report.UnitResult) string {
	text := cmp.Or(u.Reason, errorLine(u.Err))
	if u.Outcome == report.Failed {
		text = failureMessage(u)
	}
	text = strings.Join(strings.Fields(firstLine(text)), " ")
	if runes := []rune(text); len(runes) > 160 {
		text = string(runes[:159]) + "…"
	}
	return inline(text)
}
