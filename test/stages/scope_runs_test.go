package stages

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// This file connects the jobs of a company as the generated workflow does, and passes each to the ledger.

// A manualRun is one run of the form.
type manualRun struct {
	form map[string]string
	ask  asker
	// commit is the mark of its commit, and removed and settings are those of the company then.
	commit   string
	removed  []string
	settings int
	attempt  int
}

// An asker returns what a run asks of one environment at this moment. repeated is set if all its jobs run again.
type asker func(environment string, repeated bool) ledger.Request

// A deployJob is the job of a manualRun that changes one environment.
type deployJob struct {
	run         *manualRun
	environment string
	request     ledger.Request
	// inputs are the outputs of route, and artifact has the files of its plan.
	inputs   []string
	artifact map[string]string
}

// A fault is the step of enginetest that disturbs a Unit.
type fault string

const (
	noFault      fault = ""
	failure      fault = "break"
	cancellation fault = "interrupt"
)

func (c *company) anyFault() fault { return anyOf(c, failure, cancellation) }

// start starts a manual run at the head of main, and returns its jobs that wait for an approver.
func (c *company) start(form map[string]string, ask asker) []*deployJob {
	run := c.newRun(form, ask)
	c.runs = append(c.runs, run)
	return c.preview(run)
}

func (c *company) newRun(form map[string]string, ask asker) *manualRun {
	c.started++
	c.pages = nil
	run := &manualRun{form: form, ask: ask, commit: fmt.Sprint("run", c.started), removed: slices.Clone(c.removed), settings: c.settings, attempt: 1}
	c.Do("mark " + run.commit + " HEAD")
	return run
}

// preview runs the jobs before the approval. The ledger also judges the environments for which they start no job.
func (c *company) preview(run *manualRun) (started []*deployJob) {
	c.T.Logf("  %s, attempt %d: %v", run.commit, run.attempt, run.form)
	jobs := c.jobsOf(run)
	passed := c.runJob(run, "operation=route", "source-branch=main")
	inputs := []string{"rollback-revision=" + c.JobOutput("rollback-revision"), "previewed-effects=" + c.JobOutput("previewed-effects")}
	if passed && strings.Contains(run.form["operation"], "promot") {
		passed = c.planPromotion(run, jobs)
	}
	for _, job := range jobs {
		if job.inputs = inputs; passed && slices.Contains(c.nextEnvironments(), job.environment) {
			started = append(started, job)
			continue
		}
		c.judge(job.request, ledger.Job{Environment: job.environment, Succeeded: passed})
	}
	c.waiting = append(c.waiting, started...)
	if isRefusedRollback := !passed && run.form["operation"] == "rollback"; isRefusedRollback && run.attempt == 1 {
		c.followAdvice(run, c.Summary())
	}
	return started
}

// jobsOf returns a job for each environment of a run, with its request.
func (c *company) jobsOf(run *manualRun) (jobs []*deployJob) {
	for _, environment := range membersOf(run.form["environment"]) {
		jobs = append(jobs, &deployJob{run: run, environment: environment, request: run.ask(environment, run.attempt > 1)})
	}
	if run.form["operation"] != "promote" {
		return jobs
	}
	obstructed := slices.DeleteFunc(slices.Clone(jobs), func(job *deployJob) bool { return !job.request.HasObstacle() })
	for _, job := range jobs {
		switch {
		case c.Revision(run.commit) != c.Revision("main"):
			job.request = job.request.Excused("a promotion is not planned from documents that are older than the promoted ones")
		case slices.ContainsFunc(obstructed, func(other *deployJob) bool { return other != job }):
			job.request = job.request.Excused("all plans of a stage must succeed")
		}
	}
	return jobs
}

// planPromotion runs the jobs that plan a promotion, and keeps their artifacts.
func (c *company) planPromotion(run *manualRun, jobs []*deployJob) (passed bool) {
	for _, job := range jobs {
		passed = c.runJob(run, "operation=deliver", "plan=true", "require-approval-codes=true", "environment="+job.environment)
		job.artifact = c.takeArtifact()
	}
	if len(jobs) == 1 {
		return passed
	}
	downloads := filepath.Join(c.Dir, "gitopsctr-promotions")
	for _, job := range jobs {
		c.putArtifact(filepath.Join(downloads, "gitopsctr-promotion-"+job.environment), job.artifact)
	}
	defer func() { c.Check(os.RemoveAll(downloads)) }()
	return c.runJob(run, "operation=route", "plan=true", "source-branch=main")
}

// takeArtifact removes the files of a plan from the workspace, and returns them.
func (c *company) takeArtifact() map[string]string {
	files, err := filepath.Glob(filepath.Join(c.Dir, "gitopsctr-promotion*.json"))
	c.Check(err)
	artifact := map[string]string{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		c.Check(err)
		artifact[filepath.Base(file)] = string(text)
		c.Check(os.Remove(file))
	}
	return artifact
}

func (c *company) putArtifact(dir string, artifact map[string]string) {
	for name, text := range artifact {
		gittest.Write(c.T, filepath.Join(dir, name), text)
	}
}

// deploy runs a job, which may have run before. The fault hits one Unit of its request, and leaves that partly changed.
func (c *company) deploy(job *deployJob, f fault) {
	c.T.Logf("  %s in %s %s", job.run.commit, job.environment, f)
	c.waiting = slices.DeleteFunc(c.waiting, func(other *deployJob) bool { return other == job })
	c.ended = append(c.ended, job)
	victim := ""
	if pending := without(c.ledger.Pending(job.environment, job.request), []string{"legacy"}); f != noFault && len(pending) > 0 {
		victim = job.environment + "/" + anyOf(c, c.layout.units[anyOf(c, pending...)]...)
		c.Do(string(f) + " " + victim)
	}
	c.putArtifact(c.Dir, job.artifact)
	done := ledger.Job{Environment: job.environment}
	holds := func() string { return c.Remote.Branches()["gitopsctr/holds/"+job.environment] }
	holdsBefore := holds()
	done.Succeeded = c.runJob(job.run, append([]string{"operation=deliver", "environment=" + job.environment}, job.inputs...)...)
	done.PlacedHold = holds() != holdsBefore
	c.takeArtifact()
	if victim != "" {
		c.Do("mend " + victim)
	}
	for _, s := range c.Starts() {
		if s.Unit == victim && !s.Succeeded {
			done.Disturbed, done.Cancelled = true, f == cancellation
			c.Do("drift " + victim + " " + partlyChanged(c.Live(victim), s))
		}
	}
	c.judge(job.request, done)
	if isRefusedPromotion := !done.Succeeded && len(c.Starts()) == 0 && job.run.form["operation"] == "promote"; isRefusedPromotion {
		c.followAdvice(job.run, c.Summary())
	}
}

// partlyChanged returns the live resources of a Unit after a failed start, which has damaged one that it meant to change.
func partlyChanged(live string, s enginetest.Start) string {
	resources := strings.Fields(live)
	isPlanned := func(resource string) bool {
		name, value, _ := strings.Cut(resource, "=")
		return (name == sharedModule || name == "zone" || name == "backlog") && value != s.Resources[name]
	}
	if i := slices.IndexFunc(resources, isPlanned); i >= 0 && resources[0] == s.Release {
		resources[i] += "-partly"
	} else {
		resources[0] = "partly"
	}
	return strings.Join(resources, " ")
}

// runJob runs a job of a manual run in a checkout of its commit, and reports whether it has succeeded.
func (c *company) runJob(run *manualRun, inputs ...string) bool {
	if c.Revision(run.commit) != c.Revision("main") {
		c.Do("checkout main " + run.commit)
		defer c.Do("checkout main")
	}
	return c.runEventJob("workflow_dispatch", map[string]any{"inputs": run.form}, run.attempt, inputs...)
}

func (c *company) runEventJob(name string, event map[string]any, attempt int, inputs ...string) bool {
	variables := map[string]string{"GITHUB_EVENT_NAME": name, "GITOPSCTR_STAGES": "dev eu,us", "GITHUB_WORKSPACE": c.Dir,
		"GITHUB_RUN_ATTEMPT": fmt.Sprint(attempt), "GITHUB_SERVER_URL": "https://github.com", "GITHUB_REPOSITORY": "acme/shop"}
	exit := c.EventJob(event, variables, inputs...)
	c.pages = append(c.pages, c.Summary())
	headline, _, _ := strings.Cut(c.Summary(), "\n")
	c.T.Logf("    exit %d %v %s", exit, c.Starts(), headline)
	if *logPages {
		c.T.Log("\n" + c.Summary())
	}
	return exit == 0
}

// runUnattended runs all jobs of a push or the schedule. The request is for the source, and it asks nothing of the regions.
func (c *company) runUnattended(name string, request ledger.Request) {
	event := map[string]any{"before": c.Revision("HEAD~")}
	c.runEventJob(name, event, 1, "operation=route", "source-branch=main")
	requests := map[string]ledger.Request{source: request}
	for next := c.nextEnvironments(); len(next) > 0; next = c.nextEnvironments() {
		for _, environment := range next {
			passed := c.runEventJob(name, event, 1, "operation=deliver", "environment="+environment)
			c.judge(requests[environment], ledger.Job{Environment: environment, Succeeded: passed})
		}
	}
}

// nextEnvironments returns those whose jobs the last one starts.
func (c *company) nextEnvironments() []string {
	if c.JobOutput("next") == "" {
		return nil
	}
	return strings.Split(strings.ReplaceAll(c.JobOutput("next-environments"), `"`, ""), ",")
}

// judge completes the description of the last job, and passes it to the ledger.
func (c *company) judge(r ledger.Request, job ledger.Job) {
	c.T.Helper()
	job.Published = c.published(job.Environment)
	for _, s := range c.Starts() {
		unit, isOwn := strings.CutPrefix(s.Unit, job.Environment+"/")
		if !isOwn {
			c.T.Fatalf("a job for %s has started %s", job.Environment, s.Unit)
		}
		version := ledger.Version{Code: newestOf(s.Release, s.Resources[sharedModule]),
			Settings: ledger.Settings{ledger.Zone: newestOf(s.Resources["zone"]), ledger.Backlog: newestOf(s.Resources["backlog"])}}
		job.Starts = append(job.Starts, ledger.Start{Unit: unit, Version: version, Succeeded: s.Succeeded})
	}
	if err := c.ledger.Judge(r, job); err != nil {
		c.T.Fatalf("violation: %v\n%s", err, c.Summary())
	}
	c.checkLive()
}

var versionText = regexp.MustCompile(`v\d+`)

// newestOf returns the highest number that some inputs of a Unit name, or 0.
func newestOf(inputs ...string) (v ledger.Number) {
	for _, name := range versionText.FindAllString(strings.Join(inputs, " "), -1) {
		v = max(v, ledger.Number(number(name)))
	}
	return v
}

var revisionOfFiles = regexp.MustCompile(`(?m)^\s+revision: ['"]?([0-9a-f]{40})`)

// published reads the version of each service from the commit that a desired branch names.
func (c *company) published(environment string) map[string]ledger.Version {
	versions := map[string]ledger.Version{}
	for service, revision := range c.desiredRevisions(environment) {
		commit, err := c.Remote.Read(revision)
		c.Check(err)
		v := ledger.Version{Code: newestOf(commit.Files["modules/"+service+"/release"])}
		if slices.Contains(shops, service) {
			v.Code = max(v.Code, newestOf(commit.Files["modules/"+sharedModule+"/release"]))
			v.Settings = parseSettings(commit.Files[varFile(environment, service)])
		}
		versions[service] = v
	}
	return versions
}

// desiredRevisions returns the commit of each service on a desired branch. The record of promoted Units has that of a Unit which still
// waits for its document.
func (c *company) desiredRevisions(environment string) map[string]string {
	files := c.At("desired/" + environment).Files
	var record struct {
		Promotions []struct {
			Units map[string]struct{ Revision string }
		}
	}
	if text := files[".gitopsctr/promoted-units.json"]; text != "" {
		c.Check(json.Unmarshal([]byte(text), &record))
	}
	revisions := map[string]string{}
	for service, units := range c.layout.units {
		revision := last(revisionOfFiles.FindStringSubmatch(files["units/"+units[0]+".yaml"]))
		if revision == "" {
			continue
		}
		for _, promotion := range record.Promotions {
			revision = cmp.Or(promotion.Units[units[0]].Revision, revision)
		}
		revisions[service] = revision
	}
	return revisions
}
