package converge

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/changegate"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A mode says where new desired state comes from.
type mode int

const (
	// desiredOnly publishes nothing, and deploys the desired branch as it is.
	desiredOnly mode = iota
	// stacksOnly reads no documents. It only advances the Stacks, rollback or promotion that are on the desired branch.
	stacksOnly
	// documents applies the documents of the request.
	documents
	// approvedChain applies the documents that an earlier merge approved.
	approvedChain
	// superseded publishes nothing more, because another run has applied a newer commit.
	superseded
)

// A source supplies the desired state of a converge. A consumer's document can be built only after its producer has run, so
// the loop calls advance after new Receipts, and the source publishes the documents that no longer wait.
//
// Its mode says where the documents come from, and can change during the run. For example, if a hold refuses the documents
// of the request, the run continues with the state that is already on the desired branch.
type source struct {
	apply   *apply.Operation
	gate    *changegate.Operation
	request Request
	confirm *confirmation
	view    *environment.View // the run's own, which only the source replaces
	policy  *environment.Policy
	// awaitsPromotion is that of apply.PolicyEffects.
	awaitsPromotion bool
	// ignoresLift is set if the request has --lift-hold, and no Applier that lifts holds.
	ignoresLift bool
	selection   workset.Selection
	startRules  *startpolicy.Rules

	mode mode
	// applier builds the candidates. It is nil in desiredOnly.
	applier *apply.Applier
	// afterChain keeps the request's own Applier while an approved chain is finished first; see apply.Chain.
	afterChain *apply.Applier

	// candidate is the last one that was applied, or nil.
	candidate *desired.Candidate
	// locked has the Units whose changes a lease has kept out of the last publication.
	locked map[string]apply.Lock
	// initial is the candidate that was built before the blocking deletions ran, or nil if there were none.
	initial *desired.Candidate
	// publication is the last one, with the Units of all publications of the run.
	publication publish.Publication
	// proposed are the Units whose new documents wait in a pull request, sorted.
	proposed []string
	// held is the refusal for which the documents were set aside, or nil.
	held     *guard.HeldError
	problems []report.Problem
}

// use switches to an applier, which may be nil, and to its mode.
func (s *source) use(a *apply.Applier) {
	s.applier = a
	s.locked = nil
	switch {
	case a == nil:
		s.mode = desiredOnly
		return
	case a.Chain() != nil:
		s.mode = approvedChain
	case a.Documents().FromDesiredState:
		s.mode = stacksOnly
	default:
		s.mode = documents
	}
	a.Observe(s.view)
}

// open reads the documents and, unless the source has a view already, the branches. It adjusts the request to the environment's policy.
func (s *source) open(ctx context.Context, op *Operation, scope *environment.Scope) (err error) {
	var a *apply.Applier
	s.request.Deploys = true
	if s.request.hasDocuments() {
		a, s.view, err = s.apply.Read(ctx, scope, s.request.ApplyRequest)
	} else {
		if s.view == nil {
			if s.view, err = s.apply.Environments.Read(ctx, scope); err != nil {
				return err
			}
		}
		a, err = s.apply.WithoutDocuments(ctx, scope, s.view, s.request.ApplyRequest)
	}
	if err != nil {
		return err
	}
	if s.policy, err = s.view.Rules.Policy(); err != nil {
		return err
	}
	if err := s.request.checkRules(s.view.Rules); err != nil {
		return err
	}
	s.use(a)
	s.ignoresLift = s.request.LiftHold && (a == nil || !a.Builder.Request.LiftHold)
	if s.selection, err = op.Selection(ctx, s.request, s.view); err != nil {
		return err
	}
	if s.selection.ByName() {
		s.selection = s.selection.In(s.view)
	}
	options := s.policy.WithOptions(resource.Policy{GateCovers: s.request.GateCovers, EqualInputs: string(s.request.EqualInputs)})
	s.request.GateCovers = options.GateCovers
	s.request.EqualInputs = runner.EqualInputs(options.EqualInputs)
	s.request.Authored = s.request.Authored && s.mode == documents
	s.startRules = s.newStartRules(ctx, op)
	effects, err := s.apply.ReportPolicy(ctx, s.request.background(s.apply.Report), s.view, a, s.request.SourceRevision)
	s.problems, s.awaitsPromotion = effects.Problems, effects.AwaitsPromotion
	return err
}

// refresh reads the branches again. desired is the head of the desired branch, or nil if that is unknown.
func (s *source) refresh(ctx context.Context, desired *gitstate.Snapshot) (err error) {
	s.view, err = s.view.Refresh(ctx, desired)
	return err
}

// followOwnPushes takes the place of a refresh that has failed.
func (s *source) followOwnPushes(ctx context.Context) (err error) {
	s.view, err = s.view.AtOwnPushes(ctx)
	return err
}

// chooseMode sets the documents aside if they would change frozen Units, or defers them until an approved chain is complete.
func (s *source) chooseMode(ctx context.Context) error {
	if s.applier != nil {
		if err := s.applier.Select(ctx, s.view, s.selection); err != nil {
			return err
		}
	}
	if s.mode == documents {
		err := s.applier.CheckHold(ctx, s.view)
		if held, ok := errors.AsType[*guard.HeldError](err); ok {
			err = s.setAside(ctx, held)
		}
		if err != nil {
			return err
		}
	}
	if !s.view.Gated() || s.request.GateCovers != apply.CoversChain || s.selection.ByName() {
		return nil
	}
	err := s.resumeChain(ctx)
	if uncovered, ok := errors.AsType[*apply.UncoveredError](err); ok {
		s.noteUncovered(uncovered)
		return nil
	}
	return err
}

// setAside drops the request's documents because a hold refuses them. The run still deploys a rollback and other
// published work.
func (s *source) setAside(ctx context.Context, held *guard.HeldError) error {
	s.held = held
	s.candidate = nil
	s.initial = nil
	a, err := s.apply.WithoutDocuments(ctx, s.view.Scope, s.view, apply.Request{Target: s.request.Target, Partition: s.request.Partition, Deploys: true})
	s.use(a)
	return err
}

// resumeChain switches to the documents of an approved chain, if one is in progress. It returns an
// *apply.UncoveredError if the chain cannot be continued.
func (s *source) resumeChain(ctx context.Context) error {
	chain, err := s.gate.OpenChain(ctx, s.view.Scope, s.view)
	if chain == nil || err != nil {
		return err
	}
	a, err := s.gate.ChainApplier(ctx, s.view.Scope, chain, true)
	if err != nil {
		return cmp.Or(ctx.Err(), apply.Uncovered("%s", err))
	}
	if _, err := a.Check(ctx, s.view, s.view); err != nil {
		return cmp.Or(ctx.Err(), apply.Uncovered("%s", err))
	}
	s.apply.Report.Emit(chain.Status(s.view.State.Blocks))
	s.afterChain = s.applier
	s.use(a)
	return nil
}

// proposes reports whether new desired state needs a review.
func (s *source) proposes() bool { return s.mode != desiredOnly && s.applier.Proposes(s.view) }

// leavesOut reports whether the documents of some services are not applied.
func (s *source) leavesOut() bool { return s.mode != desiredOnly && len(s.applier.LeftOut()) > 0 }

// proposesLast reports whether the run deploys the already merged state first and opens its pull request at the end.
// Otherwise every Receipt would open another pull request.
func (s *source) proposesLast() bool { return s.proposes() && s.view.Desired.Revision() != "" }

// advance publishes the documents that can be built with the current Receipts. It publishes nothing in a run that opens its
// pull request at the end.
func (s *source) advance(ctx context.Context) error {
	if err := s.apply.Publisher.CheckMerged(ctx, s.view); err != nil || s.proposesLast() {
		return err
	}
	return s.publish(ctx)
}

// propose opens the pull request of a gated run, after all drivers have finished. If the run was finishing an approved chain
// and has opened no pull request for it, it then switches to its own documents and proposes those.
func (s *source) propose(ctx context.Context) error {
	if s.proposes() {
		if err := s.publish(ctx); err != nil {
			return err
		}
	}
	if s.mode != approvedChain {
		return nil
	}
	if chain := s.applier.Chain(); !chain.Over && s.view.Desired.BlobID(resource.ApprovalPath) == chain.Blob {
		s.note(report.Notice, chain.Status(s.view.State.Blocks))
	}
	if s.afterChain == nil || s.publication.CandidateRef != "" {
		return nil
	}
	s.use(s.afterChain)
	return s.publish(ctx)
}

// ended reports whether the mode has nothing more to publish.
func (s *source) ended() bool {
	chainOver := s.mode == approvedChain && s.applier.Chain().Over
	return s.mode == desiredOnly || s.mode == superseded || chainOver
}

// publish builds the next candidate and publishes or proposes it, unless the source has ended.
func (s *source) publish(ctx context.Context) error {
	if s.ended() {
		return nil
	}
	done, err := s.applier.Apply(ctx, s.view, s.confirm.guard(s.applier))
	s.view = done.View
	s.locked = done.Locked
	if err != nil {
		_, held := errors.AsType[*guard.HeldError](err)
		if err := s.refused(ctx, err); err != nil || !held {
			return err
		}
		return s.advance(ctx)
	}
	s.candidate = done.Candidate
	s.recordPublication(done.Result)
	if done.CandidateRef != "" {
		s.proposed = done.Candidate.ChangedUnits()
	} else if done.Revision != "" && (s.mode == stacksOnly || s.leavesOut()) && len(s.view.Holds) > 0 {
		// A rollback is published level by level, and normally a finished driver triggers the next level. A restored Unit
		// whose document is deployed already runs no driver, so publish again until nothing changes.
		return s.publish(ctx)
	}
	return nil
}

// recordPublication adds a publication, which may be empty, to those of the run.
func (s *source) recordPublication(done publish.Result) {
	s.confirm.know(done.View.State, done.Units)
	if done.Revision == "" {
		return
	}
	done.Units = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.publication.Units, done.Units))))
	s.publication = done.Publication
}

// refused changes the mode if a guard refused a publication and the run can continue without it. Other errors are returned.
func (s *source) refused(ctx context.Context, err error) error {
	if held, ok := errors.AsType[*guard.HeldError](err); ok {
		return s.setAside(ctx, held)
	}
	if newer, ok := errors.AsType[*guard.SupersededError](err); ok {
		s.mode = superseded
		s.candidate = nil
		s.apply.Report.Emit(report.Notef("STALE", "%s", newer))
		return nil
	}
	if uncovered, ok := errors.AsType[*apply.UncoveredError](err); ok {
		s.applier.Chain().Over = true
		s.noteUncovered(uncovered)
		return nil
	}
	if errors.Is(err, errPostponed) {
		return nil
	}
	return err
}

// note logs a note and keeps it for the run's report.
func (s *source) note(severity report.Severity, note report.Note) {
	s.problems = append(s.problems, s.apply.Report.Problem(severity, note))
}

// noteUncovered reports that an approved chain cannot continue without another review.
func (s *source) noteUncovered(cause error) {
	s.note(report.Warning, report.Explain("the rest of this change needs an approval of its own").Folding(cause.Error()).Note("CHAIN"))
}

// report adds the source's findings to a run.
func (s *source) report(run *report.Run) {
	if s.held != nil {
		run.MarkStopped(s.held.Services.Report())
		s.problems = append(s.problems, s.apply.Report.Refusal(report.Warning, "HELD", s.held))
		if run.Result == report.RunClean {
			run.Result = report.RunHeld
		}
	}
	unread := report.Explain("no documents were read, so this run deploys no edits").
		Advising("to deploy them, set `authored` or `files`").Hinting("their flags are --authored and --file").Note("NOTE")
	switch {
	case s.request.hasDocuments() || s.policy.ByPromotion() || s.view.Desired.Revision() == "": // the note does not apply
	case s.request.Partition != "": // users easily miss that --partition turns off the default documents, so the report says it too
		s.note(report.Notice, unread)
	default:
		s.request.background(s.apply.Report).Emit(unread)
	}
	s.noteIgnoredLift()
	if s.awaitsPromotion && s.view.Desired.Revision() == "" {
		s.note(report.Notice, firstPromotion(s.view).Note("NOTE"))
	}
	if skipped := s.units(s.view.State).ExplainSkipped(); skipped != nil {
		s.note(report.Warning, skipped.Note("SKIP"))
	}
	run.Problems = append(run.Problems, s.problems...)
	if s.mode == documents && run.Result == report.RunClean {
		if e := s.applier.RevertedNotice(s.view); e != nil {
			run.Problems = append(run.Problems, s.applier.Reporter().Problem(report.Notice, e.Note("NOTE")))
		}
	}
	if s.mode != desiredOnly {
		run.SourceRevision = s.applier.Documents().Revision
		run.Problems = append(run.Problems, s.applier.Findings()...)
		added := run.AddLeftOut(s.applier.LeftOut().Report())
		s.applier.Reporter().LeftOut(added)
		run.MarkHeld()
	}
	s.reportFrozen(run)
}

// firstPromotion advises the promotion that gives an environment its first Units.
func firstPromotion(view *environment.View) *report.Explanation {
	promotion := remedy.Remedy{Operation: remedy.Promote, Environment: view.Environment, Converges: true}
	if sources := view.Rules.AllowedSources(); len(sources) > 1 {
		promotion.Source = sources[0]
	}
	return report.Explain("nothing has been promoted to `%s` yet", view.Environment).
		Advising("to promote the first release: %s", promotion.Short()).OmittedFromPages()
}

// units returns the Units that the run covers in a state.
func (s *source) units(state *observed.State) workset.Set {
	set := workset.Set{Selection: s.selection, State: state, Documents: &builder.Documents{}}
	if s.mode != desiredOnly {
		set.Documents = s.applier.Documents()
	}
	return set
}

// checkSelection refuses a --unit, --stack or --partition that selects nothing.
func (s *source) checkSelection(state *observed.State) error {
	if s.held != nil || s.leavesOut() {
		return nil // the selection was checked against the documents, and may name a Unit that the hold keeps out
	}
	set := s.units(state)
	withoutDocuments := s.mode == desiredOnly || (s.mode == stacksOnly && s.policy.ByPromotion())
	if withoutDocuments && set.Partition != "" && len(set.Targets()) == 0 {
		return s.view.UnknownPartition(set.Partition, state)
	}
	return set.CheckUnits(s.view.Scope)
}

// checkNothingDesired returns the error for a missing desired branch, or nil if the run has a valid reason not to
// create one.
func (s *source) checkNothingDesired() error {
	switch {
	case s.held != nil, s.leavesOut():
		return nil // a hold keeps the first Units out
	case s.mode != desiredOnly && (s.applier.Documents().Empty() || s.proposes()):
		return nil // the applier has reported that there are no Units, or that all of them wait
	case s.candidate != nil && len(s.candidate.Failed()) > 0:
		return nil // the result has their errors
	case s.mode == desiredOnly && !s.selection.ByName() && workset.Empty(s.view):
		s.apply.Report.NothingToDo(s.view.Scope, "do")
		return nil
	}
	return s.view.NoDesired()
}
