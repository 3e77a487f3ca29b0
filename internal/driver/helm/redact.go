package helm

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A redactor removes a release's secrets from the plan and the errors of that release. They are not added to the Masker that
// redacts the whole run, because charts also put host names and configuration files into Secrets, which would then be hidden for
// every Unit. It is safe for concurrent use.
type redactor struct {
	mu sync.Mutex
	// values are the secrets to redact from errors.
	values []string
	// forms are the strings to redact from plans: the secrets that are long enough, plain and in their encodings.
	forms []string
	// data are the values in the Secrets of the manifests. Those that are also among names are public.
	data []string
	// names are the names and namespaces of the release's objects.
	names map[string]bool
}

// minGenerated is the length of the shortest passwords that common charts generate. Shorter values are mostly user names.
const minGenerated = 10

// add registers secrets. All are redacted from errors, but those shorter than minLength stay visible in plans.
func (r *redactor) add(minLength int, values ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.values = append(r.values, values...)
	r.forms = append(r.forms, formsOf(minLength, values)...)
}

func formsOf(minLength int, values []string) (forms []string) {
	for _, value := range values {
		if len(value) >= minLength {
			forms = append(forms, driver.SecretForms(value)...)
		}
	}
	return forms
}

// addManifests registers the values of the Secrets among some objects of a release, and the names of all.
func (r *redactor) addManifests(objects manifest.Objects, namespace string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.data = append(r.data, objects.SecretValues()...)
	slices.Sort(r.data)
	r.data = slices.Compact(r.data)
	if r.names == nil {
		r.names = map[string]bool{}
	}
	for _, name := range append(objects.Names(), namespace) {
		r.names[name] = true
	}
}

// secretData returns the data that is no name. The caller holds the lock.
func (r *redactor) secretData() []string {
	return slices.DeleteFunc(slices.Clone(r.data), func(value string) bool { return r.names[value] })
}

// addDerived registers the values of the fields that depend on secrets. A plan hides such a field by its path, but an error from
// the server may quote its value.
func (r *redactor) addDerived(from *rendering) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, obj := range slices.Concat(from.objects, from.hooks) {
		if len(obj.sensitive) == 0 || obj.IsCRD() {
			continue
		}
		manifest.Rewrite(obj.Body().Object, func(pointer string, value any) (any, bool) {
			_, isMap := value.(tree)
			_, isList := value.([]any)
			if !isMap && !isList && below(pointer, obj.sensitive) {
				r.values = append(r.values, fmt.Sprint(value))
			}
			return value, false
		})
	}
}

// publicKeys are the keys of values that are never secret, and that often change when a Unit takes a release over.
var publicKeys = []string{"tag", "version", "image", "repository"}

// addForeign registers the values of a revision that was deployed with the helm command. Any of its strings may be a secret. Exempt
// are those under publicKeys, and those that the Unit's present values contain too.
func (r *redactor) addForeign(stored tree, present values) {
	known := strings.Join(stringsBelow(present.tree, []string{""}), "\n")
	manifest.EachString(stored, func(pointer, text string) {
		if !slices.Contains(publicKeys, path.Base(pointer)) {
			parts := []string{text}
			for line := range strings.Lines(text) { // a chart may indent a text of several lines, so each line must match by itself
				parts = append(parts, strings.TrimSpace(line))
			}
			r.add(0, slices.DeleteFunc(parts, func(part string) bool { return strings.Contains(known, part) })...)
		}
	})
}

// replacer returns a Replacer that redacts the strings of a plan.
func (r *redactor) replacer() *strings.Replacer {
	r.mu.Lock()
	defer r.mu.Unlock()
	forms := slices.Concat(r.forms, formsOf(minGenerated, r.secretData()))
	// A Replacer uses the first match, so the longest secrets go first.
	slices.SortFunc(forms, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	var pairs []string
	for _, form := range slices.Compact(forms) {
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
	return driver.NewMasker(slices.Concat(r.values, r.secretData())...).String(cluster.WithoutValues(text))
}

// redactDiffering redacts the words of a rendering error that depend on secrets. varied is the error of a rendering with altered
// secrets, or nil. Each word in which the two messages differ is redacted.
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

// redactStoredValues registers the secret values of the stored revisions for redaction, because a plan shows their manifests. These
// are the values that a revision records as secret, and those at the paths of the Unit's present secrets.
//
// A revision that was deployed with the helm command records nothing. Any of its values may be a secret, so the others are
// registered too.
func (s *liveRelease) redactStoredValues(mask *driver.Masker, present values) {
	for _, revision := range s.history.traceable() {
		mask.Add(stringsBelow(revision.Config, slices.Concat(present.secret, secrecyOf(revision).Values))...)
		if revision.Labels[deployers.UnitLabel] == "" {
			s.parser.secrets.addForeign(revision.Config, present)
		}
	}
}
