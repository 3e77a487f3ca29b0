package architecture

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"
)

// proseLimit is the number of words that the manual's prose must stay below.
const proseLimit = 48_000

var (
	htmlComment = regexp.MustCompile(`(?s)<!--.*?-->`)
	// uncounted are the directories of the pages for contributors, and of the generated pages.
	uncounted = []string{"docs/internals", "docs/spec", "docs/reference/cli", "docs/reference/fields"}
)

// TestManualIsShort limits the prose of the manual. Examples and their output are free, so that no page loses them to the limit.
func TestManualIsShort(t *testing.T) {
	t.Parallel()
	total := 0
	for name, page := range filesWith(t, ".md") {
		inManual := path.Dir(name) == "." || strings.HasPrefix(name, "docs/")
		if inManual && !slices.Contains(uncounted, path.Dir(name)) {
			total += proseWords(page)
		}
	}
	t.Logf("the manual has %d words of prose", total)
	if total == 0 || total >= proseLimit {
		t.Errorf("want fewer than %d words of prose, got %d; cut what stands twice, and keep examples, messages and warnings", proseLimit, total)
	}
}

func TestProseWords(t *testing.T) {
	t.Parallel()
	page := "# One\n\nTwo `three`. <!-- held by\na_test -->\n\n```sh\necho code\n```\n\n| [Four](a.md) | five |\n| --- | --- |\n\n" +
		"<!-- Generated from the options. -->\n\nGenerated text\n"
	if want, got := 5, proseWords(page); want != got {
		t.Errorf("want %d words, got %d", want, got)
	}
}

// proseWords counts the words of a page, without its code blocks, comments, punctuation and generated part.
func proseWords(page string) int {
	written, _, _ := strings.Cut(page, "<!-- Generated from")
	prose := htmlComment.ReplaceAllString(codeBlock.ReplaceAllString(written, ""), "")
	words := 0
	for field := range strings.FieldsSeq(prose) {
		if strings.ContainsFunc(field, unicode.IsLetter) || strings.ContainsFunc(field, unicode.IsDigit) {
			words++
		}
	}
	return words
}
