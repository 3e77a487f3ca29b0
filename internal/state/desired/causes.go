package desired

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Cause is one reason why a Unit's new document differs from its current one (docs/spec/inspection.md, section 6).
type Cause struct {
	Kind CauseKind
	// Text describes the cause to the user.
	Text string
}

// A CauseKind identifies the causes that a report treats specially.
type CauseKind int

// The kinds of causes.
const (
	// OtherChange is any cause without a kind of its own.
	OtherChange CauseKind = iota
	// SpecChange is a change of the Unit's spec, apart from its source and the fingerprints of its producers.
	SpecChange
	// InputChange is a change of the files that the input hash covers.
	InputChange
	// ExternalInputChange is a change of a file that the Unit uses outside those, such as a local module.
	ExternalInputChange
)

// SpecChanged returns the cause for a changed spec.
func SpecChanged() Cause { return Cause{Kind: SpecChange, Text: "unit specification changed"} }

// InputsChanged returns the cause for changed input files.
func InputsChanged() Cause { return Cause{Kind: InputChange, Text: "source inputs changed"} }

// ExternalInputChanged returns the cause for the changed external input with the given name, such as "local module ../net".
func ExternalInputChanged(name string) Cause {
	return Cause{Kind: ExternalInputChange, Text: name + " changed"}
}

// Causes are the reasons why one Unit changes, in the order in which they are reported.
type Causes []Cause

// Add appends a cause of the kind OtherChange.
func (c *Causes) Add(text string) { *c = append(*c, Cause{Text: text}) }

// Has reports whether a cause has the given kind.
func (c Causes) Has(kind CauseKind) bool {
	return slices.ContainsFunc(c, func(cause Cause) bool { return cause.Kind == kind })
}

// Texts returns the description of each cause.
func (c Causes) Texts() (texts []string) {
	for _, cause := range c {
		texts = append(texts, cause.Text)
	}
	return texts
}

// String returns the descriptions, separated by commas.
func (c Causes) String() string { return strings.Join(c.Texts(), ", ") }

// addSpecChanges adds the differences between a Unit's current document, which may be nil, and its new spec. onlyValues reports
// that the settings of the two are equal, apart from the values of references.
func (c *Causes) addSpecChanges(current *observed.Unit, spec *document.Node, onlyValues bool) {
	if current == nil {
		c.Add("new Unit")
		return
	}
	oldInputs, newInputs := current.ResolvedInputs(), resource.ResolvedInputsOf(spec)
	if changed := oldInputs.Receipts().ChangedIn(newInputs.Receipts()); len(changed) > 0 {
		c.Add("upstream observations changed: " + strings.Join(changed, ", "))
	}
	if changed := oldInputs.Artifacts().ChangedIn(newInputs.Artifacts()); len(changed) > 0 {
		c.Add("upstream artifacts changed: " + strings.Join(changed, ", "))
	}
	explained := onlyValues && len(*c) > 0
	if !explained && !document.Equal(resource.SpecValues(current.Spec), resource.SpecValues(spec)) {
		if document.Equal(oldInputs.Node(), newInputs.Node()) {
			// No reference brought a new value, so the author edited the spec. The input hash covers the spec, so a new hash no
			// longer shows that a file changed.
			*c = slices.DeleteFunc(*c, func(cause Cause) bool { return cause.Kind == InputChange })
		}
		*c = append(*c, SpecChanged())
	}
	if len(*c) == 0 {
		c.Add("desired unit content changed")
	}
}
