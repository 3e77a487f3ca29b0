package plan

import (
	"cmp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// An assumption supplies the values for the second round of a plan. A producer's plan has placeholders for the outputs that
// are known only after its apply, such as the ID of a new network. The assumption decides what a consumer is planned with in
// their place.
type assumption struct{ known *forecast }

// Assume implements expression.Assumer. It returns the planned value, with its unknown parts taken from the last recorded
// value. If unknown parts remain, and the plan does not keep values unknown, it returns the last value as a whole. The
// result is false if there is nothing to assume.
func (a assumption) Assume(ref *expression.Reference) (expression.Evidence, bool) {
	wholeResult := ref.Kind == expression.FromReceipt && strings.Count(ref.Pointer, "/") < 2 // such as /outputs
	if !a.survives(ref.Unit) || (wholeResult && !a.known.keepsUnknown()) {
		return expression.Evidence{}, false
	}
	last := a.last(ref)
	value := fillPlaceholders(a.planned(ref), last)
	switch {
	case len(expression.Placeholders(value)) == 0: // the value is complete
	case !a.known.keepsUnknown(), !a.willExist(ref):
		value = last
	case ref.Fallback != nil && value.Str() == expression.Placeholder: // nothing is known, so leave it to the dryFallback
		value = last
	case isLiteral(ref.Fallback):
		value = fillPlaceholders(value, ref.Fallback)
	}
	return expression.Evidence{Document: value, Fingerprint: builder.PlannedBlob}, value != nil
}

// result returns a producer's planned result, or nil.
func (a assumption) result(unit string) *document.Node {
	return cmp.Or(a.known.assumed[unit], a.known.predicted[unit])
}

// planned returns the value of a reference as far as its producer's plan knows it.
func (a assumption) planned(ref *expression.Reference) *document.Node {
	if a.keepsLastValue(ref) {
		return a.last(ref)
	}
	value := expression.PlannedAt(a.result(ref.Unit), ref.Pointer)
	if ref.Kind != expression.FromReceipt || value == nil {
		return document.NewString(expression.Placeholder)
	}
	noOutputs := ref.Pointer == "/outputs" && len(value.Fields()) == 0
	if ref.Pointer == "/applied" || noOutputs {
		return document.NewString(expression.Placeholder)
	}
	return value
}

// last returns the last recorded value of a reference, or nil.
func (a assumption) last(ref *expression.Reference) *document.Node {
	return a.known.stateWith(ref.Unit).LastValue(ref)
}

// survives reports whether a producer still exists after the converge.
func (a assumption) survives(unit string) bool {
	if _, changed := a.known.external[unit]; changed {
		return true
	}
	owner, local := a.known.next.Locate(unit)
	if owner == nil {
		return false
	}
	u := owner.Unit(local)
	return (u != nil && u.Metadata.Deletion == nil) || a.known.recreated(unit)
}

// willExist reports whether the producer was planned, and its plan does not rule out the value.
func (a assumption) willExist(ref *expression.Reference) bool {
	if e, changed := a.known.external[ref.Unit]; changed && !e.planned {
		return true // it has no plan that could rule out the value
	}
	plan, result := a.known.plans[ref.Unit], a.result(ref.Unit)
	readsOutput := ref.Kind == expression.FromReceipt && strings.HasPrefix(ref.Pointer, "/outputs/")
	absent := readsOutput && len(result.Get("outputs").Fields()) > 0 && expression.PlannedAt(result, ref.Pointer) == nil
	return plan != nil && plan.result.Outcome == report.Planned && !absent
}

// fillPlaceholders replaces each placeholder in value with the part of from at the same pointer, if there is one.
func fillPlaceholders(value, from *document.Node) *document.Node {
	for _, pointer := range expression.Placeholders(value) {
		if part := partOf(from, pointer); part != nil {
			value = value.WithAt(pointer, part)
		}
	}
	return value
}

func partOf(n *document.Node, pointer string) *document.Node {
	part, _ := n.At(pointer) // nil if there is none
	return part
}

// isLiteral reports whether a value is valid and contains no reference.
func isLiteral(template *document.Node) bool {
	literal := true
	err := expression.Walk("", template, func(*expression.Reference) error {
		literal = false
		return nil
	})
	return literal && err == nil
}

// unknownValues returns the places in a Unit's spec whose real values are known only after an apply.
func (k *forecast) unknownValues(name string) []string {
	d := k.decision(name)
	if d == nil {
		return nil
	}
	var pointers []string
	for _, ref := range d.Fallbacks {
		pointers = append(pointers, ref.At)
	}
	for _, wait := range d.Assumed {
		for _, part := range expression.Placeholders(assumption{k}.planned(wait.Reference)) {
			pointers = append(pointers, wait.Reference.At+part)
		}
	}
	if k.keepsUnknown() && d.Declaration != nil && d.Declaration.Unit != nil {
		pointers = append(pointers, k.plannedCommits(d.Declaration.Unit)...)
	}
	return pointers
}

// leavesUnknown reports whether a Unit with assumed values is planned with unknown ones, and not with their last values.
func (k *forecast) leavesUnknown(name string) bool {
	u := k.next.Unit(name)
	return k.keepsUnknown() || (u != nil && len(expression.Placeholders(u.Spec)) > 0)
}

// plannedCommits returns the pointers in a spec that read a producer's new source commit. Their values count as
// unknown, because the merge will create a different commit.
func (k *forecast) plannedCommits(u *resource.AuthoredUnit) (pointers []string) {
	for _, template := range u.Templates() {
		_ = expression.Walk(template.Pointer, template.Node, func(ref *expression.Reference) error { // the build has reported invalid references
			// The reference may read the commit itself, or a mapping that contains it.
			below, holdsCommit := strings.CutPrefix("/applied/sourceRevision", ref.Pointer)
			if !holdsCommit || ref.Kind != expression.FromReceipt {
				return nil
			}
			a := assumption{k}
			if a.result(ref.Unit) != nil && !document.Equal(a.planned(ref), a.last(ref)) {
				pointers = append(pointers, ref.At+below)
			}
			return nil
		})
	}
	return pointers
}

// upstream returns the planned states of a Unit and its transitive producers, and the changes of those producers that no state shows. A
// driver uses them if the Unit reads a producer's Terraform state directly.
func (k *forecast) upstream(set workset.Set, name string) driver.Upstream {
	upstream := driver.Upstream{ShowUnknown: k.keepsUnknown()}
	if k.static {
		return upstream
	}
	for _, producer := range withProducers(set, name) {
		if state := k.states[producer]; state != nil {
			upstream.States = append(upstream.States, state)
		}
		for _, external := range k.externalProducers(producer) {
			e, changed := k.external[external]
			upstream.States = append(upstream.States, e.states...)
			upstream.WritesResources = upstream.WritesResources || changed
			// The preview of a rollback does not look at the changes of other environments.
			upstream.Inexact = upstream.Inexact || k.previewsRollback || k.externalGap(producer) != ""
		}
		if plan := k.plans[producer]; plan != nil {
			changes := plan.result.Changes
			upstream.WritesResources = upstream.WritesResources || changes.Create+changes.Update+changes.Replace > 0
			upstream.Inexact = upstream.Inexact || !plan.isExact() || changes.Unplanned != ""
		} else if producer != name && k.awaitsDeployment(producer) {
			upstream.Inexact = true
		}
	}
	return upstream
}

// withProducers returns a Unit and its transitive producers in the same environment.
func withProducers(set workset.Set, name string) []string {
	set.Selection = workset.Selection{Units: []string{name}}
	return set.Covered()
}
