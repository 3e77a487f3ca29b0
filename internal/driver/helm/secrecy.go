package helm

import (
	"encoding/json"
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
	if len(v.secret) == 0 {
		return nil
	}
	s := secrecy{Values: v.secret, Fields: map[string][]string{}}
	for _, b := range slices.Concat(r.objects, r.hooks) {
		if b.hasGeneratedName() {
			b.Name = b.generatedName()
		}
		if len(b.sensitive) > 0 {
			s.Fields[b.String()] = append(s.Fields[b.String()], b.sensitive...)
		}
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

// maskStoredValues redacts the earlier values of secrets, which the stored manifests still contain. pointers are those of the
// present secrets, which a revision that was deployed with helm probably has too.
func (o *operation) maskStoredValues(pointers []string) {
	for _, revision := range o.history.live() {
		o.options.Mask.Add(stringsBelow(revision.Config, slices.Concat(pointers, secrecyOf(revision).Values))...)
	}
}
