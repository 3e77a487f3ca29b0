package content_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/content"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/pins"
)

// parts has the file of each part of the Unit shop/app in prod. The file contains the part's name and version, such as "shared1".
var parts = map[string]string{
	"shared":   "app/main.tf",
	"own":      "limits/prod",
	"document": "deployment/environments/prod/stacks/shop.yaml",
	"text":     "deployment/stack-templates/service.yaml",
}

const template = `
apiVersion: gitopsctr.io/v1
kind: StackTemplate
metadata: {name: service}
spec:
  interpolate: true
  parameters: [{name: size, type: string}, {name: limits, type: string}]
  unitTemplates:
    app:
      apiVersion: unit.gitopsctr.io/v1
      kind: Terraform
      spec:
        source: {path: app, extraInputs: ["${{ parameters.limits }}"]}
        terraform: {backend: {}, variables: {size: "${{ parameters.size }}", tier: text1}}
`

// A row is one line of a decision table.
type row struct {
	name string
	// history are the steps after the first release; see repository.play.
	history string
	// want describes the Release, or is a part of the error; see repository.choose.
	want, wantError string
}

func runTable(t *testing.T, selection resource.PromotionSelection, rows []row) {
	t.Helper()
	for _, row := range rows {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			r := newRepository(t)
			r.play("deploy release " + row.history)
			got, err := r.choose(selection)
			if (err != nil) != (row.wantError != "") || !strings.Contains(fmt.Sprint(err), row.wantError) {
				t.Fatalf("want the error %q, got %v", row.wantError, err)
			}
			if got != row.want {
				t.Errorf("want %q, got %q", row.want, got)
			}
		})
	}
}

// A repository has the Stack shop in dev and in a proven prod.
type repository struct {
	t     *testing.T
	clone string
}

func newRepository(t *testing.T) *repository {
	t.Helper()
	r := &repository{t: t, clone: filepath.Join(t.TempDir(), "clone")}
	gittest.Clone(t, r.clone, gittest.Bare(t))
	r.writeDocument("gitopsctr.yaml", "Project", "shop", "effectLease: null")
	r.writeDocument("deployment/environments/dev/environment.yaml", "Environment", "dev", "")
	r.writeDocument("deployment/environments/prod/environment.yaml", "Environment", "prod", "promotion: {allowedSources: [dev]}, policy: {promote: proven}")
	r.write(parts["text"], template)
	r.write(parts["shared"], "# shared1")
	r.write(parts["own"], "own1")
	r.write("limits/dev", "none")
	r.addStack("shop")
	r.git("tag", "first")
	return r
}

func (r *repository) git(args ...string) string { return gittest.Run(r.t, r.clone, args...) }

func (r *repository) write(path, text string) { gittest.Write(r.t, filepath.Join(r.clone, path), text) }

func (r *repository) writeDocument(path, kind, name, spec string) {
	r.write(path, fmt.Sprintf("{apiVersion: gitopsctr.io/v1, kind: %s, metadata: {name: %s}, spec: {%s}}", kind, name, spec))
}

func (r *repository) addStack(name string) {
	for _, env := range []string{"dev", "prod"} {
		r.writeDocument("deployment/environments/"+env+"/stacks/"+name+".yaml", "Stack", name,
			"template: service, parameters: {size: document1, limits: limits/"+env+"}")
	}
	gittest.Commit(r.t, r.clone, "Add "+name)
}

func (r *repository) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// play runs steps that are separated by spaces. A step such as "shared2" commits that version of a part.
func (r *repository) play(history string) {
	for step := range strings.FieldsSeq(history) {
		var err error
		switch step {
		case "deploy":
			request := builder.Request{Target: environment.Target{Environment: "dev"}, Authored: true, SourceRevision: "HEAD"}
			_, err = r.open().Converge(r.t.Context(), converge.Request{ApplyRequest: request})
		case "run":
			_, err = r.open().Converge(r.t.Context(), converge.Request{ApplyRequest: builder.Request{Target: environment.Target{Environment: "prod"}}})
		case "release", "hotfix":
			_, err = r.open().Promote(r.t.Context(), promote.Request{To: "prod", Hotfix: step == "hotfix"})
		case "branch": // from the first commit
			r.git("checkout", "--quiet", "-b", "fix", "first")
		case "back":
			r.git("checkout", "--quiet", "-")
		case "rebase":
			gittest.Author("forge").Run(r.t, r.clone, "rebase", "--quiet", "--force-rebase", "first")
		case "lose":
			r.loseHead()
		case "add-blog":
			r.addStack("blog")
		default:
			r.commitPart(step)
		}
		r.check(err)
	}
}

// loseHead amends the last commit, and removes the original from the clone and the remote.
func (r *repository) loseHead() {
	r.git("commit", "--quiet", "--amend", "--message=Amended")
	r.git("push", "--quiet", "--force", "origin", "main")
	r.git("reflog", "expire", "--expire=now", "--all")
	r.git("prune")
	remote := r.git("remote", "get-url", "origin")
	gittest.Run(r.t, remote, "branch", "-D", pins.LockRef("gitopsctr/desired/dev"))
	gittest.Run(r.t, remote, "prune")
}

func (r *repository) commitPart(version string) {
	part := version[:len(version)-1]
	data, err := os.ReadFile(filepath.Join(r.clone, parts[part]))
	r.check(err)
	before, after, _ := strings.Cut(string(data), part)
	r.write(parts[part], before+version+after[1:])
	gittest.Commit(r.t, r.clone, version+" on "+r.git("branch", "--show-current"))
}

// open pushes all branches and returns a new Engine.
func (r *repository) open() *engine.Engine {
	r.git("push", "--quiet", "--all", "origin")
	e, err := engine.Open(r.t.Context(), engine.Config{Repository: r.clone, Directory: r.clone,
		Settings: runner.Settings{Temp: r.t.TempDir(), Drivers: driver.NewRegistry(&succeeding{})}})
	r.check(err)
	r.t.Cleanup(func() { r.check(e.Close()) })
	return e
}

// choose calls Choose for HEAD. It returns the parts of shop/app that are not at version 1, the other released Units, "unproven" if
// there is new unproven content, and the labels of the warnings.
func (r *repository) choose(selection resource.PromotionSelection) (string, error) {
	ctx := r.t.Context()
	e := r.open()
	environments := e.Inspect.Environments
	reader := &builder.Reader{ImageAges: &builder.ImageAges{}, Settings: &inputs.SettingsCache{},
		Store: environments.Store, Environments: environments, Analyzer: ownership.NewAnalyzer(environments, e.Drivers),
		Drivers: e.Drivers, Root: r.clone, Directory: r.clone, Work: environments.Work, Inspecting: true}
	dev, err := environments.Open(ctx, environment.Target{Environment: "dev"})
	r.check(err)
	source, err := sourceenv.Reader{Store: environments.Store}.Pin(ctx, dev, "")
	r.check(err)
	prod, err := environments.View(ctx, environment.Target{Environment: "prod"})
	r.check(err)
	request := builder.Request{Target: prod.Target, Authored: true, SourceRevision: r.git("rev-parse", "HEAD")}
	documents, err := reader.Read(ctx, prod.Scope, request)
	r.check(err)

	selection.Authored = true
	trial := reader.New(prod.Scope, request, documents, nil)
	release, err := content.Choose(ctx, reader, content.Request{Selection: selection, Source: source, From: dev, Target: prod, Trial: trial,
		KeepValues: selection.Hotfix || selection.Setting})
	if err != nil {
		return "", err
	}
	units, err := trial.With(release.Documents).Authored(ctx, prod)
	r.check(err)
	if !release.Has("shop/app") {
		return release.Warnings[0].Word + " shop/app", nil
	}
	commit, err := environments.Store.SourceSnapshot(ctx, release.Units["shop/app"].Revision)
	r.check(err)
	return r.describe(release, commit, units["shop/app"].Unit.Spec.Path("terraform", "variables")), nil
}

func (r *repository) describe(release *content.Release, commit *gitstate.Snapshot, variables *document.Node) string {
	file := func(part string) string {
		data, err := commit.ReadFile(parts[part])
		r.check(err)
		return strings.TrimPrefix(string(data), "# ")
	}
	var words []string
	for _, word := range append([]string{file("shared"), file("own"), variables.Get("size").Str(), variables.Get("tier").Str()}, release.Names()...) {
		if !strings.HasSuffix(word, "1") && word != "shop/app" {
			words = append(words, word)
		}
	}
	if len(release.Unproven) > 0 {
		words = append(words, "unproven")
	}
	for _, warning := range release.Warnings {
		words = append(words, warning.Word)
	}
	return strings.Join(words, " ")
}

// succeeding is a Terraform driver that deploys nothing.
type succeeding struct{ drivertest.Stub }

func (*succeeding) Reconcile(_ context.Context, u driver.Unit) (driver.Result, error) {
	source := u.Spec.Get("source")
	applied := document.NewMap(document.NewField("sourceRevision", source.Get("revision")), document.NewField("path", source.Get("path")))
	return driver.Result{Result: document.NewMap(document.NewField("applied", applied), document.NewField("outputs", document.NewMap()))}, nil
}
