package desired

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// causes collects why a Unit's new document differs from its current one, for Decision.Causes (docs/spec/inspection.md, section 6).
type causes struct {
	// inputsChanged is set if the input hash differs. It is not among others, because addSpecChanges may withdraw it.
	inputsChanged bool
	others        []string
}

func (c *causes) add(text string) { c.others = append(c.others, text) }

// texts returns the descriptions of the causes, or nil if there are none.
func (c *causes) texts() []string {
	if c.inputsChanged {
		return slices.Concat([]string{"source inputs changed"}, c.others)
	}
	return c.others
}

// addSpecChanges adds the differences between a Unit's current document, which may be nil, and its new spec.
func (c *causes) addSpecChanges(current *observed.Unit, spec *document.Node) {
	if current == nil {
		c.add("new Unit")
		return
	}
	oldInputs, newInputs := current.ResolvedInputs(), spec.Get("resolvedInputs")
	if changed := document.ChangedKeys(oldInputs.Get("receipts"), newInputs.Get("receipts")); len(changed) > 0 {
		c.add("upstream observations changed: " + strings.Join(changed, ", "))
	}
	if changed := document.ChangedKeys(oldInputs.Get("artifacts"), newInputs.Get("artifacts")); len(changed) > 0 {
		c.add("upstream artifacts changed: " + strings.Join(changed, ", "))
	}
	if !document.Equal(withoutInputs(current.Spec), withoutInputs(spec)) {
		if document.Equal(oldInputs, newInputs) {
			// No reference brought a new value, so the author edited the spec. The input hash covers the spec, so a new hash no
			// longer shows that a file changed.
			c.inputsChanged = false
		}
		c.add("unit specification changed")
	}
	if !c.inputsChanged && len(c.others) == 0 {
		c.add("desired unit content changed")
	}
}

// withoutInputs returns a spec without its source and input fingerprints.
func withoutInputs(spec *document.Node) *document.Node {
	return spec.Without("source").Without("resolvedInputs")
}
