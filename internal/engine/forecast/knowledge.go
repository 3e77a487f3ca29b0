package forecast

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// knowledge holds the results of a plan so far: the candidate, the finished Unit plans and the values that they
// predict. It runs no driver.
type knowledge struct {
	view    *environment.View // the published state
	drivers driver.Registry
	// recorded is set if the drivers' plans are recorded for a review, and static if no driver may run.
	recorded, static bool
	// reviewed is set if the recorded plans are also reported as reviews; see planreview.Policy.Quiet.
	reviewed bool
	// previewsRollback is set if the candidate restores Units.
	previewsRollback bool

	// candidate is rebuilt whenever plans predict new outputs. next is its state, with the current Receipts.
	candidate *desired.Candidate
	next      *observed.State
	plans     map[string]*unitPlan
	// predictions has an entry for each Unit whose plan predicts something, and for each producer in another environment that the commit
	// may change. Those have their external names here and in plans.
	predictions map[string]prediction
	// secondRound is set once the Units that wait for values are planned with assumed ones.
	secondRound bool
}

// A prediction is the expected result of a producer's deployment, with which its consumers are planned.
type prediction struct {
	// result is the known part of the next Receipt, mainly its outputs. It may be nil.
	result *document.Node
	// artifacts is driver.Plan.Artifacts.
	artifacts map[string]*document.Node
	// guessed is set if the plan used last values for its inputs. Its consumers can then only assume the result.
	guessed bool
	// states has the tool's planned state, for consumers that read it directly. An external producer adds those of its own producers.
	states []driver.PlannedState
	// external is nil for a Unit of this environment.
	external *externalProducer
}

// firm returns the result unless it is guessed.
func (p prediction) firm() *document.Node {
	if p.guessed {
		return nil
	}
	return p.result
}

// unplanned reports whether the producer is in another environment, may change, and has no plan in this job.
func (p prediction) unplanned() bool { return p.external != nil && !p.external.planned }

// unitPlan tracks the plan of one Unit.
type unitPlan struct {
	// unit and receipt are the desired document and the last Receipt that the driver was given.
	unit    *resource.Unit
	receipt *observed.Receipt
	running bool
	// carried is set if a converge will record the last result again. With carriedIfEmpty, it does so only if the Unit's plan has no changes.
	carried, carriedIfEmpty bool
	// inexact says why the apply may do more than the plan shows, or is "".
	inexact string
	// upstream describes the changes of its producers, and noLookups is that of driver.Plan.
	upstream  driver.Upstream
	noLookups bool
	// leftUnknown is that of driver.Plan.
	leftUnknown []string
	// failsAnyway is set if the plan has failed, and would with any other values.
	failsAnyway bool
	result      report.UnitResult
}

// isExact reports whether the plan exists, has succeeded, and shows everything that the apply does.
func (p *unitPlan) isExact() bool {
	return p != nil && p.result.Outcome == report.Planned && p.inexact == ""
}

// provisional reports whether a producer may change resources first, so that the Unit's lookups or inputs may be others than in its plan.
func (p *unitPlan) provisional() bool {
	mayLookUpChanges := p.upstream.WritesResources && !p.noLookups
	return p.upstream.Inexact || p.upstream.Provisional || mayLookUpChanges
}

// decision returns the decision for a Unit, or nil.
func (k *knowledge) decision(name string) *desired.Decision {
	d, ok := k.candidate.Decision(name)
	if !ok {
		return nil
	}
	return &d
}

// recreated reports whether a Unit is destroyed and created again.
func (k *knowledge) recreated(name string) bool {
	u, d := k.next.Unit(name), k.decision(name)
	marked := u != nil && u.Metadata.Deletion != nil
	return marked && d != nil && d.Declaration != nil
}

// current returns the published document of a Unit, which has another name if the candidate renames it, or nil.
func (k *knowledge) current(name string) *observed.Unit {
	if former := k.next.Predecessors(name); len(former) > 0 && k.view.State.Unit(name) == nil {
		return k.view.State.Unit(former[0])
	}
	return k.view.State.Unit(name)
}

// stateWith returns the state in which a producer's records can be located. For a renamed Unit that is the candidate's state, since the
// published one lacks the new name.
func (k *knowledge) stateWith(producer string) *observed.State {
	if k.next != nil && len(k.next.Predecessors(producer)) > 0 {
		return k.next
	}
	return k.view.State
}

// locate returns the state that has a producer's records, and the producer's name in it.
func (k *knowledge) locate(producer string) (*observed.State, string) {
	return k.stateWith(producer).Locate(producer)
}

// evidence returns a producer's planned outputs in the form that the builder reads in place of a Receipt.
func (k *knowledge) evidence(unit string) (expression.Evidence, bool) {
	result := k.predictions[unit].firm()
	return expression.Evidence{Document: result, Fingerprint: builder.PlannedBlob, KeepPartial: !k.static}, result != nil
}

// cause explains why a value is unavailable.
func (k *knowledge) cause(w *expression.Unavailable) reason.List {
	plan := k.plans[w.Producer]
	switch {
	case plan != nil && plan.result.Is(report.Failed):
		return reason.ProducerPlanFailed.About(w.Producer)
	case w.Cause == expression.OutputRemoved, w.Cause == expression.OutputRolledBack:
		return reason.WaitOf(w).List()
	case plan != nil && expression.LacksPlanned(k.predictions[w.Producer].result, w.Reference.Pointer):
		return reason.AbsentFromPlan.About(w.Producer)
	case plan != nil:
		return reason.KnownAfterApply.About(w.Producer)
	case k.recreated(w.Producer):
		return reason.KnownAfterRecreation.About(w.Producer)
	case w.Producer != "" && k.decision(w.Producer) != nil && len(k.decision(w.Producer).Waits) > 0:
		return reason.ProducerWaitsToo.About(w.Producer)
	}
	return reason.WaitOf(w).List()
}
