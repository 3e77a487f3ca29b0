package diff

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// For a review, a string with an unknown part is unknown as a whole. A multi-line string is often a configuration file, so a plan still
// prints the rest of it. The methods here set Shown, and must follow all other edits of a change.

// ShowAroundPlaceholders shows the multi-line texts that MarkUnknown has replaced, except for their placeholders. rendered is the
// earlier value of After.
func (c *Change) ShowAroundPlaceholders(rendered *unstructured.Unstructured, placeholders []string) {
	var pairs []string
	longestFirst := func(a, b string) int { return len(b) - len(a) }
	for _, p := range slices.SortedFunc(slices.Values(placeholders), longestFirst) {
		if len(p) >= minEmbedded {
			pairs = append(pairs, p, unknownText)
		}
	}
	c.showKnown(rendered, func(_, text string) string { return strings.NewReplacer(pairs...).Replace(text) })
}

// ShowCommonText shows the multi-line texts that SetUnknown has replaced, except for the words in which two renderings of the object
// differ. Both renderings must be free of secrets.
func (c *Change) ShowCommonText(rendered, other *unstructured.Unstructured) {
	c.showKnown(rendered, func(pointer, text string) string {
		varied, _ := manifest.ValueAt(other.Object, pointer).(string)
		return commonText(text, varied)
	})
}

// showKnown shows the result of mark for each unknown multi-line text. A text in which mark finds no unknown part stays hidden.
func (c *Change) showKnown(rendered *unstructured.Unstructured, mark func(pointer, text string) string) {
	if len(c.unknown) == 0 {
		return
	}
	c.Shown = &Change{Before: c.Before, After: rewrite(c.After, func(pointer string, value any) (any, bool) {
		if value != unknownText {
			return value, false
		}
		text, _ := manifest.ValueAt(rendered.Object, pointer).(string)
		if !isMultiline(text) {
			return value, false
		}
		marked := mark(pointer, text)
		return marked, marked != text
	})}
}

// ShowExpected shows the unknown strings for which expected returns a value instead of "".
func (c *Change) ShowExpected(expected func(pointer string) string) {
	if len(c.unknown) == 0 {
		return
	}
	shown := c.shown()
	c.Shown = &Change{Before: shown.Before, After: rewrite(shown.After, func(pointer string, value any) (any, bool) {
		if value != unknownText {
			return value, false
		}
		text := expected(pointer)
		return text, text != ""
	})}
}

// ImageAt returns the image in a field of an object, or "" if the field is not that of an image.
func ImageAt(o *unstructured.Unstructured, pointer string) string {
	if o == nil || !strings.HasSuffix(pointer, "/image") {
		return ""
	}
	image, _ := manifest.ValueAt(o.Object, pointer).(string)
	return image
}

var (
	wordOrCharacter = regexp.MustCompile(`(?s)[\pL\pN]+|.`)
	// unknownWords matches the parts of one unknown value, such as a host name or a URL.
	unknownWords = regexp.MustCompile(`\(known after apply\)([[:punct:]]*\(known after apply\))+`)
)

// commonText returns a text with "(known after apply)" wherever it differs from another.
func commonText(text, other string) string {
	words := wordOrCharacter.FindAllString(text, -1)
	var b strings.Builder
	at := 0
	for _, e := range editsBetween(words, wordOrCharacter.FindAllString(other, -1)) {
		b.WriteString(strings.Join(words[at:e.old.start], "") + unknownText)
		at = e.old.end
	}
	b.WriteString(strings.Join(words[at:], ""))
	return unknownWords.ReplaceAllString(b.String(), unknownText)
}
