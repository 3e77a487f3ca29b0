package markdown

import (
	"regexp"
	"strings"
)

// legend matches Terraform's explanation of its symbols, which would be coloured like changes.
var legend = regexp.MustCompile(`(?m)^(Terraform|OpenTofu) used the selected providers to generate the following execution\n(.+\n)+\n*`)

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

// resourceHead is the line above a resource in a tool's plan, lossHead that of one that is destroyed or replaced.
var (
	resourceHead = regexp.MustCompile(`^  # \S.* (will be|must be) `)
	lossHead     = regexp.MustCompile(` (will be destroyed|(will|must) be replaced)`)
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
		case lossHead.MatchString(line):
			to = &lost
		default:
			to = &others
		}
		to.WriteString(line)
	}
	return intro.String() + lost.String() + others.String() + totals.String()
}
