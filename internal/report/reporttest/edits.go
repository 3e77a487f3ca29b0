package reporttest

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// EditedValue generates two states of a JSON object with nested lists, texts of several lines and long values. Its strings imitate the
// syntax of plans. Each line has one unique word that says in which states it is: such as kept1, removed2 or added3.
func EditedValue(seed uint64) (before, after any) {
	e := editor{random: rand.New(rand.NewPCG(seed, 0))} //nolint:gosec // test data must be repeatable
	return e.object(3)
}

type editor struct {
	random *rand.Rand
	words  int
}

func (e *editor) word(stem string) string {
	e.words++
	return fmt.Sprintf("%s%04d", stem, e.words)
}

func (e *editor) line(state string) string {
	prefixes := []string{"", "- ", "  - ", "+ ", "~ ", "! ", "# ", "@@ ", "EOT ", "-/+ ", "--", strings.Repeat("x", 300)}
	suffixes := []string{"", "", "", "<<-EOT"}
	return prefixes[e.random.IntN(len(prefixes))] + e.word(state) + suffixes[e.random.IntN(len(suffixes))]
}

func (e *editor) object(depth int) (before, after any) {
	old, next := map[string]any{}, map[string]any{}
	for range 2 + e.random.IntN(2) {
		key := e.word("key")
		old[key], next[key] = e.value(depth - 1)
	}
	return old, next
}

func (e *editor) value(depth int) (before, after any) {
	switch choice := e.random.IntN(5); {
	case choice == 0:
		return e.line("removed"), e.line("added")
	case choice == 1 || depth == 0:
		old, next := e.lines()
		return asText(old), asText(next)
	case choice == 2:
		return e.object(depth)
	}
	old, next := e.lines()
	oldItem, nextItem := e.value(depth - 1)
	return append(old, oldItem), append(next, nextItem)
}

// lines returns two lists of strings. They start alike, because YAML puts the first item of a nested list on the line of its parent.
func (e *editor) lines() (before, after []any) {
	first, second := e.word("kept"), e.line("kept")
	before, after = []any{first, second}, []any{first, second}
	for range e.random.IntN(8) {
		switch e.random.IntN(4) {
		case 0:
			before = append(before, e.line("removed"))
		case 1:
			after = append(after, e.line("added"))
		default:
			kept := e.line("kept")
			before, after = append(before, kept), append(after, kept)
		}
	}
	return before, after
}

func asText(lines []any) string {
	var b strings.Builder
	for _, line := range lines {
		fmt.Fprintln(&b, line)
	}
	return b.String()
}

// MarkedLines returns the lines of a page that a forge colours as added, removed or changed.
func MarkedLines(page string) (marked []string) {
	inDiff := false
	for line := range strings.SplitSeq(page, "\n") {
		if strings.HasPrefix(line, "```") {
			inDiff = line == "```diff"
		} else if inDiff && strings.IndexAny(line, "+-!") == 0 {
			marked = append(marked, line)
		}
	}
	return marked
}
