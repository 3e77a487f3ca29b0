//go:build gitea && unix

package gitea

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"
)

// A runner does the jobs that Gitea starts for a repository, as act_runner would: it asks for them, runs their steps, and says how they
// ended. Of the steps it knows the Action only. What triggers a workflow, what a payload holds and what a job's token may do is Gitea's.
type runner struct {
	*repository
	uuid, token string
}

func newRunner(t *testing.T, r *repository) *runner {
	t.Helper()
	var registration struct{ Token string }
	r.api(t, "GET", r.path("/actions/runners/registration-token"), nil, &registration)
	w := &runner{repository: r}
	var made struct{ Runner struct{ UUID, Token string } }
	w.call(t, "Register", map[string]any{"name": "test", "token": registration.Token, "version": "1", "labels": []string{"ubuntu-latest"}}, &made)
	w.uuid, w.token = made.Runner.UUID, made.Runner.Token
	return w
}

// call speaks the protocol of runners, in its JSON form.
func (w *runner) call(t *testing.T, method string, body, into any) {
	t.Helper()
	data, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	req, err := http.NewRequestWithContext(t.Context(), "POST", w.url+"/api/actions/runner.v1.RunnerService/"+method, bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("X-Runner-Uuid", w.uuid)
	req.Header.Set("X-Runner-Token", w.token)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	answer, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v\n%s", method, resp.Status, err, answer)
	}
	if err := json.Unmarshal(answer, into); err != nil {
		t.Fatalf("%s: %v\n%s", method, err, answer)
	}
}

// A task is one job of a workflow run.
type task struct {
	ID              string
	WorkflowPayload []byte
	Context         map[string]any
	Secrets         map[string]string
	Needs           map[string]struct {
		Result  string
		Outputs map[string]string
	}
}

// A begun job runs, and Gitea shows it as running until its end is told.
type begun struct {
	*running
	name, workflow string
	task           task
	began          time.Time
}

// begin starts the Action in every job that waits for a runner, at most as many as it is asked to wait for.
func (w *runner) begin(t *testing.T, want int) []*begun {
	t.Helper()
	var jobs []*begun
	for deadline := time.Now().Add(5 * time.Minute); time.Now().Before(deadline); {
		var answer struct{ Task *task }
		w.call(t, "FetchTask", map[string]any{"tasksVersion": "0"}, &answer)
		if answer.Task != nil {
			jobs = append(jobs, w.run1(t, *answer.Task))
			continue
		}
		if len(jobs) >= want {
			return jobs
		}
		time.Sleep(100 * time.Millisecond)
	}
	t.Fatalf("Gitea started %d jobs, want %d", len(jobs), want)
	return nil
}

var inputExpression = regexp.MustCompile(`^\$\{\{ inputs\.([\w-]+) \}\}$`)

func (w *runner) run1(t *testing.T, job task) *begun {
	t.Helper()
	var workflow struct {
		Jobs map[string]struct {
			Steps []struct {
				Uses string
				With map[string]string
			}
		}
	}
	if err := yaml.Unmarshal(job.WorkflowPayload, &workflow); err != nil {
		t.Fatal(err)
	}
	event, _ := job.Context["event"].(map[string]any)
	on := occasion{
		event: text(job.Context, "event_name"), payload: event, ref: text(job.Context, "ref"), sha: text(job.Context, "sha"), token: text(job.Context, "token"),
		env: map[string]string{"GITHUB_ACTOR": text(job.Context, "actor")}, inputs: map[string]string{},
	}
	on.run, _ = strconv.Atoi(text(job.Context, "run_id"))
	on.attempt, _ = strconv.Atoi(text(job.Context, "run_attempt"))
	b := &begun{task: job, began: time.Now(), workflow: text(job.Context, "workflow")}
	for name, described := range workflow.Jobs {
		b.name = name
		for _, step := range described.Steps {
			if strings.HasPrefix(step.Uses, "actions/checkout@") && step.With["ref"] != "" {
				on.checkout = w.refs(t)[step.With["ref"]]
			}
			if !strings.HasPrefix(step.Uses, "gitopsctr/gitopsctr@") {
				continue
			}
			for input, value := range step.With {
				if m := inputExpression.FindStringSubmatch(value); m != nil {
					value = text(event, "inputs", m[1])
				}
				if input == "github-token" { // a person's, from a secret: what the job's own does starts no workflows
					on.token = w.jobToken
					continue
				}
				on.inputs[input] = value
			}
		}
	}
	b.running = w.start(t, on)
	return b
}

// end waits for a job and tells Gitea how it ended.
func (w *runner) end(t *testing.T, b *begun) job {
	t.Helper()
	done := b.wait(t)
	result := "RESULT_SUCCESS"
	if done.code != 0 {
		result = "RESULT_FAILURE"
	}
	stamp := func(at time.Time) string { return at.UTC().Format(time.RFC3339) }
	w.call(t, "UpdateTask", map[string]any{"state": map[string]any{"id": b.task.ID, "result": result, "startedAt": stamp(b.began), "stoppedAt": stamp(time.Now())}}, &struct{}{})
	return done
}

// finish does what Gitea may have started besides.
func (w *runner) finish(t *testing.T) {
	t.Helper()
	time.Sleep(time.Second) // it starts jobs a moment after a push
	for _, b := range w.begin(t, 0) {
		w.end(t, b)
	}
}

// jobs runs what Gitea starts, at least so many jobs, beside each other. They are named by workflow and job: "plan.yml dev".
func (w *runner) jobs(t *testing.T, want int) map[string]job {
	t.Helper()
	all := map[string]job{}
	for _, b := range w.begin(t, want) {
		all[b.workflow+" "+b.name] = w.end(t, b)
	}
	if len(all) != want {
		t.Errorf("Gitea started %d jobs, want %d: %v", len(all), want, fmt.Sprint(all))
	}
	return all
}
