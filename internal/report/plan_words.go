package report

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// errorLine is the line of an error that says most: the tool's first error, not that the tool failed.
func errorLine(text string) string {
	for line := range strings.Lines(text) {
		if message, ok := wording.ToolError(line); ok {
			return message
		}
	}
	return firstLine(text)
}

// digestLine is a changed line of a document whose value is a digest or a commit.
var digestLine = regexp.MustCompile(`^[+-]\s*(- )?[\w./-]+:\s*["']?(sha256:)?([0-9a-f]{32,64})["']?\s*$`)

// sameButDigests tells whether a diff of a document changes nothing that a person could judge.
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

// resourceActions are what plans do with resources, what loses something first.
var resourceActions = []string{"destroy", "replace", "forget", "create", "update", "import", "move"}

// changedResources lists the resources that a Unit's plan changes, by what happens to them: a line for each that is lost, and one for
// all others of an action. It says how many it leaves out.
func changedResources(u UnitResult, limit int) string {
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

// nextSteps say what comes of the plan, and what a person can do about what does not work.
func nextSteps(run Run) section {
	s := section{name: "next step", open: "\n**Next**\n\n"}
	add := func(text string) { s.parts = append(s.parts, part{"- " + text + "\n", rankAttention}) }
	c := CountPlan(run)
	if c.Failed > 0 || run.Result == RunFailed {
		add("Correct what failed and push: that plans again. Nothing should be merged before, as a converge would fail likewise.")
	}
	if c.Unplanned > 0 {
		add("What is not planned yet may change nothing or destroy everything; its plan is made after the merge, when what it waits for has run.")
	}
	if c.Approximate != (Losses{}) || c.ApproximateChange+c.May > 0 {
		add("Approximate plans hold the last known values; after the merge the real ones count, and may change or replace more than is shown here.")
	}
	if c.Teardown > 0 {
		add("Units that are marked for deletion are destroyed by the next converge, whether this is merged or not.")
	}
	if run := c.Change - c.Teardown + c.May + c.Run + c.Unplanned; run > 0 && c.Failed == 0 {
		verb := " run"
		if run == 1 {
			verb = " runs"
		}
		add("When this is merged, " + units(run) + verb + ".")
	}
	return s
}

// why is a Unit's reason in a table: short, the details have the rest.
func why(u UnitResult) string {
	text := cmp.Or(u.Reason, errorLine(u.Err))
	if u.Outcome == Failed {
		text = errorLine(cmp.Or(u.Err, u.Reason))
	}
	text = strings.Join(strings.Fields(firstLine(text)), " ")
	if runes := []rune(text); len(runes) > 100 {
		text = string(runes[:99]) + "…"
	}
	return inline(text)
}
