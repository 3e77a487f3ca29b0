package helm

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A redactor removes a release's secrets from its own plan and errors. They stay out of the run's Masker, because charts also put
// host names and whole configuration files into Secrets. It is safe for concurrent use.
type redactor struct {
	mu sync.Mutex
	// values are redacted from errors. forms are the spellings of those that plans redact too.
	values, forms []string
}

// minGenerated is the length of the shortest passwords that common charts generate. Shorter values are mostly user names.
const minGenerated = 10

// add registers secrets. Plans show those that are shorter than minLength.
func (r *redactor) add(minLength int, values ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.values = append(r.values, values...)
	for _, value := range values {
		if len(value) >= minLength {
			r.forms = append(r.forms, driver.SecretForms(value)...)
		}
	}
}

// addDerived registers the values of the fields that depend on secrets. Plans hide those by their place, but the server quotes them.
func (r *redactor) addDerived(from *rendering) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, b := range slices.Concat(from.objects, from.hooks) {
		if len(b.sensitive) == 0 || b.IsCRD() {
			continue
		}
		eachLeaf("", b.Body().Object, func(pointer string, value any) any {
			if below(pointer, b.sensitive) {
				r.values = append(r.values, fmt.Sprint(value))
			}
			return value
		})
	}
}

// publicKeys name the values that a takeover most often changes, and that are no secrets.
var publicKeys = []string{"tag", "version", "image", "repository"}

// addForeign registers the values of a revision that no Unit deployed. Any of them may be a secret, unless the Unit has it too.
func (r *redactor) addForeign(stored tree, present values) {
	known := strings.Join(stringsBelow(present.tree, []string{""}), "\n")
	eachLeaf("", stored, func(pointer string, value any) any {
		if text, ok := value.(string); ok && !slices.Contains(publicKeys, path.Base(pointer)) {
			parts := []string{text}
			for line := range strings.Lines(text) { // a chart may indent it
				parts = append(parts, strings.TrimSpace(line))
			}
			r.add(0, slices.DeleteFunc(parts, func(part string) bool { return strings.Contains(known, part) })...)
		}
		return value
	})
}

// replacer redacts the strings of a plan.
func (r *redactor) replacer() *strings.Replacer {
	r.mu.Lock()
	defer r.mu.Unlock()
	slices.SortFunc(r.forms, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) }) // the first match wins
	r.forms = slices.Compact(r.forms)
	var pairs []string
	for _, form := range r.forms {
		pairs = append(pairs, form, "***")
	}
	return strings.NewReplacer(pairs...)
}

// redactError redacts the message of an error.
func (r *redactor) redactError(text string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	slices.Sort(r.values)
	r.values = slices.Compact(r.values)
	return driver.NewMasker(r.values...).String(text)
}

// redactDiffering redacts the words of a template's error that change together with the secrets. varied is its error with
// other secrets, or nil.
func redactDiffering(text string, varied error) string {
	if varied == nil {
		return text
	}
	words, others := strings.Split(text, " "), strings.Split(varied.Error(), " ")
	if len(words) != len(others) {
		return text
	}
	for i := range words {
		if words[i] != others[i] {
			words[i] = "***"
		}
	}
	return strings.Join(words, " ")
}
