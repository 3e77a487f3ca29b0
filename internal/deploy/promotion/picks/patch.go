package picks

import (
	"encoding/json"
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
	ambiguous := old.ambiguousBlocks(ours)
	for _, h := range hunks(old, next) {
		if old.isInAny(h.old, ambiguous) || next.isInAny(h.next, ambiguous) {
			return "", false
		}
		kept := h.old.positions(inOursOfOld)
		hasAdded := len(h.next.positions(inOursOfNext)) == h.next.size()
		keepsRemovedName := h.next.size() == 0 && ours.setsAny(old, h.old)
		if hasAdded && len(kept) == 0 && !keepsRemovedName {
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
	if !staysInItsBlocks || addsOtherSetting(ours, result, old, next) {
		return "", false
	}
	if isJSON(current) {
		patched = withCommas(result.lines)
		return patched, isJSON(patched)
	}
	return strings.Join(result.lines, "\n") + "\n", true
}

// addsOtherSetting reports whether the result of a patch repeats a setting, or has gained one that the edit from old to next has only moved.
func addsOtherSetting(ours, result, old, next text) bool {
	added, surplus := difference(old.allNames(), next.allNames()), difference(next.allNames(), result.allNames())
	for name, gained := range difference(ours.allNames(), result.allNames()) {
		if gained > 0 && (gained > added[name] || surplus[name] > 0) {
			return true
		}
	}
	return false
}

// A text has the lines of a file, with their identities.
type text struct{ lines, keys []string }

func newText(content string) text {
	lines := splitLines(content)
	if isJSON(content) {
		lines = withoutCommas(lines)
	}
	return text{lines, identities(lines)}
}

// plus returns the text with some lines of another one at its end.
func (t text) plus(other text, s span) text {
	return text{slices.Concat(t.lines, other.lines[s.start:s.end]), slices.Concat(t.keys, other.keys[s.start:s.end])}
}

// names returns the identities of the settings in some lines, without their values.
func (t text) names(s span) (names []string) {
	for _, key := range settingsOf(t.keys[s.start:s.end]) {
		names = append(names, withoutValue(key))
	}
	return names
}

func (t text) allNames() []string { return t.names(span{0, len(t.keys)}) }

// setsAny reports whether the text has a setting with the name and the place of one in some lines of another text.
func (t text) setsAny(other text, s span) bool {
	ours := t.allNames()
	return slices.ContainsFunc(other.names(s), func(name string) bool { return slices.Contains(ours, name) })
}

// ambiguousBlocks returns the identities that several lines have, and that another text has more or less often. Such lines open the items of a
// list, and nothing tells which of those the other text has.
func (t text) ambiguousBlocks(other text) (keys []string) {
	counts := difference(nil, settingsOf(t.keys))
	for key := range difference(t.keys, other.keys) {
		if counts[key] > 1 {
			keys = append(keys, key)
		}
	}
	return keys
}

// isInAny reports whether one of some blocks encloses one of some lines.
func (t text) isInAny(s span, blocks []string) bool {
	return slices.ContainsFunc(t.keys[s.start:s.end], func(key string) bool {
		return slices.ContainsFunc(blocks, func(block string) bool { return strings.HasPrefix(key, block+blockSeparator) })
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

// In JSON, a new last field also changes the line before it. So lines are compared and patched without their commas.

func isJSON(content string) bool { return json.Valid([]byte(content)) }

// cutSpace splits a line before the white space at its end.
func cutSpace(line string) (content, space string) {
	content = strings.TrimRight(line, " \t\r")
	return content, line[len(content):]
}

func withoutCommas(lines []string) (bare []string) {
	for _, line := range lines {
		content, space := cutSpace(line)
		bare = append(bare, strings.TrimSuffix(content, ",")+space)
	}
	return bare
}

// withCommas joins the lines that withoutCommas has returned. It adds a comma to each line that ends a value which another follows.
func withCommas(lines []string) string {
	var joined strings.Builder
	for i, line := range lines {
		content, space := cutSpace(line)
		if content != "" && !strings.ContainsAny(content[len(content)-1:], "{[:") && startsValue(lines[i+1:]) {
			content += ","
		}
		joined.WriteString(content + space + "\n")
	}
	return joined.String()
}

// startsValue reports whether some lines of JSON start with a field or a value.
func startsValue(lines []string) bool {
	for _, line := range lines {
		if content := strings.TrimSpace(line); content != "" {
			return !strings.ContainsAny(content[:1], "}],:")
		}
	}
	return false
}
