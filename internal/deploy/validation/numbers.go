package validation

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// numberUses finds the warnings about numbers that are false alarms. YAML reads an unquoted 1.10 as the number 1.1, and lint warns about
// that. But some fields pass the text to the tool as it was written (see resource.AsWritten), and then nothing is lost.
//
// The keys are the positions of such numbers, without Pointer. A value is true if every Unit that uses the number gets it as written.
type numberUses map[report.Position]bool

// add records the uses in the specs of Units.
func (uses numberUses) add(specs ...*document.Node) {
	for _, spec := range specs {
		for _, use := range document.SpellingUses(spec) {
			uses.addUse(use)
		}
	}
}

func (uses numberUses) addUse(use document.SpellingUse) {
	at := report.Position{File: use.File, Line: int(use.Line), Column: int(use.Column)}
	asWritten, seen := uses[at]
	uses[at] = use.AsWritten() && (asWritten || !seen)
}

// addReferences records the parameters of an Environment that fromEnvironment reads. A reference passes the number, not its text.
func (uses numberUses) addReferences(env *resource.Environment, g *unitGraph) {
	for _, use := range document.SpellingUses(env.Parameters()) {
		if g.readsEnvironment("/parameters" + use.Pointer) {
			uses.addUse(use)
		}
	}
}

// withoutFalseWarnings drops the warning that YAML changes a number, if every Unit gets that number as written.
func (uses numberUses) withoutFalseWarnings(problems []report.Problem) []report.Problem {
	return slices.DeleteFunc(problems, func(p report.Problem) bool {
		at := p.Position
		at.Pointer = ""
		return p.Severity == report.Warning && uses[at]
	})
}
