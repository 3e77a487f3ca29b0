package stages

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// teamJobs are the jobs of the project reports, indexed by the output next.
var teamJobs = []string{"route", "test", "live", "partner"}

// A team works on the project reports, with a simulated GitHub. It takes the next steps that its reports name.
type team struct {
	*world
	random *rand.Rand
	github *forgetest.Server
	// versions counts the releases. run and attempt identify the present workflow run.
	versions, run, attempt int
	// lastJob runs the last job again.
	lastJob func() int
	merged  []pullRequest
	// held are the environments that may have holds.
	held []string
	// allStages makes partner a stage of all runs. Otherwise it is one only of its own, which saves time.
	allStages bool
}

// A pullRequest has the plans of its merge commit, and the numbers of deployments at its merge. Both are by environment.
type pullRequest struct {
	number int
	commit string
	// versions has the new version of each Unit that it changes.
	versions map[string]string
	plans    map[string]reporttest.Page
	atMerge  map[string]map[string]int
}

func newTeam(t *testing.T, seed uint64) *team {
	t.Helper()
	m := openTeam(t, seed)
	m.release("web/app")
	return m
}

// openTeam returns a team that has deployed nothing. Its project has the further files of some archives.
func openTeam(t *testing.T, seed uint64, additions ...string) *team {
	t.Helper()
	m := &team{world: newWorld(t, append([]string{"reports.txtar"}, additions...)...), random: rand.New(rand.NewPCG(seed, 0)), github: forgetest.New(t)}
	m.check(os.Rename(filepath.Join(m.clone, "tool"), filepath.Join(m.dir, "tool")))
	// The jobs run in the clone, and write this file.
	gittest.Write(t, filepath.Join(m.clone, ".git/info/exclude"), "/gitopsctr-promotion.json\n")
	for _, environment := range jobs[1:] { // it has environments of its own
		m.check(os.RemoveAll(filepath.Join(m.clone, "deployment/environments", environment)))
	}
	return m
}

func (m *team) pick(choices ...string) string { return choices[m.random.IntN(len(choices))] }

func (m *team) git(args ...string) string { return gittest.Run(m.t, m.clone, args...) }

func (m *team) newVersion() string {
	m.versions++
	return fmt.Sprint("v", m.versions)
}

// release pushes a new version of a Unit, and runs the jobs of the stages.
func (m *team) release(unit string) {
	m.commit(serviceOf(unit), m.newVersion())
	m.newRun()
	for next := 1; next != 0; {
		next = m.start("main", teamJobs[next], nil)
	}
}

// breakIf makes all commands of a Unit fail until heal is called.
func (m *team) breakIf(broken bool, environment, unit string) {
	if broken {
		gittest.Write(m.t, filepath.Join(m.dir, environment+"."+serviceOf(unit)+".broken"), "all")
	}
}

// breakApply makes only the deployments of a Unit fail, and not its plans.
func (m *team) breakApply(environment, unit string) {
	gittest.Write(m.t, filepath.Join(m.dir, environment+"."+serviceOf(unit)+".broken"), "apply")
}

func (m *team) heal() {
	files, err := filepath.Glob(filepath.Join(m.dir, "*.broken"))
	m.check(err)
	for _, file := range files {
		m.check(os.Remove(file))
	}
}

// tamper changes a Unit of test by hand.
func (m *team) tamper(unit string) {
	log := "test." + serviceOf(unit)
	gittest.Write(m.t, filepath.Join(m.dir, log), m.read(log)+tampered+"\n")
}

func (m *team) newRun() {
	m.run++
	m.attempt = 1
}

var (
	previewedRevision = regexp.MustCompile(`rollback-revision=(\w+)`)
	previewedEffects  = regexp.MustCompile(`previewed-effects=([\w,]+)`)
)

// workflow runs all jobs of a push to main, or of a manual run with a form.
func (m *team) workflow(form ...string) {
	m.newRun()
	next := m.start("main", "route", form)
	if slices.Contains(form, "operation=promote") || slices.Contains(form, "operation=plan-promotion") {
		next = m.start("main", "plan-promotion", form)
	}
	previewed := "INPUT_ROLLBACK-REVISION=" + last(previewedRevision.FindStringSubmatch(m.read("output")))
	effects := "INPUT_PREVIEWED-EFFECTS=" + last(previewedEffects.FindStringSubmatch(m.read("output")))
	for next != 0 {
		next = m.start("main", teamJobs[next], form, previewed, effects)
	}
}

// operate starts a manual run for one environment.
func (m *team) operate(operation, environment string, fields ...string) {
	if operation == "hold" || operation == "rollback" {
		m.noteHold(environment)
	}
	m.workflow(append([]string{"operation=" + operation, "environment=" + environment}, fields...)...)
}

func (m *team) noteHold(environment string) {
	if !slices.Contains(m.held, environment) {
		m.held = append(m.held, environment)
	}
}

func (m *team) convergeAll() { m.operate("converge", "all stages") }

// want checks that the last page matches a pattern, and returns its last group.
func (m *team) want(pattern string) string {
	m.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(m.page.Text)
	if match == nil {
		m.t.Fatalf("want %q in:\n%s\n%s", pattern, m.page.Text, m.log)
	}
	return last(match)
}

// retryIf takes the advice of a failed job: it removes the cause, and runs the job again.
func (m *team) retryIf(failed bool) {
	m.t.Helper()
	if !failed {
		return
	}
	m.want("run the job again")
	m.heal()
	m.attempt++
	if m.lastJob(); m.page.Failed() {
		m.falsehood(m.page, "running the job again did not help")
	}
}

// schedule runs a scheduled job in test, and checks the drift issue if the job has written it.
func (m *team) schedule(env ...string) {
	m.newRun()
	gittest.Write(m.t, filepath.Join(m.dir, "event.json"), `{"repository": {"default_branch": "main"}}`)
	issues, before := m.github.Issues(), m.deployments("test")
	m.startWithEvent("main", "test", append(env, "GITHUB_EVENT_NAME=schedule", "GITHUB_REF=refs/heads/main", "INPUT_DRIFT-ISSUE=true")...)
	for _, issue := range m.github.Issues() {
		if slices.ContainsFunc(issues, func(earlier forgetest.Issue) bool { return reflect.DeepEqual(earlier, issue) }) {
			continue
		}
		page := m.readPage(issue.Body)
		if strings.Contains(page.Text, "fail-on") {
			m.falsehood(page, "the issue is about an input of the job")
		}
		var repaired []string
		if slices.Contains(env, "INPUT_REPAIR-DRIFT=true") {
			repaired = m.changedSince("test", before)
		}
		m.checkUnits(page, "test", repaired)
	}
}

// propose opens a pull request with new versions of some Units.
func (m *team) propose(units ...string) pullRequest {
	m.git("checkout", "--quiet", "--detach")
	versions := map[string]string{}
	for _, unit := range units {
		versions[unit] = m.newVersion()
		gittest.Write(m.t, filepath.Join(m.clone, serviceOf(unit), "version"), versions[unit]+"\n")
	}
	gittest.Commit(m.t, m.clone, "Change "+strings.Join(units, " and "))
	p := pullRequest{number: 100 * m.versions, commit: m.git("rev-parse", "HEAD"), versions: versions,
		plans: map[string]reporttest.Page{}, atMerge: map[string]map[string]int{}}
	m.git("push", "--quiet", "origin", fmt.Sprintf("HEAD:refs/pull/%d/merge", p.number))
	m.git("checkout", "--quiet", "main")
	return p
}

// plan runs the plan jobs of a pull request.
func (m *team) plan(p pullRequest, environments ...string) {
	m.newRun()
	gittest.Write(m.t, filepath.Join(m.dir, "event.json"), fmt.Sprintf(`{"repository": {"default_branch": "main"}, "pull_request": {"number": %d,
		"head": {"ref": "topic", "sha": %q, "repo": {"full_name": %q}}, "base": {"ref": "main", "repo": {"full_name": %[3]q}}}}`,
		p.number, p.commit, forgetest.Repository))
	path := fmt.Sprint("pulls/", p.number)
	m.github.Answer(path, fmt.Sprintf(`{"number": %d, "state": "open", "head": {"sha": %q}}`, p.number, p.commit))
	defer m.github.Answer(path, "")
	for _, environment := range environments {
		m.startWithEvent(p.commit, environment, "GITHUB_EVENT_NAME=pull_request", fmt.Sprintf("GITHUB_REF=refs/pull/%d/merge", p.number))
		p.plans[environment] = m.page
	}
}

// merge merges a pull request, and runs the workflow.
func (m *team) merge(p pullRequest) {
	m.git("merge", "--quiet", "--squash", p.commit)
	gittest.CommitAndPush(m.t, m.clone, fmt.Sprint("Merge ", p.number))
	m.github.AddIssue(forgetest.Issue{Number: p.number, State: "closed", Head: "topic", HeadSHA: p.commit, Base: "main",
		Merged: m.git("rev-parse", "HEAD"), MergedAt: time.Now().Format(time.RFC3339)})
	for _, environment := range teamJobs[1:] {
		p.atMerge[environment] = m.deployments(environment)
	}
	m.merged = append(m.merged, p)
	m.workflow()
}

// checkPlans compares the plans of a merged pull request with the Units that were deployed since.
func (m *team) checkPlans(p pullRequest) {
	for environment, page := range p.plans {
		changed := m.changedSince(environment, p.atMerge[environment])
		planned := page.Units("run the script|run; .*")
		switch {
		case strings.Contains(page.Text, "Merge to deploy") != (len(changed) > 0),
			strings.Contains(page.Text, "Merge to deploy.") && len(without(planned, changed)) > 0,
			len(without(changed, planned)) > 0:
			m.falsehood(page, "the merge deployed %v", changed)
		case strings.Contains(page.Text, "Already pending"):
			m.falsehood(page, "nothing was pending")
		}
	}
}
