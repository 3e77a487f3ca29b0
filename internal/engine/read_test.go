package engine

import (
	"context"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// TestFaultyDocumentsDoNotWaitForTheRemote plans, applies and converges a misspelt document, with a remote that never answers.
func TestFaultyDocumentsDoNotWaitForTheRemote(t *testing.T) {
	t.Parallel()
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	t.Cleanup(silent.Close)
	dir := t.TempDir()
	gittest.Run(t, "", "init", "--quiet", dir)
	for name, text := range map[string]string{
		"gitopsctr.yaml": "apiVersion: gitopsctr.io/v1\nkind: Project\nmetadata: {name: shop}\nspec: {effectLease: null}\n",
		"deployment/environments/dev/environment.yaml": "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {}\n",
		"deployment/environments/dev/units/web.yaml":   "apiVersion: unit.gitopsctr.io/v1\nkind: Terraform\nmetadata: {name: web}\nspec: {sorce: {path: web}}\n",
	} {
		gittest.Write(t, filepath.Join(dir, name), text)
	}
	gittest.Commit(t, dir, "first")
	gittest.Run(t, dir, "remote", "add", "origin", silent.URL+"/shop.git")
	e, err := Open(t.Context(), Config{Repository: dir, Directory: dir,
		Settings: runner.Settings{Temp: t.TempDir(), LockDir: t.TempDir(), Drivers: driver.NewRegistry()}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = e.Close() })
	r := apply.Request{Target: environment.Target{Environment: "dev"}, Authored: true, SourceRevision: "HEAD"}
	for name, run := range map[string]func(ctx context.Context) (operation.Outcome, error){
		"plan": func(ctx context.Context) (operation.Outcome, error) {
			return e.Plan(ctx, plan.Request{ApplyRequest: r})
		},
		"apply": func(ctx context.Context) (operation.Outcome, error) { return e.Apply(ctx, r) },
		"converge": func(ctx context.Context) (operation.Outcome, error) {
			return e.Converge(ctx, converge.Request{ApplyRequest: r})
		},
	} {
		ctx, stop := context.WithTimeout(t.Context(), 20*time.Second)
		_, err := run(ctx)
		if ctx.Err() != nil || err == nil || !strings.Contains(err.Error(), `unknown field "sorce"`) {
			t.Errorf("%s: got %v after %v, want the error of the document at once", name, err, ctx.Err())
		}
		stop()
	}
}
