package markdown

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
)

// legend matches Terraform's explanation of its symbols, which would be coloured like changes.
var legend = lazyregexp.New(`(?m)^(Terraform|OpenTofu) used the selected providers to generate the following execution\n(.+\n)+\n*`)

// signOf splits a line of a plan into indentation, change symbol and text.
func signOf(line string) (indent, sign, rest string) {
	rest = strings.TrimLeft(line, " \t")
	indent = line[:len(line)-len(rest)]
	for _, sign := range [...]string{"-/+", "+/-", "<=", "-", "+", "~"} {
		if after, ok := strings.CutPrefix(rest, sign); ok && indent != "" && strings.IndexAny(after, " \t\r\n") == 0 {
			return indent, sign, after
		}
	}
	return "", "", line
}

// asDiff moves change symbols to the first column for diff highlighting, replaces "~" with "!" and drops the legend.
func asDiff(plan string) string {
	if strings.Contains(plan, " used the selected providers") {
		plan = legend.ReplaceAllString(plan, "")
	}
	var b strings.Builder
	for line := range strings.Lines(plan) {
		indent, sign, rest := signOf(line)
		if sign == "~" {
			sign = "!"
		}
		b.WriteString(sign + indent + rest)
	}
	return b.String()
}

func planDiff(plan string) string { return strings.Trim(asDiff(plan), "\r\n") }

// resourceHead matches the heading of a resource in a plan. lossHead matches it if the resource is destroyed or replaced.
var (
	resourceHead = lazyregexp.New(`^  # \S.* (will be|must be) `)
	lossHead     = lazyregexp.New(` (will be destroyed|(will|must) be replaced)`)
)

// lossesFirst moves destroyed and replaced resources before the others. It never drops a line, whatever the plan's format.
func lossesFirst(plan string) string {
	var intro, lost, others, totals strings.Builder
	to := &intro
	for line := range strings.Lines(strings.TrimSuffix(plan, "\n") + "\n") {
		switch {
		case strings.HasPrefix(line, "Plan: "):
			to = &totals
		case !strings.HasPrefix(line, "  # ") || !resourceHead.MatchString(line):
			// Not a heading: the line stays with the previous one.
		case lossHead.MatchString(line):
			to = &lost
		default:
			to = &others
		}
		to.WriteString(line)
	}
	return intro.String() + lost.String() + others.String() + totals.String()
}

// digestLine matches a changed line of a diff whose value is a digest, a commit or the ID of a future Receipt.
var digestLine = lazyregexp.New(`^[+-]\s*(- )?[\w./-]+:\s*["']?(sha256:)?([0-9a-f]{32,64}|\(known after apply\))["']?\s*$`)

// changesOnlyDigests reports whether a diff changes only digests and revisions.
func changesOnlyDigests(diff string) bool {
	changed := false
	for line := range strings.Lines(diff) {
		fileHeader := strings.HasPrefix(line, "---") || strings.HasPrefix(line, "+++")
		addedOrRemoved := strings.HasPrefix(line, "+") || strings.HasPrefix(line, "-")
		if fileHeader || !addedOrRemoved {
			continue
		}
		if !digestLine.MatchString(strings.TrimRight(line, "\r\n")) {
			return false
		}
		changed = true
	}
	return changed
}
