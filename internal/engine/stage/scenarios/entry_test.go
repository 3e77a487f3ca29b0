package scenarios

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// threeRegions runs v1 of app in dev, and in ap, eu and us, which are promoted from dev. The environment ops of their stage is not.
const threeRegions = `write .github/workflows/gitopsctr.yml # reapply, delete-removed\n` +
	`on: {workflow_dispatch: {inputs: {environment: {options: [dev, ap, eu, ops, us, stage of eu]}}}}
	unit dev/app; region ap; region eu; region us; remove prod
	copy dev deployment/environments/ops/environment.yaml; set ops metadata.name ops; unit ops/app
	deploy dev; deploy ops; promote -e ap --converge --yes; promote -e eu --converge --yes; promote -e us --converge --yes; tag v1`

var members = []string{"ap", "eu", "ops", "us"}

// A stageRun is a manual run for the stage, whose jobs it connects as the generated workflow does. test/releases runs that file itself.
type stageRun struct {
	*enginetest.World
	form map[string]string
	// static starts all jobs of a matrix, as Gitea does.
	static bool
	// ends lists the jobs, such as "plan(eu)" or "us:failed".
	ends  []string
	pages string
}

// newStageRun reads the fields of the form, in which "+" is a space. Three further fields are for the test: static, attempt, and
// meanwhile, which has the steps before the jobs of the stage.
func newStageRun(w *enginetest.World, fields string) *stageRun {
	return &stageRun{World: w, form: formOf("environment=stage+of+eu " + fields), static: strings.Contains(fields, "static=")}
}

// job runs one job, and reports whether it passed.
func (r *stageRun) job(name string, inputs ...string) bool {
	form := map[string]string{}
	for field, value := range r.form {
		if !slices.Contains([]string{"static", "meanwhile", "attempt"}, field) {
			form[field] = strings.ReplaceAll(value, "+", " ")
		}
	}
	variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITOPSCTR_STAGES": "dev ap,eu,ops,us", "GITHUB_WORKSPACE": r.Dir,
		"GITHUB_SHA": r.Revision("started"), "GITHUB_RUN_ATTEMPT": r.form["attempt"]}
	passed := r.EventJob(map[string]any{"inputs": form}, variables, inputs...) == 0
	if !passed {
		name += ":failed"
	}
	page := r.Summary()
	r.Check(errors.Join(reporttest.CheckVocabulary(page), reporttest.CheckNotices(page), reporttest.CheckRemedies(page)))
	r.ends = append(r.ends, name)
	if strings.HasPrefix(name, "plan(") && passed { // the approver reads the page of the job start
		return passed
	}
	r.pages += page
	return passed
}

// matrix returns the environments whose jobs the last one starts.
func (r *stageRun) matrix() []string {
	if r.static {
		return members
	}
	return strings.Split(strings.ReplaceAll(r.JobOutput("next-environments"), `"`, ""), ",")
}

// move moves the files of a promotion's plan, if there are any.
func (r *stageRun) move(from, to string) {
	files, err := filepath.Glob(filepath.Join(from, "gitopsctr-promotion*.json"))
	r.Check(errors.Join(err, os.MkdirAll(to, 0o750)))
	for _, file := range files {
		r.Check(os.Rename(file, filepath.Join(to, filepath.Base(file))))
	}
}

func (r *stageRun) artifact(member string) string {
	return filepath.Join(r.Dir, "gitopsctr-promotions", "gitopsctr-promotion-"+member)
}

func (r *stageRun) run() {
	r.Do("mark started HEAD")
	if !r.job("route", "operation=route", "source-branch=main") {
		return
	}
	passed := []string{"operation=deliver", "rollback-revision=" + r.JobOutput("rollback-revision"), "previewed-effects=" + r.JobOutput("previewed-effects")}
	if strings.Contains(r.form["operation"], "promot") {
		r.Check(os.RemoveAll(filepath.Dir(r.artifact(""))))
		for _, name := range r.matrix() {
			r.job("plan("+name+")", "operation=deliver", "plan=true", "require-approval-codes=true", "environment="+name)
			r.move(r.Dir, r.artifact(name))
		}
		r.job("start", "operation=route", "plan=true", "source-branch=main")
	}
	if r.JobOutput("next") != "2" {
		return
	}
	started := r.matrix()
	r.Do(strings.ReplaceAll(r.form["meanwhile"], "+", " "))
	for _, name := range started {
		r.move(r.artifact(name), r.Dir)
		r.job(name, append(passed, "environment="+name)...)
		r.move(r.Dir, r.artifact(name))
	}
}

// runStage runs the form, and prints its jobs in one line and then their pages.
func runStage(w *enginetest.World, fields string) {
	r := newStageRun(w, fields)
	r.run()
	keep(w, r.pages)
	w.Stdout = "jobs: " + strings.Join(r.ends, " ") + "\n" + r.pages
}

var stageEntrySteps = map[string]enginetest.Step{
	"region": enginetest.Macro(`copy prod deployment/environments/$1/environment.yaml; set $1 metadata.name $1; unit $1/app
		set $1 spec.policy {promote: proven, destroy: approve}`),
	"run": runStage,
	// regions AP EU US asserts the live releases.
	"regions": func(w *enginetest.World, releases string) {
		for i, name := range []string{"ap", "eu", "us"} {
			w.Do("live " + name + "/app " + strings.Fields(releases)[i])
		}
	},
	// follow-last TARGET runs the last advice that the pages of the last run have for an environment, or for the stage.
	"follow-last": func(w *enginetest.World, target string) {
		lines := kept(w)
		slices.Reverse(lines)
		i := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "workflow for `"+target+"` with") })
		if i < 0 {
			w.T.Fatalf("want advice for %s in:\n%s", target, w.Stdout)
		}
		fields := "environment=" + strings.ReplaceAll(target, " ", "+") + " operation=" + advisedOperation.FindStringSubmatch(lines[i])[1]
		for _, entry := range advisedEntry.FindAllStringSubmatch(lines[i], -1) {
			fields += " " + entry[1] + "=" + entry[2]
		}
		runStage(w, fields)
	},
	// plan-eu MEMBER runs a member's job in the matrix that plans a promotion to eu alone.
	"plan-eu": func(w *enginetest.World, member string) {
		w.Do("mark started HEAD")
		newStageRun(w, "operation=plan-promotion environment=eu").job("plan", "operation=deliver", "plan=true", "environment="+member)
	},
	// unbound FIELD=VALUE... runs the job of eu without the outputs of route.
	"unbound": func(w *enginetest.World, fields string) {
		w.Do("mark started HEAD")
		r := newStageRun(w, fields)
		r.job("eu", "operation=deliver", "environment=eu")
		w.Stdout = "jobs: " + r.ends[0] + "\n" + r.pages
	},
}

// refusedRun returns a row whose run must change nothing.
func refusedRun(name, given, fields, prints, allows string) enginetest.Row {
	return enginetest.Row{Name: name, Given: given, Skips: "run " + fields, Prints: prints, Allows: allows}
}

func TestPromotionOfAStage(t *testing.T) {
	const (
		promote   = "operation=promote"
		planned   = "jobs: route plan(ap) plan(eu) plan(us) "
		losesDisk = `var eu/app disk big; var us/app disk big; push; promote -e eu --settings --converge --yes; promote -e us --settings --converge --yes
			unset eu/app spec.terraform.variables.disk; unset us/app spec.terraform.variables.disk; push`
	)
	enginetest.Table{
		Steps: stageEntrySteps,
		Given: threeRegions + "; release app v2; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "one page lists equal effects once, and names the other members",
			Succeeds: "run " + promote,
			Prints:   "¶" + planned + "start ap eu us¶",
			Then:     "prints Plan for `stage of eu`…take no promotions: `ops`…#### 📝 `ap`, `eu` and `us`: 1 Unit changes; regions v2 v2 v2; live ops/app v1",
		}, {
			Name:   "a plan deploys nothing, and shows other effects apart",
			Given:  "unit us/cache; unit dev/cache; deploy dev",
			Skips:  "run operation=plan-promotion",
			Prints: "¶" + planned + "start¶",
			Allows: "prints `us`: 2 Units change…`ap` and `eu`: 1 Unit changes; run " + promote + "; live us/cache v1",
		}, {
			Name:   "a plan with the same counts changes another resource",
			Given:  "var eu/app size 1; push; drift eu/app v2 size=9",
			Skips:  "run operation=plan-promotion",
			Prints: "`eu`: 1 Unit changes…differs from all others…`ap` and `us`: 1 Unit changes",
			Allows: "run " + promote + "; live eu/app v2 size=1",
		}, {
			Name:     "a second run finishes the failed member, and a third has no work",
			Given:    "break eu/app; run " + promote + "; prints ¶" + planned + "start ap eu:failed us¶; regions v2 v1 v2; mend eu/app",
			Succeeds: "run " + promote,
			Prints:   "¶" + planned + "start eu¶",
			Then:     "prints Without changes: `ap` and `us`; regions v2 v2 v2; unchanged run " + promote + "; prints ¶" + planned + "start¶",
		}, {
			Name:     "without a computed matrix, members without work do nothing",
			Given:    "promote -e ap --converge --yes; mark ap desired/ap; mark ops desired/ops",
			Succeeds: "run static= " + promote,
			Prints:   "¶jobs: route plan(ap) plan(eu) plan(ops) plan(us) start ap eu ops us¶",
			Then:     "regions v2 v2 v2; at desired/ap ap; at desired/ops ops",
		}, {
			Name:      "a member on hold stops no other",
			Given:     "hold -e us --reason audit; hold -e eu --unit app --reason audit",
			LeavesOut: "run " + promote,
			Prints:    "¶" + planned + "start ap¶",
			Then:      "prints nothing is promoted to `eu` and `us`; regions v2 v1 v1; unchanged run " + promote + "; prints start:failed",
			Allows:    "run operation=lift-hold; run " + promote + "; regions v2 v2 v2",
		}, {
			Name:      "a member with one service on hold gets the other",
			Given:     "unit dev/web; unit eu/web; deploy dev; hold -e eu --unit app --reason audit",
			LeavesOut: "run " + promote,
			Prints:    "¶" + planned + "start ap eu us¶",
			Then:      "regions v2 v1 v2; live eu/web v1",
			Allows:    "run operation=lift-hold; run " + promote + "; regions v2 v2 v2",
		}, {
			Name:     "each job deploys only its plan",
			Succeeds: "run " + promote + " meanwhile=release+app+v3;+deploy+dev",
			Then:     "regions v2 v2 v2",
		}, refusedRun("a failed plan starts no job", "unit us/other; push", promote+" unit=other", "start:failed…the plan failed for",
			"run "+promote+" unit=app; regions v2 v2 v2",
		), refusedRun("one run has the codes of all plans, and each job gets its own", losesDisk, promote,
			"start:failed…needs an approval in `eu` and `us`…and `id` set to",
			"release app v3; deploy dev; follow-last stage of eu; prints Approval for `eu`…Approval for `us`; regions v2 v2 v2",
		), refusedRun("a member is promoted from another", "set ap spec.promotion.allowedSources [dev, us]; push", promote,
			"jobs: route:failed…`ap` is promoted from `us`…in this order: `us`, `ap` and `eu`", "run "+promote+" from=dev; regions v2 v2 v2",
		), refusedRun("a hotfix", "checkout fix v1; release app fixed; push; checkout main", promote+" revision=fix",
			"start:failed…`revision` set to `fix`…`id` set to",
			"checkout fix; release app unread; push; checkout main; follow-last stage of eu; regions fixed fixed fixed",
		), {
			Name:      "a member behind a change gate gets a pull request",
			Given:     "set eu spec.changeGate pullRequest; push",
			LeavesOut: "run " + promote,
			Prints:    planned + "start ap eu",
			Then:      "regions v2 v1 v2",
			Allows:    "branches; prints candidates/eu",
		}, {
			Name:     "a source that the promotion does not cover",
			Given:    "set ap spec.promotion.allowedSources [ops]; deploy ops",
			Succeeds: "run " + promote,
			Then:     "regions v2 v2 v2",
		}, {
			Name:   "the promotion of one member is planned once",
			Skips:  "plan-eu us",
			Prints: "nothing to do: the run is for eu",
			Allows: "plan-eu eu; omits nothing to do; prints BRINGS",
		}, {
			Name:   "a job without its plan",
			Skips:  "unbound " + promote,
			Prints: "eu:failed…it lacks the plan for `eu`",
			Allows: "run " + promote + "; regions v2 v2 v2",
		}},
	}.Run(t)
}

func TestOperationsOfAStage(t *testing.T) {
	const (
		rollback = "operation=rollback revision=previous reason=errors"
		released = "release app v2; deploy dev; deploy ops; run operation=promote"
		refused  = "jobs: route:failed…"
	)
	enginetest.Table{
		Steps: stageEntrySteps,
		Given: threeRegions + "; " + released,
		Rows: []enginetest.Row{{
			Name:     "the advice after a partial rollback names the member",
			Given:    "break eu/app; run " + rollback + "; prints ap eu:failed ops us; omits `stage of eu` with the operation `rollback`; omits different releases; regions v1 v2 v1; mend eu/app",
			Succeeds: "follow-last eu",
			Prints:   "¶jobs: route eu¶",
			Then:     "regions v1 v1 v1",
		}, {
			Name:      "a member without a previous release stops no other, and its job refuses",
			Given:     "rollback -e eu --to previous --reason first --converge --yes",
			LeavesOut: "run " + rollback,
			Prints:    "jobs: route ap eu:failed ops us…the preview failed in `eu`…passed on no preview for `eu`",
			Allows:    "regions v1 v1 v1",
		}, {
			Name:      "each job is bound to its own preview",
			LeavesOut: "run " + rollback + " meanwhile=release+app+v3;+deploy+dev;+promote+-e+us+--converge+--yes",
			Prints:    "ap eu ops us:failed…its preview did not show what it would now do to `app`",
			Then:      "regions v1 v1 v3",
			Allows:    "follow-last us; regions v1 v1 v1",
		}, {
			Name:     "a hold, and a lift of the members that have one",
			Given:    "run operation=hold reason=freeze; release app v3; deploy dev; promote -e us --converge --yes; regions v2 v2 v2; lift-hold -e ap",
			Succeeds: "run operation=lift-hold",
			Prints:   "¶jobs: route eu ops us¶",
			Then:     "run operation=promote; regions v3 v3 v3",
		}, {
			Name:      "a member without work does not take on a later hold",
			Given:     "hold -e eu --reason audit",
			LeavesOut: "run static= operation=lift-hold meanwhile=hold+-e+us+--reason+incident",
			Prints:    "¶jobs: route ap eu ops us¶",
			Allows:    "release app v3; deploy dev; promote -e us --converge --yes; promote -e eu --converge --yes; regions v2 v3 v2",
		}, {
			Name:     "a converge finishes the members with work",
			Given:    "release app v3; deploy dev; break eu/app; run operation=promote; mend eu/app",
			Succeeds: "run operation=converge service=app",
			Prints:   "¶jobs: route eu ops¶",
			Then:     "regions v3 v3 v3; live ops/app v3; unchanged run operation=converge; prints ¶jobs: route¶",
		}, {
			Name:   "the status has the members",
			Skips:  "run operation=status",
			Prints: "| Unit | ap | eu | ops | us |",
			Allows: "run operation=status service=app; prints ¶jobs: route¶",
		}, {
			Name:   "a job without its preview",
			Skips:  "unbound " + rollback,
			Prints: "eu:failed…passed on no preview for `eu`",
			Allows: "unbound operation=hold reason=freeze; prints ¶jobs: eu¶",
		},
			refusedRun("another operation", "", "operation=reapply", refused+"is a stage, which takes only", "regions v2 v2 v2"),
			refusedRun("no revision", "", "operation=rollback reason=errors", refused+"must be previous", "regions v2 v2 v2"),
			refusedRun("a rollback without a reason", "", "operation=rollback revision=previous", refused+"is required", "regions v2 v2 v2"),
			refusedRun("a rollback that no member can make", "", rollback+" unit=missing", refused+"nothing was changed", "regions v2 v2 v2"),
			refusedRun("approval codes", "", "approve=app:0123456789abcdef", refused+"is for one environment", "regions v2 v2 v2"),
			refusedRun("a stage of one environment", "", "environment=stage+of+dev", refused+"not in GITOPSCTR", "regions v2 v2 v2"),
			refusedRun("all stages", "", "environment=all+stages operation=promote", refused+"environment", "regions v2 v2 v2"),
		},
	}.Run(t)
}
