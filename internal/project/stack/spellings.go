package stack

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A desired document stores 1.10 as 1.1, but a Command must get 1.10 also when its Stack is expanded from the desired branch. Desired
// Stacks and templates therefore record the text of such numbers in spec.spellings.

const spellingsKey = "spellings"

// RestoreSpellings returns the spec of a Stack or template with the recorded spellings on its numbers.
func RestoreSpellings(spec *document.Node) *document.Node {
	for _, f := range spec.Get(spellingsKey).Fields() {
		if number, err := spec.At(f.Key); err == nil {
			spec = spec.WithAt(f.Key, number.WithSpelling(f.Value.Str()))
		}
	}
	return spec
}

// RecordSpellings adds spec.spellings to fields, the spec that is about to be stored for a Stack or template, if any number needs
// an entry. current is the spec on the desired branch, or nil. units are the Units that were expanded from the document.
//
// A number such as 1.10 gets an entry in two cases:
//   - One of the units receives it as text.
//   - The template has fields that take text, so a later expansion may pass the number to one. A number that current already has
//     without an entry is exempt, so that a document which an earlier release stored keeps its bytes.
func (t *Template) RecordSpellings(fields, current *document.Node, units []Unit) *document.Node {
	uses := document.SpellingUses(fields)
	if len(uses) == 0 {
		return fields
	}
	received := receivedAsWritten(units)
	hasTextValues := t.hasTextValues()
	record := document.NewMap()
	for _, use := range uses {
		if use.AsWritten() {
			continue // it is stored as a string
		}
		stored, _ := current.At(use.Pointer) // nil for a new number
		storedWithoutText := document.Equal(stored, use.Value) && !current.Get(spellingsKey).Has(use.Pointer)
		if received[use.Spelling] || (hasTextValues && !storedWithoutText) {
			record.Add(document.NewField(use.Pointer, document.NewString(use.Text)))
		}
	}
	if len(record.Fields()) == 0 {
		return fields
	}
	return fields.With(spellingsKey, record)
}

// receivedAsWritten returns the spellings that the Units receive as text.
func receivedAsWritten(units []Unit) map[document.Spelling]bool {
	received := map[document.Spelling]bool{}
	for _, u := range units {
		for _, use := range document.SpellingUses(u.Spec) {
			if use.AsWritten() {
				received[use.Spelling] = true
			}
		}
	}
	return received
}

// hasTextValues reports whether a Unit of the template has fields that take a number as text, such as a Command's inputs.
func (t *Template) hasTextValues() bool {
	return slices.ContainsFunc(t.UnitTemplates.Fields(), func(f document.Field) bool {
		return !resource.TextValuesOf(f.Value.Get("kind").Str(), f.Value.Get("spec")).IsNull()
	})
}

// sameSpellings reports whether two equal values spell their numbers alike.
func sameSpellings(a, b *document.Node) bool {
	texts := func(n *document.Node) map[string]string {
		byPointer := map[string]string{}
		for _, use := range document.SpellingUses(n) {
			byPointer[use.Pointer] = use.Text
		}
		return byPointer
	}
	return maps.Equal(texts(a), texts(b))
}
