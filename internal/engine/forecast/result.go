package forecast

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A summary turns the finished plans into the results of the report. It gives each Unit a document diff, a position for
// annotations and a certainty, which says how far the plan can be trusted: exact, approximate or deferred, for example.
type summary struct {
	known   *knowledge
	applier *apply.Applier
	report  operation.Reporter
	// teardowns are the destroy plans of marked Units.
	teardowns map[string]report.UnitResult
	// certain is the state of the candidate before any value was assumed.
	certain *observed.State
	// unverified is set if the planned candidate claims to approve later levels, but they cannot be planned.
	unverified bool
	// changedLine finds the first line that differs in a Unit's source files.
	changedLine func(ctx context.Context, before, now string, u *resource.Unit) releasenotes.SourceChange
}

// withPlan returns a Unit's plan with the Unit's status, or only that status if it has no plan. It also returns the plan's own certainty,
// which complete may lower because of the Unit's inputs.
func (s *summary) withPlan(status report.UnitResult) (report.UnitResult, report.Certainty) {
	plan := s.known.plans[status.Unit]
	if plan == nil {
		return status, report.Exact
	}
	r := plan.result
	r.UnitStatus = status.UnitStatus
	r.Receipt, r.ReceiptRevision = status.Receipt, status.ReceiptRevision
	if r.Forecast == nil {
		return r, report.Exact
	}
	return r, r.Forecast.Certainty
}

// complete sets r.Forecast: the diff of the Unit's document, the values that it waits for and the certainty of its plan. It
// starts from the certainty that withPlan returned, and lowers it if inputs were missing, assumed or only planned.
func (s *summary) complete(ctx context.Context, r *report.UnitResult, certainty report.Certainty) {
	f := &report.Forecast{Certainty: certainty}
	r.Forecast = f
	f.Diff, f.Changed = s.diff(r.Unit)
	u := s.known.next.Unit(r.Unit)
	f.Teardown = u != nil && u.Metadata.Deletion != nil // marked by this candidate or by an earlier one
	d := s.known.decision(r.Unit)
	if f.Teardown {
		current := s.known.current(r.Unit)
		f.AlreadyMarked = current != nil && current.Metadata.Deletion != nil
		f.Remade = d != nil && d.Declaration != nil
		f.Retention = s.known.drivers.Retention(u.Kind, u.Spec)
		r.Reason = s.teardownReason(r.Unit, d).And(reason.Text(f.Retention))
	}
	if s.unverified && r.Is(report.Waiting) {
		f.Certainty = report.Deferred
		return
	}
	if d == nil {
		return
	}
	d = new(s.known.asPlanned(*d))
	for _, ref := range d.Fallbacks {
		if !s.known.onlyOrders(r.Unit, ref) {
			f.Fallbacks = append(f.Fallbacks, report.Fallback{At: "/spec" + ref.At, Reference: ref.String()})
		}
	}
	switch {
	case len(d.Waits) > 0:
		f.Certainty = report.Deferred
		f.Awaited = s.known.awaited(d.Waits)
		r.Reason = waitsOn(f.Awaited)
		if d.Draft != nil {
			f.Diff, f.Changed = s.applier.DraftDiff(s.known.view, d)
			s.setPosition(ctx, r, d, d.Draft)
			s.leadWithOwnChange(ctx, r, d, draftWithDefaults(d))
		}
	case f.Certainty == report.Deferred:
		f.Awaited = s.known.awaited(s.known.fallbacksOfFailed(r.Unit))
	case len(d.Assumed) > 0:
		f.Awaited = s.known.awaited(d.Assumed)
		s.completeApproximate(r, d.Assumed)
	case f.Certainty == report.DocumentOnly:
	case len(f.Fallbacks) > 0:
		f.Certainty = report.WithFallbacks
		if gap := s.known.stateGap(r.Unit); gap != "" {
			r.AddWarning(report.Explain("changes and replacements may be missing from this plan").Quoting(gap))
		}
	case s.readsPlannedOutputs(r):
		f.Certainty = report.ExactPlanned
	}
	if r.Outcome == report.Planned && f.Changed {
		s.setPosition(ctx, r, d, u.Spec)
		s.leadWithOwnChange(ctx, r, d, u.Spec)
	}
}

// onlyOrders reports whether the dryFallback of a reference leaves the consumer's plan exact. A reference to /applied/path declares that the
// consumer reads the producer's state, and its driver has planned with the producer's planned state.
func (k *knowledge) onlyOrders(consumer string, ref *expression.Reference) bool {
	isExact := func(unit string) bool { return k.plans[unit].isExact() && !k.approximates(unit) }
	readsPath := ref.Kind == expression.FromReceipt && ref.Pointer == "/applied/path"
	return readsPath && isExact(ref.Unit) && isExact(consumer)
}

// withDestroyPlan adds the destroy plan of a marked Unit, if it has one, to its result. The Unit fails if that plan has failed.
func (s *summary) withDestroyPlan(r report.UnitResult) report.UnitResult {
	u := s.known.next.Unit(r.Unit)
	plan, planned := s.teardowns[r.Unit]
	if isMarked := u != nil && u.Metadata.Deletion != nil; !isMarked || !planned {
		return r
	}
	r.Changes = plan.Changes
	r.PlanText = plan.PlanText
	r.Warnings = plan.Warnings
	r.Tool = plan.Tool
	r.CheckOutput = plan.CheckOutput
	r.NeededApproval, r.GuardedData = plan.NeededApproval, plan.GuardedData
	if !plan.Is(report.Failed) {
		return r
	}
	r.Action = plan.Action
	r.Err, r.ErrAt, r.ToolErrAt = plan.Err, plan.ErrAt, plan.ToolErrAt
	return r.WithOutcome(plan.Outcome, r.Reason)
}

// readsPlannedOutputs reports whether a Unit has a producer, in any environment, whose outputs come from a plan.
func (s *summary) readsPlannedOutputs(r *report.UnitResult) bool {
	isPlanned := func(producer string) bool {
		next := s.known.predictions[producer]
		return next.firm() != nil && !next.unplanned()
	}
	return slices.ContainsFunc(slices.Concat(r.Producers, s.known.externalProducers(r.Unit)), isPlanned)
}

// completeApproximate marks a successful plan with assumed values as approximate.
func (s *summary) completeApproximate(r *report.UnitResult, assumed []*expression.Unavailable) {
	f := r.Forecast
	if f.Certainty == report.DocumentOnly || r.Outcome == report.Failed {
		return
	}
	f.Certainty = report.Approximate
	plan := s.known.plans[r.Unit]
	unknown := s.known.leavesUnknown(r.Unit) && plan != nil && plan.inexact == ""
	for i, w := range assumed {
		f.Awaited[i].Unknown = unknown && !s.known.valueOf(w.Reference).keepsLast
	}
	r.Reason = plannedWith(f.Awaited, slices.ContainsFunc(f.Awaited, func(a report.Awaited) bool { return a.Unknown }))
}

// teardownReason describes the pending deletion of a Unit.
func (s *summary) teardownReason(name string, d *desired.Decision) reason.List {
	u := s.known.next.Unit(name)
	why := reason.Marked.List()
	if s.known.drivers.Retention(u.Kind, u.Spec) == "" {
		why = reason.MarkedForTeardown.List()
	}
	switch {
	case d == nil || d.Declaration == nil:
	case d.Declaration.Kind() == u.Kind:
		why = reason.List{{Kind: reason.Recreated, Causes: why, File: d.Declaration.File}}
	default:
		why = reason.List{{Kind: reason.RecreatedAsKind, From: u.Kind, To: d.Declaration.Kind(), File: d.Declaration.File}}
	}
	if blockers := finalizer.Blockers(s.certain, name); len(blockers) > 0 {
		return why.And(reason.TeardownWaits.Naming(blockers...))
	}
	return why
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

// documentBytes returns the bytes of a Unit's document. It ignores read errors, since the file was read when the state was
// loaded.
func documentBytes(state *observed.State, u *observed.Unit) []byte {
	data, err := state.Desired.Tree.ReadFile(u.Path)
	if err != nil {
		return nil
	}
	return data
}

// diff shows how a Unit's desired document would change.
func (s *summary) diff(name string) (text string, changed bool) {
	before, after := s.known.current(name), s.known.next.Unit(name)
	if before == nil && after == nil {
		return "", false
	}
	inBoth := before != nil && after != nil
	if inBoth && before.Path == after.Path && before.Blob == after.Blob {
		return "", false
	}
	oldName, newName := "/dev/null", "/dev/null"
	var old, next []byte
	if before != nil {
		oldName = before.Path
		old = documentBytes(s.known.view.State, before)
	}
	if after != nil {
		newName = after.Path
		next = bytes.ReplaceAll(s.known.shownDocument(after), []byte(expression.Placeholder), []byte("(known after apply)"))
	}
	return apply.DocumentDiff(oldName, old, newName, next)
}
