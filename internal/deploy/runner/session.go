package runner

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Session prepares what drivers need: the Unit's source at its pinned revision, private directories, a transcript.
type Session struct {
	executor  *Executor
	scope     *environment.Scope
	checkouts *source.Checkouts
	claims    ClaimChecker
}

// A ClaimChecker refuses what a driver says that its Unit manages, when that is another Unit's. present is the source of the Unit in dir.
type ClaimChecker interface {
	Check(ctx context.Context, unit string, action report.Action, claim driver.Claim, present driver.Tree, dir string) error
}

// NewSession is for the driver calls of one run on one environment. They share checkouts of sources.
func (e *Executor) NewSession(s *environment.Scope, claims ClaimChecker) (*Session, error) {
	dir, err := e.tempDir("sources-")
	if err != nil {
		return nil, err
	}
	w := &Session{executor: e, scope: s, claims: claims}
	w.checkouts = source.NewCheckouts(dir, func(ctx context.Context, revision string) (*source.Index, error) {
		snapshot, err := e.store.SourceSnapshot(ctx, revision)
		if err != nil {
			return nil, err
		}
		return source.NewIndex(source.OfCommit(snapshot))
	})
	return w, nil
}

// Task is one driver call on one desired Unit.
type Task struct {
	Unit *observed.Unit
	// DesiredRevision is the commit of the desired ref that holds the Unit.
	DesiredRevision string
	Receipt         *observed.Receipt // the last one, nil for none
	ReportDir       string
	Reason          string
	Reapply         bool   // run although the Receipt is current
	Rebuild         bool   // build anew what is there already
	Accept          bool   // a result that differs from the recorded one takes its place
	Contended       bool   // other runs work on the same Units: look before the lease is asked for
	lease           string // token of the effect lease that is held, "" without
	// Equal is what to do when the document says the same as the one that Receipt is about; "" is for a document that does not.
	Equal EqualInputs
	// Mended is the Unit of a teardown with a newer source, for when its own fails; nil for none.
	Mended *observed.Unit
	// Ended is called when the driver has ended and only its evidence is still to be published; nil for nobody to tell.
	Ended func()
	// Recorded are the artifacts that the last Receipt describes, when it is about this very document.
	Recorded map[string]*document.Node
	// Payload and Published are those of driver.Unit.
	Payload, Published map[string][]byte
	// Earlier are the artifacts that the last Receipt describes, whatever document it is about.
	Earlier map[string]*document.Node
	// Images are those that the document pins.
	Images []observed.ImagePin
	// Evidence is that of a teardown which is done already, nil for none.
	Evidence *resource.TeardownEvidence
}

// controller is what the last Receipt says of the run that wrote it, nil without one.
func (t Task) controller() *document.Node {
	if t.Receipt == nil {
		return nil
	}
	return t.Receipt.Controller
}

// account is what a driver says of its work, for reports.
type account struct {
	changes  driver.Changes
	text     string
	warnings []string
}

// driverEnded tells that no driver of the task runs any more.
func (t Task) driverEnded() {
	if t.Ended != nil {
		t.Ended()
	}
}

// reportCall prepares the Unit's directories, calls the driver through call, and removes the directories again. It is the one way
// by which what a driver says comes in: no text of it passes without the Masker.
func (w *Session) reportCall(ctx context.Context, t Task, action report.Action,
	call func(context.Context, driver.Driver, driver.Unit) (account, error)) report.UnitResult {
	e := w.executor
	start := e.Now()
	result := report.UnitResult{Unit: t.Unit.Name, Kind: t.Unit.Kind, State: report.Ready, Action: action, Reason: t.Reason,
		Producers: t.Unit.Producers()}
	e.Emit(report.UnitStarted{Unit: t.Unit.Name, Kind: t.Unit.Kind, Action: action, Reason: t.Reason})
	var said account
	err := w.callDriver(ctx, t, action, func(ctx context.Context, d driver.Driver, u driver.Unit) (err error) {
		u.Tool = func(name string) { result.Tool = name }
		said, err = call(ctx, d, u)
		return err
	})
	result.Duration = e.Now().Sub(start)
	result.Changes, result.PlanText, result.Warnings = said.changes, said.text, said.warnings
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
		KeepDir: e.keepDir(w.scope, t), ReportTrees: e.trees(), Log: e.Masker.Writer(log),
	}
	u.Recorded, u.AcceptNewResult, u.Rebuild, u.Repository = t.Recorded, t.Accept, t.Rebuild, e.Repository
	u.Payload, u.Published = t.Payload, t.Published
	u.SameAt = func(ctx context.Context, revision string) (bool, error) { return w.sameAt(ctx, t.Unit, revision) }
	if t.Receipt != nil {
		u.Previous = t.Receipt.Result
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
	if src != nil {
		dir, cleanup, err := w.checkout(ctx, t.Unit.Kind, src)
		if err != nil {
			return fmt.Errorf("check out its source: %w", err)
		}
		defer func() { _ = cleanup() }() // the run's directory is removed as a whole in the end
		u.SourceDir = dir
		u.Beside = func(ctx context.Context) (string, error) { return w.beside(ctx, t.Unit.Unit) }
		u.Unlike = func() []string {
			index, err := w.checkouts.Index(ctx, src.Revision)
			if err != nil {
				return nil // it was read for the checkout
			}
			return index.Unlike()
		}
	}
	if action == report.Apply || action == report.Destroy {
		if err := w.noteEffect(t, &u); err != nil {
			return fmt.Errorf("write down what is about to run: %w", err)
		}
	}
	return call(ctx, d, u)
}

// sameAt tells whether a commit of the desired ref has the Unit as it is. The ref may have moved on since the driver was started.
func (w *Session) sameAt(ctx context.Context, u *observed.Unit, revision string) (bool, error) {
	store, ref := w.executor.store, w.scope.Refs.Desired
	heads, err := store.Fetch(ctx, ref)
	if err != nil || heads[ref] == nil {
		return false, err
	}
	if ours, err := store.IsAncestor(ctx, revision, heads[ref].Revision()); err != nil || !ours {
		return false, nil // a commit that is not known here is not of the ref
	}
	then, err := store.SourceSnapshot(ctx, revision)
	if err != nil {
		return false, err
	}
	return then.BlobID(u.Path) == u.Blob, nil
}

// checkClaim asks whether what a Unit manages is its own.
func (w *Session) checkClaim(ctx context.Context, unit string, action report.Action, claim driver.Claim, src *resource.Source) error {
	index, err := w.checkouts.Index(ctx, src.Revision)
	if err != nil {
		return err
	}
	return w.claims.Check(ctx, unit, action, claim, index.FileSystem(), path.Clean(src.Path))
}

// movedFrom compares what the Unit claims with what it claimed when it was applied last. Both are read from document and source.
func (w *Session) movedFrom(ctx context.Context, t Task) string {
	before := w.executor.Environments.UnitAt(ctx, t.Receipt.DesiredRevision, t.Unit.Name)
	if before == nil || before.Kind != t.Unit.Kind {
		return ""
	}
	then, now := w.claimOf(ctx, before), w.claimOf(ctx, t.Unit.Unit)
	if then == nil || now == nil || then.Key == now.Key {
		return ""
	}
	return then.Shown
}

// claimOf is what a desired Unit claims as far as its document and source tell, nil when they do not.
func (w *Session) claimOf(ctx context.Context, u *resource.Unit) *driver.Claim {
	src := u.Source()
	if src == nil {
		return nil
	}
	index, err := w.checkouts.Index(ctx, src.Revision)
	if err != nil {
		return nil
	}
	environment := w.scope.Environment
	return w.executor.Drivers.Survey(u.Kind, driver.Subject{Environment: environment, Run: environment, Spec: u.Spec,
		Tree: index.FileSystem()}).Claim
}

// checkout makes the Unit's private source tree: the whole tree of its revision, or for a Terraform Unit whose files never
// look above themselves only what is at and below its path.
func (w *Session) checkout(ctx context.Context, kind string, src *resource.Source) (dir string, cleanup func() error, err error) {
	if kind == "Terraform" {
		index, err := w.checkouts.Index(ctx, src.Revision)
		if err != nil {
			return "", nil, err
		}
		if alone, err := index.SelfContained(src.Path); err != nil || alone {
			if err != nil {
				return "", nil, err
			}
			return w.checkouts.PrivatePart(ctx, src.Revision, src.Path)
		}
	}
	if kind == "OciImages" { // the builder gets a copy, so that nothing is written there
		dir, err := w.checkouts.Context(ctx, src.Revision)
		return dir, func() error { return nil }, err
	}
	return w.checkouts.Private(ctx, src.Revision, src.Path)
}

// Plan asks the driver what it would do.
func (w *Session) Plan(ctx context.Context, t Task) (report.UnitResult, driver.Plan) {
	var plan driver.Plan
	result := w.reportCall(ctx, t, report.Plan, func(ctx context.Context, d driver.Driver, u driver.Unit) (_ account, err error) {
		planner, ok := d.(driver.Planner)
		if !ok {
			return account{}, fmt.Errorf("plan: %w", driver.ErrUnsupported)
		}
		if plan, err = planner.Plan(ctx, u); err == nil {
			if missing := w.missingImage(ctx, t, u.Log); missing != nil {
				plan.Text = strings.TrimPrefix(strings.TrimRight(plan.Text, "\n")+"\nWARN    "+missing.Error()+"\n", "\n")
				plan.Warnings = append(plan.Warnings, missing.Error())
			}
		}
		return account{plan.Changes, plan.Text, plan.Warnings}, err
	})
	if result.Outcome == "" {
		result.Outcome = report.Planned
	}
	w.executor.Emit(report.UnitFinished{Result: result})
	return result, plan
}

// PlanTeardown asks the driver what the deletion of a marked Unit would remove. What cannot be told is no failure: the result is as of a
// Unit that no driver was asked about, with the reason.
func (w *Session) PlanTeardown(ctx context.Context, t Task) report.UnitResult {
	result := w.reportCall(ctx, t, report.Plan, func(ctx context.Context, d driver.Driver, u driver.Unit) (account, error) {
		planner, ok := d.(driver.DestroyPlanner)
		if !ok {
			return account{}, fmt.Errorf("plan the teardown: %w", driver.ErrUnsupported)
		}
		plan, err := planner.PlanTeardown(ctx, u)
		return account{plan.Changes, plan.Text, plan.Warnings}, err
	})
	if result.Outcome == "" {
		result.Outcome = report.Planned
	}
	w.executor.Emit(report.UnitFinished{Result: result})
	return result
}

// Verify asks the driver whether the world is as the Unit says.
func (w *Session) Verify(ctx context.Context, t Task) report.UnitResult {
	var drift driver.Drift
	result := w.reportCall(ctx, t, report.Verify, func(ctx context.Context, d driver.Driver, u driver.Unit) (_ account, err error) {
		verifier, ok := d.(driver.Verifier)
		if !ok {
			return account{}, fmt.Errorf("verify: %w", driver.ErrUnsupported)
		}
		drift, err = verifier.Verify(ctx, u)
		return account{drift.Changes, drift.Text, drift.Warnings}, err
	})
	changed, text := otherOutputs(t.Receipt, drift.Outputs)
	switch {
	case result.Outcome != "":
	case len(changed) > 0 && !drift.Drifted:
		result.Outcome, result.Changes, result.PlanText = report.Drifted, driver.Changes{Outputs: len(changed), OutputNames: changed}, text
		for line := range strings.Lines(text) {
			w.executor.Emit(report.Note{Word: "|", Text: strings.TrimRight(line, "\n")})
		}
		result.Reason = "its recorded outputs are not those of the world: " + wording.List(changed) + "; reapply records them"
	case drift.Drifted:
		result.Outcome, result.Reason = report.Drifted, "the world differs from the desired Unit: "+result.Changes.String()
	default: // what a plan would merely read again is nothing to show
		result.Outcome, result.Changes, result.PlanText = report.Verified, driver.Changes{}, ""
	}
	w.executor.Emit(report.UnitFinished{Result: result})
	return result
}

// reconcile runs the driver for effect. It does not publish: the evidence is returned with the result, and the driver's
// error for what it says of the effect.
func (w *Session) reconcile(ctx context.Context, t Task) (report.UnitResult, driver.Result, error) {
	var evidence driver.Result
	var failure error
	result := w.reportCall(ctx, t, report.Apply, func(ctx context.Context, d driver.Driver, u driver.Unit) (account, error) {
		reconciler, ok := d.(driver.Reconciler)
		if !ok {
			return account{}, fmt.Errorf("reconcile: %w", driver.ErrUnsupported)
		}
		if missing := w.missingImage(ctx, t, u.Log); missing != nil {
			failure = missing
			return account{}, failure
		}
		evidence, failure = reconciler.Reconcile(ctx, u)
		return account{evidence.Changes, evidence.Text, evidence.Warnings}, failure
	})
	if result.Outcome == "" {
		result.Outcome = report.Applied
	}
	return result, evidence, failure
}

// Apply runs a Unit's driver and publishes its Receipt.
func (w *Session) Apply(ctx context.Context, t Task) report.UnitResult {
	e := w.executor
	held, result, ok := e.Lock(ctx, w.scope, &t, false)
	if !ok {
		e.Emit(report.UnitFinished{Result: result})
		return result
	}
	if result, ok := w.restamp(driver.WithHeld(ctx, held.file), t); ok {
		e.unlockAfter(ctx, w.scope, held, t, nil, &result)
		if result.Outcome == report.Failed {
			e.Emit(report.UnitFinished{Result: result})
		}
		return result
	}
	result, evidence, effect := w.reconcile(driver.WithHeld(ctx, held.file), t)
	t.driverEnded()
	if result.Outcome == report.Applied {
		rec, err := e.publishReceipt(ctx, w.scope, t, evidence)
		if err != nil {
			result.Outcome = report.Failed
			result.Err = e.Masker.String(fmt.Sprintf("the driver succeeded, but its Receipt was not published: %s", err))
			var conflict *ConflictError
			if errors.As(err, &conflict) {
				result.Err = conflict.Error()
			}
		} else {
			result.State, result.Receipt, result.ReceiptRevision = report.Clean, rec.path, rec.revision
			if rec.moved {
				result.State = report.Ready
				result.Reason += "; its desired document changed while the driver ran, so it will run again"
			}
		}
	}
	e.unlockAfter(ctx, w.scope, held, t, effect, &result)
	e.Emit(report.UnitFinished{Result: result})
	return result
}

// lineLog turns what a driver writes into events, line by line.
type lineLog struct {
	mu   sync.Mutex
	part bytes.Buffer
	emit func(line string)
}

func (l *lineLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for rest := p; len(rest) > 0; {
		line, after, ended := bytes.Cut(rest, []byte("\n"))
		l.part.Write(line)
		if !ended {
			break
		}
		l.emit(l.part.String())
		l.part.Reset()
		rest = after
	}
	return len(p), nil
}

func (l *lineLog) flush() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.part.Len() > 0 {
		l.emit(l.part.String())
		l.part.Reset()
	}
}

var _ io.Writer = (*lineLog)(nil)

// trees are what files for people are written into only without following links; see outfile.
func (e *Executor) trees() []string { return []string{e.Root, e.Workspace} }
