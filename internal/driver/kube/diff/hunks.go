package diff

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/sergi/go-diff/diffmatchpatch"
)

const contextLines = 3

// unified returns the hunks of a diff of two objects, either of which may be nil. A hunk's heading ends with the location of its changes.
func unified(before, after map[string]any) string {
	old, next := fieldLines(before, place{}, "", ""), fieldLines(after, place{}, "", "")
	hunks := hunksOf(old, next)
	var b strings.Builder
	printed := 0 // the end of the previous hunk in old
	for i, h := range hunks {
		// Two close hunks do not repeat the lines between them. The second gets them first, because they lead to its place.
		limit := len(old)
		if i+1 < len(hunks) {
			limit = hunks[i+1].first().old.start - contextLines
		}
		leading := min(contextLines, h.first().old.start-printed)
		trailing := max(0, min(contextLines, limit-h.last().old.end))
		b.WriteString(h.text(old, next, leading, trailing))
		printed = h.last().old.end + trailing
	}
	return b.String()
}

// A hunk holds nearby edits with the same path.
type hunk struct {
	path  string
	edits []edit
}

func hunksOf(old, next []line) (hunks []*hunk) {
	var h *hunk
	for _, e := range editsBetween(identities(old), identities(next)) {
		path := commonPath(e.lines(old, next))
		continues := h != nil && h.path == path && e.old.start-h.last().old.end <= 2*contextLines
		if !continues {
			h = &hunk{path: path}
			hunks = append(hunks, h)
		}
		h.edits = append(h.edits, e)
	}
	return hunks
}

func (h *hunk) first() edit { return h.edits[0] }

func (h *hunk) last() edit { return h.edits[len(h.edits)-1] }

// location returns the hunk's path. Within a multi-line text, it adds the number of the first changed line.
func (h *hunk) location(old, next []line) string {
	first := h.first().lines(old, next)[:1]
	isInText := first[0].number > 0 && commonPath(first) == h.path
	if !isInText {
		return h.path
	}
	return fmt.Sprintf("%s, line %d", h.path, first[0].number)
}

// text prints the hunk with the given numbers of context lines.
func (h *hunk) text(old, next []line, leading, trailing int) string {
	from := span{h.first().old.start - leading, h.last().old.end + trailing}
	to := span{h.first().next.start - leading, h.last().next.end + trailing}
	var b strings.Builder
	b.WriteString(strings.TrimSpace(fmt.Sprintf("@@ -%s +%s @@ %s", from, to, h.location(old, next))) + "\n")
	write := func(sign string, lines []line) {
		for _, l := range lines {
			b.WriteString(sign + l.text + "\n")
		}
	}
	at := from.start
	for _, e := range h.edits {
		write(" ", old[at:e.old.start])
		write("-", old[e.old.start:e.old.end])
		write("+", next[e.next.start:e.next.end])
		at = e.old.end
	}
	write(" ", old[at:from.end])
	return b.String()
}

// identities returns the strings by which lines are compared. A line of one container never matches that of another.
func identities(lines []line) (keys []string) {
	for _, l := range lines {
		keys = append(keys, l.parent.identity+"\n"+l.text)
	}
	return keys
}

// commonPath returns the path of the innermost place that has all the lines.
func commonPath(lines []line) string {
	common := lines[0].parent.path
	for _, l := range lines {
		n := 0
		for n < min(len(common), len(l.parent.path)) && common[n] == l.parent.path[n] {
			n++
		}
		common = common[:n]
	}
	return strings.TrimPrefix(strings.Join(common, ""), ".")
}

// An edit replaces a span of the old sequence with a span of the next. One of them may be empty.
type edit struct{ old, next span }

// lines returns the lines that the edit removes, and then those that it adds.
func (e edit) lines(old, next []line) []line {
	return slices.Concat(old[e.old.start:e.old.end], next[e.next.start:e.next.end])
}

type span struct{ start, end int }

// String returns the span as in the heading of a hunk.
func (s span) String() string { return fmt.Sprintf("%d,%d", min(s.start+1, s.end), s.end-s.start) }

// editsBetween returns the smallest edits that turn one sequence into another.
func editsBetween(old, next []string) (edits []edit) {
	differ := diffmatchpatch.New()
	differ.DiffTimeout = 0 // a deadline would make the result depend on the machine
	codes := alphabet{}
	i, j := 0, 0
	for _, part := range differ.DiffMainRunes(codes.encode(old), codes.encode(next), false) {
		e := edit{span{i, i}, span{j, j}}
		length := utf8.RuneCountInString(part.Text)
		if part.Type != diffmatchpatch.DiffInsert {
			i += length
		}
		if part.Type != diffmatchpatch.DiffDelete {
			j += length
		}
		if part.Type == diffmatchpatch.DiffEqual || length == 0 {
			continue
		}
		if last := len(edits) - 1; last >= 0 && edits[last].old.end == e.old.start {
			e, edits = edits[last], edits[:last]
		}
		e.old.end, e.next.end = i, j
		edits = append(edits, e)
	}
	return edits
}

// An alphabet gives each distinct string a character, because the library compares characters.
type alphabet map[string]rune

func (a alphabet) encode(sequence []string) (encoded []rune) {
	const first = 0x10000 // the surrogates below it are not valid in strings
	for _, item := range sequence {
		if a[item] == 0 {
			a[item] = first + rune(len(a))
		}
		encoded = append(encoded, a[item])
	}
	return encoded
}
