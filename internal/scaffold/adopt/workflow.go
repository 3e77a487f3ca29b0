package adopt

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/examples"
)

// Workflow returns a workflow that plans pull requests and deploys merges. It joins the two example workflows.
func Workflow(branch string, environments []string) string {
	_, deliver, _ := strings.Cut(examples.DeliverWorkflow, "\non:")
	_, plan, _ := strings.Cut(examples.PlanWorkflow, "\n  plan:")
	return strings.NewReplacer(
		"[main]", "["+branch+"]",
		"refs/heads/main", "refs/heads/"+branch,
		"[dev]", "["+strings.Join(environments, ", ")+"]",
	).Replace(workflowHeader + deliver + planHeader + plan)
}

const workflowHeader = `# Plan every pull request and deploy every merge.
name: gitopsctr

on:
  pull_request:
    branches: [main]`

const planHeader = `
  plan:
    if: github.event_name == 'pull_request'`
