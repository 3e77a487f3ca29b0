package stages

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// TestFormLeadsOutOfDeadEnds takes the steps of a warning or a refusal as runs of the form, and checks the live result.
func TestFormLeadsOutOfDeadEnds(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	const (
		release = "deploy dev; promote -e prod --converge --yes"
		move    = "release db moved; release orders bad; " + release
	)
	start := enginetest.New(t)
	start.Do(`write .github/workflows/gitopsctr.yml workflow_dispatch,reapply,delete-removed
		unit dev/db; unit dev/orders db; unit prod/db; unit prod/orders db; stack dev/shop; stack prod/shop; stack dev/blog; stack prod/blog
		zone prod/orders a; set prod/orders spec.terraform.varFiles [prod.tfvars]
		set dev spec.policy {serviceUnits: {db: [db], orders: [orders]}}
		set prod spec.policy {serviceUnits: {db: [db], orders: [orders]}, promote: proven, changesBy: promotion}
		` + release)
	for name, test := range map[string]func(i *incident){
		"an old address in a promoted environment": func(i *incident) {
			i.Do(move)
			i.run(rollbackForm)
			i.Do("live prod/orders v1 input=v1")
			if !strings.Contains(i.page.Text, "hold stops changes to") || strings.Contains(i.page.Text, "repeat this run") {
				i.fail("want the notice of the hold, and no repetition")
			}
			i.take(i.stepsFrom("If the old values no longer work", "lift-hold", "converge", "hold"))
			i.Do("live prod/orders v1 input=moved; release orders worse; " + release + "; live prod/orders v1 input=moved")
		},
		"an old address where pushes deploy": func(i *incident) {
			i.Do(move)
			i.run(formOf("rollback", "environment=dev", "service=orders", "revision=previous", "reason=errors"))
			steps := i.stepsFrom("If the old values no longer work, first revert", "lift-hold", "converge")
			i.Do("live dev/orders v1 input=v1; release orders v1; push")
			i.take(steps)
			i.Do("live dev/orders v1 input=moved")
		},
		"an edited var file": func(i *incident) {
			i.Do("share orders; " + release + "; release orders v2; deploy dev; zone prod/orders b; push")
			i.run(formOf("promote", "service=orders", "from=dev@last"))
			i.Do("live prod/orders v1 input=v1 linked=v1 shared=v1 zone=b")
		},
		"a template that no longer fits a held Stack": func(i *incident) {
			i.Do("hold -e prod --service blog --reason errors; unset template spec.unitTemplates.web; release shop v2; deploy dev")
			i.run(formOf("promote", "service=shop"))
			if !strings.Contains(i.page.Text, "a copy of the template under another name") {
				i.fail("want the advice to copy the template")
			}
			i.Do(`copy template deployment/stack-templates/next.yaml; set deployment/stack-templates/next.yaml metadata.name next
				set dev/shop spec.template next; set prod/shop spec.template next; deploy dev`)
			i.run(i.form)
			i.Do("live prod/shop/api v2; live prod/blog/web v1 input=v1")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			i := &incident{World: start.Fork(t), withdrawn: "worse"}
			i.neighbor = i.Live("prod/billing")
			test(i)
		})
	}
}

// stepsFrom returns the runs that the page advises after some words. They must begin with some operations.
func (i *incident) stepsFrom(words string, operations ...string) (forms []map[string]string) {
	i.T.Helper()
	_, text, _ := strings.Cut(i.page.Text, words)
	for line := range strings.Lines(text) {
		if advice := (reporttest.Page{Text: line}).FirstAdvice(); advice.Operation != "" {
			forms = append(forms, i.formOf(advice.Step))
		}
	}
	for n, operation := range operations {
		if n >= len(forms) || forms[n]["operation"] != operation {
			i.fail("want the operations %v after %q, got %v", operations, words, forms)
		}
	}
	return forms[:len(operations)]
}

func (i *incident) take(forms []map[string]string) {
	for _, form := range forms {
		i.run(form)
	}
}
