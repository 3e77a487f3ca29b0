package scenarios

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// pipeline runs v1 of the Stacks orders and billing in dev and prod. The Unit api of billing reads the release of build in shared.
// Only billing has the Unit web, which stands for a smoke test.
const pipeline = `unset prod spec.promotion; environment shared; unit shared/build
	stack dev/orders; stack dev/billing; stack prod/orders; stack prod/billing
	set template spec.unitTemplates.web.spec.rerunAfter [api]; copy template ` + billingTemplate + `
	set ` + billingTemplate + ` metadata.name billing; set dev/billing spec.template billing; set prod/billing spec.template billing
	set ` + billingTemplate + ` spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {environment: shared, unit: build, pointer: /outputs/release}}
	unset template spec.unitTemplates.web; jobs shared dev prod; mark first desired/dev`

const billingTemplate = "deployment/stack-templates/billing.yaml"

// jobSteps run single jobs of the generated workflow with these stages, after pushing any edits.
// A JOB is an environment, route or plan-promotion. It runs for the head of main, or as JOB@REVISION for another commit.
func jobSteps(stages string) map[string]enginetest.Step {
	return map[string]enginetest.Step{
		// passes JOB [FIELD=VALUE...] prints the log of the job. Fields make it a manual run, and "+" in them is a space.
		"passes": func(w *enginetest.World, args string) { runJob(w, stages, args, true) },
		"fails":  func(w *enginetest.World, args string) { runJob(w, stages, args, false) },
		// jobs JOB... runs jobs of a push, which must pass.
		"jobs": func(w *enginetest.World, jobs string) {
			for job := range strings.FieldsSeq(jobs) {
				runJob(w, stages, job, true)
			}
		},
		// page prints the page of the last job.
		"page": func(w *enginetest.World, _ string) { w.Stdout, w.Stderr = w.Summary(), "" },
		// output NAME [VALUE] asserts an output of the last job.
		"output": func(w *enginetest.World, args string) {
			name, want, _ := strings.Cut(args, " ")
			if got := w.JobOutput(name); got != want {
				w.T.Fatalf("want the output %s=%s, got %q:\n%s", name, want, got, w.Output())
			}
		},
		// keep-codes keeps the approval codes in the last log, and keep-revision the revision of the last preview.
		// In later jobs, the field approve=KEPT has those codes, and the word PREVIEWED passes on that revision.
		"keep-codes": func(w *enginetest.World, _ string) {
			codes := unitCode.FindAllString(w.Stdout, -1)
			if codes == nil {
				w.T.Fatalf("want an approval code in:\n%s", w.Stdout)
			}
			slices.Sort(codes)
			keep(w, strings.Join(slices.Compact(codes), ","))
		},
		"keep-revision": func(w *enginetest.World, _ string) { keep(w, w.JobOutput("rollback-revision")) },
		// keep-lift keeps the command that ends the hold that was just placed, for run-kept.
		"keep-lift": func(w *enginetest.World, _ string) { keepMatch(w, liftCommand) },
		"run-kept":  func(w *enginetest.World, _ string) { w.Do(kept(w)[0]) },
		// run-rollbacks runs each rollback command on the last page.
		"run-rollbacks": func(w *enginetest.World, _ string) {
			for _, command := range rollbackCommand.FindAllStringSubmatch(w.Summary(), -1) {
				w.Do(strings.ReplaceAll(command[1], "'failed deployment'", "failed") + " --yes") // no argument of a step has a space
			}
		},
		"follow": followPage,
	}
}

var (
	unitCode        = regexp.MustCompile(`\b[a-z]+:[0-9a-f]{16}\b`)
	liftCommand     = regexp.MustCompile(`gitopsctr (lift-hold [^)\n]*)`)
	rollbackCommand = regexp.MustCompile(`(?m)^gitopsctr (rollback .*)`)
)

// keepMatch keeps the first group of a pattern in the last output.
func keepMatch(w *enginetest.World, pattern *regexp.Regexp) {
	match := pattern.FindStringSubmatch(w.Output())
	if match == nil {
		w.T.Fatalf("want %s in:\n%s", pattern, w.Output())
	}
	keep(w, match[1])
}

func runJob(w *enginetest.World, stages, args string, passes bool) {
	words := strings.Fields(args)
	job, revision, _ := strings.Cut(words[0], "@")
	inputs := []string{"operation=deliver", "environment=" + job}
	switch job {
	case "route":
		inputs = []string{"operation=route"}
	case "plan-promotion":
		inputs = []string{"operation=deliver", "plan=true"}
	}
	form := map[string]string{}
	for _, field := range words[1:] {
		switch name, value, _ := strings.Cut(field, "="); {
		case field == "PREVIEWED":
			inputs = append(inputs, "rollback-revision="+kept(w)[0])
		case value == "KEPT":
			form[name] = kept(w)[0]
		default:
			form[name] = strings.ReplaceAll(value, "+", " ")
		}
	}
	variables := map[string]string{"GITHUB_EVENT_NAME": "push", "GITOPSCTR_STAGES": stages, "GITHUB_WORKSPACE": w.Dir}
	if len(form) > 0 {
		variables["GITHUB_EVENT_NAME"] = "workflow_dispatch"
	}
	w.Do("push; checkout main " + cmp.Or(revision, "main"))
	event := map[string]any{"inputs": form, "before": w.Revision("HEAD~"), "repository": map[string]any{"default_branch": "main", "private": true}}
	if exit := w.EventJob(event, variables, inputs...); (exit == 0) != passes {
		w.T.Fatalf("the job %s has the exit code %d:\n%s", args, exit, w.Output())
	}
	w.Do("checkout main")
}

// followPage WORDS runs the jobs for prod with the form that the last page advises after these words.
func followPage(w *enginetest.World, words string) {
	advice := regexp.MustCompile(regexp.QuoteMeta(words) + ", .*run the workflow.* for `prod` with .*").FindString(w.Summary())
	if advice == "" {
		w.T.Fatalf("want %q in:\n%s", words, w.Summary())
	}
	operation := advisedOperation.FindStringSubmatch(advice)[1]
	form := " environment=prod operation=" + operation
	for _, entry := range advisedEntry.FindAllStringSubmatch(advice, -1) {
		form += " " + entry[1] + "=" + strings.ReplaceAll(entry[2], " ", "+")
	}
	if operation == "promote" || operation == "plan-promotion" {
		w.Do("passes plan-promotion" + form)
	}
	if operation != "plan-promotion" {
		w.Do("passes prod" + form)
	}
}
