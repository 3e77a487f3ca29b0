package runner

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/versions"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// factsOf returns the values of a task's driver call, apart from the directory of its checkout.
func (w *Session) factsOf(t Task, temp string, log io.Writer) (f driver.Facts, err error) {
	e, p, run := w.executor, t.preview(), t.run()
	f = driver.Facts{
		Environment: w.scope.Environment, QualifiedName: t.Unit.Name, Kind: t.Unit.Kind, UID: t.Unit.Metadata.UID,
		Spec: t.Unit.Spec, DesiredRevision: cmp.Or(t.deployedAt, t.revision()), Checkout: driver.Checkout{Repository: e.Repository},
		Rollout: driver.RolloutRules{Policy: w.execution.Rollout, PublicLog: e.PublicLog}, Unknown: p.Unknown, Guessed: t.guessed,
		TempDir: temp, ReportDir: t.ReportDir, KeepDir: cmp.Or(t.ReportDir, e.Unsaved.KeepDir(w.scope, t.Unit.Name)), ReportTrees: e.trees(), Log: log,
	}
	if deletion := t.Unit.Metadata.Deletion; deletion != nil {
		f.DeletionGeneration = deletion.Generation
	} else if t.action == report.Plan {
		f.Guessed, f.MadeUp, f.Upstream = p.Guessed, p.MadeUp, p.Upstream
	}
	if w.reviews(t) {
		f.ReviewsAdoption = w.reviewsAdoption(t)
		f.Existing = t.existing(f.ReviewsAdoption)
	}
	tool := ""
	if t.receipt != nil {
		tool = versions.ResolvedIn(t.receipt.Receipt).Tool
	}
	if f.Previous, err = run.Results(tool, t.journal.MayBeAtFault(run.Attempt())); err != nil {
		return f, err
	}
	if f.Mode, err = t.mode(); err != nil {
		return f, err
	}
	f.Payload, f.Published, err = t.payloads()
	return f, err
}

// mode returns driver.Unit.Mode.
func (t Task) mode() (m driver.Mode, err error) {
	m = driver.Mode{Reapply: t.Reapply, Preserve: t.Preserve, RolledBack: t.preview().RolledBack, Approximate: len(t.preview().Unknown) > 0,
		New: t.isNew, AcceptNewResult: t.Accept, Rebuild: t.Rebuild, Replace: t.Replace}
	if t.receipt != nil && t.Reapply && !t.Preserve { // an operator has asked for the reapply; a drift repair would have set Preserve
		m.Redeploy, err = t.view.State.Deployed(t.Unit.Name, t.Unit.Blob)
		m.Clean = t.inputs.clean
	}
	return m, err
}

// payloads returns driver.Unit.Payload and Published: the rendered files, such as manifests, that the desired branch stores for some kinds.
func (t Task) payloads() (payload, published map[string][]byte, err error) {
	if !t.Unit.HasPayload() {
		return nil, nil, nil
	}
	if payload, err = t.view.State.Payload(t.Unit.Name); err != nil || t.preview().Published == nil {
		return payload, nil, err
	}
	if published, err = t.Preview.Published.Payload(t.Unit.Name); published == nil {
		published = map[string][]byte{}
	}
	return payload, published, err
}

// driverFor returns the driver of a task's Unit, or an error if this program cannot run the task.
func (e *Executor) driverFor(t Task) (driver.Driver, error) {
	d := e.Drivers[t.Unit.Kind]
	if d == nil {
		return nil, fmt.Errorf("this version of gitopsctr has no driver for Units of kind %s; leave the Unit to a version that has one", t.Unit.Kind)
	}
	if !d.Capabilities().Replaces && len(t.Replace) > 0 {
		return nil, fmt.Errorf("Units of kind %s cannot replace single resources", t.Unit.Kind)
	}
	kind, _ := resource.UnitKindOf(t.Unit.Kind)
	src := t.Unit.Source()
	if src != nil && src.DriverVersion != 0 && src.DriverVersion != int64(kind.DriverVersion) {
		return nil, fmt.Errorf("the desired Unit was made for version %d of driver %s, but this program has version %d; apply the Unit again", src.DriverVersion, kind.Driver, kind.DriverVersion)
	}
	return d, nil
}

// secretNeed returns a function that reports how much the task's driver call needs a secret source. If the Unit has prepare
// commands, the sources of spec.secretEnv are at least optional, because those commands may use any variable.
func (t Task) secretNeed(d driver.Driver, u driver.Unit) func(pointer string) driver.SecretNeed {
	op := map[report.Action]driver.Operation{report.Plan: driver.OpPlan, report.Verify: driver.OpVerify, report.Destroy: driver.OpTeardown}[t.action]
	if op == driver.OpPlan && t.Unit.Metadata.Deletion != nil {
		op = driver.OpPlanTeardown
	}
	return func(pointer string) driver.SecretNeed {
		selector, selects := d.(driver.SecretSelector)
		switch {
		case !selects:
			return driver.SecretRequired
		case u.Spec.Has("prepare") && strings.HasPrefix(pointer, "/secretEnv/"):
			return max(driver.SecretOptional, selector.SecretNeed(op, u, pointer))
		}
		return selector.SecretNeed(op, u, pointer)
	}
}

// trees returns the directories in which reports are written without following links; see outfile.
func (e *Executor) trees() []string { return []string{e.Root, e.Workspace} }
