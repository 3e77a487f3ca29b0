package picks

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file compares the lines of setting files. It knows no format, only what those of var, values and SOPS files have in common.

var (
	// alignment matches the spaces that terraform fmt adds when a neighbouring name gets longer.
	alignment = regexp.MustCompile(`^(\s*[\w"-]+)\s+=\s*`)
	// noSetting matches an empty line, a comment, and the fields that SOPS rewrites with every edit.
	noSetting   = regexp.MustCompile(`^\s*(#|//|$)|^\s*"?(sops_)?(mac"?\s*[:=]\s*"?ENC\[|lastmodified\b)`)
	settingName = regexp.MustCompile(`^[\s-]*"?(?:[\w-]+\.)*([\w-]+)"?\s*[:={]`)
	word        = regexp.MustCompile(`[\w-]+`)
	heredoc     = regexp.MustCompile(`=.*<<-?(\w+)$`)
)

// blockSeparator precedes each line in an identity.
const blockSeparator = "\x00"

func splitLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		lines = append(lines, strings.TrimSuffix(line, "\n"))
	}
	return lines
}

// identities returns a key for each line that includes the lines which enclose it, by indentation or as a heredoc. So equal lines in
// different blocks differ.
func identities(lines []string) (keys []string) {
	type block struct {
		indent int
		key    string
	}
	open := []block{{indent: -1}}
	heredocEnd := ""
	for _, line := range lines {
		line = strings.TrimSuffix(line, "\r")
		if heredocEnd != "" {
			keys = append(keys, open[len(open)-1].key+blockSeparator+line)
			if strings.TrimSpace(line) == heredocEnd {
				heredocEnd = ""
			}
			continue
		}
		if noSetting.MatchString(line) {
			keys = append(keys, line)
			continue
		}
		content := strings.TrimLeft(line, " \t")
		indent := 2 * (len(line) - len(content))
		if strings.ContainsAny(content[:1], "}])-") { // a closing bracket or a list item belongs to a line with the same indentation
			indent++
		}
		open = slices.DeleteFunc(open, func(b block) bool { return b.indent >= indent })
		key := open[len(open)-1].key + blockSeparator + alignment.ReplaceAllString(line, "$1 = ")
		open, keys = append(open, block{indent, key}), append(keys, key)
		if match := heredoc.FindStringSubmatch(line); match != nil {
			heredocEnd = match[1]
		}
	}
	return keys
}

// settingsOf returns some identities without those of comments and empty lines.
func settingsOf(keys []string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !strings.HasPrefix(key, blockSeparator) })
}

// withoutValue returns the part of an identity that names a setting and its place. That is all of it if the line has no name.
func withoutValue(key string) string {
	line := strings.LastIndex(key, blockSeparator) + 1
	return key[:line] + cmp.Or(settingName.FindString(key[line:]), key[line:])
}

// difference returns how much more often each item is in after than in before. It omits those that are equally frequent.
func difference(before, after []string) map[string]int {
	counts := map[string]int{}
	for _, item := range before {
		counts[item]--
	}
	for _, item := range after {
		counts[item]++
	}
	maps.DeleteFunc(counts, func(_ string, n int) bool { return n == 0 })
	return counts
}

// removed returns the items that after has less often than before, in no particular order.
func removed(before, after []string) (items []string) {
	for item, n := range difference(before, after) {
		if n < 0 {
			items = append(items, item)
		}
	}
	return items
}

// onlyAdds reports whether a text still has every setting of an earlier one.
func onlyAdds(before, after string) bool {
	settings := func(text string) []string { return settingsOf(newText(text).keys) }
	return len(removed(settings(before), settings(after))) == 0
}

// removedNames returns the names of the settings that a text no longer has.
func removedNames(before, after string) []string {
	names := func(text string) (names []string) {
		for line := range strings.Lines(text) {
			if match := settingName.FindStringSubmatch(line); match != nil {
				names = append(names, match[1])
			}
		}
		return names
	}
	return removed(names(before), names(after))
}

// changedWords returns the words of the lines in which two texts differ, sorted.
func changedWords(before, after string) (words []string) {
	for line := range difference(splitLines(before), splitLines(after)) {
		words = append(words, word.FindAllString(line, -1)...)
	}
	slices.Sort(words)
	return slices.Compact(words)
}
