package enginetest

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/action"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Job runs the Action as a manual run on the checked-out branch, and returns its exit code. Each input is NAME=VALUE.
func (w *World) Job(inputs ...string) int { return w.FormJob(nil, inputs...) }

// FormJob is Job for a run of the generated workflow, whose form has these fields. Its stages are dev and prod.
func (w *World) FormJob(form map[string]string, inputs ...string) int {
	payload, err := json.Marshal(map[string]any{"inputs": form})
	w.Check(err)
	event := filepath.Join(w.temp, "event.json")
	gittest.Write(w.T, event, string(payload))
	variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITHUB_EVENT_PATH": event,
		"GITHUB_REF": "refs/heads/" + w.branch, "GITHUB_SHA": w.head, "GITOPSCTR_STAGES": "dev prod", "GITHUB_OUTPUT": w.outputFile()}
	gittest.Write(w.T, w.outputFile(), "")
	for _, input := range inputs {
		name, value, _ := strings.Cut(input, "=")
		variables["INPUT_"+strings.ToUpper(name)] = value
	}
	open := func(ctx context.Context, _ action.Request, sink report.Sink) (*engine.Engine, func() error, error) {
		return w.open(ctx, &cli.IO{}, cli.Settings{Sink: sink})
	}
	w.cloud.forgetRuns()
	var log strings.Builder
	process := action.Process{Getenv: func(name string) string { return variables[name] }, Dir: w.Dir, Stdout: &log}
	exit := action.Run(w.T.Context(), process, action.Engine{Open: open})
	w.Stdout, w.Stderr = log.String(), ""
	return exit
}

// JobOutput returns the last value that the last job gave an output, or "".
func (w *World) JobOutput(name string) (value string) {
	outputs, err := os.ReadFile(w.outputFile())
	w.Check(err)
	for line := range strings.SplitSeq(string(outputs), "\n") {
		if text, found := strings.CutPrefix(line, name+"="); found {
			value = text
		}
	}
	return value
}

func (w *World) outputFile() string { return filepath.Join(w.temp, "outputs") }
