package adopt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/examples"
)

// Workflow returns a workflow that plans pull requests and deploys merges. It joins the two example workflows, with one deploy job
// per stage.
func (p Proposal) Workflow(branch string) string {
	_, deliver, _ := strings.Cut(examples.DeliverWorkflow, "\non:")
	_, job, _ := strings.Cut(deliver, "\n  deliver:\n    if: ")
	_, plan, _ := strings.Cut(examples.PlanWorkflow, "\n  plan:")
	fill := func(text string, environments []string) string {
		return strings.NewReplacer(
			"[main]", "["+branch+"]",
			"refs/heads/main", "refs/heads/"+branch,
			"[dev]", "["+strings.Join(environments, ", ")+"]",
		).Replace(text)
	}
	text, previous := fill(workflowHeader+deliver, p.Stages[0]), "deliver"
	for i, stage := range p.Stages[1:] {
		name := fmt.Sprintf("deliver-%d", i+2)
		text += fill(fmt.Sprintf(stageHeader, name, previous)+job, stage)
		previous = name
	}
	return text + fill(planHeader+plan, p.Environments)
}

// stages groups environments so that each producer is deployed before its consumers. Environments that read each other appear in
// several stages.
func stages(instances []*instance) (groups [][]string) {
	add := func(stage int, environment string) {
		for len(groups) <= stage {
			groups = append(groups, nil)
		}
		groups[stage] = appendNew(groups[stage], environment)
		slices.Sort(groups[stage])
	}
	known := map[*instance]int{}
	var stageOf func(in *instance) int
	stageOf = func(in *instance) int {
		stage, done := known[in]
		if done {
			return stage
		}
		for _, d := range in.dependencies {
			after := stageOf(d.producer)
			if in.environmentOf(d.producer) != "" && !d.producer.skipped() {
				add(after, d.producer.environment)
				after++
			}
			stage = max(stage, after)
		}
		known[in] = stage
		return stage
	}
	last := map[string]int{}
	for _, in := range instances {
		last[in.environment] = max(last[in.environment], stageOf(in))
	}
	for environment, stage := range last {
		add(stage, environment)
	}
	return groups
}

const stageHeader = `
  # These environments read Units of the previous job. If one of those fails, only its consumers wait.
  %s:
    needs: %s
    if: (!cancelled()) && `

const workflowHeader = `# Plan every pull request and deploy every merge.
name: gitopsctr

on:
  pull_request:
    branches: [main]`

const planHeader = `
  plan:
    if: github.event_name == 'pull_request'`
