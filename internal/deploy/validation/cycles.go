package validation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// checkCycles reports Units that wait for each other, and warns about producers that no document can define.
func (v *validation) checkCycles(own *unitGraph) {
	g := &graph.Graph{}
	for _, name := range slices.Sorted(maps.Keys(own.units)) {
		producers := slices.Clone(own.dependsOn[name])
		for _, p := range desired.Producers(own.units[name]) {
			switch {
			case p == name: // reported as a self reference
			case own.units[p] != nil:
				producers = append(producers, p)
			case !own.mayDefine(p) && !own.imported[resource.StackOf(name)+"/"+p]:
				v.problems.add(unknownProducer(own, name, p))
			}
		}
		g.Add(name, producers...)
	}
	for _, cycle := range g.Cycles() {
		v.problems.fail(CycleError(own.units[cycle[0]], cycle[1], cycle))
	}
}

// CycleError returns the error for a dependency cycle, located at the reference of u to producer, the next Unit in the cycle.
func CycleError(u *resource.AuthoredUnit, producer string, cycle []string) *document.Error {
	return referenceTo(u, producer).ErrorAt("Units wait for each other: "+strings.Join(cycle, " -> "), "remove one of the references")
}

// unknownProducer returns a warning at a Unit's first reference to a producer that the environment does not define.
func unknownProducer(g *unitGraph, name, producer string) report.Problem {
	u := g.units[name]
	fix := cmp.Or(wording.Suggestion(g.nearest(name, producer)), "correct the name, or ignore this if that Unit is applied from elsewhere")
	return report.Problem{Severity: report.Warning, Unit: u.Name, Position: referenceTo(u, producer),
		Message: fmt.Sprintf("no document of this environment defines the Unit %q that it reads", producer), Fix: fix}
}

// referenceTo locates a Unit's first reference to a producer.
func referenceTo(u *resource.AuthoredUnit, producer string) report.Position {
	at := report.Position{File: u.File}
	for _, d := range resource.Dependencies(u.Spec) {
		if d.Unit == producer && at.Line == 0 {
			at = positionIn(u, d.Node, d.At)
		}
	}
	_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // parsed before
		if r.Unit == producer && at.Line == 0 && r.Node != nil {
			at = positionIn(u, r.Node, r.At)
		}
		return nil
	})
	for _, use := range resource.OutputsRead(u.Kind, u.Spec) {
		if use.Output.Producer() == producer && at.Line == 0 {
			at = positionIn(u, use.Node, use.At)
		}
	}
	return at
}

// positionIn returns the position of a node of a Unit's spec. pointer is relative to the spec.
func positionIn(u *resource.AuthoredUnit, n *document.Node, pointer string) report.Position {
	return report.Position{File: u.File, Line: int(n.Line), Column: int(n.Column), Pointer: u.At + "/spec" + pointer}
}
