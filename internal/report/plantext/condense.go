package plantext

import (
	"fmt"
	"slices"
	"strings"
)

// Condense keeps this much at both ends of unchanged text.
const (
	contextLines = 3
	contextBytes = 80
)

// Condense returns the lines of a resource without the unchanged text that is far from a change. Every difference stays. Terraform
// prints a whole heredoc for one changed line, and a line can be a whole JSON document.
func Condense(lines []Line) []Line {
	runs := runsOf(slices.Clone(lines))
	for i, run := range runs {
		switch mark := run[0].Mark; {
		case mark == Context:
			runs[i] = condenseContext(run)
		case mark == Changed:
			for j, line := range run {
				run[j].Text = condenseChanged(line.Text)
			}
		case mark == Added && i > 0 && runs[i-1][0].Mark == Removed:
			condenseReplaced(runs[i-1], run)
		}
	}
	return slices.Concat(runs...)
}

// runsOf splits lines wherever the mark changes.
func runsOf(lines []Line) (runs [][]Line) {
	start := 0
	for i, line := range lines {
		if i+1 == len(lines) || lines[i+1].Mark != line.Mark {
			runs = append(runs, lines[start:i+1])
			start = i + 1
		}
	}
	return runs
}

func condenseContext(run []Line) []Line {
	if omitted := len(run) - 2*contextLines; omitted > 1 {
		note := Line{Text: fmt.Sprintf("… %d unchanged lines …", omitted)}
		run = slices.Concat(run[:contextLines], []Line{note}, run[contextLines+omitted:])
	}
	for i, line := range run {
		run[i].Text = withoutMiddle(line.Text)
	}
	return run
}

// condenseChanged shortens Terraform's line `~ name = "old" -> "new"`.
func condenseChanged(line string) string {
	const arrow = `" -> "`
	left, after, found := strings.Cut(line, arrow)
	name, before, isAttribute := strings.Cut(left, ` = "`)
	end := strings.LastIndexByte(after, '"')
	if !found || !isAttribute || end < 0 {
		return line
	}
	old, next := withoutCommonText(before, after[:end])
	return name + ` = "` + old + arrow + next + after[end:]
}

// condenseReplaced shortens each removed line and the added line that takes its place.
func condenseReplaced(removed, added []Line) {
	for i := range min(len(removed), len(added)) {
		before, after := removed[i].Text, added[i].Text
		if indentOf(before) != indentOf(after) {
			continue
		}
		start := indentOf(before) + 1 // after the symbol
		old, next := withoutCommonText(before[start:], after[start:])
		removed[i].Text, added[i].Text = before[:start]+old, after[:start]+next
	}
}

// withoutCommonText shortens the common prefix and the common suffix of two texts.
func withoutCommonText(a, b string) (string, string) {
	x, y := []rune(a), []rune(b)
	shorter := min(len(x), len(y))
	head, tail := 0, 0
	for head < shorter && x[head] == y[head] {
		head++
	}
	for head+tail < shorter && x[len(x)-1-tail] == y[len(y)-1-tail] {
		tail++
	}
	prefix, suffix := withoutMiddle(string(x[:head])), withoutMiddle(string(x[len(x)-tail:]))
	return prefix + string(x[head:len(x)-tail]) + suffix, prefix + string(y[head:len(y)-tail]) + suffix
}

func withoutMiddle(text string) string {
	if len(text) <= 3*contextBytes {
		return text
	}
	return strings.ToValidUTF8(text[:contextBytes]+" … "+text[len(text)-contextBytes:], "")
}
