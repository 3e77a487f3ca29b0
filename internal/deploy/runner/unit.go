package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/checkout"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/neighbors"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/previous"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A preparedCall has the parts of the driver.Unit for one call, which runs in ctx. It implements driver.Guards.
type preparedCall struct {
	ctx     context.Context
	session *Session
	task    Task
	driver  driver.Driver

	facts   driver.Facts
	access  driver.Access
	sops    driver.Decrypter
	source  driver.Source
	history driver.History
	others  driver.Neighborhood
	journal driver.Journal
}

// unit returns the Unit for the driver.
func (c *preparedCall) unit(reviewer driver.Reviewer, pins driver.VersionKeeper, scheduler driver.Scheduler) driver.Unit {
	return driver.NewUnit(c.facts, c.access, c.sops, c.source, c.history, c.others, c, reviewer, pins, c.journal, scheduler)
}

// unreviewed returns the Unit for a step that has no plan and no report of its own.
func (c *preparedCall) unreviewed() driver.Unit {
	return c.unit(driver.NoReviewer, driver.NoVersions, driver.NoScheduler)
}

// Claim implements driver.Guards. It returns an error if the thing that a driver is about to manage, such as a Terraform state, belongs to
// another Unit.
func (c *preparedCall) Claim(claim driver.Claim) error {
	t, src := c.task, c.task.Unit.Source()
	if t.action == report.Verify || src == nil {
		return nil
	}
	index, err := c.session.checkouts.Index(c.ctx, src.Revision)
	if err != nil {
		return err
	}
	return c.session.claims.Check(c.ctx, t.Unit.Name, t.action, claim, index.FileSystem(), path.Clean(src.Path), t.predecessors(), t.view.State)
}

// CheckOutputs implements driver.Guards.
func (c *preparedCall) CheckOutputs(outputs *document.Node) error {
	return c.session.executor.Secrets.CheckOutputs(c.driver, c.unreviewed(), outputs)
}

// callDriver is withCall for a call that is not reviewed.
func (w *Session) callDriver(ctx context.Context, t Task, warn func(*report.Explanation), call func(context.Context, driver.Unit) error) error {
	return w.withCall(ctx, t, warn, func(ctx context.Context, c *preparedCall) error { return call(ctx, c.unreviewed()) })
}

// withCall checks out the source of a task, reads its secrets, and passes the result to call. warn collects warnings. If it is nil, the
// checkout is not checked for missing inputs.
func (w *Session) withCall(ctx context.Context, t Task, warn func(*report.Explanation), call func(context.Context, *preparedCall) error) error {
	e := w.executor
	d, err := e.driverFor(t)
	if err != nil {
		return err
	}
	temp, err := e.tempDir("unit-")
	if err != nil {
		return err
	}
	defer removeTempDir(temp)
	log := &lineLog{emit: func(line string) { e.Emit(report.UnitOutput{Unit: t.Unit.Name, Line: line}) }}
	defer log.flush()
	facts, err := w.factsOf(t, temp, e.Masker.Writer(log))
	if err != nil {
		return err
	}
	var files *checkout.Checkout
	src, source := t.Unit.Source(), w.checkouts.WithoutFiles(ctx)
	if src != nil {
		ctx, files, err = w.checkouts.Open(ctx, checkout.Call{Unit: t.Unit.Name, Kind: t.Unit.Kind, Spec: t.Unit.Spec, Source: src, TempDir: temp,
			Version: t.checkout, Reads: t.recordedReads(), Warn: w.sourceWarnings(t, warn),
			Applies: t.action == report.Apply, RefusesReads: t.refusesReads()})
		if err != nil {
			return fmt.Errorf("check out its source: %w", err)
		}
		defer files.Close()
		facts.Checkout, source = files.Facts(e.Repository), files
	}
	if err := driver.CheckCiphertext(t.Unit.Kind, t.Unit.Spec); err != nil && t.Unit.Metadata.Deletion == nil {
		return err
	}
	access, sops, optionalSecretsErr, err := e.Secrets.Resolve(ctx, facts, w.outputsFor(t, facts.Log, warn), t.secretNeed(d, driver.NewBareUnit(facts)))
	if err != nil {
		return err
	}
	access.SecretsChanged = t.action != report.Verify && len(access.Secrets) > 0 && t.inputsChanged()
	history, others := w.surroundingsOf(ctx, t)
	// The literal has no keys, so that it does not compile without one of the parts.
	c := &preparedCall{ctx, w, t, d, facts, access, sops, source, history, others, cmp.Or(t.journal, w.newJournal(t, ""))}
	u := c.unreviewed()
	if files != nil {
		if err := files.Start(ctx, u); err != nil {
			return errors.Join(err, optionalSecretsErr)
		}
	}
	if t.action == report.Apply || t.action == report.Destroy {
		if err := e.Unsaved.NoteRun(w.scope, u, src); err != nil {
			return fmt.Errorf("record the pending driver run: %w", err)
		}
	}
	err = call(ctx, c)
	u.Complete(err)
	if err == nil && files != nil && w.followsReads(t) {
		reads := files.RecordReads(u.Mode.RolledBack) // a plan needs no warning either, because its deployment will record them
		if t.action == report.Apply && t.journal != nil {
			t.journal.Reads = reads
		}
	}
	if err != nil && optionalSecretsErr != nil {
		return errors.Join(err, optionalSecretsErr) // a missing optional secret may be the cause
	}
	return err
}

// pastOf returns the reader of the earlier runs of a task's Unit.
func (w *Session) pastOf(t Task) previous.Reader {
	return previous.Reader{Subject: t.run(), Environments: w.executor.Environments, Checkouts: w.checkouts, Workflows: w.workflows,
		Moves: func(at *gitstate.Snapshot) (moved.Log, error) { return w.newJournal(t, "").Moves(at) }}
}

// surroundingsOf returns the past and the neighbors of a task's Unit, for a call that runs in ctx.
func (w *Session) surroundingsOf(ctx context.Context, t Task) (driver.History, driver.Neighborhood) {
	past := w.pastOf(t)
	callEarlier := func(ctx context.Context, earlier *resource.Unit, call func(driver.Unit) error) error {
		return w.callDriver(ctx, t.reading(earlier), nil, func(_ context.Context, u driver.Unit) error { return call(u) })
	}
	return past.ForCall(ctx, callEarlier), w.neighbors.Around(ctx, neighbors.Subject{Reader: past, IsPreview: t.Preview != nil,
		Pending: t.preview().Upstream.Pending, SourceRevision: t.SourceRevision, Declarations: t.Declarations, DocumentsRevision: t.DocumentsRevision})
}

// askNeighbor implements neighbors.Asker.
func (w *Session) askNeighbor(ctx context.Context, view *environment.View, d driver.Adopter,
	other neighbors.Document) (inventory driver.Inventory, err error) {
	t := newTask(view, report.Verify, other.Unit)
	if other.State == driver.NeighborEarlier {
		t.Preview = &Preview{RolledBack: true} // a release then answers from its stored revision, without the chart's repository
	}
	t.checkout, t.guessed = w.executor.checkoutVersion(ctx, t), other.Guessed
	err = w.callDriver(ctx, t, nil, func(ctx context.Context, u driver.Unit) (err error) {
		inventory, err = d.Declares(ctx, u.WithLog(io.Discard))
		return err
	})
	return inventory, err
}
