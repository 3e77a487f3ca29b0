package helm

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	release "helm.sh/helm/v4/pkg/release/v1"
)

// A secrecy records which values and fields of a revision are secret. A later plan uses it to hide them, even if the secrets or
// the chart have changed. It is stored as an annotation of the revision's chart, which Helm keeps and a rollback copies.
type secrecy struct {
	// Values are JSON Pointers into the revision's values. Fields are JSON Pointers into its objects, by the object's address.
	Values []string            `json:"values"`
	Fields map[string][]string `json:"fields"`
	// Generated are those fields that differ in each rendering. They are among Fields without coming from lookup.
	Generated map[string][]string `json:"generated,omitempty"`
}

const secrecyAnnotation = "gitopsctr.io/secret-fields"

// generatedName returns a stable substitute for the name of an object whose name differs in each rendering.
func (obj object) generatedName() string { return "* (" + obj.Template + ")" }

func (obj object) hasGeneratedName() bool { return slices.Contains(obj.unknown, "/metadata/name") }

// annotate records the secrets of a rendering in the chart that is about to be deployed. The chart of a stored revision keeps the
// secret fields that it has already.
func (r *rendering) annotate(c *helmchart.Chart, v values) error {
	s := secrecy{Values: v.secret, Fields: map[string][]string{}, Generated: map[string][]string{}}
	maps.Copy(s.Fields, secrecyOf(&release.Release{Chart: c}).Fields)
	for _, obj := range slices.Concat(r.objects, r.hooks) {
		if obj.hasGeneratedName() {
			obj.Name = obj.generatedName()
		}
		if len(obj.sensitive) > 0 {
			s.Fields[obj.String()] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Fields[obj.String()], obj.sensitive))))
		}
		if len(obj.sensitive) > 0 && len(obj.unknown) > 0 {
			s.Generated[obj.String()] = obj.unknown
		}
	}
	if len(s.Values)+len(s.Fields) == 0 {
		return nil
	}
	data, err := json.Marshal(s)
	if c.Metadata.Annotations == nil {
		c.Metadata.Annotations = map[string]string{}
	}
	c.Metadata.Annotations[secrecyAnnotation] = string(data)
	return err
}

// secrecyOf returns the secrecy that annotate has stored in a revision, or the zero value.
func secrecyOf(revision *release.Release) (s secrecy) {
	if revision.Chart != nil && revision.Chart.Metadata != nil {
		_ = json.Unmarshal([]byte(revision.Chart.Metadata.Annotations[secrecyAnnotation]), &s) // most revisions have none
	}
	return s
}

// mark sets the sensitive fields of a revision's objects.
func (s secrecy) mark(objects []object) {
	for i, obj := range objects {
		generated := obj.ID
		generated.Name = obj.generatedName()
		objects[i].sensitive = slices.Concat(s.Fields[obj.String()], s.Fields[generated.String()])
	}
}

// withoutKeywords returns the pointers of the secret values that a rendering should vary. It leaves out keywords: values that a
// template compares with a literal, as in eq .Values.mode "production".
//
// SOPS encrypts such settings along with the real secrets of a file. Varying one would switch whole parts of the objects on or off,
// and the plan would hide all of them as sensitive.
func (c *loadedChart) withoutKeywords(v values) []string {
	loaded, err := c.load()
	if err != nil { // rendering reports it
		return v.secret
	}
	keywords := keywordsOf(loaded)
	return slices.DeleteFunc(slices.Clone(v.secret), func(pointer string) bool {
		found := stringsBelow(v.tree, []string{pointer})
		return len(found) == 1 && slices.Contains(keywords, found[0])
	})
}

var (
	comparingCall = regexp.MustCompile(`[({ ](eq|ne|has|list) [^}]*`)
	quotedWord    = regexp.MustCompile(`"([\w.-]+)"`)
)

// keywordsOf returns the quoted words that the templates of a chart and of its dependencies pass to eq, ne, has or list.
func keywordsOf(c *helmchart.Chart) (words []string) {
	for _, file := range c.Templates {
		for _, arguments := range comparingCall.FindAllSubmatch(file.Data, -1) {
			for _, match := range quotedWord.FindAllSubmatch(arguments[0], -1) {
				words = append(words, string(match[1]))
			}
		}
	}
	for _, dependency := range c.Dependencies() {
		words = append(words, keywordsOf(dependency)...)
	}
	return words
}
