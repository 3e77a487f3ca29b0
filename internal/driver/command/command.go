// Package command drives Units that run the user's own shell commands, such as migrations and smoke tests.
//
// The driver knows nothing about what a command does. Values go in as environment variables and come out through a JSON file, so
// no value is ever part of a script's text.
package command

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Options configure the driver.
type Options struct {
	// Env is the environment that commands inherit ("NAME=value"), already filtered (driver.Environment).
	Env      []string
	Timeouts driver.Timeouts
	Mask     *driver.Masker
}

// A Driver reconciles Command Units. It is safe for concurrent use.
type Driver struct{ options Options }

var (
	_ driver.Verifier       = (*Driver)(nil)
	_ driver.Destroyer      = (*Driver)(nil)
	_ driver.DestroyPlanner = (*Driver)(nil)
)

// New returns the driver.
func New(o Options) *Driver { return &Driver{options: o} }

// Kind returns "Command".
func (*Driver) Kind() string { return "Command" }

// Capabilities implements driver.Driver.
func (*Driver) Capabilities() driver.Capabilities {
	return driver.Capabilities{AnnouncesChanges: true, RunsFiles: true}
}

// Analyze implements driver.Driver.
func (*Driver) Analyze(subject driver.Subject) driver.Analysis {
	s := document.As[spec](subject.Spec)
	analysis := driver.Analysis{Errors: s.validate(), Warnings: s.Commands.shellWarnings(), Unverifiable: s.Commands.Verify == "", FreshFiles: true,
		HarmlessTeardown: s.Commands.Destroy == "", SkipsRollback: s.optsOutOfRollback}
	if analysis.HarmlessTeardown {
		analysis.Retention = "nothing is removed, because it has no destroy command"
	}
	if len(analysis.Errors) > 0 {
		return analysis
	}
	// This checks only literal inputs. The value of a reference is checked when the Unit runs.
	_, err := s.variables()
	if unusable, ok := errors.AsType[*driver.Error](err); ok {
		analysis.Warnings = append(analysis.Warnings, unusable)
	}
	return analysis
}

// SecretNeed implements driver.SecretSelector. An operation needs the secrets only if the Unit has a command for it.
func (*Driver) SecretNeed(op driver.Operation, u driver.Unit, _ string) driver.SecretNeed {
	c := document.As[spec](u.Spec).Commands
	scripts := map[driver.Operation]string{driver.OpApply: c.Apply, driver.OpPlan: c.Plan, driver.OpVerify: c.Verify, driver.OpTeardown: c.Destroy}
	if scripts[op] == "" {
		return driver.SecretUnused
	}
	return driver.SecretRequired
}

const skippedByRollback = "rollbackPolicy is skip, so no command runs while the rollback's hold lasts, and the last outputs stay."

// unplanned completes a plan that cannot show the effects of the apply command.
func unplanned(u driver.Unit, plan driver.Plan, why string) driver.Plan {
	plan.Changes.Unplanned = why
	plan.Text = note(u, driver.UnplannedScript+wording.Capitalize(why)+".")
	return plan
}

// Plan runs the plan command, if there is one and its inputs are known. It never runs apply.
func (d *Driver) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	s := document.As[spec](u.Spec)
	if s.skipsRollback(u) {
		return driver.Plan{Warnings: []string{skippedByRollback}, Outputs: document.As[result](u.Previous.Result).Outputs}, nil
	}
	if err := s.checkMirrors(ctx, u); err != nil {
		return driver.Plan{FailsAnyway: true}, err
	}
	plan := driver.Plan{Changes: applyChange(u), Outputs: s.plannedOutputs(nil)}
	if s.Commands.Plan == "" {
		return unplanned(u, plan, "the Unit has no plan command, so its effects are not shown"), nil
	}
	if unknown := s.unknownVariables(u); len(unknown) > 0 {
		return unplanned(u, plan, "the plan command was skipped, because it needs "+wording.List(unknown)+" (known after apply)"), nil
	}
	run, err := d.newRun(u, s, "plan", s.Commands.Plan)
	if err != nil {
		return driver.Plan{}, err
	}
	changes, err := run.check(ctx)
	if err != nil {
		return driver.Plan{}, err
	}
	written, err := run.outputs()
	if err != nil {
		return driver.Plan{}, err
	}
	plan.Text = run.transcript()
	plan.Outputs = s.plannedOutputs(written)
	if !changes {
		plan.Changes = driver.Changes{}
		plan.Warnings = noChangesWarning(plan.Text)
	}
	plan.Warnings = append(plan.Warnings, run.warnings...)
	return plan, nil
}

// noChangesWarning returns a warning that quotes the output of a plan command that exited with 0, or nil if it printed nothing. Exit
// code 0 means "no changes", and reports omit such a plan. But most tools exit with 0 even when they list pending changes, so without
// the warning the user would not see that list.
func noChangesWarning(text string) []string {
	const maxLines = 30
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if lines[0] == "" {
		return nil
	}
	return []string{"The plan command exited with 0, which means no changes, but apply will run. If it lists changes, end it with exit 2. " +
		"Its output ends with:\n" + strings.Join(lines[max(0, len(lines)-maxLines):], "\n")}
}

// Reconcile runs the apply command and records its observed outputs.
func (d *Driver) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	s := document.As[spec](u.Spec)
	if s.skipsRollback(u) && !u.Mode.Redeploy {
		return driver.Result{Result: u.Previous.Result, State: skipRollbackState, Warnings: []string{skippedByRollback}}, nil
	}
	if err := s.checkMirrors(ctx, u); err != nil {
		return driver.Result{}, err
	}
	run, err := d.newRun(u, s, "apply", s.Commands.Apply)
	if err != nil {
		return driver.Result{}, err
	}
	if err := run.change(ctx, applyChange(u)); err != nil {
		return driver.Result{}, err
	}
	written, err := run.outputs()
	if err != nil {
		return driver.Result{}, err
	}
	outputs, err := s.observedOutputs(written)
	if err != nil {
		return driver.Result{}, err
	}
	recorded := result{Outputs: outputs}
	if s.Source != nil {
		recorded.Applied.Revision = s.Source.Revision
	}
	return driver.Result{Result: document.From(recorded), State: s.state(u), Changes: applyChange(u), Text: run.transcript(),
		Warnings: run.warnings}, nil
}

// Verify runs the verify command.
func (d *Driver) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	s := document.As[spec](u.Spec)
	if s.Commands.Verify == "" {
		return driver.Drift{}, driver.ErrUnsupported
	}
	if s.skipsRollback(u) {
		// The rollback restored the old commands but did not run them. The old verify command would report the effects of the newer
		// version as drift, and a repair would then run the old apply command.
		return driver.Drift{Unchecked: "rollbackPolicy is skip, and the rollback's hold lasts", Warnings: []string{skippedByRollback}}, nil
	}
	run, err := d.newRun(u, s, "verify", s.Commands.Verify)
	if err != nil {
		return driver.Drift{}, err
	}
	drifted, err := run.check(ctx)
	if err != nil || !drifted {
		return driver.Drift{}, err
	}
	return driver.Drift{Drifted: true, Changes: applyChange(u), Text: run.transcript()}, nil
}

// PlanTeardown returns a plan that shows whether Destroy would run a command.
func (*Driver) PlanTeardown(_ context.Context, u driver.Unit) (driver.Plan, error) {
	if document.As[spec](u.Spec).Commands.Destroy == "" {
		return driver.Plan{Text: note(u, "The Unit has no destroy command, so its deletion runs nothing.")}, nil
	}
	return driver.Plan{Changes: destroyChange(), Text: note(u, "The destroy command will run.")}, nil
}

// Destroy runs the destroy command, if there is one.
func (d *Driver) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	s := document.As[spec](u.Spec)
	if s.Commands.Destroy == "" {
		return document.NewMap(), nil
	}
	run, err := d.newRun(u, s, "destroy", s.Commands.Destroy)
	if err != nil {
		return nil, err
	}
	return document.NewMap(), run.change(ctx, destroyChange())
}

// applyChange describes a run of the apply command as the change of one resource, because the driver cannot know its effects.
func applyChange(u driver.Unit) driver.Changes {
	if u.Previous.Result == nil {
		return driver.Changes{Create: 1, Resources: []driver.ResourceChange{{Address: driver.ScriptAddress, Action: "create"}}}
	}
	return driver.Changes{Update: 1, Resources: []driver.ResourceChange{{Address: driver.ScriptAddress, Action: "update"}}}
}

func destroyChange() driver.Changes {
	return driver.Changes{Destroy: 1, Resources: []driver.ResourceChange{{Address: driver.TeardownScriptAddress, Action: "destroy"}}}
}

// note logs a sentence and returns it as the text of a plan.
func note(u driver.Unit, sentence string) string {
	line := sentence + "\n"
	_, _ = fmt.Fprint(u.Log, line) // a full log must not stop the plan
	return line
}

// maxOutputsSize limits the outputs file, in bytes. Its content is committed with every Receipt.
const maxOutputsSize = 1 << 20

// outputs returns the JSON object that the command wrote to $GITOPSCTR_OUTPUTS, or nil if it wrote nothing. Errors do not quote
// the content, which may be secret.
func (r *run) outputs() (*document.Node, error) {
	refuse := func(detail, fix string) error {
		return &driver.Error{Op: r.command.Name, Detail: "$GITOPSCTR_OUTPUTS " + detail, Fix: fix}
	}
	info, err := os.Lstat(r.outputsFile)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, refuse("is not a regular file", "write or copy the JSON object to that path")
	case info.Size() > maxOutputsSize:
		return nil, refuse(fmt.Sprintf("has %d bytes, and the limit is 1 MiB", info.Size()), "output an address or a digest instead of large content")
	}
	data, err := os.ReadFile(r.outputsFile)
	if err != nil || len(bytes.TrimSpace(data)) == 0 {
		return nil, err
	}
	outputs, err := document.Decode(r.outputsFile, data)
	if err != nil {
		where := ""
		if invalid, ok := errors.AsType[*document.Error](err); ok && invalid.Line > 0 {
			where = fmt.Sprintf(" (line %d, column %d)", invalid.Line, invalid.Column)
		}
		return nil, refuse("is not one JSON object with unique keys"+where, `write an object such as {"version": 3}`)
	}
	return outputs, nil
}

// observedOutputs selects the outputs that the Receipt records.
func (s spec) observedOutputs(written *document.Node) (*document.Node, error) {
	outputs := document.NewMap()
	for i, name := range s.Observe {
		value := written.Get(name)
		if value.IsNull() {
			return nil, &driver.Error{Op: "apply command", Pointer: fmt.Sprintf("/observeOutputs/%d", i),
				Detail: fmt.Sprintf("it succeeded, but the output %q is missing or null", name),
				Fix:    "write it to the JSON object in the file $GITOPSCTR_OUTPUTS, or remove it from observeOutputs"}
		}
		outputs.Add(document.NewField(name, value))
	}
	return outputs, nil
}

// plannedOutputs returns the observed outputs, with placeholders for those that the plan command did not write.
func (s spec) plannedOutputs(written *document.Node) *document.Node {
	outputs := document.NewMap()
	for _, name := range s.Observe {
		value := written.Get(name)
		if value.IsNull() {
			value = document.NewString(expression.Placeholder)
		}
		outputs.Add(document.NewField(name, value))
	}
	return outputs
}
