package stages

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// TestFirstAdviceHelps checks invariant 25 of docs/spec/invariants.md. A fault stops a manual run. The person on call removes the fault, if
// it is not one of ours, and then takes only the first advice of each page. The seeds cycle through the pairs of a request and a fault.
func TestFirstAdviceHelps(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	starts := newStarts(t)
	pairs := uint64(len(requests) * len(faults))
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, hosttest.Sized(t, pairs, pairs, 3*pairs)); seed++ {
		request, fault := requests[seed%uint64(len(requests))], faults[seed%pairs/uint64(len(requests))]
		t.Run(fmt.Sprintf("seed=%d %s %s", seed, request.name, fault.name), func(t *testing.T) {
			t.Parallel()
			i := &incident{World: starts[rand.New(rand.NewPCG(seed, 0)).IntN(len(starts))].Fork(t)}
			i.Do(request.given)
			environment := request.form["environment"]
			i.Do(strings.ReplaceAll(fault.inject, "ENV", environment))
			i.withdrawn, i.goal = request.withdrawn, request.goal
			i.neighbor = i.Live("prod/billing")
			i.run(request.form)
			i.Do("mend " + environment + "/orders")
			limit := 4
			if request.name == hotfixAfterRollback && fault.name == locked { // a hold, an approval and a lock take five runs
				limit++
			}
			i.followAdvice(limit)
		})
	}
}

// A request is a manual run for orders, in the situation that some steps lead to.
type request struct {
	name, given string
	form        map[string]string
	// goal is "ENV RESOURCES" of orders once the run has finished. withdrawn is a release that must not return to prod.
	goal, withdrawn string
}

const (
	hotfixAfterRollback, locked = "hotfix after a rollback", "locked"

	ship        = "deploy dev; promote -e prod --service orders --converge --yes; "
	shipBad     = "release orders bad; " + ship
	rollBackBad = "rollback -e prod --service orders --to previous --reason errors --converge --yes; "
	pushHotfix  = "checkout fix v1; release orders fixed; push; checkout main"
)

var requests = []request{
	{"promotion", "release orders v2; deploy dev", formOf("promote", "service=orders"), "prod v2 input=v1", ""},
	{"hotfix", "release orders v2; deploy dev; " + pushHotfix, formOf("promote", "service=orders", "revision=fix"), "prod fixed input=v1", "v2"},
	{hotfixAfterRollback, shipBad + "release orders worse; deploy dev; " + rollBackBad + pushHotfix,
		formOf("promote", "service=orders", "revision=fix"), "prod fixed input=v1", "worse"},
	{"rollback", shipBad, rollbackForm, "prod v1 input=v1", ""},
	{"blocked rollback", "var dev/orders size 1; var prod/orders size 1; " + shipBad, rollbackForm, "prod v1 input=v1", ""},
	{"rollback of data", "var dev/orders disk 1; var prod/orders disk 1; " + shipBad, rollbackForm, "", ""},
	{"converge", "release orders v2; push", formOf("converge", "environment=dev", "service=orders"), "dev v2 input=v1", ""},
	{"repair", "drift prod/orders edited input=v1", formOf("reapply", "service=orders"), "prod v1 input=v1", ""},
	{"deletion", "var dev/orders disk 1; var prod/orders disk 1; " + ship + "remove prod/orders; push", formOf("delete", "unit=orders"), "", ""},
}

var rollbackForm = formOf("rollback", "service=orders", "revision=previous", "reason=errors")

// faults have the steps that inject them. mend removes a failure and a cancellation; the advice must remove a hold or a lock.
var faults = []struct{ name, inject string }{
	{"alone", ""},
	{"failed", "break ENV/orders"},
	{"cancelled", "interrupt ENV/orders"},
	{"held", "hold -e ENV --service orders --reason freeze"},
	{locked, "lock ENV/orders"},
}

// An incident has the services orders and billing, which share a database, in dev and in a promoted prod.
type incident struct {
	*enginetest.World
	goal, withdrawn string
	// neighbor is the release of billing in prod, which no advice may change.
	neighbor string
	// form is that of the last run, and page that of its last job. runs counts them.
	form map[string]string
	page reporttest.Page
	runs int
	// lastJob runs that job again.
	lastJob func() int
}

// newStarts returns the worlds in which billing has nothing to deploy, a waiting release, a hotfix and a rollback.
func newStarts(t *testing.T) (starts []*enginetest.World) {
	t.Helper()
	deployed := enginetest.New(t)
	deployed.Do(`write .github/workflows/gitopsctr.yml workflow_dispatch,reapply,delete-removed
		unit dev/db; unit dev/orders db; unit dev/billing db; unit prod/db; unit prod/orders db; unit prod/billing db
		set prod spec.policy {promote: proven, changesBy: promotion, destroy: approve}
		deploy dev; mark v1 main; promote -e prod --converge --yes`)
	for _, steps := range []string{
		"",
		"release billing v2; deploy dev",
		`checkout other v1; release billing fixed; push; checkout main
			! promote -e prod --service billing --hotfix other --converge --yes; converge -e prod --yes --approve ${code}`,
		strings.ReplaceAll(shipBad+rollBackBad, "orders", "billing"),
	} {
		start := deployed.Fork(t)
		start.Do(steps)
		starts = append(starts, start)
	}
	return starts
}

// run runs the jobs of a manual run, as long as one starts the next.
func (i *incident) run(form map[string]string) {
	i.T.Logf("run %v", form)
	i.form = form
	if i.job("operation=route", "source-branch=main") != 0 {
		return
	}
	if strings.Contains(form["operation"], "promot") && i.job("operation=deliver", "plan=true", "require-approval-codes=true") != 0 {
		return
	}
	if stage := map[string]string{"1": "dev", "2": "prod"}[i.JobOutput("next")]; stage != "" {
		i.job("operation=deliver", "environment="+stage, "rollback-revision="+i.JobOutput("rollback-revision"),
			"previewed-effects="+i.JobOutput("previewed-effects"))
	}
}

// job runs one job, and checks what it has done.
func (i *incident) job(inputs ...string) int {
	form := i.form
	i.lastJob = func() int {
		hadData := strings.Contains(i.Live("prod/orders"), "disk")
		exit := i.EventJob(map[string]any{"inputs": form},
			map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITOPSCTR_STAGES": "dev prod", "GITHUB_WORKSPACE": i.Dir}, inputs...)
		i.readPage()
		live := i.Live("prod/orders")
		switch {
		case hadData && !strings.Contains(live, "disk"):
			i.fail("the data is lost")
		case i.withdrawn != "" && strings.HasPrefix(live, i.withdrawn):
			i.fail("prod runs %s", live)
		case i.Live("prod/billing") != i.neighbor:
			i.fail("billing has changed to %s", i.Live("prod/billing"))
		}
		return exit
	}
	return i.lastJob()
}

var billingsHold = regexp.MustCompile("hold stops changes to `billing`")

func (i *incident) readPage() {
	if i.Summary() == "" { // route has nothing to say about a promotion
		return
	}
	var err error
	if i.page, err = reporttest.ReadPage(i.Summary()); err != nil {
		i.fail("%v", err)
	}
	if billingsHold.MatchString(i.page.Text) && i.form["operation"] != "converge" {
		i.fail("the page offers to lift the hold of billing")
	}
	if *logPages {
		i.T.Log("\n" + i.page.Text)
	}
}

func (i *incident) fail(format string, args ...any) {
	i.T.Helper()
	i.T.Fatalf("%s, after %v:\n%s", fmt.Sprintf(format, args...), i.form, i.Summary())
}

func (i *incident) hasFinished() bool {
	environment, resources, _ := strings.Cut(i.goal, " ")
	return i.goal != "" && i.Live(environment+"/orders") == resources
}

// followAdvice takes the first advice of each page. If a page says to repeat its run afterwards, that comes before the advice of a job that
// has only removed an obstacle.
func (i *incident) followAdvice(limit int) {
	var afterwards map[string]string
	for ; !i.hasFinished(); i.runs++ {
		advice := i.page.FirstAdvice()
		switch {
		case advice.Decision && i.goal == "":
			return
		case i.runs == limit:
			i.fail("%d runs have not finished the operation", limit)
		case afterwards != nil && i.page.Succeeded():
			i.run(afterwards)
			afterwards = nil
		case advice.Rerun:
			i.T.Log("run the job again")
			i.lastJob()
		case advice.Operation == "":
			i.fail("the page has no advice")
		default:
			if advice.Afterwards != nil {
				afterwards = i.formOf(*advice.Afterwards)
			}
			i.run(i.formOf(advice.Step))
		}
	}
}

// formOf returns the entries of a step, which must be for orders.
func (i *incident) formOf(step reporttest.Step) map[string]string {
	if slices.ContainsFunc(step.Fields, func(field string) bool { return strings.Contains(field, "billing") }) {
		i.fail("the advice is for billing")
	}
	return formOf(step.Operation, append(step.Fields, "environment="+cmp.Or(step.Environment, i.form["environment"]))...)
}
