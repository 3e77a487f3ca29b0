package generated

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// Equivalent reports whether other could be another rendering of the chart that produced payload. The driver then reuses other,
// which is already under review, instead of proposing new random values. other is untrusted, so it may differ only in the given
// generated fields, and only by values that match their patterns.
func Equivalent(payload []byte, fields []Field, other []byte) bool {
	ours, err := manifest.Read(map[string][]byte{"": payload})
	theirs, otherErr := manifest.Read(map[string][]byte{"": other})
	if err != nil || otherErr != nil {
		return false
	}
	if len(ours) != len(theirs) || !bytes.Equal(Header(fields), Header(ReadHeader(other))) {
		return false
	}
	for i := range ours {
		if !equivalentObject(i, ours[i], theirs[i], fields) {
			return false
		}
	}
	return true
}

// equivalentObject does the work of Equivalent for the objects at one index of the two payloads.
func equivalentObject(index int, ours, theirs manifest.Object, fields []Field) bool {
	if ours.Template != theirs.Template {
		return false
	}
	body := theirs.Body().Object
	isGenerated := func(pointer string) bool {
		return slices.ContainsFunc(fields, func(f Field) bool {
			inField := f.Object == index && strings.HasPrefix(pointer+"/", f.Pointer+"/")
			return inField && matches(f.Pattern, textOf(ours.ID, f.Pointer, manifest.ValueAt(body, f.Pointer)))
		})
	}
	same := true
	manifest.Differences("", []any{ours.Body().Object, body}, func(pointer string, _ []any) {
		same = same && isGenerated(pointer)
	})
	return same
}

func matches(pattern, text string) bool {
	matched, _ := regexp.MatchString(pattern, text) // a pattern that is too large matches nothing
	return matched
}

// The wildcards that a pattern can have in place of generated text, from the strictest to the loosest. A word includes all
// characters of base64, so that a "+" or "/" in a random value does not split it.
const (
	word     = `[A-Za-z0-9+/=]+`
	line     = `.*`
	anything = `(?s:.*)`
)

// tokens splits a text into words and single other characters.
var tokens = regexp.MustCompile(word + `|(?s:.)`)

// pattern returns a regular expression for a generated value. It keeps the text that the two stand-in values share, and replaces
// the rest with the strictest wildcard for which all three values match. For example, "app:aaaa@db" and "app:bbbb@db" give "app:",
// then a word, then "@db".
func pattern(first, second, actual string) string {
	a, b := tokens.FindAllString(first, -1), tokens.FindAllString(second, -1)
	for _, hole := range []string{word, line, anything} {
		if p := `\A` + withHoles(a, b, hole) + `\z`; matches(p, first) && matches(p, second) && matches(p, actual) {
			return p
		}
	}
	if !strings.Contains(first+second+actual, "\n") {
		return `\A` + line + `\z`
	}
	return anything
}

// withHoles returns a regular expression that matches the tokens that two lists share literally, and has the wildcard hole in place
// of the others. Lists of equal length are compared token by token, and each run of differences becomes one hole. Lists of
// different lengths keep only their common beginning and end, with one hole in between.
func withHoles(first, second []string, hole string) string {
	var parts []string
	for len(first) > 0 && len(second) > 0 {
		if first[0] != second[0] && len(first) != len(second) {
			break
		}
		if first[0] == second[0] {
			parts = append(parts, regexp.QuoteMeta(first[0]))
		} else if len(parts) == 0 || parts[len(parts)-1] != hole {
			parts = append(parts, hole)
		}
		first, second = first[1:], second[1:]
	}
	if len(first)+len(second) > 0 { // the lists have different lengths
		shared := 0 // the length of their common end
		for shared < min(len(first), len(second)) && first[len(first)-1-shared] == second[len(second)-1-shared] {
			shared++
		}
		parts = append(parts, hole, regexp.QuoteMeta(strings.Join(first[len(first)-shared:], "")))
	}
	return strings.Join(parts, "")
}
