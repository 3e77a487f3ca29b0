package picks

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/linediff"
)

// patch repeats the edit from before to after on another version of a text. It reports false if the edit replaces a line that this version
// lacks, or adds one to a block that it lacks. Unlike Git, it needs no equal lines around a change, because a new variable is often next to
// the edited one. A change that the version has already is skipped.
func patch(current, before, after string) (patched string, applies bool) {
	ours, old, next := newText(current), newText(before), newText(after)
	inOursOfOld, inOursOfNext := old.positionsIn(ours), next.positionsIn(ours)
	var result text
	copied := 0 // the number of our lines that were copied or removed
	for _, h := range hunks(old, next) {
		kept := h.old.positions(inOursOfOld)
		hasAdded := len(h.next.positions(inOursOfNext)) == h.next.size()
		if hasAdded && len(kept) == 0 && (h.next.size() > 0 || !ours.setsAny(old, h.old)) {
			continue
		}
		at := insertionPoint(inOursOfOld, h.old.start)
		if len(kept) > 0 {
			at = kept[0]
		}
		isOneRun := len(kept) == 0 || kept[len(kept)-1] == at+len(kept)-1
		if len(kept) < h.old.size() || !isOneRun || at < copied {
			return "", false
		}
		result = result.plus(ours, span{copied, at}).plus(next, h.next)
		copied = at + len(kept)
	}
	result = result.plus(ours, span{copied, len(ours.lines)})
	staysInItsBlocks := slices.Equal(result.keys, identities(result.lines))
	return strings.Join(result.lines, "\n") + "\n", staysInItsBlocks
}

// A text has the lines of a file, with their identities.
type text struct{ lines, keys []string }

func newText(content string) text {
	lines := splitLines(content)
	return text{lines, identities(lines)}
}

// plus returns the text with some lines of another one at its end.
func (t text) plus(other text, s span) text {
	return text{slices.Concat(t.lines, other.lines[s.start:s.end]), slices.Concat(t.keys, other.keys[s.start:s.end])}
}

// setsAny reports whether the text has a setting with the name and the place of one in some lines of another text.
func (t text) setsAny(other text, s span) bool {
	withoutValue := func(key string) string {
		line := strings.LastIndex(key, blockSeparator) + 1
		if name := settingName.FindString(key[line:]); name != "" {
			return key[:line] + name
		}
		return ""
	}
	return slices.ContainsFunc(other.keys[s.start:s.end], func(theirs string) bool {
		name := withoutValue(theirs)
		return name != "" && slices.ContainsFunc(t.keys, func(ours string) bool { return withoutValue(ours) == name })
	})
}

// positionsIn maps the index of each line that another text has too to its index there.
func (t text) positionsIn(other text) map[int]int {
	encode := func(t text) []byte { return []byte(strings.Join(append(slices.Clip(t.keys), ""), "\n")) }
	positions := map[int]int{}
	for line, origin := range linediff.Origins(encode(other), encode(t)) {
		positions[line-1] = origin - 1
	}
	return positions
}

// A span is a half-open range of lines.
type span struct{ start, end int }

func (s span) size() int { return s.end - s.start }

// positions returns the indexes that the lines have in another text, without those that it lacks.
func (s span) positions(inOther map[int]int) (indexes []int) {
	for i := s.start; i < s.end; i++ {
		if at, found := inOther[i]; found {
			indexes = append(indexes, at)
		}
	}
	return indexes
}

// A hunk replaces some lines of one text with some of the next. Either span may be empty.
type hunk struct{ old, next span }

func hunks(old, next text) (all []hunk) {
	origins := next.positionsIn(old)
	origins[len(next.lines)] = len(old.lines) // the ends match
	var h hunk
	for i := range len(next.lines) + 1 {
		origin, found := origins[i]
		if !found {
			continue
		}
		if h.old.end, h.next.end = origin, i; h.old.size()+h.next.size() > 0 {
			all = append(all, h)
		}
		h.old.start, h.next.start = origin+1, i+1
	}
	return all
}

// insertionPoint returns the index in another text that follows the last of its lines which precedes a line of this one.
func insertionPoint(inOther map[int]int, line int) int {
	if preceding := (span{0, line}).positions(inOther); len(preceding) > 0 {
		return preceding[len(preceding)-1] + 1
	}
	return 0
}
