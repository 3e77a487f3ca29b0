//go:build e2e

package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// useHostVariant switches a repository's workflows to a released host variant, and returns act's options to run without Docker.
func useHostVariant(t *testing.T, repo *gitDir, r *remote) []string {
	t.Helper()
	rel := newRelease(t)
	if err := os.CopyFS(filepath.Join(repo.path, actionDir, "host"), os.DirFS(rel.hostAction())); err != nil {
		t.Fatal(err)
	}
	repo.rewrite(t, ".github/workflows", strings.NewReplacer(actionDir+"\n", actionDir+"/host\n", actionDir+",", actionDir+"/host,").Replace)
	repo.commit(t, r, "Use the host variant")
	return []string{"--platform", "ubuntu-latest=-self-hosted", "--bind=false",
		"--env", "HOME=" + t.TempDir(), "--env", "XDG_STATE_HOME=", "--env", "GITOPSCTR_RELEASES=" + rel.url}
}

func TestHostVariantDelivers(t *testing.T) {
	_, image := images(t)
	r := newRemote(t)
	repo := newRepository(t, r, image, mainWorkflow)
	repo.rewrite(t, ".github/workflows", strings.NewReplacer("- name: Deploy,", "- run: touch ~/login\n      - name: Deploy,").Replace)
	repo.write(t, "app/login.tf", `resource "terraform_data" "login" { input = file(pathexpand("~/login")) }`)

	run := runWorkflow(t, repo, r, "push", mainWorkflow, useHostVariant(t, repo, r)...)
	if !run.succeeded {
		t.Fatal("the run failed")
	}
	source := r.git(t, "rev-parse", "main")
	checkReceipts(t, r, source, source)
	wantOutputs(t, run, map[string]string{"result": "clean", "reconciled": "true"})
	checkSecrets(t, r, run)
}

func TestHostVariantChoosesItsBinary(t *testing.T) {
	hosttest.Full(t)
	_, image := images(t)
	r, rel := newRemote(t), newRelease(t)
	repo := newRepository(t, r, image)
	step := func(wantCode int, want string, env ...string) {
		t.Helper()
		m := newMachine(t, repo)
		cmd := m.hostStep(t, rel.hostAction(), slices.Concat(stepEnv(t, repo, r), []string{"INPUT_OPERATION=validate", "GITOPSCTR_RELEASES=" + rel.url}, env))
		log, err := cmd.CombinedOutput()
		if got := string(log) + readFile(t, m.outputs()); cmd.ProcessState.ExitCode() != wantCode || !strings.Contains(got, want) {
			t.Errorf("with %v: want exit code %d and %q, got %v:\n%s", env, wantCode, want, err, got)
		}
	}
	onPath := "PATH=" + filepath.Dir(rel.binary) + ":" + os.Getenv("PATH")

	step(2, "untis", "INPUT_UNTIS=app")
	gittest.Write(t, rel.archive, "truncated")
	step(1, "does not match the checksum", onPath)
	step(1, "cannot download", "GITOPSCTR_RELEASES="+rel.url+"/missing")
	step(0, "result=", onPath, "GITOPSCTR_BINARY=gitopsctr")

	rel.clone.git(t, "checkout", "--quiet", "HEAD^") // not a release
	step(0, "result=", onPath)
	step(1, "gitopsctr was not found", "PATH=")
}
