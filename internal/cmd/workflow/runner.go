package workflow

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A Runner runs the operations of a job, and streams its log.
type Runner interface {
	// Check returns the first error in the inputs of some operations.
	Check(presets []Preset) error
	// Run runs the operations of a Task until one fails. An error is that of Check, and means that none has started.
	Run(ctx context.Context, task Task) (TaskResult, error)
	// Ask opens the engine for an operation, and calls question in its place. The Session is zero unless that is a converge.
	// The engine reads the fixed producers of other environments as they were with these Receipts.
	Ask(ctx context.Context, preset Preset, fixed records.ExternalReceipts, question func(*engine.Engine, stage.Session) error) error
	Log(note report.Note)
}

// A Task is a list of operations, with the settings for which the Action has no inputs.
type Task struct {
	Presets []Preset
	// Form has the entries that the Task carries out, and Describe words an error with their fields.
	Form     dispatch.Run
	Describe func(error) []report.Problem
	// Dry makes a dry run. It uses approval codes only to select the Units of the predicted converge, because the job may lack the inputs
	// that ask for an approval. ForStage makes that of a rollback comparable with those of the other members.
	Dry, ForStage bool
	// Quiet runs only the first operation, and reports nothing. The TaskResult then has only Last, Unpredicted and Err.
	Quiet bool
	// MayBeHeld lets the Task pass if holds leave nothing to do.
	MayBeHeld bool
	Limits    stage.Limits
	// Previewed are the effects that a rollback or a lift may have, or nil for all. These would otherwise take in the work of a run that
	// pushes after the job has repeated its preview.
	Previewed operation.PreviewedEffects
	// SharedID is that of a new hold in a run for a stage, and otherwise "".
	SharedID string
}

// A TaskResult is the result of a Task.
type TaskResult struct {
	Exit int
	// Idle is the reason why no operation has run, or "".
	Idle string
	// Last is the result of the last operation, and Unpredicted the error of the converge that was predicted after it.
	Last        operation.Outcome
	Unpredicted error
	// Err is the error of a Quiet Task. Any other has reported its errors.
	Err error
	// Annotated has the environment, the Units and the problems of all operations.
	Annotated report.Run
	Outputs   []stepfile.Output
	// Run joins the operations for the job's page, and Render returns the topics of that page.
	Run    report.Run
	Render func(report.Run, markdown.Options) []markdown.Topic
}

// decision reports the TaskResult of operations that have run.
func (o TaskResult) decision(page markdown.Options) Decision {
	return Decision{Exit: o.Exit, Run: o.Annotated, Outputs: o.Outputs, Problems: o.Annotated.Problems, Topics: o.Render(o.Run, page)}
}

// withProblems returns the TaskResult with other problems on its page.
func (o TaskResult) withProblems(lists ...[]report.Problem) TaskResult {
	o.Run.Problems = slices.Concat(lists...)
	return o
}
