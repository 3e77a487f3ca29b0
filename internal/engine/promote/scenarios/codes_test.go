package scenarios

import (
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// withDisks runs v1 of net, of db, which reads net, and of cache, in dev and in prod. In prod, db and cache have a disk with data.
const withDisks = `unit dev/net; unit dev/db net; unit dev/cache; unit prod/net; unit prod/db net; unit prod/cache
	var prod/db disk big; var prod/cache disk big; set prod spec.policy {promote: proven, destroy: approve}
	tag v1; deploy dev; promote -e prod --converge --yes
`

// losesDisk prepares a release in which db loses its disk, and takes a new value from net.
const losesDisk = "release net v2; release db v2; unset prod/db spec.terraform.variables.disk; deploy dev\n"

const (
	dbKeepsDisk = "live prod/db v1 disk=big input=v1"
	dbLostDisk  = "live prod/db v2 input=v2"
	otherPlan   = "The given approval is for a different plan."
)

var (
	approvingCommand = regexp.MustCompile(`gitopsctr (promote .* --approve (\S+))`)
	formEntries      = regexp.MustCompile("`(\\w+)` set to `([^`]+)`")
)

// codeSteps keep the output of a plan in the file plan.log, because later commands print other codes.
var codeSteps = map[string]enginetest.Step{
	// plan-codes FLAG... plans a promotion, and keeps the command that it prints.
	"plan-codes": func(w *enginetest.World, flags string) {
		w.Do("promote -e prod --plan " + flags + "; keep-command")
		if strings.Contains(flags, "plan.json") {
			w.Write("plan.json", w.Read("plan.json")) // a row gets only the files that a step has written
		}
	},
	"keep-command": func(w *enginetest.World, _ string) {
		command := approvingCommand.FindString(w.Output())
		if command == "" {
			w.T.Fatalf("want a command with approval codes in:\n%s", w.Output())
		}
		w.Write("plan.log", command)
	},
	// follow runs that command without a question.
	"follow": func(w *enginetest.World, _ string) {
		w.Do(approvingCommand.FindStringSubmatch(w.Read("plan.log"))[1] + " --yes")
	},
	// with-codes STEP adds the codes of that command to a step.
	"with-codes": func(w *enginetest.World, step string) {
		w.Do(step + " --approve " + approvingCommand.FindStringSubmatch(w.Read("plan.log"))[2])
	},
	// run-form FIELD=VALUE... runs the jobs of a promotion in a new workflow, and old-form those of an earlier one.
	"run-form": func(w *enginetest.World, fields string) { runForm(w, fieldsOf(fields), "require-approval-codes=true") },
	"old-form": func(w *enginetest.World, fields string) { runForm(w, fieldsOf(fields)) },
	// follow-page fills in the form as the last page says.
	"follow-page": func(w *enginetest.World, _ string) {
		form := fieldsOf("")
		for _, entry := range formEntries.FindAllStringSubmatch(w.Read("plan.log"), -1) {
			form[entry[1]] = entry[2]
		}
		runForm(w, form, "require-approval-codes=true")
	},
}

func fieldsOf(fields string) map[string]string {
	form := map[string]string{"operation": "promote", "environment": "prod"}
	for field := range strings.FieldsSeq(fields) {
		name, value, _ := strings.Cut(field, "=")
		form[name] = value
	}
	return form
}

// runForm runs the job that plans a promotion, and the environment's job if that is started. It prints the page of the first, and how
// each job ended.
func runForm(w *enginetest.World, form map[string]string, planInputs ...string) {
	w.Write(".github/workflows/gitopsctr.yml", "on: workflow_dispatch # reapply, delete-removed")
	run := func(inputs ...string) string {
		event := map[string]any{"inputs": form}
		variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITOPSCTR_STAGES": "dev prod", "GITHUB_WORKSPACE": w.Dir}
		return []string{"succeeded", "failed", "was misused"}[w.EventJob(event, variables, append(inputs, "operation=deliver")...)]
	}
	ends := "the plan " + run(append(planInputs, "plan=true")...)
	page := w.Summary()
	if w.JobOutput("next") != "" {
		ends += ", and the deployment " + run("environment=prod")
	}
	w.Write("plan.log", page)
	w.Stdout = page + "\n" + ends + "."
}

func TestPlanPrintsApprovalCodes(t *testing.T) {
	const hotfix = "checkout fix v1; release net fixed; release db fixed; push; checkout main\n"
	enginetest.Table{
		Steps: codeSteps,
		Given: withDisks,
		Rows: []enginetest.Row{{
			Name:   "a loss behind a producer",
			Given:  losesDisk,
			Skips:  "plan-codes",
			Prints: "gitopsctr promote --environment prod --from-environment dev --release ${desired/dev} --converge --approve db:",
			Allows: "follow; " + dbLostDisk,
		}, {
			Name:     "the source and the branch move on",
			Given:    losesDisk + "plan-codes; release db v3; release cache v3; deploy dev",
			Succeeds: "follow",
			Then:     dbLostDisk + "; live prod/cache v1 disk=big",
		}, {
			Name:     "another service is promoted meanwhile",
			Given:    "release cache v2\n" + losesDisk + "plan-codes --unit db; promote -e prod --unit cache --converge --yes",
			Succeeds: "follow",
			Then:     dbLostDisk + "; live prod/cache v2 disk=big",
		}, {
			Name:      "a recorded plan approves no loss by itself",
			Given:     losesDisk + "plan-codes --out plan.json",
			LeavesOut: "! promote -e prod --reviewed plan.json --converge --yes",
			Says:      "destroy disk",
			Then:      dbKeepsDisk,
			Allows:    "with-codes converge -e prod --yes; " + dbLostDisk,
		}, {
			Name:     "a recorded plan with its code",
			Given:    losesDisk + "plan-codes --out plan.json",
			Succeeds: "with-codes promote -e prod --reviewed plan.json --converge --yes",
			Then:     dbLostDisk + "; show observed/prod:units/db.yaml; prints approval:…code: db:",
		}, {
			Name:     "a hotfix of two Units, whose branch moves on",
			Given:    hotfix + "plan-codes --hotfix fix; prints --approve db:…,net:; push; checkout fix; release db later; push; checkout main",
			Succeeds: "follow",
			Then:     "prints has untested files; omits will need an approval; live prod/net fixed; live prod/db fixed disk=big input=fixed",
		}, {
			Name:     "a setting",
			Given:    "release cache v2; unset prod/cache spec.terraform.variables.disk; deploy dev; plan-codes --settings",
			Succeeds: "follow",
			Then:     "live prod/cache v1",
		}, {
			Name:     "a service that is left out stays out",
			Given:    losesDisk + "release cache v2; push; break dev/cache; ! converge -e dev --yes; plan-codes; mend dev/cache; deploy dev",
			Succeeds: "follow",
			Then:     dbLostDisk + "; live prod/cache v1 disk=big",
		}, {
			Name: "a Stack that loses a disk and a Unit",
			Given: `stack dev/orders; stack prod/orders; set template spec.unitTemplates.api.spec.terraform.variables.disk big; deploy dev
				set dev spec.policy.destroy allow; push; promote -e prod --converge --yes; unset template spec.unitTemplates.api.spec.terraform.variables.disk
				unset template spec.unitTemplates.web; deploy dev; plan-codes --service orders; prints --approve orders/api:…,orders/web:`,
			Succeeds: "follow",
			Then:     "live prod/orders/api v1; live prod/orders/web none",
		}, {
			Name:     "a renamed Unit",
			Given:    "rename dev/cache store; rename prod/cache store; unset prod/store spec.terraform.variables.disk; deploy dev; plan-codes",
			Succeeds: "follow",
			Then:     "live prod/cache v1",
		}, {
			Name:     "a hold that the promotion lifts",
			Given:    losesDisk + "hold -e prod --unit db --reason audit; plan-codes --lift-hold",
			Succeeds: "follow",
			Then:     dbLostDisk,
		}, {
			Name:     "without the policy proven",
			Given:    "set prod spec.policy {changesBy: promotion, destroy: data}\n" + losesDisk + "plan-codes",
			Succeeds: "follow",
			Then:     dbLostDisk,
		}, {
			Name:     "a change that needs no approval",
			Given:    "set prod spec.policy.disposable [disk]\n" + losesDisk,
			Succeeds: "promote -e prod --plan",
			Then:     "omits --approve",
		}, {
			Name:     "behind a change gate",
			Given:    "set prod spec.changeGate pullRequest\n" + losesDisk,
			Succeeds: "promote -e prod --plan",
			Then:     "prints will need an approval; omits --approve",
		}},
	}.Run(t)
}

func TestPlannedCodeApprovesNothingElse(t *testing.T) {
	const (
		promote   = "with-codes ! promote -e prod --unit cache --converge --yes"
		keepsDisk = "prints " + otherPlan + "; live prod/cache v1 disk=big"
	)
	enginetest.Table{
		Steps: codeSteps,
		Given: withDisks + "release cache v2; unset prod/cache spec.terraform.variables.disk; deploy dev; plan-codes --unit cache --out plan.json",
		Rows: []enginetest.Row{{
			Name:     "the promotion itself",
			Succeeds: "with-codes promote -e prod --unit cache --converge --yes",
			Then:     "live prod/cache v2",
		}, {
			Name:     "other files",
			Given:    "release cache v3; deploy dev",
			Succeeds: promote,
			Then:     keepsDisk,
		}, {
			Name: "other files of a local module",
			Given: `write lib/main.tf # one; write modules/cache/lib.tf module "lib" { source = "../../lib" }; deploy dev; plan-codes --unit cache
				write lib/main.tf # two; deploy dev`,
			Succeeds: promote,
			Then:     keepsDisk,
		}, {
			Name:     "another setting",
			Given:    "var prod/cache size 2; push",
			Succeeds: promote,
			Then:     keepsDisk,
		}, {
			Name:     "a larger loss",
			Given:    "drift prod/cache v1 disk=big size=2",
			Succeeds: promote,
			Then:     keepsDisk + " size=2",
		}, {
			Name:     "a loss that the recorded plan lacks",
			Given:    "drift prod/cache v1 disk=big size=2",
			Succeeds: "with-codes ! promote -e prod --reviewed plan.json --converge --yes",
			Then:     keepsDisk + " size=2",
		}, {
			Name:     "a record that is edited to have that loss",
			Given:    "drift prod/cache v1 size=2; replace plan.json disk size",
			Succeeds: "with-codes ! promote -e prod --reviewed plan.json --converge --yes",
			Then:     "prints " + otherPlan + "; live prod/cache v1 size=2",
		}, {
			Name:     "a smaller loss is approved",
			Given:    "drift prod/cache v1 disk=big size=2; plan-codes --unit cache --out plan.json; drift prod/cache v1 disk=big",
			Succeeds: "with-codes promote -e prod --reviewed plan.json --converge --yes",
			Then:     "live prod/cache v2",
		}, {
			Name:     "another Unit",
			Given:    "unset prod/db spec.terraform.variables.disk; push; replace plan.log cache: db:",
			Succeeds: "with-codes ! promote -e prod --unit db --converge --yes",
			Then:     "prints " + otherPlan + "; " + dbKeepsDisk,
		}, {
			Name:     "the same release after a rollback",
			Given:    "follow; rollback -e prod --unit cache --to previous --reason bad --converge --yes; lift-hold -e prod",
			Succeeds: promote,
			Then:     keepsDisk,
		}, {
			Name:     "the same record after a rollback",
			Given:    "set prod spec.policy {promote: proven, destroy: approve}; follow; rollback -e prod --unit cache --to previous --reason bad --converge --yes; lift-hold -e prod",
			Succeeds: "with-codes ! promote -e prod --reviewed plan.json --converge --yes",
			Then:     "live prod/cache v1 disk=big",
		}, {
			Name:     "the next release",
			Given:    "follow; drift prod/cache v2 disk=big; release cache v3; deploy dev",
			Succeeds: promote,
			Then:     "prints " + otherPlan + "; live prod/cache v2 disk=big",
		}, {
			Name:     "a plan check that fails in the deployment",
			Succeeds: "with-codes ! promote -e prod --reviewed plan.json --converge --yes",
			Given:    "write check.sh exit 1; set prod spec.policy.planCheck exit 1; push",
			Then:     "prints the plan check failed; " + keepsDisk,
		}},
	}.Run(t)
}

func TestTerminalPrintsCodesInPlaceOfAQuestion(t *testing.T) {
	enginetest.Table{
		Steps: codeSteps,
		Given: withDisks + losesDisk,
		Rows: []enginetest.Row{{
			Name:   "a yes would be blocked",
			Skips:  "terminal none ! promote -e prod --converge",
			Prints: "--approve db:",
			Then:   "omits [y/N]; keep-command",
			Allows: "with-codes terminal y promote -e prod --converge; prints [y/N]; " + dbLostDisk,
		}, {
			Name:     "a yes approves the loss of data",
			Given:    "set prod spec.policy.destroy data; push",
			Succeeds: "terminal y promote -e prod --converge",
			Then:     "omits --approve; " + dbLostDisk,
		}, {
			Name:     "--yes asks nothing, and is blocked",
			Succeeds: "terminal none ! promote -e prod --converge --yes",
			Then:     "prints db is blocked; live prod/net v2; " + dbKeepsDisk,
		}, {
			Name:     "the code of a blocked run",
			Given:    "! promote -e prod --converge --yes",
			Succeeds: "terminal y promote -e prod --converge --approve ${code}",
			Then:     dbLostDisk,
		}, {
			Name:   "without a terminal",
			Skips:  "! promote -e prod --converge; keep-command",
			Says:   "standard input is not a terminal",
			Allows: "follow; " + dbLostDisk,
		}},
	}.Run(t)
}

func TestFormAsksForCodesBeforeTheDeployment(t *testing.T) {
	const approved = "Approval for `prod`: the next job destroys or replaces resources…approves these changes of the plan…- **destroy** `disk` (holds data)"
	enginetest.Table{
		Steps: codeSteps,
		Given: withDisks + losesDisk,
		Rows: []enginetest.Row{{
			Name:   "without the code",
			Skips:  "run-form",
			Prints: "### ❌…`db`…the operation `promote`, `approve` set to `db:…and `id` set to…the plan failed.",
			Allows: "follow-page; prints " + approved + "…the deployment succeeded.; omits `approve` set to; " + dbLostDisk,
		}, {
			Name:   "with the code of another plan",
			Skips:  "run-form approve=db:0123456789abcdef",
			Prints: "the plan failed.",
			Allows: "follow-page; " + dbLostDisk,
		}, {
			Name:   "with one of two codes",
			Given:  "plan-codes; unset prod/cache spec.terraform.variables.disk; push",
			Skips:  "run-form approve=${code}",
			Prints: "needs an approval for `cache`…`approve` set to `cache:…,${code}`…the plan failed.",
			Allows: "follow-page; live prod/cache v1; " + dbLostDisk,
		}, {
			Name:   "plan-promotion",
			Skips:  "run-form operation=plan-promotion unit=db",
			Prints: "the operation `promote`, `unit` set to `db`,…the plan succeeded.",
			Allows: "follow-page; " + dbLostDisk,
		}, {
			Name:     "a workflow that was not updated",
			Succeeds: "old-form",
			Prints:   "the plan succeeded, and the deployment failed.",
			Then:     "live prod/net v2; " + dbKeepsDisk,
		}, {
			Name:     "the code in such a workflow",
			Given:    "plan-codes",
			Succeeds: "old-form approve=${code}",
			Prints:   approved,
			Then:     dbLostDisk,
		}, {
			Name:     "the code of a blocked run",
			Given:    "! promote -e prod --converge --yes",
			Succeeds: "run-form approve=${code}",
			Prints:   approved,
			Then:     dbLostDisk,
		}, {
			Name:     "the same code after the producer has failed",
			Given:    "plan-codes; break prod/net; run-form approve=${code}; prints the deployment failed.; mend prod/net",
			Succeeds: "run-form approve=${code}",
			Then:     dbLostDisk,
		}, {
			Name:     "a promotion that needs no code",
			Given:    "var prod/db disk big; push",
			Succeeds: "run-form",
			Then:     "live prod/db v2 disk=big input=v2",
		}},
	}.Run(t)
}
