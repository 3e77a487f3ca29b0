package inspect

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// causes lists the differences between two desired documents of one Unit (docs/spec/inspection.md, section 6). filesChanged reports a
// change in its input files, and beside lists the changed external inputs.
func causes(prior, current *resource.Unit, filesChanged bool, beside []string) []string {
	var out []string
	a, b := prior.Source(), current.Source()
	if prior.Kind != current.Kind || a != nil && b != nil && a.DriverVersion != b.DriverVersion {
		out = append(out, "reconciliation driver changed")
	}
	hashChanged := a != nil && b != nil && a.InputHash != b.InputHash
	if hashChanged && filesChanged {
		out = append(out, "source inputs changed")
	}
	out = append(out, beside...)
	resolved := func(key string) []string {
		return document.ChangedKeys(prior.Spec.Path("resolvedInputs", key), current.Spec.Path("resolvedInputs", key))
	}
	if names := resolved("receipts"); len(names) > 0 {
		out = append(out, "upstream observations changed: "+strings.Join(names, ", "))
	}
	for _, key := range []string{"artifacts", "importedArtifacts"} {
		if names := resolved(key); len(names) > 0 {
			out = append(out, "upstream artifacts changed: "+strings.Join(names, ", "))
		}
	}
	if keys := resolved("promotions"); len(keys) > 0 {
		out = append(out, "reviewed promotion inputs changed: "+strings.Join(keys, ", "))
	}
	if !document.Equal(specification(prior), specification(current)) {
		out = append(out, "unit specification changed")
	}
	switch {
	case len(out) > 0:
	case hashChanged:
		out = append(out, "source input fingerprint changed")
	default:
		out = append(out, "desired unit content changed")
	}
	return out
}

// changedFields are the paths at which two specs differ. A list counts as one value.
func changedFields(at string, a, b *document.Node) []string {
	if document.Equal(a, b) {
		return nil
	}
	if a.IsNull() || b.IsNull() || a.Kind != document.Map || b.Kind != document.Map {
		return []string{at}
	}
	var out []string
	for _, key := range document.ChangedKeys(a, b) {
		out = append(out, changedFields(at+"/"+document.PointerToken(key), a.Get(key), b.Get(key))...)
	}
	return out
}

// Causes are the differences between two desired documents of one Unit, in words.
func Causes(before, now *resource.Unit) []string { return causes(before, now, true, nil) }
