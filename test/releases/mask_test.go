package releases

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// origins holds the inputs of the hashes in a recording, by the hash's hexadecimal digits.
//
// Two runs of one release differ in their times, and therefore in their commit IDs and in every hash that covers one. mask replaces
// such a hash by a hash of its masked inputs. So a reference to another commit is still a difference, and so is a hash that
// cannot be computed from the recording.
type origins map[string]*origin

type origin struct {
	text      string
	unordered []string // inputs whose order depends on hashes
	masked    string   // the replacement, once it was needed
}

// shortestHash is the number of digits in an abbreviated commit ID and in the ID of a candidate.
const shortestHash = 12

// unrepeatable lists the values that a run takes from the clock, the random generator or its process. A text has no match unless
// it contains the hint, which is faster to find.
var unrepeatable = []struct {
	hint    string
	pattern *regexp.Regexp
}{
	{"Z", regexp.MustCompile(`20\d\d-\d\d-\d\dT\d\d:\d\d:\d\dZ`)},
	{"nonce", regexp.MustCompile(`"nonce": "[A-Z2-7]{26}"`)},
	{"lease-", regexp.MustCompile(`lease-[0-9a-f]{64}`)},
	{"owner", regexp.MustCompile(`"owner": "local-1-[\w.-]+-\d+"`)},
}

func maskUnrepeatable(text string) string {
	for _, value := range unrepeatable {
		if strings.Contains(text, value.hint) {
			text = value.pattern.ReplaceAllLiteralString(text, "<"+value.hint+">")
		}
	}
	return text
}

// add records the inputs of a hash, which may have a prefix such as "sha256:" or "d1-".
func (o origins) add(hash, text string, unordered ...string) {
	digits := hash[strings.LastIndexAny(hash, ":-")+1:]
	if o[digits] == nil {
		o[digits] = &origin{text: text, unordered: unordered}
	}
}

// mask returns a text without its unrepeatable values, and with a replacement for each hash whose inputs are known.
func (o origins) mask(text string) string {
	text = maskUnrepeatable(text)
	var masked strings.Builder
	for text != "" {
		before, hash, after := cutHash(text)
		masked.WriteString(before)
		masked.WriteString(o.replacement(hash))
		text = after
	}
	return masked.String()
}

func (o origins) replacement(hash string) string {
	inputs := o[hash]
	if inputs == nil {
		return hash
	}
	if inputs.masked == "" {
		inputs.masked = "<" + document.SHA256Hex([]byte(o.mask(inputs.text)+"\x00"+o.maskSet(inputs.unordered))) + ">"
	}
	return inputs.masked
}

// maskSet masks some texts, and joins the distinct ones in an order that does not depend on their hashes.
func (o origins) maskSet(texts []string) string {
	masked := make([]string, len(texts))
	for i, text := range texts {
		masked[i] = o.mask(text)
	}
	slices.Sort(masked)
	return strings.Join(slices.Compact(masked), "\n")
}

// cutHash splits a text at its first long run of hexadecimal digits. It is much faster than a regular expression.
func cutHash(text string) (before, hash, after string) {
	start := 0
	for i := 0; i <= len(text); i++ {
		if i < len(text) && isHexDigit(text[i]) {
			continue
		}
		if i-start >= shortestHash {
			return text[:start], text[start:i], text[i:]
		}
		start = i + 1
	}
	return text, "", ""
}

func isHexDigit(c byte) bool { return '0' <= c && c <= '9' || 'a' <= c && c <= 'f' }
