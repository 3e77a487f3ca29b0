package enginetest

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/action"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Job runs the Action as a manual run on the checked-out branch, and returns its exit code. Each input is NAME=VALUE.
func (w *World) Job(inputs ...string) int { return w.FormJob(nil, inputs...) }

// FormJob is Job for a run of the generated workflow, whose form has these fields. Its stages are dev and prod.
func (w *World) FormJob(form map[string]string, inputs ...string) int {
	variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITOPSCTR_STAGES": "dev prod"}
	return w.EventJob(map[string]any{"inputs": form}, variables, inputs...)
}

// EventJob is Job for any event. The variables must name it, and may name the repository on a forge.
func (w *World) EventJob(event any, more map[string]string, inputs ...string) int {
	payload, err := json.Marshal(event)
	w.Check(err)
	file := filepath.Join(w.temp, "event.json")
	gittest.Write(w.T, file, string(payload))
	gittest.Write(w.T, w.outputFile(), "")
	variables := map[string]string{"GITHUB_EVENT_PATH": file, "GITHUB_OUTPUT": w.outputFile(), "GITHUB_REF": "refs/heads/" + w.branch, "GITHUB_SHA": w.head}
	maps.Copy(variables, more)
	for _, input := range inputs {
		name, value, _ := strings.Cut(input, "=")
		variables["INPUT_"+strings.ToUpper(name)] = value
	}
	variables["GITHUB_STEP_SUMMARY"] = w.emptySummary()
	open := func(ctx context.Context, req action.Request, sink report.Sink) (*engine.Engine, func() error, error) {
		return w.open(ctx, &cli.IO{}, cli.Settings{Sink: sink, Job: req.Job()})
	}
	w.cloud.forgetRuns()
	var log strings.Builder
	process := action.Process{Getenv: func(name string) string { return variables[name] }, Dir: w.Dir, Stdout: &log,
		Pause: func(context.Context, time.Duration) error { return nil },
		Forge: func(api, repository, token string) (*forge.Repository, error) {
			if !strings.HasPrefix(api, "http://127.0.0.1:") { // the test has no forge of its own, and the default is the real one
				empty := httptest.NewServer(http.NotFoundHandler())
				w.T.Cleanup(empty.Close)
				api = empty.URL
			}
			return forge.Open(forge.Options{APIURL: api, Repository: repository, Token: token})
		}}
	ctx, cancel := context.WithCancel(w.T.Context())
	defer cancel()
	w.cloud.cancelJob = cancel
	exit := action.Run(ctx, process, action.Engine{Open: open})
	w.Stdout, w.Stderr = log.String(), ""
	return exit
}

// expectJob runs a Job, asserts its exit code, and adds its page to its log.
func (w *World) expectJob(want int, inputs string) {
	if got := w.Job(strings.Fields(inputs)...); got != want {
		w.fatalf("want exit code %d, got %d", want, got)
	}
	w.Stdout += w.Summary()
}

// JobOutput returns the last value that the last job gave an output, or "".
func (w *World) JobOutput(name string) (value string) {
	outputs, err := os.ReadFile(w.outputFile())
	if errors.Is(err, os.ErrNotExist) { // no job has run
		return ""
	}
	w.Check(err)
	for line := range strings.SplitSeq(string(outputs), "\n") {
		if text, found := strings.CutPrefix(line, name+"="); found {
			value = text
		}
	}
	return value
}

func (w *World) outputFile() string { return filepath.Join(w.temp, "outputs") }
