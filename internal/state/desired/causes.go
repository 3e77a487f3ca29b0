package desired

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Causes are the reasons why a Unit's new document differs from its current one, in the order in which they are reported
// (docs/spec/inspection.md, section 6).
type Causes reason.List

// Add appends causes.
func (c *Causes) Add(more reason.List) { *c = append(*c, more...) }

// Has reports whether a cause has one of the kinds.
func (c Causes) Has(kinds ...reason.Kind) bool { return reason.List(c).Has(kinds...) }

// Reason returns the causes as one reason, or nil if there are none.
func (c Causes) Reason() reason.List {
	if len(c) < 2 {
		return reason.List(c)
	}
	return reason.Changes.Quoting(reason.List(c))
}

// AddInputChanges adds the references of a Unit that have new evidence, and reports whether a promotion has brought some. No record says
// which fields those fill, so a changed field then proves no edit of the settings.
func (c *Causes) AddInputChanges(before, after resource.ResolvedInputs) (promoted bool) {
	add := func(kind reason.Kind, names []string) {
		if len(names) > 0 {
			c.Add(kind.Naming(names...))
		}
	}
	imported, values := before.ImportedArtifacts().ChangedIn(after.ImportedArtifacts()), before.Promotions().ChangedIn(after.Promotions())
	add(reason.NewResults, before.Receipts().ChangedIn(after.Receipts()))
	add(reason.NewArtifacts, before.Artifacts().ChangedIn(after.Artifacts()))
	add(reason.NewArtifacts, imported)
	add(reason.NewPromotionInputs, values)
	return len(imported)+len(values) > 0
}

// addSpecChanges adds the differences between a Unit's current document, which may be nil, and its new spec. onlyValues reports
// that the settings of the two are equal, apart from the values of references.
func (c *Causes) addSpecChanges(current *observed.Unit, spec *document.Node, onlyValues bool) {
	if current == nil {
		c.Add(reason.NewUnit.List())
		return
	}
	oldInputs, newInputs := current.ResolvedInputs(), resource.ResolvedInputsOf(spec)
	promoted := c.AddInputChanges(oldInputs, newInputs)
	explained := promoted || (onlyValues && len(*c) > 0)
	if !explained && !document.Equal(resource.SpecSettings(current.Spec), resource.SpecSettings(spec)) {
		if document.Equal(oldInputs.Node(), newInputs.Node()) {
			// No reference brought a new value, so the author edited the spec. The input hash covers the spec, so a new hash no
			// longer shows that a file changed.
			*c = slices.DeleteFunc(*c, func(cause reason.Reason) bool { return cause.Kind == reason.FilesChanged })
		}
		c.Add(reason.SpecChanged.List())
	}
	if len(*c) == 0 {
		c.Add(reason.ContentChanged.List())
	}
}
