package stages

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// An episode is a part of a team's day. It starts and ends with everything deployed. If fails is set, something goes wrong on the way.
type episode struct {
	name string
	play func(m *team, fails bool)
}

// episodes has one entry for each operation of the form, and some for the other events.
var episodes = []episode{
	{name: "converge", play: (*team).converge},
	{name: "plan-promotion", play: (*team).planPromotion},
	{name: "promote", play: (*team).promote},
	{name: "rollback", play: (*team).rollBack},
	{name: "hold", play: (*team).hold},
	{name: "lift-hold", play: (*team).liftHold},
	{name: "reapply", play: (*team).reapply},
	{name: "delete", play: func(m *team, fails bool) { m.deleteCache(fails, "delete", "unit=cache") }},
	{name: "delete-removed", play: func(m *team, fails bool) { m.deleteCache(fails, "delete-removed") }},
	{name: "recover", play: (*team).recoverLease},
	{name: "status", play: (*team).status},
	{name: "pull request", play: (*team).pullRequest},
	{name: "branch behind", play: (*team).branchBehind},
	{name: "schedule", play: (*team).scheduledRun},
	{name: "late restore", play: (*team).restoreTooLate},
}

// seedsPerDeck is the number of consecutive seeds that together play each episode once.
const seedsPerDeck = 4

// TestReportsAreTrue plays episodes in random orders. After every job, checkReports compares its reports with the live state.
func TestReportsAreTrue(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, seedsPerDeck*hosttest.Sized[uint64](t, 1, 1, 4)); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			m := newTeam(t, seed)
			hand, fails := deal(seed)
			for _, e := range hand {
				t.Logf("episode: %s, with a failure: %t", e.name, fails)
				e.play(m, fails)
			}
		})
	}
}

func TestEveryOperationHasAnEpisode(t *testing.T) {
	t.Parallel()
	for _, operation := range formOperations(t) {
		if !slices.ContainsFunc(episodes, func(e episode) bool { return e.name == operation }) {
			t.Errorf("the episodes lack %s", operation)
		}
	}
}

// deal returns the episodes of a seed. Those of every other deck fail, starting with the first, because they also end in a success.
func deal(seed uint64) (hand []episode, fails bool) {
	number, position := (seed-1)/seedsPerDeck, int((seed-1)%seedsPerDeck)
	deck := slices.Clone(episodes)
	rand.New(rand.NewPCG(number, 0)).Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
	return deck[position*len(deck)/seedsPerDeck : (position+1)*len(deck)/seedsPerDeck], number%2 == 0
}

// selecting returns the field of the form that selects a Unit.
func selecting(unit string) string {
	if stack := serviceOf(unit); stack != unit {
		return "service=" + stack
	}
	return "unit=" + unit
}

func (m *team) converge(fails bool) {
	m.commit("db", m.newVersion())
	m.breakIf(fails, "test", m.pick("db", "api"))
	m.operate("converge", m.pick("test", "all stages"))
	m.retryIf(fails)
	m.want("^### ✅ Deployment")
	if strings.Contains(m.page.Text, "its settings changed") {
		m.falsehood(m.page, "no document was edited")
	}
}

func (m *team) planPromotion(fails bool) {
	m.release("web/app")
	m.breakIf(fails, "partner", "web/app")
	m.operate("plan-promotion", "partner")
	if m.page.Failed() != fails {
		m.falsehood(m.page, "want a failure: %t", fails)
	}
	m.heal()
}

func (m *team) promote(fails bool) {
	m.release("web/app")
	m.newRun()
	form := []string{"operation=promote", "environment=partner"}
	m.start("main", "plan-promotion", form)
	m.breakIf(fails, "partner", "web/app")
	m.start("main", "partner", form)
	m.retryIf(fails)
	m.want("^### ✅ Promotion to `partner` succeeded")
	if got := m.live("partner", "web"); got != m.live("test", "web") {
		m.falsehood(m.page, "partner runs %s", got)
	}
}

func (m *team) rollBack(fails bool) {
	unit := m.pick("web/app", "db", "api")
	good := m.live("test", serviceOf(unit))
	m.release(unit)
	m.breakIf(fails, "test", unit)
	m.operate("rollback", "test", selecting(unit), "revision=previous", "reason=errors")
	m.retryIf(fails)
	m.want("^### ✅ Rollback of `test` succeeded")
	if got := m.live("test", serviceOf(unit)); got != good {
		m.falsehood(m.page, "want %s, but %s runs %s", good, unit, got)
	}
	m.lift()
}

// lift lifts the holds of test, and takes the next step.
func (m *team) lift() {
	m.operate("lift-hold", "test")
	page, before := m.page, m.deployments("test")
	named := strings.Fields(strings.NewReplacer("`", "", ",", "", " and ", " ").Replace(m.want("the next deployment of `main` changes (.+) in `test`")))
	m.want("for `all stages` with the operation `converge`")
	m.convergeAll()
	// api also runs when its producer changes.
	if changed := m.changedSince("test", before); len(without(named, changed))+len(without(changed, append(named, "api"))) > 0 {
		m.falsehood(page, "the next deployment changed %v", changed)
	}
}

// hold merges a pull request while the first stage holds the changed service, or another.
func (m *team) hold(fails bool) {
	held := m.pick("web/app", "db", "cache")
	if fails {
		held = "web/app"
		m.operate("hold", "test", "service=wbe", "reason=audit")
		m.want("^### ❌")
	}
	m.operate("hold", "test", selecting(held), "reason=audit")
	p := m.propose("web/app", "db")
	m.plan(p, "test", "live")
	m.merge(p)
	m.checkPlans(p)
	m.operate("lift-hold", "test")
	m.convergeAll()
}

func (m *team) liftHold(fails bool) {
	m.operate("hold", "test", "reason=freeze")
	m.commit(m.pick("web", "db", "api", "cache"), m.newVersion())
	m.workflow()
	if fails {
		m.operate("lift-hold", "test", "revision=main")
		m.want("^### ❌")
	}
	m.lift()
}

func (m *team) reapply(fails bool) {
	m.tamper(m.pick("web/app", "db", "api"))
	m.breakIf(fails, "test", "cache")
	m.schedule("INPUT_OPERATION=verify")
	unit := m.want("`reapply` and `unit` set to `(.*?)`")
	m.breakIf(fails, "test", unit)
	m.operate("reapply", "test", "unit="+unit)
	m.retryIf(fails)
	m.schedule("INPUT_OPERATION=verify")
	m.want("^### ✅ No drift")
}

const cacheDocument = "deployment/environments/test/units/cache.yaml"

// deleteCache removes the document of cache, deletes the Unit with an operation, and creates it again.
func (m *team) deleteCache(fails bool, operation string, fields ...string) {
	m.git("rm", cacheDocument)
	m.release("api")
	m.want("To delete `cache`, .* `delete-removed`")
	m.breakIf(fails, "test", "cache")
	m.operate(operation, "test", fields...)
	m.retryIf(fails)
	m.want("^### ✅ Deletion in `test` succeeded: 1 Unit was deleted")
	m.git("checkout", "HEAD^", "--", cacheDocument)
	m.release("cache")
}

// restoreTooLate restores the document of a Unit whose teardown has failed. The next job finishes the teardown and creates the Unit again.
func (m *team) restoreTooLate(bool) {
	m.git("rm", cacheDocument)
	m.release("api")
	m.breakIf(true, "test", "cache")
	m.operate("delete-removed", "test")
	m.heal()
	m.git("checkout", "HEAD^", "--", cacheDocument)
	m.commit("cache", m.newVersion())
	m.operate("converge", "test")
	m.want("^### ✅ Deployment to `test` succeeded: 1 Unit was deleted and recreated")
	if !strings.Contains(m.log, "first destroyed cache") {
		m.falsehood(m.page, "no annotation names the teardown:\n%s", m.log)
	}
}

// recoverLease resets the branches to the middle of a run, as if that had been killed. The recovery fails while the run seems to go on.
func (m *team) recoverLease(fails bool) {
	const saved = "test.api.branches"
	gittest.Write(m.t, filepath.Join(m.dir, saved), "")
	m.release("api")
	for line := range strings.Lines(m.read(saved)) {
		gittest.Run(m.t, m.remote, append([]string{"update-ref"}, strings.Fields(line)...)...)
	}
	m.check(os.Remove(filepath.Join(m.dir, saved)))
	killed := fmt.Sprint("actions/runs/", m.run)
	if fails {
		m.github.Answer(killed, `{"status": "in_progress", "run_attempt": 1}`)
		m.operate("recover", "test", "unit=api")
		m.want("(?s)^### ⏳ Recovery of `test` is incomplete.*Units are still locked: `api`")
	}
	m.github.Answer(killed, `{"status": "completed", "run_attempt": 1}`)
	m.operate("recover", "test", "unit=api")
	m.want("(?s)^### ✅ Recovery of `test` succeeded.*for `all stages` with the operation `converge`")
	m.convergeAll()
	m.want("^### ✅ Deployment to `test` succeeded")
}

func (m *team) status(fails bool) {
	m.breakIf(fails, "test", "api")
	m.release("db")
	for _, environment := range []string{"all stages", "test"} {
		m.operate("status", environment)
		if strings.Contains(m.page.Text, "**failed**") != fails {
			m.falsehood(m.page, "want a failed Unit: %t", fails)
		}
	}
	if fails {
		m.want("^### ⚠️ Status of `test`: 1 Unit failed earlier")
	}
	m.heal()
	m.convergeAll()
}

// pullRequest merges a change of several Units. After a failure, the same job or the run of a later commit deploys the rest.
func (m *team) pullRequest(fails bool) {
	p := m.propose("db", "cache")
	m.plan(p, "test")
	m.breakIf(fails, "test", m.pick("db", "api", "cache"))
	m.merge(p)
	if fails && m.random.IntN(2) == 0 {
		m.heal()
		m.release("api")
		m.operate("converge", "test") // a push does not repeat the failed Unit
	} else {
		m.retryIf(fails)
	}
	m.checkPlans(p)
	m.readPage(last(m.outcomes("test")))
}

// branchBehind plans a pull request after a later change was deployed.
func (m *team) branchBehind(fails bool) {
	p := m.propose("cache")
	m.release(m.pick("db", "api", "web/app"))
	if fails {
		m.breakIf(fails, "test", "cache")
		m.plan(p, "test")
		m.want("^### ❌")
		m.heal()
	}
	m.plan(p, "test")
	m.want("is behind `main`")
	m.merge(p)
	m.checkPlans(p)
}

// scheduledRun deploys and checks for drift in one step, and then repairs the drift.
func (m *team) scheduledRun(fails bool) {
	m.commit(m.pick("db", "api"), m.newVersion())
	m.tamper(m.pick("cache", "web/app"))
	m.breakIf(fails, "test", m.pick("api", "db", "cache"))
	m.schedule()
	m.heal()
	if fails {
		m.schedule()
	}
	m.schedule("INPUT_REPAIR-DRIFT=true")
	m.want("^### ✅ Drift in `test` was repaired")
}
