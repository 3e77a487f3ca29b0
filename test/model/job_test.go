package model

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An event is something that happens to a job.
type event string

const (
	fail    event = "fail"
	timeOut event = "time out"
	cancel  event = "cancel"
	kill    event = "kill"
	pause   event = "pause"
)

// A fault is an event before one step of a job. The steps are "push" and, for each Unit, "plan UNIT", then "first UNIT"
// and "second UNIT", or "output UNIT" if nothing changes. The zero fault never happens.
type fault struct {
	event event
	// at is a prefix of the step's name, and skip the number of such steps that pass first.
	at   string
	skip int
}

// A command is one invocation of the program.
type command func(context.Context, *engine.Engine) (operation.Outcome, error)

// A job runs one command on a machine of its own: it shares only the remote and the cloud with other jobs.
type job struct {
	name string
	// outputSuffix is appended to the outputs of the job's driver.
	outputSuffix string
	cancel       context.CancelFunc
	// Each of these is closed once.
	paused, resumed, done chan struct{}
	outcome               operation.Outcome
	err                   error
	// page is its report, unless it was killed.
	page reporttest.Page

	mu     sync.Mutex // held during a step, so that a pause stops all goroutines of the job
	fault  fault
	killed bool
	// steps are those that it has performed.
	steps []string
	// liveAtPause are the live values when it was paused. They are dropped if a step other than housekeeping follows.
	liveAtPause map[string][2]string

	// notes has the texts of the logged notes as its keys.
	notes sync.Map
	// finalized has the Units whose deletion the job has finished as its keys.
	finalized sync.Map
}

var errKilled = errors.New("the job was killed")

// step performs a side effect of the job. A killed job keeps executing, but has no more side effects.
func (j *job) step(name string, do func()) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if strings.HasPrefix(name, j.fault.at) {
		if j.fault.skip--; j.fault.skip == -1 {
			switch j.fault.event {
			case fail:
				return errors.New("injected failure")
			case timeOut:
				return context.DeadlineExceeded
			case cancel:
				j.cancel()
				return context.Canceled
			case kill:
				j.killed = true
			case pause:
				close(j.paused)
				<-j.resumed
			}
		}
	}
	if j.killed {
		return errKilled
	}
	do()
	j.steps = append(j.steps, name)
	if name != housekeeping {
		j.liveAtPause = nil
	}
	return nil
}

// finish resumes a paused job and waits for its end.
func (j *job) finish() *job {
	if !closed(j.resumed) {
		close(j.resumed)
	}
	<-j.done
	return j
}

func closed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// start runs a command until it ends or pauses.
func (w *world) start(c command, f fault) *job {
	ctx, stop := context.WithCancel(w.t.Context())
	j := &job{name: fmt.Sprint(len(w.jobs)), outputSuffix: w.outputSuffix, cancel: stop, fault: f,
		paused: make(chan struct{}), resumed: make(chan struct{}), done: make(chan struct{})}
	w.jobs = append(w.jobs, j)
	address := w.serve(j)
	go func() {
		defer close(j.done)
		defer stop()
		j.outcome, j.err = w.execute(ctx, j, address, c)
		w.t.Logf("    job %s: %s, drivers %v, error: %v", j.name, j.outcome.Run.Result, j.outcome.Run.DriversRan, j.err)
		w.checkPage(j)
	}()
	select {
	case <-j.paused:
		w.t.Logf("    job %s is paused", j.name)
		j.liveAtPause = w.cloud.values()
	case <-j.done:
	}
	return j
}

// must runs a command that has to succeed.
func (w *world) must(c command) operation.Outcome {
	w.t.Helper()
	j := w.start(c, fault{})
	w.check(j.err)
	return j.outcome
}

func (w *world) execute(ctx context.Context, j *job, address string, c command) (operation.Outcome, error) {
	machine, err := os.MkdirTemp(w.temp, "") // jobs on one machine would wait for each other's checkouts
	if err != nil {
		return operation.Outcome{}, err
	}
	temp, err := os.MkdirTemp(machine, "")
	if err != nil {
		return operation.Outcome{}, err
	}
	e, err := engine.Open(ctx, engine.Config{
		Repository: w.clone, Directory: w.clone,
		Git:       gitstate.Options{RemoteURL: address, Retry: gitstate.Retry{Delay: time.Microsecond}},
		BatchWait: time.Microsecond,
		Sink:      tracer{w, j},
		Job:       environment.Job{SourceBranch: w.sourceBranch},
		Settings: runner.Settings{
			Temp: temp, MaxParallel: 1, LeaseOwner: j.name, Now: w.now,
			Drivers:    driver.NewRegistry(simulator{cloud: w.cloud, job: j, deferred: w.deferred}, imageBuilder{cloud: w.cloud}),
			Controller: runner.Controller{Version: "model", By: "operator", WorkflowURL: "https://forge.test/o/r/actions/runs/" + j.name},
		},
	})
	if err != nil {
		return operation.Outcome{}, err
	}
	outcome, err := c(ctx, e)
	return outcome, errors.Join(err, e.Close())
}

// A tracer logs the events that help to understand a failed sequence.
type tracer struct {
	world *world
	job   *job
}

func (t tracer) Event(e report.Event) {
	if note, ok := e.(report.Note); ok {
		t.job.notes.Store(note.Text, true)
	}
	if ref, ok := e.(report.RefUpdated); ok {
		if unit, found := strings.CutPrefix(ref.Message, "Finalize deletion of Unit "); found {
			t.job.finalized.Store(unit, true)
		}
	}
	if note, ok := e.(report.Note); ok && *trace {
		t.world.t.Logf("      job %s: %s %s", t.job.name, note.Word, note.Text)
	}
	if ref, ok := e.(report.RefUpdated); ok && *trace {
		t.world.t.Logf("      job %s: %s at %.12s: %s", t.job.name, ref.Ref, ref.New, ref.Message)
	}
}

// housekeeping is the step of a push that moves only pins or candidates.
const housekeeping = "push for housekeeping"

// stateUpdate matches the old and the new commit of a state branch in a push. They are equal if the push only depends on that branch.
var stateUpdate = regexp.MustCompile(`(\w{40}) (\w{40}) refs/heads/gitopsctr/(?:desired|observed|leases|holds)/`)

// stepOfPush names the step of a push request.
func stepOfPush(body []byte) string {
	if slices.ContainsFunc(stateUpdate.FindAllSubmatch(body, -1), func(m [][]byte) bool { return !bytes.Equal(m[1], m[2]) }) {
		return "push"
	}
	return housekeeping
}

// serve returns the job's own address of the remote, at which each push is a step.
func (w *world) serve(j *job) string {
	w.routes.HandleFunc("/"+j.name+"/", func(out http.ResponseWriter, req *http.Request) {
		respond := func() { w.remote.ServeHTTP(out, req) }
		if !gittest.IsPush(req) {
			respond()
			return
		}
		body, err := io.ReadAll(req.Body)
		if err != nil { // the job was cancelled
			return
		}
		req.Body = io.NopCloser(bytes.NewReader(body))
		if err := j.step(stepOfPush(body), respond); err != nil {
			http.Error(out, "Forbidden", http.StatusForbidden)
		}
	})
	return w.server.URL + "/" + j.name
}
