package action

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// Parse makes a Job of a step's inputs and event. get returns an input's value, "" when it is not set; dir is the absolute
// directory that working-directory is relative to. An error is an *InputError; which one comes first when several inputs
// are wrong is the order of chapter F, 8.2.
func Parse(get func(name string) string, event Event, dir string) (Job, error) {
	p := &parser{get: get, event: event}
	for _, name := range []string{"dry", "plan", "reapply"} {
		p.boolean(name)
	}
	for _, in := range params.Inputs {
		if in.Default == "false" || in.Default == "true" || in.Name == "authored" {
			p.boolean(in.Name)
		}
	}
	operations := []Operation{Operation(get("operation"))}
	byEvent := operations[0] == ""
	if byEvent && p.err == nil {
		operations, p.err = event.defaults()
	}
	if slices.Equal(operations, []Operation{Converge}) && p.repairsDrift() {
		operations = append(operations, Verify) // reports the remaining drift
	}
	for _, name := range []string{"plan", "dry"} {
		if p.err == nil && p.boolean(name) && !used(name, operations) {
			p.refuse(name, operations)
		}
	}
	for _, name := range []string{"files", "partition"} {
		if p.err == nil && get(name) != "" && !used(name, operations) {
			p.refuse(name, operations)
		}
	}
	if p.err != nil {
		return Job{}, p.err
	}
	job := Job{Warnings: ignored(get, operations)}
	if job.Idle = event.idle(operations, byEvent, get("source-branch")); job.Idle != "" {
		for _, op := range operations { // a mistake shows on every event, not only on the one that matters
			p.check(op)
			inputs{p, op}.request(dir)
		}
		if name := unusedStrict(get, operations); name != "" {
			p.refuse(name, operations)
		}
		return job, p.err
	}
	for _, op := range operations {
		req := p.request(op, byEvent, dir)
		if p.err != nil {
			return Job{Warnings: job.Warnings}, p.err
		}
		job.Requests, job.Warnings = append(job.Requests, req), append(job.Warnings, p.warnings...)
		p.warnings = nil
		if next := (inputs{p, op}).followUp(req.Call); next != nil {
			req.Operation, req.Call = Converge, next
			job.Requests = append(job.Requests, req)
		}
	}
	if name := unusedStrict(get, operations); name != "" {
		p.refuse(name, operations)
		return Job{Warnings: job.Warnings}, p.err
	}
	return job, p.err
}

// A parser reads inputs and keeps the first error.
type parser struct {
	get      func(string) string
	event    Event
	err      error
	warnings []string
}

func (p *parser) request(op Operation, byEvent bool, dir string) Request {
	if p.check(op); p.err != nil {
		return Request{}
	}
	req := inputs{p, op}.request(dir)
	req.Trust = p.trust(op)
	switch c := req.Call.(type) {
	case *planCall:
		c.UnderReview = p.review(op, &c.ApplyRequest)
		c.ForcedBranch = p.forcedBranch(c.SourceRevision)
		// An unplanned Unit might destroy anything. But a merge queue runs no drivers, and its pull requests were planned already.
		queued := p.event.Name == "merge_group" && req.Untrusted != nil
		req.FailOn.Unplanned = req.FailOn.Unplanned || req.FailOn.Destroy && !queued
	case *prepareCall:
		if c.Shards > 0 {
			c.UnderReview = p.review(op, &c.ApplyRequest)
		}
	case *convergeCall:
		c.RepairDrift = p.repairsDrift()
	case *verifyCall:
		req.FailOn.Drift = req.FailOn.Drift || !byEvent
	case *getCall:
		req.Operation = Get // also for the status of all environments
	}
	return req
}

// repairsDrift reports whether the step's converge repairs drift. A step that follows its event still deploys pushes in full.
func (p *parser) repairsDrift() bool {
	return p.boolean("repair-drift") && (p.get("operation") != "" || p.event.Name == "schedule")
}

// forcedBranch returns the branch that the event force-pushed to a revision, or "".
func (p *parser) forcedBranch(revision string) string {
	if !p.event.Forced || revision != p.event.SHA {
		return ""
	}
	return strings.TrimPrefix(p.event.Ref, "refs/heads/")
}

func (p *parser) fail(name, problem, fix string) {
	if p.err == nil {
		p.err = &InputError{name, problem, fix}
	}
}
