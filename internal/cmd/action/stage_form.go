package action

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sethvargo/go-githubactions"

	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// The form's environment can name a stage, whose environments are its members (docs/spec/stages.md, "A run for a stage"). Each job
// narrows the form to one member, and then works as in a run for that environment alone. So its checks, its pages and its advice are
// about that member.

// A selectedStage is the stage that a form names.
type selectedStage struct {
	index   int
	members []string
}

// selectStage resolves the form's environment.
func (s *step) selectStage() (selectedStage, error) {
	choice := s.own.Environment()
	member, _ := form.StageMember(choice)
	stages := stage.ParseSequence(s.gh.Getenv(form.StagesVariable))
	index := stages.IndexOfParallel(member)
	if index < 0 {
		return selectedStage{}, errNoStage(choice)
	}
	return selectedStage{index, stages[index]}, nil
}

// routeStage implements the jobs without credentials. The job start-promotion has the input plan.
func (s *step) routeStage(ctx context.Context, ops Operations) int {
	f := s.own
	selected, err := s.selectStage()
	switch {
	case err != nil:
		return s.end(report.RunFailed, err)
	case f.Operation() == form.Status:
		return s.reportStageStatus(ctx, ops, selected)
	case !f.Operation().Has(form.Promotes):
		return s.previewStage(ctx, ops, selected)
	case s.gh.GetInput("plan") == "true":
		return s.startPromotion(ctx, ops, selected)
	}
	return s.startPlans(ctx, ops, selected)
}

// deliverMember implements the jobs with credentials. A forge that cannot compute a matrix also starts those that have no work.
func (s *step) deliverMember(ctx context.Context, ops Operations) int {
	f, name := s.own, s.gh.GetInput("environment")
	selected, err := s.selectStage()
	switch {
	case err != nil:
		return s.end(report.RunFailed, err)
	case name == "":
		return s.end(report.RunFailed, report.Explain("this workflow cannot plan the promotion of a stage").
			Advising("merge the result of `gitopsctr create workflow --force`").Err())
	case !slices.Contains(selected.members, name):
		return s.runJob(ctx, ops, Job{Idle: "the run is for the " + f.Environment()}, nil)
	case f.Operation().Has(form.Promotes):
		return s.promoteMember(ctx, ops, selected, name)
	}
	return s.deliverPreviewed(ctx, ops, name)
}

// memberStep returns a step that runs the form for one member. It logs as usual, and writes no outputs.
func (s *step) memberStep(name string) *step {
	member := &step{process: s.process, event: s.event, log: s.log, isMember: true, gh: s.withVariables(map[string]string{"GITHUB_OUTPUT": ""})}
	member.own = s.own.In(name)
	return member
}

// withVariables returns the step's environment with other values for some variables.
func (s *step) withVariables(values map[string]string) *githubactions.Action {
	getenv := func(name string) string {
		if value, replaced := values[name]; replaced {
			return value
		}
		return s.process.Getenv(name)
	}
	return githubactions.New(githubactions.WithGetenv(getenv), githubactions.WithWriter(errorlessWriter{s.process.Stdout}))
}

// memberValues holds one value of an output of route for each member. A value has no space, and may be empty.
type memberValues map[string]string

func parseMemberValues(text string) memberValues {
	values := memberValues{}
	for entry := range strings.FieldsSeq(text) {
		if name, value, found := strings.Cut(entry, "="); found {
			values[name] = value
		}
	}
	return values
}

func (v memberValues) String() string {
	var entries []string
	for _, name := range slices.Sorted(maps.Keys(v)) {
		entries = append(entries, fmt.Sprintf("%s=%s", name, v[name]))
	}
	return strings.Join(entries, " ")
}
