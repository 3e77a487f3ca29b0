// Package apply turns documents into desired state and publishes it. Every operation that changes a desired branch on the
// user's request publishes through this package. It never runs a driver.
//
// A view is a snapshot of an environment's branches. A candidate is the next desired state, built in memory from a view and
// the documents. Guards may refuse it. It is then pushed to the desired branch or, if the environment has a change gate,
// proposed in a pull request.
//
// A Unit waits if it reads a value that its producer has not deployed yet. It then keeps its old desired document, and a
// later candidate updates it once the producer's Receipt has the value.
package apply

import (
	"cmp"
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/unitresult"
)

// An Operation builds and publishes desired state.
type Operation struct {
	Environments *environment.Repository
	Builder      *builder.Reader
	Publisher    *publish.Publisher
	Runner       *runner.Executor
	Confirm      operation.Confirmer
	Report       operation.Reporter
}

// Quiet returns the Operation without its log. It builds candidates that the user has been told about already, such as those of the
// plan before a converge's question.
func (op *Operation) Quiet() *Operation {
	quiet := *op
	quiet.Builder, quiet.Report = op.Builder.Quiet(), op.Report.Quiet()
	return &quiet
}

// Trial returns the Operation for candidates that are only compared. It logs nothing, renders nothing and cannot publish.
func (op *Operation) Trial() *Operation {
	return &Operation{Environments: op.Environments, Builder: op.Builder.Trial(), Runner: op.Runner, Report: op.Report.Quiet()}
}

// A Request selects the documents to apply.
type Request = builder.Request

// Apply builds the desired state from the given documents and publishes it.
func (op *Operation) Apply(ctx context.Context, r Request) (operation.Outcome, error) {
	start := op.Report.Now()
	s, err := op.Environments.Open(ctx, r.Target)
	if err != nil {
		return operation.Outcome{}, err
	}
	op.Report.Emit(report.RunStarted{Operation: report.OpApply, Environment: r.Environment})
	a, view, err := op.Read(ctx, s, r)
	if err != nil {
		return operation.Outcome{}, err
	}
	if err := view.Rules.CheckGate("apply"); err != nil {
		return operation.Outcome{}, err
	}
	question := a.NewQuestion(report.OpApply)
	confirm := func(ctx context.Context, view *environment.View, c *desired.Candidate) error {
		if len(a.MarkActs(report.WillMark, view, c)) == 0 {
			return nil // ask only about deletions, because the user can see all other changes in the documents
		}
		return question.Ask(ctx, view, c)
	}
	op.Report.Refs(view)
	run := operation.NewRun(report.OpApply, view)
	run.SourceRevision = a.Documents().Revision
	done, err := question.Apply(ctx, view, confirm)
	if err != nil {
		return op.Abort(run, start, err)
	}
	if err := a.Conclude(ctx, &run, done); err != nil {
		return operation.Outcome{}, err
	}
	op.Report.Invalid(run.Units)
	run.Lineage = op.ReportLineage(ctx, done.View)
	if err = a.Failure(done.Candidate, run.Units); err != nil {
		run.Result = report.RunFailed
	}
	op.Report.Finish(&run, start)
	return operation.Outcome{Run: run, Publication: done.Publication}, err
}

// Failure returns the error that fails a run although it has published or previewed its candidate, or nil. That is the error of
// Unrenderable, or an invalid Receipt or Artifact in the results of a dry run, which fails as a plan does.
func (a *Applier) Failure(c *desired.Candidate, results []report.UnitResult) error {
	if err := Unrenderable(c); err != nil {
		return err
	}
	if invalid := unitresult.InvalidUnits(results); a.Builder.Request.Dry && len(invalid) > 0 {
		return &unitresult.InvalidEvidenceError{Units: invalid}
	}
	return nil
}

// Unrenderable returns an error if a candidate has Units that cannot be rendered, or that read values which a desired document cannot
// store. The other Units are not affected.
func Unrenderable(c *desired.Candidate) error {
	if units := c.Failed(); len(units) > 0 {
		return &operation.DriverError{Units: units}
	}
	return nil
}

// OpenChain reads the documents that a chain approves, and returns their Applier.
func (op *Operation) OpenChain(ctx context.Context, s *environment.Scope, r Request, chain *Chain) (*Applier, error) {
	in, err := op.readToPublish(ctx, s, r)
	if err != nil {
		return nil, err
	}
	return op.forDocuments(s, r, in, chain), nil
}

// readToPublish is ReadDocuments for a run that publishes them, or previews that.
func (op *Operation) readToPublish(ctx context.Context, s *environment.Scope, r Request) (*builder.Documents, error) {
	// A plan pushes nothing, but it should fail if the converge that it previews could not push.
	if err := op.Environments.Store.Publisher.CheckPushURL(); err != nil {
		return nil, err
	}
	return op.ReadDocuments(ctx, s, r)
}

// forDocuments returns the Applier of an apply or converge. chain may be nil.
func (op *Operation) forDocuments(s *environment.Scope, r Request, in *builder.Documents, chain *Chain) *Applier {
	b := op.Builder.New(s, op.withPlannedHolds(r), in, nil)
	a := op.start(b, settings{purpose: DocumentsPurpose(s.Environment, in, r.Partition), chain: chain})
	a.log.clonePending = true
	return a
}

// New returns an Applier for documents that are already read.
func (op *Operation) New(s *environment.Scope, r Request, in *builder.Documents, p Purpose) *Applier {
	return op.start(op.Builder.New(s, op.withPlannedHolds(r), in, p.Promoting), settings{purpose: p})
}

// ReadDocuments reads the documents of a request.
func (op *Operation) ReadDocuments(ctx context.Context, s *environment.Scope, r Request) (*builder.Documents, error) {
	in, err := op.Builder.Read(ctx, s, r)
	var selection *authored.SelectionError
	switch {
	case errors.As(err, &selection):
		return nil, &operation.UsageError{Message: selection.Message}
	case errors.Is(err, builder.ErrNoDocuments):
		return nil, &operation.UsageError{Message: err.Error()}
	case err != nil:
		return in, err
	}
	if in.Empty() && r.Partition == "" {
		op.Report.NothingToDo(s, "apply")
	}
	return in, nil
}

// WithoutDocuments returns an Applier for a run that reads no documents. The desired branch can have unfinished work of its
// own: Units of a Stack, a rollback or a promotion that still wait for their producers. The Applier updates those Units from
// new Receipts. It is nil if the environment has nothing of that kind.
func (op *Operation) WithoutDocuments(ctx context.Context, s *environment.Scope, view *environment.View, r Request) (*Applier, error) {
	in, err := op.Builder.ForStacks(ctx, s, view, op.withPlannedHolds(r))
	if in == nil || err != nil {
		return nil, err
	}
	purpose := DocumentsPurpose(s.Environment, in.Documents(), "")
	purpose.Operation = publish.StackProgress
	purpose.Message = report.StackProgressSubject + s.Environment
	if stacks, _ := view.State.Roots.Stacks(); len(stacks) == 0 && len(r.Followers) == 0 { // ForStacks has read the Stacks without an error
		purpose.Message = "Advance the rollback of " + s.Environment
	}
	switch {
	case !in.Documents().Empty() && len(view.Holds.Where(holds.Hold.IsRollback)) == 0:
		purpose.Message = "Advance the promotion to " + s.Environment
	case len(view.Desired.Files(resource.DelayedPath+"/")) > 0:
		purpose.Message = "Publish the delayed Units of " + s.Environment
	}
	purpose.Context = purpose.Context.With("durableProjection", document.NewBool(true)).With("observedRevision",
		document.TextOrNull(view.Observed.Revision()))
	return op.start(in, settings{purpose: purpose}), nil
}

// readWithView reads the documents and the branches concurrently. Errors in the documents take precedence.
func (op *Operation) readWithView(ctx context.Context, s *environment.Scope,
	read func() (*builder.Documents, error)) (in *builder.Documents, view *environment.View, err error) {
	reading, stop := context.WithCancel(ctx)
	defer stop()
	var group errgroup.Group
	group.Go(func() (err error) {
		view, err = op.Environments.Read(reading, s)
		return err
	})
	if in, err = read(); err != nil {
		stop() // report a broken document without waiting for the remote
	}
	refsErr := group.Wait()
	return in, view, cmp.Or(err, refsErr)
}

// Tidy cleans up the hold, candidate branches and source pins at the end of a run. Failures are only logged; the next run retries.
func (op *Operation) Tidy(ctx context.Context, view *environment.View) {
	if ctx.Err() != nil || view == nil {
		return
	}
	if err := op.liftDeleted(ctx, view); err != nil {
		op.Report.CleanupFailed("remove deleted Units from the hold", err)
	}
	if err := op.Publisher.Tidy(ctx, view); err != nil {
		op.Report.CleanupFailed("remove merged and outdated candidates", err)
	}
	if err := op.Environments.TidyPins(ctx, view); err != nil {
		op.Report.CleanupFailed("update the pins of source commits", err)
	}
}

// ReportLineage logs and returns the chain of promotions that led to the desired commit of a view, or nil.
func (op *Operation) ReportLineage(ctx context.Context, view *environment.View) *report.Lineage {
	promotions := sourceenv.Reader{Store: op.Environments.Store, Emit: op.Report.Emit}
	lineage := promotions.Lineage(ctx, view.Environment, view.Desired)
	if lineage != nil {
		op.Report.Emit(report.Notef("LINEAGE", "%v", lineage).AsDetail())
	}
	return lineage
}
