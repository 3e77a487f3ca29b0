package forecast

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A value is the resolved form of a reference to a producer that is not deployed yet.
type value struct {
	// planned is the value as far as the producer's plan knows it, with placeholders for the rest. last is the last recorded one, or nil.
	planned, last *document.Node
	// keepsLast is set if planned is the last value, although the producer changes. An unknown value would announce replacements only
	// because that producer has an error, or because this job cannot plan another environment.
	keepsLast bool
}

// valueOf resolves a reference.
func (k *knowledge) valueOf(ref *expression.Reference) value {
	next := k.predictions[ref.Unit]
	last := k.stateWith(ref.Unit).LastValue(ref)
	readsReceipt := ref.Kind == expression.FromReceipt
	readsUnplanned := readsReceipt && next.unplanned()
	if last != nil && (readsUnplanned || k.failsCheck(ref.Unit)) {
		return value{planned: last, last: last, keepsLast: true}
	}
	planned := expression.PlannedAt(next.result, ref.Pointer)
	noOutputs := ref.Pointer == "/outputs" && len(planned.Fields()) == 0
	isPredicted := planned != nil && ref.Pointer != "/applied" && !noOutputs
	if !readsReceipt || !isPredicted {
		planned = document.NewString(expression.Placeholder)
	}
	return value{planned: planned, last: last}
}

// Assume implements expression.Assumer for the second round of a plan. It returns the planned value, with its unknown parts, such as the ID
// of a new network, taken from the last recorded value. The result is false if there is nothing to assume.
func (k *knowledge) Assume(ref *expression.Reference) (expression.Evidence, bool) {
	wholeResult := ref.Kind == expression.FromReceipt && strings.Count(ref.Pointer, "/") < 2 // such as /outputs
	if !k.survives(ref.Unit) || (wholeResult && k.static) {
		return expression.Evidence{}, false
	}
	v := k.valueOf(ref)
	assumed := fillPlaceholders(v.planned, v.last)
	switch {
	case len(expression.Placeholders(assumed)) == 0: // the value is complete
	case k.static, !k.willExist(ref):
		assumed = v.last
	case ref.Fallback != nil && assumed.Str() == expression.Placeholder: // nothing is known, so leave it to the dryFallback
		assumed = v.last
	case isLiteral(ref.Fallback):
		assumed = fillPlaceholders(assumed, ref.Fallback)
	}
	return expression.Evidence{Document: assumed, Fingerprint: builder.PlannedBlob}, assumed != nil
}

// survives reports whether a producer still exists after the converge.
func (k *knowledge) survives(unit string) bool {
	if k.predictions[unit].external != nil {
		return true
	}
	owner, local := k.next.Locate(unit)
	if owner == nil {
		return false
	}
	u := owner.Unit(local)
	return (u != nil && u.Metadata.Deletion == nil) || k.recreated(unit)
}

// willExist reports whether the producer was planned, and its plan does not rule out the value.
func (k *knowledge) willExist(ref *expression.Reference) bool {
	if k.predictions[ref.Unit].unplanned() {
		return true // it has no plan that could rule out the value
	}
	plan, result := k.plans[ref.Unit], k.predictions[ref.Unit].result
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
func (k *knowledge) unknownValues(name string) []string {
	d := k.decision(name)
	if d == nil {
		return nil
	}
	var pointers []string
	for _, ref := range d.Fallbacks {
		pointers = append(pointers, ref.At)
	}
	for _, wait := range d.Assumed {
		for _, part := range expression.Placeholders(k.valueOf(wait.Reference).planned) {
			pointers = append(pointers, wait.Reference.At+part)
		}
	}
	if !k.static && d.Declaration != nil && d.Declaration.Unit != nil {
		pointers = append(pointers, k.plannedCommits(d.Declaration.Unit)...)
	}
	return pointers
}

// leavesUnknown reports whether a Unit with assumed values is planned with unknown ones, and not with their last values.
func (k *knowledge) leavesUnknown(name string) bool {
	u := k.next.Unit(name)
	return !k.static || (u != nil && len(expression.Placeholders(u.Spec)) > 0)
}

// plannedCommits returns the pointers in a spec that read a producer's new source commit. Their values count as
// unknown, because the merge will create a different commit.
func (k *knowledge) plannedCommits(u *resource.AuthoredUnit) (pointers []string) {
	for _, template := range u.Templates() {
		_ = expression.Walk(template.Pointer, template.Node, func(ref *expression.Reference) error { // the build has reported invalid references
			// The reference may read the commit itself, or a mapping that contains it.
			below, holdsCommit := strings.CutPrefix("/applied/sourceRevision", ref.Pointer)
			if !holdsCommit || ref.Kind != expression.FromReceipt {
				return nil
			}
			if v := k.valueOf(ref); k.predictions[ref.Unit].result != nil && !document.Equal(v.planned, v.last) {
				pointers = append(pointers, ref.At+below)
			}
			return nil
		})
	}
	return pointers
}

// upstream returns the planned states of a Unit and its transitive producers, and the changes of those producers that no state shows. A
// driver uses them if the Unit reads a producer's Terraform state directly.
func (k *knowledge) upstream(set workset.Set, name string) driver.Upstream {
	upstream := driver.Upstream{ShowUnknown: !k.static}
	if k.static {
		return upstream
	}
	for _, producer := range withProducers(set, name) {
		upstream.States = append(upstream.States, k.predictions[producer].states...)
		for _, external := range k.externalProducers(producer) {
			next := k.predictions[external]
			upstream.States = append(upstream.States, next.states...)
			upstream.WritesResources = upstream.WritesResources || next.external != nil
			upstream.Provisional = upstream.Provisional || (next.external != nil && next.external.provisional)
			// The preview of a rollback does not look at the changes of other environments.
			upstream.Inexact = upstream.Inexact || k.previewsRollback || k.externalGap(producer) != ""
		}
		if plan := k.plans[producer]; plan != nil {
			changes := plan.result.Changes
			upstream.WritesResources = upstream.WritesResources || changes.Create+changes.Update+changes.Replace > 0
			upstream.Inexact = upstream.Inexact || !plan.isExact() || changes.Unplanned != ""
			runsScript := changes.Any() && k.drivers.Capabilities(plan.result.Kind).RunsFiles // it may write a state that no plan shows
			upstream.Provisional = upstream.Provisional || plan.provisional() || runsScript
		} else if producer != name && k.awaitsDeployment(producer) {
			upstream.Inexact = true
		}
	}
	return upstream
}

// omitsProducerOf reports whether the user has left out a direct or indirect producer of a Unit. The plan then does not read that
// producer's document, and so does not know how the commit changes it.
func (p *planning) omitsProducerOf(name string) bool {
	if !p.request.WithoutDependencies || !p.applier.SelectsByName() {
		return false
	}
	set := p.units()
	selected := set.Covered()
	isOmitted := func(producer string) bool { return !slices.Contains(selected, producer) }
	return slices.ContainsFunc(withProducers(set, name), func(unit string) bool { return slices.ContainsFunc(set.Producers(unit), isOmitted) })
}

// withProducers returns a Unit and its transitive producers in the same environment.
func withProducers(set workset.Set, name string) []string {
	set.Selection = workset.Selection{Units: []string{name}}
	return set.Covered()
}
