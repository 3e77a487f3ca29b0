package releaselookup_test

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func TestSearch(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name string
		// history has the steps after app1; see repository.play. want is the step whose state is found.
		history, unit, to, want string
	}{
		{"the newest state with the tag", "db1 db2 app2", "app", "app1", "db2"},
		{"a later Unit is no part of a tag", "db1 app2", "", "app1", "app1"},
		{"a tag that was reverted", "app2 app1 app3", "", "app2", "app2"},
		{"a tag from before a rename", "rename app2", "web", "app1", "app1"},
		{"a tag with an invalid document of another Unit", "invalid app2 app3", "app", "invalid", "app2"},
		{"a tag behind many commits", "app2 busy", "", "app1", "app1"},
		{"previous ignores other services", "app2 db1 db2", "app", "previous", "app1"},
		{"previous ignores a rename", "app2 rename", "web", "previous", "app1"},
		{"previous after a rollback and a fix", "app2 undo app3", "", "previous", "undo"},
		{"previous after a rollback", "app2 app3 undo", "", "previous", "app1"},
		{"previous after a rollback that kept a new Unit", "app2 db1+app3 undo", "", "previous", "app1"},
		{"previous behind many commits", "app2 busy", "", "previous", "app1"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			r := newRepository(t)
			states := map[string]string{}
			for step := range strings.FieldsSeq("app1 " + tt.history) {
				r.play(step)
				states[gittest.Run(t, r.remote, "rev-parse", desiredRef)] = step
			}
			outcome, err := r.open().Rollback(t.Context(), rollback.Request{Target: dev, Dry: true,
				Selection: rollback.Selection{ToDesiredRevision: tt.to, Units: strings.Fields(tt.unit), Reason: "test"}})
			r.check(err)
			if got := states[outcome.Rollback.Target]; got != tt.want {
				t.Errorf("want the state after %s, got that after %q", tt.want, got)
			}
		})
	}
}

const (
	desiredRef = "refs/heads/gitopsctr/desired/dev"
	units      = "deployment/environments/dev/units/"
)

var dev = environment.Target{Environment: "dev"}

type repository struct {
	t             *testing.T
	remote, clone string
}

func newRepository(t *testing.T) *repository {
	t.Helper()
	r := &repository{t: t, remote: gittest.Bare(t), clone: filepath.Join(t.TempDir(), "clone")}
	gittest.Clone(t, r.clone, r.remote)
	r.write("gitopsctr.yaml", "{apiVersion: gitopsctr.io/v1, kind: Project, metadata: {name: shop}, spec: {effectLease: null}}")
	r.write("deployment/environments/dev/environment.yaml", "{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: dev}, spec: {}}")
	return r
}

// play runs one step. A step such as "app2" commits, tags and deploys that version of a Unit. "+" joins several versions.
func (r *repository) play(step string) {
	switch step {
	case "busy":
		const commit = "commit " + desiredRef + "\ncommitter Ada <ada@example.com> now\ndata 5\nOther\n"
		gittest.Input(r.t, r.remote, commit+"from "+desiredRef+"^0\n"+strings.Repeat(commit, 1100), "fast-import", "--quiet", "--date-format=now")
		return
	case "undo":
		_, err := r.open().RollbackAndConverge(r.t.Context(), rollback.Request{Target: dev,
			Selection: rollback.Selection{ToDesiredRevision: "previous", Reason: "bad"}})
		r.check(err)
		return
	case "invalid": // a tag of app2 that is not deployed until the next step removes the other document
		r.write("app/main.tf", "# app2")
		r.write(units+"db.yaml", "{")
		gittest.Commit(r.t, r.clone, step)
		gittest.Run(r.t, r.clone, "tag", step)
		gittest.Run(r.t, r.clone, "rm", units+"db.yaml")
		return
	case "rename":
		gittest.Run(r.t, r.clone, "rm", units+"app.yaml")
		r.writeUnit("web", "movedFrom: app, source: {path: app}")
	default:
		for version := range strings.SplitSeq(step, "+") {
			name := version[:len(version)-1]
			r.write(name+"/main.tf", "# "+version)
			if version == name+"1" {
				r.writeUnit(name, "source: {path: "+name+"}")
			}
		}
	}
	gittest.Commit(r.t, r.clone, step)
	gittest.Run(r.t, r.clone, "tag", "--force", step)
	gittest.Run(r.t, r.clone, "push", "--quiet", "origin", "HEAD")
	_, err := r.open().Converge(r.t.Context(), converge.Request{
		ApplyRequest: builder.Request{Target: dev, Authored: true, SourceRevision: "HEAD", LiftHold: true}})
	r.check(err)
}

func (r *repository) write(path, text string) { gittest.Write(r.t, filepath.Join(r.clone, path), text) }

func (r *repository) writeUnit(name, spec string) {
	r.write(units+name+".yaml",
		fmt.Sprintf("{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, metadata: {name: %s}, spec: {%s, terraform: {backend: {}}}}", name, spec))
}

func (r *repository) open() *engine.Engine {
	e, err := engine.Open(r.t.Context(), engine.Config{Repository: r.clone, Directory: r.clone,
		Settings: runner.Settings{Temp: r.t.TempDir(), Drivers: driver.NewRegistry(&succeeding{})}})
	r.check(err)
	r.t.Cleanup(func() { r.check(e.Close()) })
	return e
}

func (r *repository) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// succeeding is a Terraform driver that deploys nothing.
type succeeding struct{ drivertest.Stub }

func (*succeeding) Reconcile(_ context.Context, u driver.Unit) (driver.Result, error) {
	source := u.Spec.Get("source")
	applied := document.NewMap(document.NewField("sourceRevision", source.Get("revision")), document.NewField("path", source.Get("path")))
	return driver.Result{Result: document.NewMap(document.NewField("applied", applied), document.NewField("outputs", document.NewMap()))}, nil
}
