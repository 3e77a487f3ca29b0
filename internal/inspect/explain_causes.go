package inspect

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// causes lists the differences between two desired documents of one Unit (docs/spec/inspection.md, section 6). filesChanged reports a
// change in its input files, and external names the changed external inputs. read is the reference record of current.
func causes(prior, current *resource.Unit, read references.Record, filesChanged bool, external []string) desired.Causes {
	var out desired.Causes
	oldSource := prior.Source()
	newSource := current.Source()
	haveSources := oldSource != nil && newSource != nil
	versionChanged := haveSources && oldSource.DriverVersion != newSource.DriverVersion
	if prior.Kind != current.Kind || versionChanged {
		out.Add(reason.DriverChanged.List())
	}
	hashChanged := haveSources && oldSource.InputHash != newSource.InputHash
	if hashChanged && filesChanged {
		out.Add(reason.FilesChanged.List())
	}
	for _, name := range external {
		out.Add(reason.ExternalInputChanged.With(name))
	}
	before, after := prior.ResolvedInputs(), current.ResolvedInputs()
	promoted := out.AddInputChanges(before, after)
	onlyValues := !document.Equal(before.Node(), after.Node()) && read.SameSettings(prior.Spec, current.Spec, read)
	if !promoted && !onlyValues && !document.Equal(resource.SpecSettings(prior.Spec), resource.SpecSettings(current.Spec)) {
		out.Add(reason.SpecChanged.List())
	}
	switch {
	case len(out) > 0:
	case hashChanged:
		out.Add(reason.FingerprintChanged.List())
	default:
		out.Add(reason.ContentChanged.List())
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

// Causes returns the differences between two desired documents of one Unit.
func Causes(before, now *resource.Unit, read references.Record) desired.Causes {
	return causes(before, now, read, true, nil)
}
