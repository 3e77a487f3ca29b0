package scenarios

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// twoStages runs v1 of app and cron in the stages dev and prod.
const twoStages = `unset prod spec.promotion; unit dev/app; unit dev/cron; unit prod/app; unit prod/cron; deploy dev; deploy prod
	mark good desired/dev`

// stageSteps ask the Router of a run for the checked-out commit. They print its answer, and change nothing.
var stageSteps = map[string]enginetest.Step{
	"limits":       printLimits,
	"next-stage":   printNextStage,
	"rollbacks":    printRollbacks,
	"others-wait":  printOthersWait,
	"plan-partner": printNextPromotion,
	"plan-merge":   printHeldChanges,
}

func documents(w *enginetest.World, name string) apply.Request {
	return apply.Request{Target: environment.Target{Environment: name}, Authored: true, Default: true, SourceRevision: w.Revision("HEAD")}
}

func newRouter(w *enginetest.World, codes ...string) stage.Router {
	return stage.Router{Stages: stage.ParseSequence("dev prod"), Commit: w.Revision("HEAD"), Branch: "main", Log: func(string) {},
		Open: func(_ context.Context, name string, fixed records.ExternalReceipts, use func(stage.Session) error) error {
			return use(w.JobEngine(environment.Job{FixedProducers: fixed}).StageSession(converge.Request{ApplyRequest: documents(w, name)}, codes))
		}}
}

func printLines(w *enginetest.World, lines []string) {
	if len(lines) == 0 {
		lines = []string{"nothing"}
	}
	w.Stdout, w.Stderr = strings.Join(lines, "\n")+"\n", ""
}

// printLimits [CODE...] prints the limits of the job of prod.
func printLimits(w *enginetest.World, codes string) {
	router := newRouter(w, strings.Fields(codes)...)
	limits, err := router.Limits(w.T.Context(), "prod", []string{"dev"})
	if err != nil {
		printLines(w, []string{"error: " + err.Error()})
		return
	}
	var lines []string
	add := func(label string, findings []stage.Finding) {
		for _, f := range findings {
			lines = append(lines, fmt.Sprintf("%s %s: %s", label, f.Unit, f.Reason))
		}
	}
	add("refused", router.Objections(w.T.Context(), "prod", limits))
	add("untested", limits.Untested)
	for _, service := range limits.LeaveOut {
		lines = append(lines, fmt.Sprintf("left out %s: %s", service.Name, service.Reason()))
	}
	if a := limits.Approval; a != nil {
		lines = append(lines, fmt.Sprintf("approved %v at commit %q", a.Units, a.Commit))
		add("skipped", a.Skipped)
	}
	printLines(w, lines)
}

func printNextStage(w *enginetest.World, _ string) {
	next, err := newRouter(w).Next(w.T.Context(), 0)
	w.Check(err)
	var lines []string
	for _, work := range next.Pending {
		lines = append(lines, "starts "+work.Environment)
	}
	if next.Declined != nil {
		lines = append(lines, fmt.Sprintf("stops at %s: %v", next.Declined.Environment, next.Declined.Reason))
	}
	printLines(w, lines)
}

// printRollbacks UNIT... prints the rollbacks that are offered after those Units have failed in dev.
func printRollbacks(w *enginetest.World, failed string) {
	rollbacks, err := newRouter(w).Rollbacks(w.T.Context(), 0, "dev", strings.Fields(failed))
	w.Check(err)
	var lines []string
	for _, r := range rollbacks {
		lines = append(lines, r.Service+" to "+r.Revision)
	}
	printLines(w, lines)
}

// printOthersWait UNIT... prints whether a converge helps after the rollback of the first of some Units that have failed in dev.
func printOthersWait(w *enginetest.World, units string) {
	router, failed := newRouter(w), strings.Fields(units)
	rollbacks, err := router.Rollbacks(w.T.Context(), 0, "dev", failed[:1])
	w.Check(err)
	othersWait, err := router.OthersWait(w.T.Context(), "dev", rollbacks, failed)
	w.Check(err)
	printLines(w, []string{fmt.Sprint(len(rollbacks), " rollback, others wait: ", othersWait)})
}

// printHeldChanges prints the warnings in a pull request's plan of prod.
func printHeldChanges(w *enginetest.World, _ string) {
	e := w.Engine()
	planned, err := e.Plan(w.T.Context(), plan.Request{ApplyRequest: documents(w, "prod")})
	w.Check(err)
	warnings, err := e.Stages.MarkHeld(w.T.Context(), documents(w, "prod"), []string{"dev"}, planned.Run)
	w.Check(err)
	var lines []string
	for _, warning := range warnings {
		lines = append(lines, warning.Message)
	}
	printLines(w, lines)
}

// printNextPromotion prints the changes that a pull request's plan of partner holds back, and its warnings.
func printNextPromotion(w *enginetest.World, _ string) {
	planned, err := w.Engine().Plan(w.T.Context(), plan.Request{ApplyRequest: documents(w, "partner"), Stages: stage.ParseSequence("dev prod partner")})
	w.Check(err)
	var lines []string
	for _, u := range planned.Run.NextPromotion {
		lines = append(lines, fmt.Sprint(u.Unit, " is held: ", u.Held()))
	}
	for _, problem := range planned.Run.Problems {
		lines = append(lines, problem.Message)
	}
	printLines(w, lines)
}
