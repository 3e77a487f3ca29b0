package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const (
	// exitChanges is the exit code with which plan and verify report changes.
	exitChanges = 2
	// maxVariable is Linux's limit for one entry of the environment, in bytes.
	maxVariable = 128<<10 - 1
	// maxTranscriptSize limits the output that reports show, in bytes. The log has all of it.
	maxTranscriptSize = 256 << 10
)

// A run is one execution of one of a Unit's commands.
type run struct {
	unit        driver.Unit
	command     driver.Command
	outputsFile string
	output      driver.Head
	warnings    []string
}

// newRun prepares the directory, the files and the environment for a script. name is the script's key in spec.commands. A Unit
// without a source runs in an empty directory.
func (d *Driver) newRun(u driver.Unit, s spec, name, script string) (*run, error) {
	r := &run{unit: u, outputsFile: filepath.Join(u.TempDir, "outputs.json"), output: driver.Head{Most: maxTranscriptSize}}
	variables, err := s.variables()
	if err != nil {
		return nil, err
	}
	previousFile := filepath.Join(u.TempDir, "previous-outputs.json")
	previous := document.As[result](u.Previous.Result).Outputs
	if previous == nil {
		previous = document.NewMap()
	}
	if err := os.WriteFile(previousFile, document.CanonicalJSON(previous), 0o600); err != nil {
		return nil, err
	}
	dir := filepath.Join(u.TempDir, "work")
	revision := ""
	if s.Source != nil {
		dir = filepath.Join(u.Checkout.Dir, filepath.FromSlash(s.Source.Path))
		revision = s.Source.Revision
	} else if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	variables = append(variables,
		"GITOPSCTR_ENVIRONMENT="+u.Environment, "GITOPSCTR_UNIT="+u.QualifiedName, "GITOPSCTR_SOURCE_REVISION="+revision,
		"GITOPSCTR_OUTPUTS="+r.outputsFile, "GITOPSCTR_PREVIOUS_OUTPUTS="+previousFile)
	args, err := invocation(script, u.TempDir)
	if err != nil {
		return nil, err
	}
	r.command = driver.Command{
		Name: name + " command", Path: args[0], Args: args[1:], Install: "install it in the job",
		Dir: dir, Env: variables.Apply(u.Env.Apply(d.options.Env)),
		Log: io.MultiWriter(u.Log, &r.output), Mask: d.options.Mask, Grace: d.options.Timeouts.Grace, Script: true, Warn: r.warn,
	}
	return r, nil
}

// variables returns the inputs as environment variables. A string is passed as it is, null as the empty string, and any other value as JSON.
func (s spec) variables() (variables driver.Overrides, err error) {
	if problems := s.validate(); len(problems) > 0 {
		return nil, problems[0]
	}
	for _, input := range s.Inputs {
		value := ""
		if !input.Value.IsNull() {
			value = input.Value.TextOrJSON()
		}
		entry := input.Name + "=" + value
		if strings.ContainsRune(value, 0) {
			return nil, driver.Invalid(inputPointer(input.Name), "contains a NUL character, which an environment variable cannot hold",
				"encode the value, for example as base64")
		}
		if len(entry) > maxVariable {
			return nil, driver.Invalid(inputPointer(input.Name),
				fmt.Sprintf("has %d bytes, and an environment variable holds at most 128 KiB", len(value)), "pass a part of the value or its address")
		}
		variables = append(variables, entry)
	}
	return variables, nil
}

// change records the attempt and runs a command that has side effects.
func (r *run) change(ctx context.Context, planned driver.Changes) error {
	if err := r.unit.BeginChange(ctx, driver.Change{Step: r.command.Name, Planned: planned}); err != nil {
		return err
	}
	return r.execute(ctx)
}

// check runs a command without side effects, and reports whether it found changes.
func (r *run) check(ctx context.Context) (changes bool, err error) {
	r.command.ReadOnly = true
	if r.command.Path == "sh" {
		// sh exits with exitChanges for a syntax error too, so the syntax is checked first.
		syntax := r.command
		syntax.Args = append([]string{"-n"}, syntax.Args...)
		if err := syntax.Run(ctx); err != nil {
			return false, err
		}
	}
	err = r.execute(ctx)
	code, exited := driver.ExitCode(err)
	if exited && code == exitChanges && ctx.Err() == nil {
		return true, nil
	}
	exitedWithOne := exited && code == 1
	if failure, ok := errors.AsType[*driver.Error](err); ok && exitedWithOne && failure.Fix == "" {
		failure.Fix = "if the program reports changes with this code, turn it into exit 2"
	}
	return false, err
}

// execute logs the command's name and runs it.
func (r *run) execute(ctx context.Context) error {
	_, _ = fmt.Fprintln(r.unit.Log, driver.StepLine(r.command.Name)) // a full log must not stop the command
	return r.unit.RunScripts(ctx, func() error { return r.command.Run(ctx) })
}

// warn logs a warning and keeps it for the report. It stays out of the transcript, which has only the command's own output.
func (r *run) warn(warning string) {
	r.warnings = append(r.warnings, warning)
	_, _ = fmt.Fprintln(r.unit.Log, driver.WarningPrefix+warning) // a full log must not fail the command
}

// transcript returns the first lines of the command's redacted output.
func (r *run) transcript() string {
	if r.output.DroppedWrites > 0 {
		return r.output.Text() + fmt.Sprintf("(the log has %d more lines)\n", r.output.DroppedWrites)
	}
	return r.output.Text()
}
