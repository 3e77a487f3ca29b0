package helm

import (
	"encoding/json"
	"regexp"
	"slices"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	release "helm.sh/helm/v4/pkg/release/v1"
)

// A secrecy says where a revision has secrets, so that a later plan can hide them although the secrets or the chart have
// changed. It is an annotation of the revision's chart, which Helm stores and a rollback copies.
type secrecy struct {
	// Values are JSON Pointers into the revision's values, and Fields into each of its objects.
	Values []string            `json:"values"`
	Fields map[string][]string `json:"fields"`
}

const secrecyAnnotation = "gitopsctr.io/secret-fields"

// generatedName stands for the name of an object that has another one in each rendering.
func (b object) generatedName() string { return "* (" + b.Template + ")" }

func (b object) hasGeneratedName() bool { return slices.Contains(b.unknown, "/metadata/name") }

// annotate records the secrets of a rendering in the chart that is about to be deployed.
func (r *rendering) annotate(c *helmchart.Chart, v values) error {
	s := secrecy{Values: v.secret, Fields: map[string][]string{}}
	for _, b := range slices.Concat(r.objects, r.hooks) {
		if b.hasGeneratedName() {
			b.Name = b.generatedName()
		}
		if len(b.sensitive) > 0 {
			s.Fields[b.String()] = append(s.Fields[b.String()], b.sensitive...)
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

func secrecyOf(revision *release.Release) (s secrecy) {
	if revision.Chart != nil && revision.Chart.Metadata != nil {
		_ = json.Unmarshal([]byte(revision.Chart.Metadata.Annotations[secrecyAnnotation]), &s) // most revisions have none
	}
	return s
}

// mark sets the sensitive fields of a revision's objects.
func (s secrecy) mark(objects []object) {
	for i, b := range objects {
		generated := b.ID
		generated.Name = b.generatedName()
		objects[i].sensitive = slices.Concat(s.Fields[b.String()], s.Fields[generated.String()])
	}
}

// withoutKeywords returns the pointers of the secret values, except those that the templates compare with a literal. SOPS also encrypts
// settings such as "production". They are no secret, and varying them would hide whole parts of the objects.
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
	comparison = regexp.MustCompile(`[({ ](eq|ne|has|list) [^}]*`)
	quotedWord = regexp.MustCompile(`"([\w.-]+)"`)
)

// keywordsOf returns the words with which the templates of a chart and of its dependencies compare.
func keywordsOf(c *helmchart.Chart) (words []string) {
	for _, file := range c.Templates {
		for _, arguments := range comparison.FindAll(file.Data, -1) {
			for _, match := range quotedWord.FindAllSubmatch(arguments, -1) {
				words = append(words, string(match[1]))
			}
		}
	}
	for _, dependency := range c.Dependencies() {
		words = append(words, keywordsOf(dependency)...)
	}
	return words
}
