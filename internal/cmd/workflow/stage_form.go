package workflow

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// The form's environment can name a stage, whose environments are its members. Each job carries out the part of one member, as in a run for
// that environment alone.

// A selectedStage is the stage that a form names.
type selectedStage struct {
	index   int
	members []string
}

// selectStage resolves the form's environment.
func (p part) selectStage() (selectedStage, error) {
	choice := p.form.Environment()
	member, _ := dispatch.StageMember(choice)
	index := p.job.Stages.IndexOfParallel(member)
	if index < 0 {
		return selectedStage{}, errNoStage(choice)
	}
	return selectedStage{index, p.job.Stages[index]}, nil
}

func errNoStage(environment string) error {
	return &params.InputError{Input: "environment", Problem: fmt.Sprintf("is %q, which is not in %s", environment, dispatch.StagesVariable), Fix: "run gitopsctr create workflow --force"}
}

func (p part) newStageRun() markdown.StageRun {
	return markdown.StageRun{Operation: p.operation(), Name: p.form.Environment()}
}

// showStage makes a StageRun the page of the job.
func (p part) showStage(run markdown.StageRun, selected selectedStage) Decision {
	return showing(markdown.Stage(run, p.page(selected.members[0])))
}

// refuseStage fails the job, and shows the cause above the topics of a StageRun.
func (p part) refuseStage(run markdown.StageRun, selected selectedStage, cause *report.Explanation) Decision {
	problem := cause.Problem(report.Error)
	run.Problems = append(run.Problems, problem)
	return p.raise(problem).then(p.showStage(run, selected), failure())
}
