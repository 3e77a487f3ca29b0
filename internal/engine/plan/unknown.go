package plan

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// unknownValues returns the places in a Unit's spec that hold a last or fallback value instead of the real one.
func (p *planning) unknownValues(name string) []string {
	d := p.decision(name)
	if d == nil {
		return nil
	}
	var pointers []string
	for _, ref := range d.Fallbacks {
		pointers = append(pointers, ref.At)
	}
	for _, wait := range d.Assumed {
		if !p.isPredicted(wait.Reference) {
			pointers = append(pointers, wait.Reference.At)
		}
	}
	return pointers
}

// isPredicted reports whether the approximate plan of a producer shows a value as known.
func (p *planning) isPredicted(ref *expression.Reference) bool {
	result := p.assumed[ref.Unit]
	if ref.Kind != expression.FromReceipt || result == nil || strings.Count(ref.Pointer, "/") < 2 { // "/outputs" may be incomplete
		return false
	}
	_, err := result.At(ref.Pointer)
	return err == nil
}
