package cli

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// setFailOn parses the values of --fail-on.
func (o *globalOptions) setFailOn(c *cobra.Command, op params.Operation, names []string) *params.Error {
	for i, name := range names {
		names[i] = strings.TrimSpace(name)
	}
	failOn, invalid := params.ParseFailOn(op, names, true)
	if invalid != nil {
		return invalid
	}
	onlyPublishes := c.Flag("converge") != nil && !flagIsSet(c, "converge")
	if failOn.Destroy && onlyPublishes {
		return &params.Error{Kind: params.Conflict, Option: "fail-on", Problem: "destroy requires --converge"}
	}
	if failOn.Drift && !flagIsSet(c, "repair-drift") {
		o.warnOfFlags("--fail-on drift has no effect, because this command does not look for drift; run gitopsctr verify afterwards")
	}
	o.failOn = failOn
	o.review.ForbidDestroy = o.review.ForbidDestroy || failOn.Destroy
	return nil
}

// failureOf returns the problems as the error of a command, or nil if there are none.
func failureOf(problems []report.Problem) error {
	var errs []error
	for _, p := range problems {
		errs = append(errs, errors.New(p.Message))
	}
	return errors.Join(errs...)
}

// lockedProblems fails a command that deploys if leases or unsaved states have stopped Units, unless --fail-on decides that. After a
// killed job, every later job would otherwise pass without deploying them. A user at a terminal has just read that they wait.
func (o *globalOptions) lockedProblems(c *cobra.Command, run report.Run) (problems []report.Problem) {
	failOn := c.Flag("fail-on")
	deploys := failOn != nil && run.Operation != report.OpPlan
	if !deploys || failOn.Changed || o.live() {
		return nil
	}
	if locked := report.Named(run, report.Locked, report.Abandoned); len(locked) > 0 {
		problems = append(problems, report.Explain("the lease of another run has stopped %s", report.AllNames(locked)).Problem(report.Error))
	}
	if stuck := report.Named(run, report.Stuck); len(stuck) > 0 {
		problems = append(problems, report.Explain("the unsaved state of an earlier run has stopped %s", report.AllNames(stuck)).Problem(report.Error))
	}
	return problems
}
