package workflow

import (
	"context"
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A fakeRunner answers each dry run with one Outcome, and keeps the other Tasks.
type fakeRunner struct {
	dry TaskResult
	ran []Task
}

func (*fakeRunner) Check([]Preset) error { return nil }

func (*fakeRunner) Log(report.Note) {}

func (*fakeRunner) Ask(context.Context, Preset, records.ExternalReceipts, func(*engine.Engine, stage.Session) error) error {
	return nil
}

func (r *fakeRunner) Run(_ context.Context, task Task) (done TaskResult, _ error) {
	if task.Dry {
		done = r.dry
	} else {
		r.ran = append(r.ran, task)
	}
	done.Render = func(report.Run, markdown.Options) []markdown.Topic { return nil }
	return done, nil
}

func jobOf(entries string) Job {
	return Job{Form: submit(entries), Trigger: Trigger{Ref: "refs/heads/main"}, SourceBranch: "main", Stages: stage.ParseSequence("dev eu,us"),
		WorkflowOf: func(string) markdown.Workflow { return markdown.Workflow{Generated: true} }}
}

// deploying returns a dry run with an effect on each of some Units.
func deploying(units ...string) TaskResult {
	done := operation.Outcome{Effects: &report.Effects{}}
	for _, unit := range units {
		done.EffectIDs = append(done.EffectIDs, operation.NewEffectID(report.EffectDeploy, unit))
	}
	return TaskResult{Last: done}
}

func TestPreviewBindsItsJob(t *testing.T) {
	t.Parallel()
	const lift, liftInStage = "operation=lift-hold environment=eu", "operation=lift-hold environment=stage_of_eu"
	const deletion = "operation=delete environment=eu unit=a"
	one, two, denied := deploying("a"), deploying("a", "b"), TaskResult{Err: errors.New("access denied")}
	for name, c := range map[string]struct {
		form         string
		shown, now   TaskResult
		starts, runs bool
	}{
		"the same effects":               {lift, one, one, true, true},
		"fewer effects":                  {lift, two, one, true, true},
		"a further effect":               {lift, one, two, true, false},
		"an effect after none":           {lift, deploying(), one, true, false},
		"a failed preview binds nothing": {lift, denied, two, true, true},
		"a failed repetition":            {lift, one, denied, true, false},
		"a wrong entry":                  {lift, TaskResult{Err: &params.InputError{Input: "units"}}, one, false, false},
		"a hold is never refused":        {"operation=hold environment=eu", one, two, true, true},
		"the same deletion":              {deletion, one, one, true, true},
		"a larger deletion":              {deletion, one, two, true, false},
		"a deletion that fails":          {deletion, TaskResult{Exit: params.ExitFailed}, one, false, false},
		"the same effects in a member":   {liftInStage, one, one, true, true},
		"a further effect in a member":   {liftInStage, one, two, true, false},
		"a stage without work":           {liftInStage, deploying(), one, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			job, runner := jobOf(c.form), &fakeRunner{dry: c.shown}
			routed := Route(t.Context(), job, runner)
			if starts := routed.Next.Stage == 2; starts != c.starts || len(runner.ran) > 0 {
				t.Fatalf("want only dry runs, and a start: %t; got %+v and %+v", c.starts, runner.ran, routed)
			}
			if !c.starts {
				return
			}
			job.Environment, job.Bindings, runner.dry = "eu", routed.Bindings, c.now
			delivered := Deliver(t.Context(), job, runner)
			if runs := len(runner.ran) == 1; runs != c.runs || delivered.passes() != c.runs {
				t.Errorf("want the operation to run: %t; got %+v and %+v", c.runs, runner.ran, delivered)
			}
		})
	}
}
