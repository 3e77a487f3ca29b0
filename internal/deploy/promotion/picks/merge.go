package picks

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/linediff"
)

// merge repeats the edit from before to after on another version of a text, as diff3 does. Like Git, it reports false if that version has
// changed the same or neighbouring lines in another way.
func merge(current, before, after string) (merged string, applies bool) {
	lines := func(text string) []string { return slices.Collect(strings.Lines(text)) }
	ours, old, next := lines(current), lines(before), lines(after)
	// These map the numbers of old lines, which count from 1.
	inOurs, inNext := linediff.Origins([]byte(current), []byte(before)), linediff.Origins([]byte(after), []byte(before))
	end := len(old) + 1
	inOurs[end], inNext[end] = len(ours)+1, len(next)+1
	var result []string
	common := 0 // the last old line that both versions have kept
	for line := 1; line <= end; line++ {
		if inOurs[line] == 0 || inNext[line] == 0 {
			continue
		}
		was, has, gets := old[common:line-1], ours[inOurs[common]:inOurs[line]-1], next[inNext[common]:inNext[line]-1]
		switch {
		case slices.Equal(was, gets):
			result = append(result, has...)
		case slices.Equal(was, has), slices.Equal(has, gets):
			result = append(result, gets...)
		default:
			return "", false
		}
		result = append(result, old[line-1:min(line, len(old))]...)
		common = line
	}
	return strings.Join(result, ""), true
}

// mergeSettings is merge for a file of settings. If that conflicts, sets a name twice or brings a setting that the edit has only moved, it
// tries patch, which needs no equal lines around a change.
func mergeSettings(current, before, after string) (merged string, applies bool) {
	merged, applies = merge(current, before, after)
	if applies && !addsOtherSetting(withoutBlocks(current), withoutBlocks(merged), withoutBlocks(before), withoutBlocks(after)) {
		return merged, true
	}
	return patch(current, before, after)
}

// listItem matches the first line of a YAML list's item in an identity.
var listItem = regexp.MustCompile(blockSeparator + `\s*- `)

// withoutBlocks returns a text whose identities lack the enclosing lines, because those may have been reformatted. The items of a list
// repeat their names, so each counts as one setting, whose name is its whole first line.
func withoutBlocks(content string) text {
	t := newText(content)
	for i, key := range t.keys {
		last := max(0, strings.LastIndex(key, blockSeparator))
		switch blocks, line := key[:last], key[last:]; {
		case listItem.MatchString(blocks):
			t.keys[i] = ""
		case listItem.MatchString(line):
			t.keys[i] = blockSeparator + "item " + line[len(blockSeparator):]
		default:
			t.keys[i] = line
		}
	}
	return t
}
