package action

import (
	"context"
	"fmt"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
)

// commentFromFile implements the comment operation. It posts the plan that another run, which had no permission to comment, saved
// as an artifact.
func (s *step) commentFromFile(ctx context.Context, req Request) (url string, err error) {
	planned := s.event.Run
	if planned.ID == 0 {
		return "", &params.InputError{Input: "operation", Problem: "is comment, which is for the event workflow_run only", Fix: "start it as docs/guides/pull-requests.md shows"}
	}
	run, err := readPlanFile(req)
	if err != nil {
		return "", err
	}
	n := s.notifier(req)
	n.RunID = planned.ID
	n.Attempt = planned.Attempt
	return n.PostUntrustedPlan(ctx, planned.HeadOwner, planned.HeadBranch, planned.HeadSHA, run)
}

// readPlanFile reads the file in plan-json. Its environment must be the one that the trusted workflow names.
func readPlanFile(req Request) (report.Run, error) {
	name := platform.Absolute(req.Directory, req.PlanJSON)
	info, err := os.Lstat(name)
	if err != nil || !info.Mode().IsRegular() {
		return report.Run{}, &params.InputError{Input: "plan-json", Problem: fmt.Sprintf("is %q, which is not a regular file", req.PlanJSON),
			Fix: "download the artifact of the plan first"}
	}
	file, err := os.Open(name)
	if err != nil {
		return report.Run{}, fmt.Errorf("read the plan: %w", err)
	}
	defer func() { _ = file.Close() }() // it was only read
	run, err := export.ReadPlan(file)
	if err != nil {
		return report.Run{}, err
	}
	if run.Environment != req.Environment {
		return report.Run{}, fmt.Errorf("the plan in %s is not for the environment %s", req.PlanJSON, req.Environment)
	}
	return run, nil
}
