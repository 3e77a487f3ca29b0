package kube

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// The key pair is the test vector of the age specification.
const (
	ageKey       = "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX"
	ageRecipient = "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj"
)

// writeEncrypted writes a SOPS file.
func (r *repository) writeEncrypted(name, text string, flags ...string) {
	r.t.Helper()
	r.write(name, text)
	args := slices.Concat(flags, []string{"--encrypt", "--in-place", "--age", ageRecipient, filepath.Join(r.dir, name)})
	if out, err := exec.CommandContext(r.t.Context(), hosttest.Tool(r.t, "sops"), args...).CombinedOutput(); err != nil {
		r.t.Fatalf("sops: %v\n%s", err, out)
	}
}

// A secret is planted through each source. It reaches the cluster, and nothing that the Action or a plan leaves behind.
func TestReleaseLeaksNoSecret(t *testing.T) {
	r := repositoryOn(connect(t))
	r.ownProcess = true
	state, left := filepath.Join(t.TempDir(), "db.tfstate"), t.TempDir()
	r.write("db/main.tf", "terraform {\n  backend \"local\" {}\n}\n"+
		"output \"password\" {\n  value = join(\"-\", [\"planted\", \"output\"])\n  sensitive = true\n}\n")
	r.write(unitFile("db"), "apiVersion: unit.gitopsctr.io/v1\nkind: Terraform\nmetadata: {name: db}\n"+
		"spec: {source: {path: db}, terraform: {backend: {path: '"+state+"'}, variables: {}, observeOutputs: []}}\n")
	r.writeEncrypted("licence.yaml", "licence: planted-sops\n")
	r.writeEncrypted("values.yaml", "d: planted-values\n")
	r.shop("valuesFiles: [../values.yaml], secretEnv: {SOPS_AGE_KEY: TEAM_AGE}, secretValues: {/a: VENDOR, " +
		"/b: {fromOutput: {unit: db, name: password}}, /c: {fromSops: {file: ../licence.yaml, pointer: /licence}}}")
	for name, value := range map[string]string{"VENDOR": "planted-variable", "TEAM_AGE": ageKey, "TMPDIR": left, "RUNNER_TEMP": left,
		"GITHUB_WORKSPACE": r.dir, "GITHUB_SHA": "HEAD", "GITHUB_EVENT_NAME": "push", "INPUT_ENVIRONMENT": "dev", "INPUT_AUTHORED": "true",
		"INPUT_REPORT": "report", "INPUT_PARTITION": "all",
		"GITHUB_STEP_SUMMARY": filepath.Join(left, "summary"), "GITHUB_OUTPUT": filepath.Join(left, "outputs")} {
		t.Setenv(name, value)
	}
	var logs string
	deploy := func(want int, template string) string {
		t.Helper()
		r.shopChart(`{{ $all := list .Values.a .Values.b .Values.c .Values.d | join " " }}` + "\n" + template)
		logs += r.preview(want, "--markdown", filepath.Join(left, "comment.md"), "--out", filepath.Join(left, "plan.json"))
		logs += filesBelow(t, left) // before the next plan replaces them
		out := r.run(want, "action")
		logs += out
		return out
	}

	deploy(0, configMap("app", "x: '{{ $all }}', encoded: '{{ b64enc $all }}'"))
	r.contains(r.value("app", "x"), "planted-variable planted-output planted-sops planted-values")
	r.contains(deploy(1, "{{ fail $all }}"), "*** *** *** ***")
	r.contains(deploy(1, bare("ConfigMap", "name: app, labels: {x: '{{ $all }}'}")), "metadata.labels")
	r.contains(deploy(1, bare("ConfigMap", "name: app, labels: {x: '{{ b64enc $all }}'}")), "metadata.labels")
	r.wantStatuses("deployed")

	objects := gittest.Run(t, r.remote, "cat-file", "--batch-all-objects", "--batch")
	// The last three are "planted-" at each offset in base64.
	r.hides(logs+objects+filesBelow(t, left)+filesBelow(t, r.dir), "planted-", "cGxhbnRlZC", "BsYW50ZWQt", "wbGFudGVkL")
}

func filesBelow(t *testing.T, dir string) string {
	t.Helper()
	var all strings.Builder
	files := os.DirFS(dir)
	check(t, fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		data, err := fs.ReadFile(files, name)
		all.Write(data)
		return err
	}))
	return all.String()
}
