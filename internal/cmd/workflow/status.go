package workflow

import (
	"context"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// reportStatus reports the status of the form's environment, or of all environments.
func (j routeJob) reportStatus(ctx context.Context) (Decision, report.Run) {
	name := strings.TrimSuffix(j.form.Environment(), dispatch.AllStages) // an empty name selects all environments
	done, err := j.ops.run(ctx, Task{Presets: deploymentPresets(j.form, name)})
	if err != nil {
		return j.reporter.addError(Decision{}, err), report.Run{}
	}
	return j.reporter.taskDecision(done), done.Run
}

// reportStageStatus shows the members side by side.
func (j routeJob) reportStageStatus(ctx context.Context, selected selectedStage) Decision {
	var all Decision
	var columns report.Overview
	for _, name := range selected.members {
		member, run := j.forMember(name).reportStatus(ctx)
		all.Exit = max(all.Exit, member.Exit)
		all.Result = params.WorseResult(all.Result, run.Result)
		all.Problems = report.MergeProblems(all.Problems, member.Problems)
		if run.Status != nil {
			columns = append(columns, *run.Status)
		} else {
			all.Topics = append(all.Topics, member.Topics...)
		}
	}
	if !all.passes() {
		all.Result = report.RunFailed
	}
	if len(columns) == 0 {
		return all
	}
	options := j.reporter.pageOptions(selected.members[0])
	overview := pageOf(markdown.Overview(columns, time.Now(), options))
	if differences := columns.Differences(j.form.Environment()); len(differences) > 0 {
		overview = overview.withTopics(markdown.StageDifferences(differences, options))
	}
	return overview.merge(all)
}
