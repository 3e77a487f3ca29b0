package workflows

import (
	"maps"
	"slices"
	"strings"
)

// A workflowRun simulates one run of a generated workflow with the current program, without a forge. All conditions, matrices, inputs and
// outputs come from the file. It runs one job at a time, and so has neither concurrency groups nor cancellations.
type workflowRun struct {
	*lab
	file      workflow
	event     event
	attempt   int
	ended     map[string]jobResult // by job
	artifacts map[string]artifact  // by name
	// jobs lists the jobs that ran, such as "route", "stage-2(staging-eu)" or "deploy-dev:failed".
	jobs []string
	log  strings.Builder
}

// A jobResult is an entry of the context needs.
type jobResult struct {
	Result  string            `json:"result"`
	Outputs map[string]string `json:"outputs"`
}

// runWorkflow runs the clone's workflow for a trigger; see newEvent.
func (l *lab) runWorkflow(trigger string) *workflowRun {
	l.t.Helper()
	before := &workflowRun{lab: l, file: l.workflow()}
	before.event = before.newEvent(trigger)
	return before.nextAttempt()
}

// nextAttempt runs all jobs. As in a re-run on GitHub, they get the event, the commit and the file of the first attempt.
func (r *workflowRun) nextAttempt() *workflowRun {
	r.t.Helper()
	next := &workflowRun{lab: r.lab, file: r.file, event: r.event, attempt: r.attempt + 1,
		ended: map[string]jobResult{}, artifacts: map[string]artifact{}}
	if r.event.starts(r.file) {
		for _, id := range slices.Sorted(maps.Keys(r.file.Jobs)) {
			next.runJob(id)
		}
	}
	return next
}

// runJob runs or skips a job once, after the jobs that it needs.
func (r *workflowRun) runJob(id string) {
	if _, done := r.ended[id]; done {
		return
	}
	job := r.file.Jobs[id]
	needs := map[string]jobResult{}
	for _, need := range job.Needs {
		r.runJob(need)
		needs[need] = r.ended[need]
	}
	values := r.event.contexts().with("needs", needs)
	result := jobResult{Result: "skipped", Outputs: map[string]string{}}
	if !values.holds(r.t, job.If, r.statusBefore(id)) {
		r.ended[id] = result
		return
	}
	result.Result = "success"
	for _, environment := range job.members(r.t, values) {
		name := id
		if environment != "" {
			name += "(" + environment + ")"
		}
		outputs, passed := r.runSteps(id, values.with("matrix", map[string]string{"environment": environment}))
		maps.Copy(result.Outputs, outputs) // the jobs of a matrix share them
		if !passed {
			name += ":failed"
			result.Result = "failure"
		}
		r.jobs = append(r.jobs, name)
	}
	r.ended[id] = result
}

// statusBefore returns the status of the jobs that a job needs.
func (r *workflowRun) statusBefore(id string) status {
	all := status{success: true}
	for _, need := range r.file.Jobs[id].Needs {
		earlier, result := r.statusBefore(need), r.ended[need].Result
		all.success = all.success && earlier.success && result == "success"
		all.failure = all.failure || earlier.failure || result == "failure"
	}
	return all
}
