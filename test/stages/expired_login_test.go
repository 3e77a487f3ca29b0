package stages

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backendtest"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// The login expires during an apply, so Terraform can neither store its state nor release its lock. The user then takes the first step of
// each page. Only the environment's job has a login, and only artifacts pass between machines.
func TestPagesLeadFromAnExpiredLoginToClean(t *testing.T) {
	hosttest.Long(t)
	hosttest.Tool(t, "terraform")
	t.Parallel()
	h := newHostedRuns(t)
	h.run(nil)
	h.commit("servers", "first second")
	h.run(nil)
	if slices.ContainsFunc(h.page.Steps("lab"), func(s reporttest.Step) bool { return s.Operation == "rollback" }) {
		t.Errorf("the page advises a rollback:\n%s", h.page.Text)
	}
	h.check(os.Remove(filepath.Join(h.dir, "expired"))) // each later job logs in again

	advice := h.page.Steps("lab")
	h.run([]string{"operation=converge", "environment=lab"}) // someone tries again before reading
	if again := h.page.Steps("lab"); !reflect.DeepEqual(advice, again) {
		t.Errorf("want a later deployment to repeat the advice %v, got %v", advice, again)
	}

	var taken []string
	for len(taken) < 6 && !slices.Contains(taken, "converge") {
		steps := h.page.Steps("lab")
		if len(steps) == 0 || steps[0].Command != "" {
			t.Fatalf("after %v, the page does not begin with an entry of the form:\n%s", taken, h.page.Text)
		}
		taken = append(taken, steps[0].Operation)
		h.run(append([]string{"operation=" + steps[0].Operation, "environment=" + cmp.Or(steps[0].Environment, "lab")}, steps[0].Fields...))
	}
	if want := []string{"push-unsaved-state", "unlock-state", "push-unsaved-state", "converge"}; !slices.Equal(want, taken) {
		t.Errorf("want the steps %v, got %v", want, taken)
	}
	if status := h.cli("status", "-e", "lab"); !strings.Contains(status, "CLEAN") {
		t.Errorf("want a clean Unit, got:\n%s", status)
	}
	if created := h.read("created"); created != "first\nsecond\n" {
		t.Errorf("want each server created once, got:\n%s", created)
	}
	if stored := h.backend.Object("http"); !strings.Contains(stored, `"second"`) || !strings.Contains(stored, stateContent) {
		t.Errorf("the backend has another state:\n%s", stored)
	}
}

// The workflow of a public repository uploads no state, so its pages must not advise a push.
func TestPagesOfAPublicRepositoryAdviseNoPush(t *testing.T) {
	hosttest.Long(t)
	hosttest.Tool(t, "terraform")
	t.Parallel()
	h := newHostedRuns(t)
	h.public = true
	h.commit("servers", "first second")
	h.run(nil)
	if !strings.Contains(h.page.Text, "repository is public") {
		t.Errorf("the page does not say why the state is gone:\n%s", h.page.Text)
	}
	wantOnlyTheConfirmation := func(name string) {
		if !strings.Contains(h.page.Text, "`confirm-state-stored`") || strings.Contains(h.page.Text, "push-unsaved-state") {
			t.Errorf("want the page of %s to offer only the confirmation:\n%s", name, h.page.Text)
		}
	}
	wantOnlyTheConfirmation("the failure")
	h.check(os.Remove(filepath.Join(h.dir, "expired")))
	var lock struct{ ID string }
	h.check(json.Unmarshal([]byte(h.backend.Object("http.tflock")), &lock))
	for _, form := range [][]string{{"operation=converge"}, {"operation=recover"}, {"operation=unlock-state", "unit=servers", "id=" + lock.ID}} {
		h.run(append(form, "environment=lab"))
		wantOnlyTheConfirmation(form[0])
	}
}

// stateContent is a value that only the state has.
const stateContent = "CONTENT-OF-THE-STATE"

// hostedRuns runs the generated workflow for lab, with a new machine for each job.
type hostedRuns struct {
	*world
	backend *backendtest.Server
	github  *forgetest.Server
	// steps are those of the environment's job.
	steps  []workflowStep
	runID  int
	public bool
}

type workflowStep struct {
	Uses string
	With map[string]string
}

func newHostedRuns(t *testing.T) *hostedRuns {
	h := &hostedRuns{world: newWorld(t, "login.txtar"), backend: backendtest.Start(t), github: forgetest.New(t)}
	h.backend.ExpireAfter(filepath.Join(h.dir, "expired"))
	for _, dir := range []string{"stack-templates", "environments/shared", "environments/dev", "environments/staging", "environments/prod/stacks"} {
		h.check(os.RemoveAll(filepath.Join(h.clone, "deployment", dir)))
	}
	gittest.Run(t, h.clone, "remote", "set-url", "origin", "https://github.com/acme/shop.git")
	h.cli("create", "workflow")
	gittest.Run(t, h.clone, "remote", "set-url", "origin", h.remote)
	h.commit("servers", "first")
	var workflow struct {
		Jobs map[string]struct{ Steps []workflowStep }
	}
	text, err := os.ReadFile(filepath.Join(h.clone, ".github/workflows/gitopsctr.yml"))
	h.check(errors.Join(err, yaml.Unmarshal(text, &workflow)))
	h.steps = workflow.Jobs["deploy-lab"].Steps
	return h
}

// run runs the jobs of a push, or of a manual run with a form.
func (h *hostedRuns) run(form []string) {
	h.runID++
	h.newMachine()
	if next, _ := h.job("main", "route", form...); next == 0 {
		h.t.Fatalf("%v starts no job:\n%s", form, h.log)
	}
	if strings.Contains(h.page.Text, "probably fail") || strings.Contains(h.page.Text, "| fails |") {
		h.t.Errorf("the preview of %v predicts a failure:\n%s", form, h.page.Text)
	}
	h.wantNoCommand(form)
	temp := h.newMachine()
	h.env = append(h.env, h.backend.Env(backendtest.Deployer)...)
	succeeded := true
	for _, step := range h.steps {
		switch action, _, _ := strings.Cut(step.Uses, "@"); {
		case step.With["operation"] == "deliver":
			_, succeeded = h.job("main", "lab", form...)
		case action == "actions/upload-artifact" && !succeeded && !h.public:
			h.upload(step.With["name"], strings.ReplaceAll(step.With["path"], "${{ runner.temp }}", temp))
		}
	}
	h.wantNoCommand(form)
	if strings.Contains(h.log+h.page.Text, stateContent) {
		h.t.Errorf("the job of %v shows the state:\n%s\n%s", form, h.log, h.page.Text)
	}
}

// wantNoCommand checks that the last page advises nothing that needs a login outside the job.
func (h *hostedRuns) wantNoCommand(form []string) {
	if strings.Contains(h.page.Text, "`gitopsctr ") {
		h.t.Errorf("a page of %v has a command:\n%s", form, h.page.Text)
	}
}

// newMachine gives the next job an empty disk and no login, and returns its temporary directory.
func (h *hostedRuns) newMachine() string {
	temp := h.t.TempDir()
	home := filepath.Join(temp, "_github_home")
	h.check(os.Mkdir(home, 0o700))
	h.env = []string{"STAGES=lab prod", "HOME=" + home, "TMPDIR=" + temp, "GITHUB_WORKSPACE=" + h.clone, fmt.Sprint("GITHUB_RUN_ID=", h.runID),
		"GITHUB_SERVER_URL=" + h.github.URL, "GITHUB_API_URL=" + h.github.URL, "GITHUB_REPOSITORY=" + forgetest.Repository, "TOKEN=job-token",
		fmt.Sprint("PRIVATE=", !h.public), "CHECKPOINT_DISABLE=1", "GITOPSCTR_TERRAFORM=terraform"}
	return temp
}

// upload makes a directory an artifact of the current run, if it exists.
func (h *hostedRuns) upload(name, dir string) {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		h.github.AddArtifact(h.t, forgetest.Artifact{Run: h.runID, Name: name, Files: os.DirFS(dir)})
	}
}
