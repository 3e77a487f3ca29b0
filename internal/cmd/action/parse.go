package action

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// Parse turns a step's inputs and event into a Job. get returns an input's trimmed value, and working-directory is relative to
// dir. It returns the first *params.InputError.
func Parse(get func(name string) string, event Event, dir string) (Job, error) {
	get = withPromotionTarget(get)
	p := &parser{get: get, event: event}
	// Check the boolean inputs first. Only the first error is kept, so these three take precedence.
	for _, name := range []string{"dry", "plan", "reapply"} {
		p.boolean(name)
	}
	for _, in := range params.Inputs {
		if isBoolean(in) {
			p.boolean(in.Name)
		}
	}
	operations := []params.Operation{params.Operation(get("operation"))}
	byEvent := operations[0] == ""
	if byEvent && p.err == nil {
		operations, p.err = event.defaults()
	}
	if slices.Equal(operations, []params.Operation{params.Converge}) && p.reportsDrift() {
		operations = append(operations, params.Verify)
	}
	// All inputs are checked for use at the end. These four are also checked now, so that their errors take precedence.
	for _, name := range []string{"plan", "dry", "files", "partition"} {
		p.checkUsed(params.Named(name), operations)
	}
	if p.err != nil {
		return Job{}, p.err
	}
	job := Job{Idle: event.idleReason(operations, byEvent, get("source-branch"))}
	for _, op := range operations {
		in := inputs{p, op}
		req := in.request(dir) // also in an idle step, so that usage errors show on every event
		if job.Idle != "" || p.err != nil {
			continue
		}
		p.applyEvent(&req, byEvent)
		next := req
		next.Operation = params.Converge
		next.EventCommit = EventCommit{} // it reads no documents
		switch next.Call = in.followUp(req.Call); {
		case next.Call == nil:
			job.Requests = append(job.Requests, req)
		case in.boolean("dry"):
			req.Predicted = &next
			job.Requests = append(job.Requests, req)
		default:
			job.Requests = append(job.Requests, req, next)
		}
	}
	for _, in := range params.Inputs {
		p.checkUsed(in, operations)
	}
	job.Warnings = p.warnings
	return job, p.err
}

// withPromotionTarget returns the inputs of a step in which environment stands for the to-environment of a promotion, as -e does in the
// CLI. If the two differ, checkUsed refuses environment.
func withPromotionTarget(get func(string) string) func(string) string {
	environment, target := get("environment"), get("to-environment")
	namesTarget := params.Operation(get("operation")) == params.Promote && (target == "" || target == environment)
	if !namesTarget {
		return get
	}
	return func(name string) string {
		switch name {
		case "environment":
			return ""
		case "to-environment":
			return environment
		}
		return get(name)
	}
}

// A parser reads inputs and keeps the first error.
type parser struct {
	get      func(string) string
	event    Event
	err      error
	warnings []string
}

// checkUsed refuses, or warns about, an input that is set although no operation of the step uses it.
func (p *parser) checkUsed(in params.Option, operations []params.Operation) {
	if !in.IsSetTo(p.get(in.Name)) || len(operations) == 0 || in.UsedBy(operations...) {
		return
	}
	users := slices.Concat(in.For, in.ActionOnly)
	why := fmt.Sprintf("the operation %s does not use it", operations[0])
	fix := "it is for " + oneOf(users)
	switch {
	case len(users) == 0:
		why = "this version of the action does not use it"
		fix = "remove it, and test github.ref in the job's if condition"
	case in.Name == "environment" && operations[0] == params.Promote:
		fix = "it differs from to-environment: name the target once, and the source in from-environment"
	}
	servesAnotherEvent := p.get("operation") == "" && in.InputOf(defaultOperations...)
	switch {
	case in.RefusedBy(operations...):
		p.fail(in.Name, fmt.Sprintf("cannot be used with the operation %s", operations[0]), fix)
	case !servesAnotherEvent:
		p.warnings = append(p.warnings, fmt.Sprintf("input %q is ignored: %s", in.Name, why))
	}
}

func oneOf(operations []params.Operation) string {
	var names []string
	for _, op := range operations {
		names = append(names, string(op))
	}
	return wording.Either(names)
}

// applyEvent adjusts a request to the event: whether its code is trusted, which commit a plan reads, and the defaults that depend on
// the event. byEvent reports that the input operation is empty.
func (p *parser) applyEvent(req *Request, byEvent bool) {
	op := req.Operation
	req.Trust = p.trust(op)
	req.Queued = p.event.queuedRun(op)
	req.EventCommit = p.eventCommit(req.Call)
	req.FailOn.OutdatedTemplate = p.event.Name == "schedule"
	switch c := req.Call.(type) {
	case *planCall:
		c.UnderReview = p.review(op, &c.ApplyRequest)
		c.ForcedBranch = p.forcedBranch(c.SourceRevision)
		c.Trial = !byEvent // a step without an operation also deploys
		c.Fork = p.event.Origin().Fork
		// A Unit that could not be planned might destroy anything, so fail-on: destroy also fails for such Units. An untrusted merge
		// group is exempt: it runs no drivers and so could never pass, and its pull requests were planned already.
		queued := p.event.Name == "merge_group" && req.Untrusted != nil
		if req.FailOn.Destroy && !queued {
			req.FailOn.Unplanned = true
		}
	case *prepareCall:
		if c.Shards > 0 {
			c.UnderReview = p.review(op, &c.Request)
			c.Dry = p.event.hasOpenPullRequest() || p.event.Name == "merge_group" // these shards only plan
		}
	case *convergeCall:
		c.Request.RepairDrift = p.repairsDrift()
		req.ListEndpoints = p.event.hasOpenPullRequest()
	case *verifyCall:
		req.FailOn.Drift = req.FailOn.Drift || !byEvent // by default, drift fails only a step that names its operation
	case *getCall:
		req.Operation = params.Get // also for the status of all environments
	}
}

// repairsDrift reports whether the step's converge repairs drift. Without an explicit operation, only scheduled runs do, so that
// pushes are still deployed in full.
func (p *parser) repairsDrift() bool {
	return p.boolean("repair-drift") && (p.get("operation") != "" || p.event.Name == "schedule")
}

// reportsDrift reports whether a drift check follows the step's converge: to report what a repair has left, or on the schedule because
// drift is to fail the step.
func (p *parser) reportsDrift() bool {
	return p.repairsDrift() || (p.event.Name == "schedule" && params.FailsOn(p.get, "drift"))
}

// forcedBranch returns the branch that the event force-pushed to a revision, or "".
func (p *parser) forcedBranch(revision string) string {
	if !p.event.Forced || revision != p.event.SHA {
		return ""
	}
	return strings.TrimPrefix(p.event.Ref, "refs/heads/")
}

// fail records an InputError, unless an earlier error was recorded.
func (p *parser) fail(name, problem, fix string) {
	if p.err == nil {
		p.err = &params.InputError{Input: name, Problem: problem, Fix: fix}
	}
}
