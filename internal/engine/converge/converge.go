// Package converge runs drivers until the live infrastructure matches the desired state (docs/spec/d-reconcile.md, section 8).
package converge

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/gate"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Service converges environments.
type Service struct {
	Environments *environment.Repository
	Apply        *apply.Service
	Gate         *gate.Service
	Drivers      operation.Drivers
	Inspect      *inspect.Reader
	Confirm      operation.Confirmer
	Report       operation.Reporter
}

// ApplyRequest selects the documents.
type ApplyRequest = apply.Request

// A Request asks to run what is not clean until nothing changes (chapter D, section 8).
type Request struct {
	ApplyRequest
	// Units are the targets, nil for all. Their producers are run with them, unless WithoutDependencies is set.
	Units               []string
	WithoutDependencies bool
	// MaxSteps bounds the number of driver runs; 0 is no bound beyond the rule that a step must not repeat itself.
	MaxSteps     int
	FailOnRepeat bool
	// EqualInputs is what to do about Units whose documents say the same as before; "" runs them.
	EqualInputs runner.EqualInputs
}

// Converge runs what is not clean until nothing is left to do (chapter D, section 8): with documents it applies first, and
// again whenever new evidence lets a waiting Unit go on.
//
// The loop is level-triggered: it looks at the state of all Units, starts every ready one whose producers are settled, up
// to the limit of parallel drivers, waits for one to end, and looks again. A Unit that fails holds back its consumers only.
func (svc *Service) Converge(ctx context.Context, r Request) (operation.Outcome, error) {
	start := svc.Report.Now()
	s, err := svc.Environments.Open(ctx, r.Target)
	if err != nil {
		return operation.Outcome{}, err
	}
	if len(r.Files) > 0 || r.Authored {
		if err := s.CheckGate("apply"); err != nil {
			return operation.Outcome{}, err
		}
	}
	if err := errors.Join(checkEqualInputs(r.EqualInputs), apply.CheckGateCovers(r.GateCovers)); err != nil {
		return operation.Outcome{}, err
	}
	if r.MaxSteps < 0 {
		return operation.Outcome{}, &operation.UsageError{Message: "--max-steps must be 1 or more"}
	}
	svc.Report.Emit(report.RunStarted{Operation: "converge", Environment: r.Environment})
	c := &convergence{svc: svc, scope: s, request: r, ran: map[string]*runRecord{},
		destroyed: map[string]report.UnitResult{}, done: make(chan completion), pace: newPace(),
		consent: svc.Confirm.Begin("converge", s.Environment)}
	if err := c.read(ctx); err != nil {
		return operation.Outcome{}, err
	}
	svc.Report.Refs(c.view)
	c.run = operation.NewRun("converge", c.view)
	err = c.converge(ctx)
	stale := ""
	var tooOld *builder.OlderError
	if errors.As(err, &tooOld) {
		stale, err = apply.StaleText(err), nil
	}
	c.finish(ctx, err)
	c.tellRestamped()
	if stale != "" {
		svc.Apply.Stop(&c.run, stale)
	}
	if c.held != nil {
		svc.Apply.NotApplied(&c.run, c.held)
		if c.run.Result == report.RunClean {
			c.run.Result = report.RunHeld
		}
	}
	if c.applier != nil {
		c.applier.ReportOlder(&c.run)
	}
	svc.Apply.Tidy(ctx, c.view)
	if err == nil {
		svc.Apply.ReportLineage(ctx, &c.run, c.view.Desired)
		c.tellIdleLeases(ctx)
	}
	c.run.Duration = svc.Report.Now().Sub(start)
	if refused := (*operation.RefusedError)(nil); !errors.As(err, &refused) || refused.Begun {
		svc.Report.Emit(report.RunFinished{Run: c.run}) // of a run that did not begin there is no result
	}
	if err == nil {
		err = c.failed()
	}
	moved := c.run.DesiredBefore != c.run.DesiredRevision || c.progressed
	return operation.Outcome{Run: c.run, Publication: c.publication, Reconciled: &moved}, err
}

// tellIdleLeases notes the leases on Units that need nothing now: who wants to change such a Unit later has to wait for the
// holder, which may be gone for good. A run whose work is done does not fail for a note.
func (c *convergence) tellIdleLeases(ctx context.Context) {
	if !c.othersWork {
		return
	}
	clean := map[string]bool{}
	for _, u := range c.run.Units {
		clean[u.Unit] = u.State == report.Clean
	}
	if err := c.svc.Drivers.Runner.ReportLeasesOf(ctx, c.view, func(unit string) bool { return clean[unit] }, false); err != nil {
		c.svc.Report.Emit(report.Note{Word: "WARN", Text: "whether Units that need nothing are still leased is not known: " + err.Error()})
	}
}

// read reads the documents and the two refs.
func (c *convergence) read(ctx context.Context) (err error) {
	if len(c.request.Files) == 0 && !c.request.Authored {
		if c.view, err = c.svc.Environments.Read(ctx, c.scope); err != nil {
			return err
		}
		return c.readDurable()
	}
	c.applier, c.view, err = c.svc.Apply.ReadWithView(ctx, c.scope,
		func() (*apply.Applier, error) { return c.svc.Apply.Open(ctx, c.scope, c.request.ApplyRequest) })
	if err != nil {
		return err
	}
	c.applier.Approve = c.approvePublication
	c.applier.KeepLeased, c.applier.FinishesDeletions = true, true
	return nil
}

// readDurable has the desired Stacks get on, in a run without documents.
func (c *convergence) readDurable() error {
	durable, err := c.svc.Apply.StacksOnly(c.scope, c.view, c.request.ApplyRequest)
	if durable != nil {
		durable.Approve = c.approvePublication
		durable.KeepLeased, durable.FinishesDeletions = true, true
		c.applier = durable
	}
	return err
}

// convergence is one Converge on its way.
type convergence struct {
	svc         *Service
	scope       *environment.Scope
	request     Request
	applier     *apply.Applier // nil without documents
	candidate   *desired.Candidate
	checked     *desired.Candidate // as the documents stood before those in their way were deleted; nil when none was
	view        *environment.View
	work        *runner.Session
	run         report.Run
	publication publish.Publication
	proposed    []string // the Units whose next document waits for a merge, sorted: not those that this run published before

	ran        map[string]*runRecord
	destroyed  map[string]report.UnitResult // the Units that this run tore down and finalized
	running    int
	destroying int // of those that run, the deletions
	steps      int
	progressed bool
	contended  bool // another run works on the same Units
	consent    *operation.Confirmation
	putOff     bool                    // a publication waits for an answer that is asked for when nothing runs
	leftBehind []*resource.EffectLease // leases of runs that are over, released once the run is approved
	restamped  []string                // Units whose last result was recorded for a new document
	othersWork bool                    // there were leases of other runs at the start
	superseded bool                    // another run has applied a newer commit
	chain      *apply.Chain            // the approved change that is carried on; nil when there is none
	later      *apply.Applier          // what applies the run's own documents after it; nil without any
	held       *apply.HeldError        // a rollback holds what the documents would change; nil when nothing does
	done       chan completion
	pace       pace
	standing   workset.Tracker
	doomed     doomed
}

// runRecord is what this run did with one Unit.
type runRecord struct {
	blob    string // of the desired document that ran last
	times   int
	running bool
	// destroys tells that it is, or was, the Unit's deletion.
	destroys bool
	result   report.UnitResult
}

type completion struct {
	unit   string
	result report.UnitResult
}

func (c *convergence) converge(ctx context.Context) (err error) {
	if c.work, err = c.svc.Drivers.OpenSession(c.scope); err != nil {
		return err
	}
	if c.applier != nil {
		c.applier.RememberState(c.view) // the answer of a person and what makes way take time, in which others apply newer commits
	}
	if err := c.withoutHeld(ctx); err != nil {
		return err
	}
	if err := c.goOn(ctx); err != nil {
		return err
	}
	if err := c.askConsent(ctx); err != nil {
		return err
	}
	if err := c.finishDeletionsFirst(ctx); err != nil {
		return err
	}
	if err := c.applyFirst(ctx); err != nil {
		return err
	}
	if c.applier != nil && c.view.Desired.Revision() == "" && (c.applier.Documents.Empty() || c.gated()) {
		return nil // told where the documents were read, or where they were applied: all Units wait
	}
	if c.applier == nil && len(c.request.Units) == 0 && workset.Empty(c.view) {
		c.svc.Report.NothingToDo(c.scope, "do")
		return nil
	}
	if err := c.view.RequireDesired(); err != nil {
		return err
	}
	if err := c.cleanUpLeases(ctx); err != nil {
		return err
	}
	if err := c.selectTargets(); err != nil {
		return err
	}
	if err := c.finalizeRoots(ctx); err != nil {
		return err
	}
	for {
		startErr := c.startReady(ctx)
		err = errors.Join(err, startErr)
		if c.running == 0 && c.putOff && err == nil && ctx.Err() == nil {
			c.putOff = false
			if err = c.refresh(ctx); err != nil {
				return err
			}
			continue
		}
		if c.running == 0 {
			if err = errors.Join(err, ctx.Err()); err == nil {
				err = c.proposeRest(ctx)
			}
			return err
		}
		if err != nil || ctx.Err() != nil {
			c.settleAll()
			return errors.Join(err, ctx.Err())
		}
		if c.refreshIsDue() {
			c.settleEnded()
			begun := time.Now()
			if err = c.refresh(ctx); err != nil {
				c.settleAll()
				return err
			}
			c.pace.refreshed(begun, time.Now())
			continue
		}
		c.wait()
	}
}

// advance applies the documents to the present evidence.
func (c *convergence) advance(ctx context.Context) error {
	if c.applier == nil || c.superseded || c.chain != nil && c.chain.Over {
		return nil
	}
	candidate, publication, err := c.applier.Apply(ctx, c.view)
	if err != nil {
		if c.supersededBy(err) || c.heldBackBy(err) || c.uncoveredBy(err) || errors.Is(err, errAskLater) {
			return nil
		}
		return err
	}
	c.candidate = candidate
	if publication.Revision != "" {
		publication.Units = slices.Concat(c.publication.Units, publication.Units)
		slices.Sort(publication.Units)
		publication.Units = slices.Compact(publication.Units)
		c.publication = publication
		if publication.CandidateRef != "" {
			c.proposed = candidate.ChangedUnits()
		}
	}
	return nil
}

// refresh reads the heads again after Receipts were published, and applies again when a waiting Unit may go on.
func (c *convergence) refresh(ctx context.Context) error {
	if err := c.view.MoveOn(ctx, nil); err != nil {
		return err
	}
	if err := c.svc.Apply.Publisher.CheckMerged(ctx, c.view); err != nil || c.gated() {
		return err
	}
	return c.advance(ctx)
}

// settle takes in the end of one driver run.
func (c *convergence) settle(d completion) {
	c.running--
	c.standing.Moved = append(c.standing.Moved, d.unit)
	record := c.ran[d.unit]
	record.running, record.result = false, d.result
	if record.destroys {
		c.destroying--
	}
	if d.result.Restamped {
		c.restamped, c.progressed = append(c.restamped, d.unit), true
		c.run.ObservedRevision = d.result.ReceiptRevision
		if i := slices.Index(c.run.DriversRan, d.unit); i >= 0 {
			c.run.DriversRan = slices.Delete(c.run.DriversRan, i, i+1)
		}
	} else if d.result.Action == "" { // no driver ran: the Unit is held, or done by another run
		c.notRun(d.unit, record)
	}
	if d.result.Outcome == report.Destroyed {
		c.progressed = true
		c.destroyed[d.unit] = d.result
		delete(c.ran, d.unit) // a later Unit of this name is another one
	}
	if d.result.Outcome == report.Applied {
		c.progressed = true
		if d.result.ReceiptRevision != "" {
			c.run.ObservedRevision = d.result.ReceiptRevision
		}
	}
}

// startReady starts the ready Units that nothing holds back, in dependency order, as far as the limits allow.
func (c *convergence) startReady(ctx context.Context) error {
	if ctx.Err() != nil || c.full() {
		return nil
	}
	if precede, err := c.startDeletions(ctx, c.dueDeletions()); precede || err != nil {
		return err
	}
	if err := c.lookAtAll(); err != nil {
		return err
	}
	startable, err := c.approveStarts(ctx)
	if err != nil {
		return err
	}
	for _, name := range c.spread(startable) {
		if c.full() {
			return nil
		}
		status, err := c.view.State.Status(name)
		if err != nil {
			return err
		}
		if err := c.start(ctx, name, status); err != nil {
			return err
		}
	}
	return nil
}

func (c *convergence) start(ctx context.Context, name string, status observed.Status) error {
	u := c.view.State.Unit(name)
	record := c.ran[name]
	switch {
	case record == nil:
		record = &runRecord{}
		c.ran[name] = record
	case record.blob == u.Blob:
		return fmt.Errorf("Unit %s is to run again for the document that was just applied: its Receipt did not stay on %s; look for another writer of that branch", name, c.scope.Refs.Observed)
	case c.request.FailOnRepeat && record.times > 0:
		return fmt.Errorf("Unit %s is to run a second time in this run, and --fail-on-repeat is set", name)
	case record.times > len(c.standing.Schedule.Order()):
		return fmt.Errorf("Unit %s ran %d times without settling: what it reads changes with each run; look for a cycle through %s", name, record.times, wording.OrNone(c.Producers(name)))
	}
	if err := c.withinLimit(name); err != nil {
		return err
	}
	receipt, err := c.view.State.Receipt(name)
	if err != nil {
		return err
	}
	payload, err := c.view.State.Payload(name)
	if err != nil {
		return err
	}
	earlier, err := c.view.State.LastRecorded(name)
	if err != nil {
		return err
	}
	c.svc.Drivers.Runner.HideRecorded(ctx, c.view.State, name)
	c.standing.Moved = append(c.standing.Moved, name)
	record.blob, record.running = u.Blob, true
	record.times++
	c.steps++
	c.running++
	c.run.DriversRan = append(c.run.DriversRan, name)
	t := runner.Task{Unit: u, DesiredRevision: c.view.Desired.Revision(), Receipt: receipt, Reason: c.reason(name, status),
		Contended: c.contended, Images: c.view.State.ImagePins(name), Payload: payload, Earlier: earlier}
	t.Equal = c.equalInputs(ctx, u, receipt)
	c.launch(t, func(t runner.Task) report.UnitResult { return c.work.Apply(ctx, t) })
	return nil
}

// reason says why a Unit runs: the causes that the apply found, else its state.
func (c *convergence) reason(name string, status observed.Status) string {
	if c.candidate != nil {
		if d, ok := c.candidate.Decision(name); ok && len(d.Causes) > 0 {
			return strings.Join(d.Causes, ", ")
		}
	}
	return status.Reason
}

// failed is the error of a run in which drivers failed.
func (c *convergence) failed() error { return operation.DriversFailed(c.run.Units) }
