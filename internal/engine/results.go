package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

func (e *Engine) newRun(operation string, view *environment.View) report.Run {
	run := report.Run{
		Operation: operation, Environment: view.Environment,
		DesiredRef: view.Refs.Desired, DesiredBefore: view.Desired.Revision(), DesiredRevision: view.Desired.Revision(),
		ObservedRef: view.Refs.Observed, ObservedBefore: view.Observed.Revision(), ObservedRevision: view.Observed.Revision(),
	}
	if view.Hold != nil {
		run.Problems = append(run.Problems, heldProblem(view.Hold))
	}
	return run
}

func (e *Engine) failedRun(run report.Run, start time.Time) report.Run {
	run.Result, run.Duration = report.RunFailed, e.Now().Sub(start)
	e.emit(report.RunFinished{Run: run})
	return run
}

// results are the Units of an apply as a report shows them: what the planes say after it, and what the candidate decided.
func (a *applier) results(p *environment.View, c *desired.Candidate) ([]report.UnitResult, error) {
	out, err := inspect.Results(p.State, unitNames(p.State, a.Documents.Declarations))
	if err != nil {
		return nil, err
	}
	for i := range out {
		d, ok := c.Decision(out[i].Unit)
		if !ok {
			continue
		}
		out[i].Position = position(d)
		if d.Declaration != nil && out[i].Kind == "" {
			out[i].Kind = d.Declaration.Kind()
		}
		if d.Reason != "" && d.Disposition != desired.Untouched {
			out[i].Reason = waitReason(d)
		}
		if d.Fault != nil {
			out[i].Outcome, out[i].Err = report.Failed, d.Fault.Error()
		}
		if len(out[i].Producers) == 0 && d.Declaration != nil && d.Declaration.Unit != nil {
			out[i].Producers = slices.Clone(a.Documents.Producers[out[i].Unit])
		}
	}
	return out, nil
}

// unitNames are the Units that a report covers: the desired ones and the documents given.
func unitNames(state *observed.State, documents []desired.Declaration) []string {
	names := state.Names()
	for i := range documents {
		if name := documents[i].Name(); state.Unit(name) == nil {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// position is the place in the authored document that a person has to look at: the first waiting reference, or the name.
func position(d desired.Decision) report.Position {
	if d.Declaration == nil {
		return report.Position{}
	}
	p := report.Position{File: d.Declaration.File, Line: 1}
	if n := d.Declaration.Node; n != nil && n.Line > 0 {
		p.Line, p.Column = int(n.Line), int(n.Column)
	}
	if len(d.Waits) > 0 {
		w := d.Waits[0].Reference
		p.Pointer = "/spec" + w.At
		if w.Node != nil && w.Node.Line > 0 {
			p.Line, p.Column = int(w.Node.Line), int(w.Node.Column)
		}
	}
	return p
}

// waitReason says for each waiting reference what is missing, where the reference stands, and what is known of the cause.
func waitReason(d desired.Decision) string {
	if len(d.Waits) == 0 {
		return d.Reason
	}
	parts := make([]string, len(d.Waits))
	for i, w := range d.Waits {
		parts[i] = fmt.Sprintf("%s (/spec%s, %s)", w.Error(), w.Reference.At, w.Reference)
		if n := w.Reference.Node; n != nil && n.Line > 0 && d.Declaration != nil {
			parts[i] += fmt.Sprintf(" at %s:%d", d.Declaration.File, n.Line)
		}
		if w.Hint != "" {
			parts[i] += ": " + w.Hint
		}
	}
	return strings.Join(parts, "; ")
}

// describeEdits says in one line what a candidate changes, for a dry run.
func describeEdits(c *desired.Candidate) string {
	var parts []string
	for _, d := range c.Decisions {
		switch {
		case d.Disposition == desired.Marked:
			parts = append(parts, d.Unit+" (marked for deletion)")
		case d.Changed && len(d.Causes) > 0:
			parts = append(parts, fmt.Sprintf("%s (%s)", d.Unit, strings.Join(d.Causes, ", ")))
		case d.Changed:
			parts = append(parts, d.Unit)
		}
	}
	if len(parts) == 0 {
		return "records beside the Units"
	}
	return strings.Join(parts, "; ")
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
