package stages

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A pageRow has the steps before a job, and the texts that its page must have, in this order, and must not have.
type pageRow struct {
	name, given string
	// form is nil for a push. stages is "dev prod" unless set, and inputs are those of route unless set.
	form         map[string]string
	stages       string
	inputs       []string
	fails        bool
	wants, lacks []string
}

const twoJobs = `write .github/workflows/gitopsctr.yml # workflow_dispatch, reapply, delete-removed\njobs: {route: {outputs: {` +
	`deploy-dev: "outputs.next == '1' && 'start'", deploy-prod: "outputs.next == '2' && 'start'"}}}`

var planInputs = []string{"operation=deliver", "plan=true"}

var pageRows = []pageRow{
	{name: "nothing waits", wants: []string{"This run has nothing to deploy"}, lacks: []string{"wait"}},
	{name: "a setting waits", given: "var prod/orders size 2; push",
		wants: []string{"This run has nothing to deploy", "Changes wait for a promotion to `prod`"}, lacks: []string{"up to date"}},
	{name: "a merge waits for a held neighbour", fails: true,
		given: `release orders bad; deploy dev; rollback -e dev --service orders --to previous --reason errors --converge --yes
			release db v2; push; release billing v2; push`,
		wants: []string{"`billing` is left out", "the operation `converge`", "`orders` is left out", "the operation `lift-hold`"}},
	{name: "an undone edit is no change", form: formOf("status", "environment=all stages"),
		given: `release orders v2; commit Risky; deploy dev; write modules/orders/prod.tfvars size = 2; commit Try; deploy dev
			write modules/orders/prod.tfvars size = 1; commit Undo; deploy dev`,
		wants: []string{"would bring", "Risky"}, lacks: []string{"Undo"}},
	{name: "a hold that is not in force", given: "hold -e prod --reason freeze", form: formOf("lift-hold", "revision=0123456789ab"),
		wants: []string{"no hold in `prod` has the ID `0123456789ab`"}},
	{name: "a code without a plan", given: "release orders v2; deploy dev", form: formOf("promote", "approve=orders:0123456789abcdef"),
		inputs: planInputs, wants: []string{"no plan of this run has the approval code `orders:0123456789abcdef`"}},
	{name: "a stage without a job", stages: "dev test prod", form: formOf("hold", "reason=freeze"), fails: true,
		wants: []string{"no job for `prod`", "gitopsctr create workflow --force"}},
	{name: "the stages before it", stages: "dev test prod", form: formOf("hold", "environment=dev", "reason=freeze"), lacks: []string{"no job"}},
}

func TestPagesSayWhatIsTrue(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	start := enginetest.New(t)
	start.Do(twoJobs + `
		unit dev/db; unit dev/orders db; unit dev/billing db; unit dev/search; unit prod/db; unit prod/orders db
		write modules/orders/prod.tfvars size = 1; set prod/orders spec.terraform.varFiles [prod.tfvars]
		set prod spec.policy {promote: proven, changesBy: promotion}
		deploy dev; promote -e prod --converge --yes`)
	for _, row := range pageRows {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			row.check(start.Fork(t))
		})
	}
}

func (row pageRow) check(w *enginetest.World) {
	w.Do(row.given)
	variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITOPSCTR_STAGES": "dev prod", "GITHUB_WORKSPACE": w.Dir,
		"GITHUB_WORKFLOW_REF": "acme/shop/.github/workflows/gitopsctr.yml@refs/heads/main"}
	if row.form == nil {
		variables["GITHUB_EVENT_NAME"] = "push"
	}
	if row.stages != "" {
		variables["GITOPSCTR_STAGES"] = row.stages
	}
	if row.inputs == nil {
		row.inputs = []string{"operation=route", "source-branch=main"}
	}
	if exit := w.EventJob(map[string]any{"inputs": row.form}, variables, row.inputs...); (exit != 0) != row.fails {
		w.T.Fatalf("exit %d:\n%s", exit, w.Summary())
	}
	rest, found := w.Summary(), false
	for _, text := range row.wants {
		if _, rest, found = strings.Cut(rest, text); !found {
			w.T.Fatalf("the page lacks %q:\n%s", text, w.Summary())
		}
	}
	for _, text := range row.lacks {
		if strings.Contains(w.Summary(), text) {
			w.T.Errorf("the page has %q:\n%s", text, w.Summary())
		}
	}
}
