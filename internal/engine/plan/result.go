package plan

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// results combines the candidate's decisions with the plans of the selected Units.
func (p *planning) results(ctx context.Context) ([]report.UnitResult, error) {
	next := *p.view
	next.State = p.next
	results, err := p.applier.Results(&next, p.candidate)
	if err != nil {
		return nil, err
	}
	scope := p.units().Covered()
	results = slices.DeleteFunc(results, func(r report.UnitResult) bool {
		_, covered := slices.BinarySearch(scope, r.Unit)
		return !covered
	})
	for i := range results {
		p.complete(ctx, &results[i])
		p.completeSecrets(&results[i])
	}
	if p.request.WholeEnvironment() {
		inspect.MarkUnauthored(results, p.next, p.scope.Environment, p.applier.Documents.Authors)
		p.planRemovals(ctx, results)
	}
	return results, nil
}

// complete adds the plan and the forecast to a Unit's result.
func (p *planning) complete(ctx context.Context, r *report.UnitResult) {
	f := &report.Forecast{Certainty: report.Exact}
	if plan := p.plans[r.Unit]; plan != nil {
		state, receipt, revision, position, producers, template := r.State, r.Receipt, r.ReceiptRevision,
			r.Position, r.Producers, r.Template
		source := r.SourceDir
		*r = plan.result
		r.SourceDir = source
		r.State, r.Receipt, r.ReceiptRevision, r.Position, r.Producers, r.Template = state, receipt, revision, position, producers, template
		if plan.result.Forecast != nil {
			f.Certainty = plan.result.Forecast.Certainty
		}
	}
	p.completePayload(ctx, r, f.Certainty == report.DocumentOnly)
	r.Forecast = f
	f.Diff, f.Changed = p.diff(r.Unit)
	if u := p.next.Unit(r.Unit); u != nil {
		f.Teardown = u.Metadata.Deletion != nil // now, or by an earlier apply
	}
	d := p.decision(r.Unit)
	if d != nil && d.Err != nil { // even if its published document could be planned
		r.Outcome, r.Err = report.Failed, d.Err.Error()
	}
	if f.Teardown {
		f.Remade = d != nil && d.Declaration != nil
		r.Reason = p.teardownReason(r.Unit, d)
		if plan, ok := p.teardowns[r.Unit]; ok {
			r.Changes, r.PlanText, r.Warnings, r.Tool = plan.Changes, plan.PlanText, plan.Warnings, plan.Tool
			r.CheckOutput, r.Blocked = plan.CheckOutput, plan.Blocked
			if plan.Outcome == report.Failed {
				r.Outcome, r.Action, r.Err = plan.Outcome, plan.Action, plan.Err
			}
		}
	}
	if p.proposed != nil && p.proposed.unverified && r.Outcome == report.Waiting {
		f.Certainty = report.Deferred
		return
	}
	if d == nil {
		return
	}
	for _, ref := range d.Fallbacks {
		f.Fallbacks = append(f.Fallbacks, report.Fallback{At: "/spec" + ref.At, Reference: ref.String()})
	}
	switch {
	case len(d.Waits) > 0:
		f.Certainty, f.Awaited = report.Deferred, p.awaited(d.Waits)
		r.Reason = "waits on " + awaitedValues(f.Awaited)
		if d.Draft != nil {
			f.Diff, f.Changed = p.applier.DraftDiff(p.view, d)
			p.place(r, d, d.Draft)
			p.leadWithOwnChange(r, d, d.Draft)
		}
	case len(d.Assumed) > 0:
		f.Awaited = p.awaited(d.Assumed)
		p.completeApproximate(r)
	case f.Certainty == report.DocumentOnly:
	case len(d.Fallbacks) > 0:
		f.Certainty = report.WithFallbacks
	case slices.ContainsFunc(r.Producers, func(producer string) bool { return p.predicted[producer] != nil }),
		slices.ContainsFunc(p.externalProducers(r.Unit), func(producer string) bool { return p.external[producer].planned }):
		f.Certainty = report.ExactPlanned
	}
	if r.Outcome == report.Planned && f.Changed {
		p.place(r, d, p.next.Unit(r.Unit).Spec)
		p.leadWithOwnChange(r, d, p.next.Unit(r.Unit).Spec)
	}
}

// completeApproximate marks a plan with assumed values as approximate, or as deferred if it failed.
func (p *planning) completeApproximate(r *report.UnitResult) {
	f := r.Forecast
	switch {
	case f.Certainty == report.DocumentOnly:
	case r.Outcome == report.Failed && !r.Blocked:
		r.Outcome, f.Certainty = report.Waiting, report.Deferred
		r.Reason = "waits on " + awaitedValues(f.Awaited) + "; it cannot be planned with " + assumedValues(p.recorded)
	default:
		f.Certainty = report.Approximate
		unknown := p.recorded && p.plans[r.Unit] != nil && p.plans[r.Unit].inexact == ""
		for i := range f.Awaited {
			f.Awaited[i].Unknown = unknown
		}
		r.Reason = "planned with " + assumedValues(unknown) + ": " + awaitedValues(f.Awaited)
	}
}

func assumedValues(unknown bool) string {
	if unknown {
		return "unknown values"
	}
	return "last values"
}

// cause explains why a value is unavailable.
func (p *planning) cause(w *expression.Unavailable) string {
	plan := p.plans[w.Producer]
	switch {
	case plan != nil && plan.result.Outcome == report.Failed:
		return "the plan of " + w.Producer + " failed"
	case plan != nil:
		return "known after apply of " + w.Producer
	case p.recreated(w.Producer):
		return "known after " + w.Producer + " is recreated"
	case w.Producer != "" && p.decision(w.Producer) != nil && len(p.decision(w.Producer).Waits) > 0:
		return w.Producer + " is waiting too"
	}
	return w.Error()
}

// teardownReason describes the pending deletion of a Unit.
func (p *planning) teardownReason(name string, d *desired.Decision) string {
	u := p.next.Unit(name)
	reason := "marked for deletion: it is torn down"
	if d != nil && d.Declaration != nil {
		reason += ", then recreated from " + d.Declaration.File
		if kind := d.Declaration.Kind(); kind != u.Kind {
			reason = fmt.Sprintf("kind changes from %s to %s: the old unit is torn down, then the new one is made from %s",
				u.Kind, kind, d.Declaration.File)
		}
	}
	if blockers := teardown.Blockers(cmp.Or(p.certainNext, p.next), name); len(blockers) > 0 {
		reason += "; it waits until " + wording.List(blockers) + " no longer needs it"
	}
	return reason
}

// recreated reports whether a Unit is destroyed and created again.
func (p *planning) recreated(name string) bool {
	u, d := p.next.Unit(name), p.decision(name)
	return u != nil && u.Metadata.Deletion != nil && d != nil && d.Declaration != nil
}

// valueName returns the short name of a referenced value, such as "infrastructure.api_url".
func valueName(r *expression.Reference) string {
	parts := []string{r.Unit}
	if r.Name != "" {
		parts = append(parts, r.Name)
	}
	if pointer := strings.Trim(strings.TrimPrefix(r.Pointer, "/outputs/"), "/"); pointer != "" {
		parts = append(parts, strings.ReplaceAll(pointer, "/", "."))
	}
	if r.Unit == "" {
		parts[0] = string(r.Kind)
	}
	return strings.Join(parts, ".")
}

func awaitedValues(awaited []report.Awaited) string {
	var names []string
	for _, a := range awaited {
		if text := a.Value + " (" + a.Cause + ")"; !slices.Contains(names, text) {
			names = append(names, text)
		}
	}
	return strings.Join(names, ", ")
}

// raw returns the bytes of a Unit's document, which was readable when the state was loaded.
func raw(state *observed.State, u *observed.Unit) []byte {
	data, err := state.Desired.Tree.ReadFile(u.Path)
	if err != nil {
		return nil
	}
	return data
}

// current returns the published document of a Unit, which has another name if the candidate renames it, or nil.
func (p *planning) current(name string) *observed.Unit {
	if former := p.next.Predecessors(name); len(former) > 0 && p.view.State.Unit(name) == nil {
		return p.view.State.Unit(former[0])
	}
	return p.view.State.Unit(name)
}

// diff shows how a Unit's desired document would change.
func (p *planning) diff(name string) (text string, changed bool) {
	before, after := p.current(name), p.next.Unit(name)
	if before == nil && after == nil || before != nil && after != nil && before.Path == after.Path && before.Blob == after.Blob {
		return "", false
	}
	oldName, newName := "/dev/null", "/dev/null"
	var old, next []byte
	if before != nil {
		oldName, old = before.Path, raw(p.view.State, before)
	}
	if after != nil {
		newName, next = after.Path, bytes.ReplaceAll(raw(p.next, after), []byte(expression.Placeholder), []byte("(known after apply)"))
	}
	return apply.DocumentDiff(oldName, old, newName, next)
}

// hideChanged registers for redaction the recorded secrets that document diffs may show.
func (p *planning) hideChanged(ctx context.Context) {
	for _, name := range p.units().Covered() {
		old, next := p.current(name), p.next.Unit(name)
		if next == nil || old != nil && old.Blob == next.Blob {
			continue
		}
		p.svc.Drivers.Runner.Secrets.RedactRecorded(ctx, p.view.State, append(p.units().Producers(name), cmp.Or(old, next).Name)...)
	}
}

// place sets the position of a changed Unit: its first changed field, else its first changed source line, else spec.source.
func (p *planning) place(r *report.UnitResult, d *desired.Decision, spec *document.Node) {
	if d.Declaration == nil || d.Declaration.Unit == nil {
		return
	}
	old := document.NewMap()
	if u := p.current(r.Unit); u != nil {
		old = u.Spec
	}
	pointer := firstDifference("", old.Without("source").Without("resolvedInputs"), spec.Without("source").Without("resolvedInputs"))
	if pointer == "" && slices.ContainsFunc(d.Causes,
		func(cause string) bool { return cause == "source inputs changed" || ownership.IsExternal(cause) }) {
		pointer = "/source"
		if at := p.changedSource(r.Unit); at.File != "" {
			r.Position = at
			return
		}
	}
	for pointer != "" {
		if line, column := d.Declaration.Unit.Spec.Locate(pointer); line > 0 {
			r.Position = report.Position{File: d.Declaration.File, Line: int(line), Column: int(column), Pointer: "/spec" + pointer}
			return
		}
		pointer = pointer[:strings.LastIndexByte(pointer, '/')]
	}
}

// changedSource returns the first changed line in a Unit's source files, or the zero value if it is unknown.
func (p *planning) changedSource(name string) report.Position {
	old, next := p.current(name), p.next.Unit(name)
	if old == nil || next == nil || old.Source() == nil || next.Source() == nil || p.changedLine == nil {
		return report.Position{}
	}
	file, line := p.changedLine(old.Source().Revision, next.Source().Revision, next.Unit)
	return report.Position{File: file, Line: line}
}

// firstDifference returns the pointer of the first field of next that differs from old.
func firstDifference(at string, old, next *document.Node) string {
	if old == nil || next == nil || old.Kind != document.Map || next.Kind != document.Map {
		return at
	}
	for _, f := range next.Fields() {
		if before := old.Get(f.Key); before == nil || !document.Equal(before, f.Value) {
			return firstDifference(at+"/"+document.PointerToken(f.Key), before, f.Value)
		}
	}
	return at
}
