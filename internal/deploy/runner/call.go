package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/checkout"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A callReport is the part of a driver's result that is reported.
type callReport struct {
	changes  driver.Changes
	text     string
	warnings []string
	// checkOutput and approval come from the review.
	checkOutput, approval string
}

// reportCall runs a driver call under the Unit's limits and the review policy, and returns its redacted result.
func (w *Session) reportCall(ctx context.Context, t Task, action report.Action, call driverCall) report.UnitResult {
	e := w.executor
	start := e.Now()
	result := report.UnitResult{Unit: t.Unit.Name, Kind: t.Unit.Kind, State: report.Ready, Action: action, Reason: t.Reason,
		Producers: t.Unit.Producers()}
	e.Emit(report.UnitStarted{Unit: t.Unit.Name, Kind: t.Unit.Kind, Action: action, Reason: t.Reason})
	var outcome callReport
	var warnings []string
	t.sourceWarning = func(message string) { warnings = append(warnings, message) }
	if action == report.Plan {
		t.warn = func(message string) { warnings = append(warnings, message) }
	}
	err := w.withLimits(ctx, t, func(ctx context.Context) error {
		return w.callDriver(ctx, t, action, func(ctx context.Context, d driver.Driver, u driver.Unit) (err error) {
			u.Tool = func(name string) { result.Tool = name }
			outcome, err = w.reviewed(t, action, call)(ctx, d, u)
			return err
		})
	})
	result.Duration = e.Now().Sub(start)
	result.Changes, result.PlanText, result.Warnings = outcome.changes, outcome.text, append(slices.Compact(warnings), outcome.warnings...)
	result.CheckOutput, result.Approval, result.Blocked = outcome.checkOutput, outcome.approval, errors.Is(err, review.ErrBlocked)
	if needed, ok := errors.AsType[*review.ApprovalError](err); ok {
		result.NeededApproval = needed.Code
	} else if result.Approval != "" {
		result.Approver = e.approver()
	}
	if err != nil {
		result.Outcome, result.Err = report.Failed, err.Error()
	}
	return report.MaskedResult(result, e.Masker.String)
}

func (w *Session) callDriver(ctx context.Context, t Task, action report.Action,
	call func(context.Context, driver.Driver, driver.Unit) error) (err error) {
	e := w.executor
	d := e.Drivers[t.Unit.Kind]
	if d == nil {
		return fmt.Errorf("this version of gitopsctr has no driver for Units of kind %s; leave the Unit to a version that has one", t.Unit.Kind)
	}
	if !d.Capabilities().Replaces && len(t.Replace) > 0 {
		return fmt.Errorf("--replace does not support Units of kind %s", t.Unit.Kind)
	}
	kind, _ := resource.UnitKindOf(t.Unit.Kind)
	src := t.Unit.Source()
	if src != nil && src.DriverVersion != 0 && src.DriverVersion != int64(kind.DriverVersion) {
		return fmt.Errorf("the desired Unit was made for version %d of driver %s, but this program has version %d; apply the Unit again", src.DriverVersion, kind.Driver, kind.DriverVersion)
	}
	temp, err := e.tempDir("unit-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(temp)) }()
	log := &lineLog{emit: func(line string) { e.Emit(report.UnitOutput{Unit: t.Unit.Name, Line: line}) }}
	defer log.flush()
	u := driver.Unit{
		Environment: w.scope.Environment, Name: t.Unit.Metadata.Name, QualifiedName: t.Unit.Name,
		Kind: t.Unit.Kind, UID: t.Unit.Metadata.UID,
		Spec: t.Unit.Spec, DesiredRevision: t.DesiredRevision, TempDir: temp, ReportDir: t.ReportDir,
		KeepDir: cmp.Or(t.ReportDir, e.Holds.KeepDir(w.scope, t.Unit.Name)), ReportTrees: e.trees(), Log: e.Masker.Writer(log),
	}
	u.Recorded, u.AcceptNewResult, u.Rebuild, u.Repository = t.Recorded, t.Accept, t.Rebuild, e.Repository
	u.Replace = t.Replace
	u.Journal = cmp.Or(t.journal, w.newJournal(t, ""))
	u.Reapply, u.Redeploy, u.Clean = t.Reapply, t.Redeploy, t.Clean
	if err := w.attachPayload(ctx, t, &u); err != nil {
		return err
	}
	u.SameAt = func(ctx context.Context, revision string) (bool, error) { return w.sameAt(ctx, t.Unit, revision) }
	if t.Receipt != nil {
		u.Previous, u.PreviousState = t.Receipt.Result, t.Receipt.Deployment.State
		u.WithPrevious = func(ctx context.Context, call func(driver.Unit) error) error { return w.withPrevious(ctx, t, call) }
		u.Earlier = func(ctx context.Context) map[string]*document.Node { return w.earlierBuild(ctx, t) }
	}
	if action != report.Verify && src != nil {
		u.Claim = func(c driver.Claim) error { return w.checkClaim(ctx, t.Unit.Name, action, c, src) }
		if t.Receipt != nil && action != report.Destroy {
			u.MovedFrom = func(ctx context.Context) string { return w.movedFrom(ctx, t) }
		}
	}
	if t.Unit.Metadata.Deletion != nil {
		u.DeletionGeneration = t.Unit.Metadata.Deletion.Generation
	}
	var files *checkout.Checkout
	if src != nil {
		ctx, files, err = w.checkouts.Open(ctx, checkout.Call{Kind: u.Kind, Spec: u.Spec, Source: src, TempDir: temp, Warn: w.sourceWarnings(t)})
		if err != nil {
			return fmt.Errorf("check out its source: %w", err)
		}
		defer files.Close()
		u.SourceDir = files.Dir()
	}
	if err := driver.CheckCiphertext(u.Kind, u.Spec); err != nil && t.Unit.Metadata.Deletion == nil {
		return err
	}
	if err := e.Secrets.Resolve(ctx, &u, w.outputsFor(t, u.Log)); err != nil {
		return err
	}
	u.SecretsChanged = action != report.Verify && len(u.Secrets) > 0 && t.inputsChanged()
	if src != nil {
		if err := files.Prepare(ctx, t.Unit.Unit, &u); err != nil {
			return err
		}
	}
	if action == report.Apply || action == report.Destroy {
		if err := e.Holds.NoteRun(w.scope, u, src); err != nil {
			return fmt.Errorf("record the pending driver run: %w", err)
		}
	}
	return call(ctx, d, u)
}

// withPrevious implements driver.Unit.WithPrevious.
func (w *Session) withPrevious(ctx context.Context, t Task, call func(driver.Unit) error) error {
	revision := t.Receipt.DesiredRevision
	previous := w.executor.Environments.UnitAt(ctx, revision, t.Unit.Name)
	if previous == nil || previous.Kind != t.Unit.Kind {
		return fmt.Errorf("cannot read the Unit at desired revision %s", report.Abbreviate(revision))
	}
	task := Task{Unit: &observed.Unit{Unit: previous, Name: t.Unit.Name}, DesiredRevision: revision, previous: true}
	return w.callDriver(ctx, task, report.Verify, func(_ context.Context, _ driver.Driver, u driver.Unit) error { return call(u) })
}

// sameAt implements driver.Unit.SameAt. It fetches, because the branch may have moved since the driver started.
func (w *Session) sameAt(ctx context.Context, u *observed.Unit, revision string) (bool, error) {
	store, ref := w.executor.store, w.scope.Refs.Desired
	heads, err := store.Remote.Fetch(ctx, ref)
	if err != nil || heads[ref] == nil {
		return false, err
	}
	if ours, err := store.History.IsAncestor(ctx, revision, heads[ref].Revision()); err != nil || !ours {
		return false, nil // a commit that is not known here is not of the ref
	}
	then, err := store.SourceSnapshot(ctx, revision)
	if err != nil {
		return false, err
	}
	return then.BlobID(u.Path) == u.Blob, nil
}

// trees returns the directories in which reports are written without following links; see outfile.
func (e *Executor) trees() []string { return []string{e.Root, e.Workspace} }

// earlierBuild returns the Artifacts of the last Receipt if only their targets and tags are known to have changed since.
func (w *Session) earlierBuild(ctx context.Context, t Task) map[string]*document.Node {
	now := t.Unit.Source()
	if t.Earlier == nil || t.Receipt == nil || t.Rebuild || now == nil {
		return nil
	}
	prior := w.executor.Environments.UnitAt(ctx, t.Receipt.DesiredRevision, t.Unit.Name)
	if prior == nil || prior.Kind != t.Unit.Kind {
		return nil
	}
	for _, field := range []string{"build", "prepare", "env", "secretEnv"} {
		if !document.Equal(prior.Spec.Get(field), t.Unit.Spec.Get(field)) {
			return nil
		}
	}
	if prior.Source() == nil || !w.checkouts.SameInputs(ctx, prior, t.Unit.Unit) {
		return nil
	}
	return t.Earlier
}

// checkClaim refuses a claim that belongs to another Unit.
func (w *Session) checkClaim(ctx context.Context, unit string, action report.Action, claim driver.Claim, src *resource.Source) error {
	index, err := w.checkouts.Index(ctx, src.Revision)
	if err != nil {
		return err
	}
	return w.claims.Check(ctx, unit, action, claim, index.FileSystem(), path.Clean(src.Path))
}

// movedFrom implements driver.Unit.MovedFrom by static analysis.
func (w *Session) movedFrom(ctx context.Context, t Task) string {
	before := w.executor.Environments.UnitAt(ctx, t.Receipt.DesiredRevision, t.Unit.Name)
	if before == nil || before.Kind != t.Unit.Kind {
		return ""
	}
	then, now := w.checkouts.Claim(ctx, before), w.checkouts.Claim(ctx, t.Unit.Unit)
	if then == nil || now == nil || then.Key == now.Key {
		return ""
	}
	return then.Shown
}
