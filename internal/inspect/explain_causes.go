package inspect

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// causes lists the differences between two desired documents of one Unit (docs/spec/inspection.md, section 6). filesChanged reports a
// change in its input files, and external lists the changed external inputs.
func causes(prior, current *resource.Unit, filesChanged bool, external []string) []string {
	var out []string
	oldSource := prior.Source()
	newSource := current.Source()
	haveSources := oldSource != nil && newSource != nil
	versionChanged := haveSources && oldSource.DriverVersion != newSource.DriverVersion
	if prior.Kind != current.Kind || versionChanged {
		out = append(out, "reconciliation driver changed")
	}
	hashChanged := haveSources && oldSource.InputHash != newSource.InputHash
	if hashChanged && filesChanged {
		out = append(out, "source inputs changed")
	}
	out = append(out, external...)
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
	isMap := func(n *document.Node) bool { return !n.IsNull() && n.Kind == document.Map }
	if !isMap(a) || !isMap(b) {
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
