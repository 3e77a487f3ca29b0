//go:build gitea && unix

package gitea

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// twoWeeks are a team's ordinary work, one after the other on one repository. What starts jobs is Gitea.
func twoWeeks(t *testing.T, s *server, p program) {
	w := newTeam(t, s, p)
	for _, day := range []struct {
		name string
		play func(*testing.T, *team)
	}{
		{"the first deployment", firstDeployment},
		{"a change is planned, edited and merged", aChange},
		{"a failing apply and its fix", aFailure},
		{"drift is opened and closed", someDrift},
		{"a promotion through a gate", aPromotion},
		{"a rollback is merged", aRollback},
		{"a deletion", aDeletion},
		{"a rename", aRename},
		{"two pushes and a repeated run", twoPushes},
		{"a cancelled and a killed job", stoppedJobs},
		{"a version is pinned, and tofu", aPin},
	} {
		if !t.Run(day.name, func(t *testing.T) { day.play(t, w) }) {
			return // the next day begins with what this one left
		}
	}
}

func firstDeployment(t *testing.T, w *team) {
	jobs := w.jobs(t, 3) // production's branch was pushed too, without Units
	dev, staging := jobs["deliver.yml dev"], jobs["deliver.yml staging"]
	dev.ends(t, 0, "clean")
	wants(t, "the units that changed", dev.outputs["changed-units"], `["app","cache","database","dns","network"]`)
	staging.ends(t, 0, "clean")
	wants(t, "staging's app", w.state("staging-app"), "r1 in net-10.2")
}

// aChange: the database is replaced, and the network's id is not known before it has run. The second push says something else.
func aChange(t *testing.T, w *team) {
	number, plan := w.propose(t, "bigger", "A bigger network and a newer database", func() {
		w.replace(t, unitFile("dev", "network"), "10.1", "10.9")
		w.replace(t, unitFile("dev", "database"), "postgres-16", "postgres-17")
	})
	plan.ends(t, 0, "planned")
	wants(t, "the first plan", w.comment(t, number, "dev"), "1 resource may be replaced", "may replace `terraform_data.database`, because `triggers_replace` changes", "up to 4 Units change",
		"replacements may be missing", "base `main`")

	w.replace(t, unitFile("dev", "database"), "postgres-17", "postgres-16")
	w.replace(t, unitFile("dev", "cache"), "size: 2", "size: 1")
	w.push(t, "bigger", "Keep the database")
	w.jobs(t, 1)["plan.yml dev"].ends(t, 0, "planned")
	wants(t, "the second plan", w.comment(t, number, "dev"), "`terraform_data.node[1]`", "!postgres-17")

	dev, staging := w.deliver(t, number)
	dev.ends(t, 0, "clean")
	wants(t, "staging", staging.log, "nothing to do")
	wants(t, "what became of it", w.comment(t, number, "dev"), "The plan before the merge", "!Merge to deploy", "Deployment to `dev` succeeded",
		"updated 1 resource, changed the output `id`", "destroyed `terraform_data.node[1]`", " · terraform ")
}

func aFailure(t *testing.T, w *team) {
	number, _ := w.propose(t, "hook", "Tell the cache's users", func() {
		w.replace(t, "infrastructure/cache/main.tf", "input = count.index", "input = count.index\n\n  provisioner \"local-exec\" {\n    command = \"echo no such host >&2; exit 3\"\n  }")
		w.replace(t, unitFile("dev", "cache"), "size: 1", "size: 2")
	})
	dev, _ := w.deliver(t, number)
	dev.ends(t, 1, "failed")
	wants(t, "the failed job", dev.log, "::error file=infrastructure/cache/main.tf,line=13,title=cache in dev failed::")
	wants(t, "what became of it", w.comment(t, number, "dev"), "Deployment to `dev` failed: `cache`", "local-exec provisioner error", "Fix the cause")

	number, plan := w.propose(t, "unhook", "Tell nobody", func() { w.replace(t, "infrastructure/cache/main.tf", "exit 3", "exit 0") })
	wants(t, "the fix's plan", plan.log, "file=infrastructure/cache/main.tf,line=14,title=cache in dev loses resources")
	dev, _ = w.deliver(t, number)
	dev.ends(t, 0, "clean")
}

// someDrift: somebody changes what app made; the schedule finds it and keeps an issue until a person has it put right.
func someDrift(t *testing.T, w *team) {
	path := filepath.Join(w.states, "dev-app.tfstate")
	if err := os.WriteFile(path, []byte(strings.ReplaceAll(w.state("dev-app"), "r1 in", "by hand in")), 0o600); err != nil {
		t.Fatal(err)
	}
	w.latest(t, "main")
	schedule := func() job {
		return w.start(t, occasion{event: "schedule", inputs: map[string]string{"environment": "dev", "drift-issue": "true", "fail-on": "drift", "report": "out"}}).wait(t)
	}
	issues := func() (all []issue) {
		w.api(t, "GET", w.path("/issues?state=all&type=issues"), nil, &all)
		return all
	}
	schedule().ends(t, 1, "drifted")
	if opened := issues(); len(opened) != 1 || opened[0].State != "open" || !strings.Contains(opened[0].Body, "by hand in") {
		t.Fatalf("want one open issue with the plan, got %+v", opened)
	}
	w.operate(t, "reconcile", "environment=dev", "unit=app", "reapply=true").ends(t, 0, "clean")
	schedule().ends(t, 0, "clean")
	if closed := issues(); len(closed) != 1 || closed[0].State != "closed" {
		t.Errorf("want the issue closed, got %+v", closed)
	}

	if err := os.WriteFile(path, []byte(strings.ReplaceAll(w.state("dev-app"), "r1 in", "by hand in")), 0o600); err != nil {
		t.Fatal(err)
	}
	repair := occasion{event: "schedule", inputs: map[string]string{"environment": "dev", "drift-issue": "true", "repair-drift": "true"}}
	w.start(t, repair).wait(t).ends(t, 0, "clean")
	wants(t, "the repaired state", w.state("dev-app"), "r1 in", "!by hand")
	newest := issues()[0]
	wants(t, "the issue of the repair", newest.State+newest.Body, "closed<!--", "| updated 1 resource | it differed from Git |")
}

// candidate is the open pull request into a desired branch.
func (w *team) candidate(t *testing.T, environment string) pull {
	t.Helper()
	var found []pull
	w.api(t, "GET", w.path("/pulls?state=open"), nil, &found)
	for _, p := range found {
		if p.Base["ref"] == "gitopsctr/desired/"+environment {
			t.Logf("%s\n%s", p.Title, p.Body)
			return p
		}
	}
	t.Fatalf("no pull request goes into what is desired of %s", environment)
	return pull{}
}

// aPromotion needs a round for each Unit that reads from another: each is reviewed with its plan, merged and converged.
func aPromotion(t *testing.T, w *team) {
	for range 3 {
		w.api(t, "POST", w.path("/actions/workflows/operate.yml/dispatches"), map[string]any{"ref": "main", "inputs": map[string]string{
			"operation": "promote", "from-environment": "staging", "to-environment": "production", "files": "deployment/environments/production/units",
		}}, nil)
		w.jobs(t, 1)["operate.yml operate"].ends(t, 0, "proposed")
		w.jobs(t, 1)["plan.yml production"].ends(t, 0, "planned")
		request := w.candidate(t, "production")
		wants(t, "the candidate's plan", w.comment(t, request.Number, "production"), "1 Unit changes", "create 1 resource")
		w.merge(t, request.Number)
		if done := w.jobs(t, 1)["converge.yml production"]; done.code != 0 {
			t.Errorf("the converge after the merge ended with %d", done.code)
		}
		wants(t, "what became of it", w.comment(t, request.Number, "production"), "Deployment to", "1 Unit was deployed")
	}
	wants(t, "production's dns", w.state("production-dns"), "r1 in net-10.3")
}

func aRollback(t *testing.T, w *team) {
	before := w.refs(t)["gitopsctr/desired/staging"]
	number, _ := w.propose(t, "r2", "Release r2", func() { w.replace(t, unitFile("staging", "app"), "release: r1", "release: r2") })
	_, staging := w.deliver(t, number)
	staging.ends(t, 0, "clean")
	wants(t, "staging's app", w.state("staging-app"), "r2 in")

	back := w.operate(t, "rollback", "environment=staging", "rollback-revision="+before, "reason=r2 loses orders").ends(t, 0, "clean")
	wants(t, "the rollback", back.summary, "rolled back", "r2 loses orders")
	wants(t, "staging's app", w.state("staging-app"), "r1 in")
	held := w.operate(t, "converge", "environment=staging").ends(t, 1, "held")
	wants(t, "a run while it is held", held.summary, "left out `app`", "lift-hold")
	wants(t, "staging's app", w.state("staging-app"), "r1 in")
	w.operate(t, "lift-hold", "environment=staging").ends(t, 0, "published")
	w.operate(t, "converge", "environment=staging").ends(t, 0, "clean")
	wants(t, "staging's app", w.state("staging-app"), "r2 in")
}

func (w *team) uid(t *testing.T, environment, unit string) string {
	t.Helper()
	document := w.file(t, "gitopsctr/desired/"+environment, "units/"+unit+".yaml")
	_, uid, _ := strings.Cut(document, "uid: ")
	uid, _, _ = strings.Cut(uid, "\n")
	return uid
}

func aDeletion(t *testing.T, w *team) {
	number, plan := w.propose(t, "no-cache", "No cache any more", func() { w.git(t, "rm", "--quiet", unitFile("dev", "cache")) })
	plan.ends(t, 0, "clean")
	uid := w.uid(t, "dev", "cache")
	wants(t, "the plan", w.comment(t, number, "dev"), "1 removed Unit stays deployed", "gitopsctr delete unit --environment dev --name cache --uid "+uid)
	w.deliver(t, number)
	wants(t, "the cache's state", w.state("dev-cache"), "terraform_data")
	w.operate(t, "delete", "environment=dev", "name=cache", "uid="+uid).ends(t, 0, "clean")
	wants(t, "the cache's state", w.state("dev-cache"), "!terraform_data")
}

// aRename keeps the state, and needs only its pull request.
func aRename(t *testing.T, w *team) {
	number, plan := w.propose(t, "names", "Call dns records", func() {
		w.git(t, "mv", unitFile("dev", "dns"), unitFile("dev", "records"))
		w.replace(t, unitFile("dev", "records"), "name: dns", "name: records")
		w.replace(t, unitFile("dev", "records"), "spec:", "spec:\n  movedFrom: dns")
	})
	plan.ends(t, 0, "planned")
	wants(t, "the plan", w.comment(t, number, "dev"), "moved from dns", "!gitopsctr delete")
	before := w.state("dev-dns")
	dev, _ := w.deliver(t, number)
	dev.ends(t, 0, "clean")
	wants(t, "the record's log", dev.log, "SUCCEEDED: records (no changes")
	if w.state("dev-dns") != before {
		t.Error("the state changed")
	}
}

// twoPushes: Gitea cancels the run of the first push when the second comes, and takes its token away. Its jobs may have begun or not; the
// older commit never wins.
func twoPushes(t *testing.T, w *team) {
	w.latest(t, "main")
	w.replace(t, unitFile("dev", "app"), "release: r1", "release: r3")
	first := w.push(t, "main", "Release r3")
	w.replace(t, unitFile("dev", "app"), "release: r3", "release: r4")
	w.push(t, "main", "Release r4")
	for _, b := range w.begin(t, 2) { // Gitea takes the tokens of those away that the second push cancels
		if done := w.end(t, b); done.code != 0 && !strings.Contains(done.log, "authentication required") {
			t.Errorf("%s ended with %d", b.name, done.code)
		}
	}
	w.finish(t)
	w.operate(t, "converge", "environment=dev").ends(t, 0, "clean")
	wants(t, "dev's app", w.state("dev-app"), "r4 in")
	repeated := occasion{event: "push", sha: first, payload: map[string]any{"ref": "refs/heads/main", "after": first}, attempt: 2, inputs: map[string]string{"environment": "dev"}}
	w.start(t, repeated).wait(t).ends(t, 0, "stale")
	wants(t, "dev's app", w.state("dev-app"), "r4 in")
}

// stoppedJobs: what a cancelled job left is taken up by the next one. A killed one still holds its Unit, as a tool may go on for a while on
// a machine that stays; a person says that nothing of it runs.
func stoppedJobs(t *testing.T, w *team) {
	w.latest(t, "main")
	const resource = "resource \"terraform_data\" \"app\" {"
	w.replace(t, "infrastructure/app/main.tf", resource, resource+`
  triggers_replace = var.release

  provisioner "local-exec" {
    command = "echo provisioned; sleep 20"
  }
`)
	w.push(t, "main", "Wait for the app")
	stop := func(signal func(pid int) error) job {
		t.Helper()
		var stopped job
		for _, b := range w.begin(t, 1) {
			if b.on.inputs["environment"] == "dev" {
				b.until(t, "): provisioned")
				if err := signal(b.Process.Pid); err != nil {
					t.Fatal(err)
				}
				stopped = w.end(t, b)
			} else {
				w.end(t, b)
			}
		}
		return stopped
	}
	cancelled := stop(func(pid int) error { return syscall.Kill(pid, syscall.SIGINT) })
	cancelled.ends(t, 1, "failed")
	wants(t, "the cancelled job", cancelled.summary, "the run was cancelled", "!context canceled")

	w.api(t, "POST", w.path("/actions/workflows/operate.yml/dispatches"), map[string]any{"ref": "main", "inputs": map[string]string{"operation": "converge", "environment": "dev"}}, nil)
	stop(func(pid int) error { return syscall.Kill(-pid, syscall.SIGKILL) })
	hosttest.Await(t, "the killed job's tool to unlock the state", func() bool {
		return content(filepath.Join(w.states, ".dev-app.tfstate.lock.info")) == ""
	})

	w.replace(t, "infrastructure/app/main.tf", "sleep 20", "true")
	w.push(t, "main", "Do not wait")
	dev, _ := w.delivered(t)
	wants(t, "the job after a killed one", dev.ends(t, 1, "waiting").log, "a workflow run that has ended")
	w.operate(t, "recover", "environment=dev", "unit=app", "confirm-stopped=true").ends(t, 0, "published")
	w.operate(t, "converge", "environment=dev").ends(t, 0, "clean")
	wants(t, "dev's app", w.state("dev-app"), "in net-10")
}

// aPin: the version that the source asks for counts, and is told; the team moves app from terraform to tofu.
func aPin(t *testing.T, w *team) {
	tofu := os.Getenv("GITOPSCTR_TOFU")
	if filepath.Base(w.terraform) != "terraform" || tofu == "" {
		hosttest.Missing(t, "needs both terraform and tofu")
	}
	w.latest(t, "main")
	deliver := func() job {
		return w.start(t, occasion{event: "push", payload: map[string]any{"ref": "refs/heads/main"}, inputs: map[string]string{"environment": "staging"}, env: map[string]string{
			"GITOPSCTR_TERRAFORM": "", "PATH": filepath.Dir(w.terraform) + ":" + filepath.Dir(tofu) + ":" + os.Getenv("PATH"),
		}}).wait(t)
	}
	w.write(t, "infrastructure/network/.terraform-version", "0.0.1\n")
	w.push(t, "main", "Pin a version that there is not")
	wants(t, "a version that there is not", deliver().ends(t, 1, "failed").log, "0.0.1, which infrastructure/network/.terraform-version asks for")

	w.git(t, "mv", "infrastructure/network/.terraform-version", "infrastructure/network/.opentofu-version")
	w.write(t, "infrastructure/network/.opentofu-version", toolVersion(t, tofu)+"\n")
	w.push(t, "main", "The network goes to tofu")
	wants(t, "the move to tofu", deliver().ends(t, 0, "clean").summary, "tofu "+toolVersion(t, tofu))
	w.finish(t)
}

func toolVersion(t *testing.T, tool string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), tool, "version", "-json").Output()
	if err != nil {
		t.Fatal(err)
	}
	var answer struct {
		Version string `json:"terraform_version"`
	}
	if err := json.Unmarshal(out, &answer); err != nil {
		t.Fatal(err)
	}
	return answer.Version
}
