package action

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// keepUnfinished notes a promotion for reportUnfinished. A job checks an environment several times.
func (j *workflowJob) keepUnfinished(p stage.UnfinishedPromotion) {
	isSame := func(known stage.UnfinishedPromotion) bool {
		return known.Environment == p.Environment && slices.Equal(known.Units, p.Units)
	}
	if !slices.ContainsFunc(j.unfinished, isSame) {
		j.unfinished = append(j.unfinished, p)
	}
}

// reportUnfinished reports the promotions that a push or the schedule has left alone, and returns the step's exit code. The last job of a
// scheduled run fails for them, so that nobody forgets one. An earlier job must pass, or no later stage would start.
func (j *workflowJob) reportUnfinished(code int) int {
	for _, p := range j.unfinished {
		problem := p.Explain().Problem(report.Warning)
		if isLastScheduledJob := j.step.event.Name == "schedule" && !j.startedStage; isLastScheduledJob && !p.Active {
			problem.Severity = report.Error
			code = max(code, exitFailed, j.step.failResult())
		}
		j.raise(problem)
		j.step.topics = append(j.step.topics, markdown.UnfinishedPromotion(p.Environment, problem, j.step.optionsFor(p.Environment)))
	}
	return code
}
