package validation

import (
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

// cycles reports Units that wait for each other, and warns about undefined producers unless their document is merely invalid.
func (v *validation) cycles(units map[string]*resource.AuthoredUnit, dependsOn map[string][]string, invalid map[string]bool) {
	producers := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(units)) {
		producers[name] = slices.Clone(dependsOn[name])
		for _, p := range desired.Producers(units[name]) {
			if p == name {
				continue // reported as a self reference
			}
			if units[p] != nil {
				producers[name] = append(producers[name], p)
			} else if !strings.Contains(p, "/") && !invalid[p] {
				v.add(unknownProducer(units[name], p, slices.Collect(maps.Keys(units))))
			}
		}
	}
	g := &graph.Graph{}
	for name, from := range producers {
		g.Add(name, from...)
	}
	for _, cycle := range g.Cycles() {
		v.fail(cycleError(referenceTo(units[cycle[0]], cycle[1]), cycle))
	}
}

func cycleError(at report.Position, cycle []string) error {
	return errorAt(at, "Units wait for each other: "+strings.Join(cycle, " -> "), "remove one of the references")
}

func errorAt(at report.Position, message, fix string) *document.Error {
	return &document.Error{File: at.File, Line: int32(at.Line), Column: int32(at.Column), Pointer: at.Pointer, Message: message, Fix: fix}
}

// unknownProducer warns at the first reference to a Unit that the environment does not define.
func unknownProducer(u *resource.AuthoredUnit, producer string, known []string) report.Problem {
	fix := "correct the name, or ignore this when a Stack provides it"
	if near := wording.Nearest(producer, known); near != "" {
		fix = fmt.Sprintf("did you mean %q?", near)
	}
	return report.Problem{Severity: report.Warning, Unit: u.Name, Position: referenceTo(u, producer),
		Message: fmt.Sprintf("no document of this environment defines the Unit %q that it reads", producer), Fix: fix}
}

// referenceTo locates a Unit's first reference to a producer.
func referenceTo(u *resource.AuthoredUnit, producer string) report.Position {
	at := report.Position{File: u.File}
	for _, d := range resource.Dependencies(u.Spec) {
		if d.Unit == producer && at.Line == 0 {
			at.Line, at.Column, at.Pointer = int(d.Node.Line), int(d.Node.Column), u.At+"/spec"+d.At
		}
	}
	_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // parsed before
		if r.Unit == producer && at.Line == 0 && r.Node != nil {
			at.Line, at.Column, at.Pointer = int(r.Node.Line), int(r.Node.Column), u.At+"/spec"+r.At
		}
		return nil
	})
	for _, use := range resource.OutputsRead(u.Kind, u.Spec) {
		if use.Output.Producer() == producer && at.Line == 0 {
			at.Line, at.Column, at.Pointer = int(use.Node.Line), int(use.Node.Column), u.At+"/spec"+use.At
		}
	}
	return at
}
