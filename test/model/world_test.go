package model

import (
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/hold"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/unblock"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// TestMain hides Git from the program, which then reads the clone itself. Git's processes would double the cost of a sequence.
func TestMain(m *testing.M) {
	if err := os.Unsetenv("PATH"); err != nil {
		panic(err)
	}
	m.Run()
}

// A world is a repository, its infrastructure and the jobs that have worked on them.
type world struct {
	// sourceBranch is the branch that jobs deploy, or "" for runs on the command line.
	sourceBranch string

	t *testing.T
	settings
	versions versions
	// extra are source files that are added to, or replace, those of versions. An empty one removes its file.
	extra map[string]string
	// renamed has an entry for each of the aliases that was ever renamed, which is set while it has its second name.
	renamed map[string]bool
	// reverted is the one among them whose document has no movedFrom, or "".
	reverted string
	// outputSuffix is that of the jobs that start from now on.
	outputSuffix string
	// deferred is the work that their drivers postpone.
	deferred string

	remote *gittest.Server
	cloud  *cloud
	jobs   []*job
	// git is the test's own access to the remote.
	git       *gitstate.Store
	queue     *push.Queue
	snapshots map[string]*gitstate.Snapshot
	cache     *observed.Cache
	// clone has the commits of main, but only the configuration files in its worktree.
	clone, temp string
	server      *httptest.Server
	routes      *http.ServeMux
	seconds     atomic.Int64
}

func newWorld(t *testing.T, s settings, v versions) *world {
	t.Helper()
	w := &world{t: t, settings: s, versions: v, extra: map[string]string{}, renamed: map[string]bool{}, remote: gittest.NewServer(),
		routes: http.NewServeMux(), cloud: newCloud(), clone: t.TempDir(), temp: t.TempDir()}
	w.snapshots = map[string]*gitstate.Snapshot{}
	w.server, w.cache = httptest.NewServer(w.routes), observed.NewCache()
	gittest.Write(t, filepath.Join(w.clone, ".git", "config"), "[core]\n\tbare = false\n")
	for path, text := range s.files() {
		gittest.Write(t, filepath.Join(w.clone, path), text)
	}
	var err error
	w.git, err = gitstate.Open(t.Context(), gitstate.Options{RemoteURL: w.serve(&job{name: "test"}), Dir: t.TempDir(), Now: w.now})
	w.check(err)
	w.queue = push.NewQueue(w.git, 0)
	t.Cleanup(func() {
		for _, j := range w.jobs {
			j.finish()
		}
		w.check(w.git.Close())
		w.server.Close()
		*w = world{} // package testing keeps this function until all sibling tests have ended
	})
	w.commit()
	return w
}

func (w *world) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// now advances by one second with each call.
func (w *world) now() time.Time { return time.Unix(1_800_000_000+w.seconds.Add(1), 0).UTC() }

// commit pushes the current source to main.
func (w *world) commit() {
	files := w.versions.files()
	for name := range w.renamed {
		for _, dir := range []string{"units/", "stacks/"} {
			if path := "deployment/environments/dev/" + dir + name + ".yaml"; files[path] != "" {
				file, text := w.withAlias(path, files[path], name)
				delete(files, path)
				files[file] = text
			}
		}
	}
	maps.Copy(files, w.files())
	maps.Copy(files, w.extra)
	maps.DeleteFunc(files, func(_, text string) bool { return text == "" })
	var edits []gitstate.Edit
	for _, f := range w.head("main").Files("") {
		if files[f.Path] == "" {
			edits = append(edits, gitstate.Edit{Path: f.Path, Delete: true})
		}
	}
	for path, text := range files {
		edits = append(edits, gitstate.Edit{Path: path, Content: []byte(text)})
	}
	w.push("main", edits...)
	w.checkOut("main")
}

// checkOut makes the head of a branch the clone's HEAD. The worktree stays as it is.
func (w *world) checkOut(branch string) {
	dir, revision := filepath.Join(w.clone, ".git"), w.remote.Branches()[branch]
	w.check(w.remote.Export(revision, dir))
	gittest.Write(w.t, filepath.Join(dir, "HEAD"), revision+"\n")
}

// release commits a version of one Unit or Stack; "" removes it.
func (w *world) release(name, version string) {
	w.versions[name] = version
	w.commit()
}

func (w *world) push(branch string, edits ...gitstate.Edit) {
	_, err := w.queue.Update(w.t.Context(), branch, func(*gitstate.Snapshot) ([]push.Change, error) {
		return []push.Change{{Message: "Edit", Edits: edits}}, nil
	})
	w.check(err)
}

func (w *world) head(branch string) *gitstate.Snapshot { return w.at(w.remote.Branches()[branch]) }

func (w *world) at(revision string) *gitstate.Snapshot {
	if revision == "" {
		return gitstate.EmptySnapshot()
	}
	if w.snapshots[revision] == nil { // one fetch for all branches
		heads, err := w.git.Remote.Fetch(w.t.Context(), slices.Collect(maps.Keys(w.remote.Branches()))...)
		w.check(err)
		for _, head := range heads {
			w.snapshots[head.Revision()] = head
		}
		w.snapshots[revision], err = w.git.SourceSnapshot(w.t.Context(), revision)
		w.check(err)
	}
	return w.snapshots[revision]
}

func desiredRef(env string) string  { return "gitopsctr/desired/" + env }
func observedRef(env string) string { return "gitopsctr/observed/" + env }

// state is the program's verdict on an environment.
func (w *world) state(env string) *observed.State {
	return w.load(w.head(desiredRef(env)), w.head(observedRef(env)))
}

func (w *world) load(d, o *gitstate.Snapshot) *observed.State {
	state, err := observed.Load(observed.Plane{Revision: d.Revision(), Tree: d}, observed.Plane{Revision: o.Revision(), Tree: o}, w.cache)
	w.check(err)
	return state
}

// candidates returns the revisions of the pull requests that can be merged, sorted by branch.
func (w *world) candidates(env string) []string {
	var open []string
	heads := w.remote.Branches()
	for _, branch := range slices.Sorted(maps.Keys(heads)) {
		if strings.HasPrefix(branch, "gitopsctr/candidates/"+env+"/") &&
			slices.Equal(w.at(heads[branch]).Parents(), []string{heads[desiredRef(env)]}) {
			open = append(open, heads[branch])
		}
	}
	return open
}

// merge merges the pull request that a command proposed, if it proposed one.
func (w *world) merge(o operation.Outcome) {
	if p := o.Publication; p.CandidateRef != "" &&
		slices.Equal(w.at(p.Revision).Parents(), []string{w.remote.Branches()[p.TargetRef]}) {
		w.remote.SetBranch(p.TargetRef, p.Revision)
	}
}

// settle runs commands and merges their pull requests until a whole round moves no branch and runs no driver.
func (w *world) settle(commands ...command) {
	w.t.Helper()
	const rounds = 10
	for range rounds {
		before, drivers := w.remote.Branches(), 0
		for _, c := range commands {
			outcome := w.must(c)
			drivers += len(outcome.Run.DriversRan)
			w.merge(outcome)
		}
		if drivers == 0 && maps.Equal(before, w.remote.Branches()) {
			return
		}
	}
	w.t.Fatalf("convergence: still changing after %d rounds", rounds)
}

// recoverLeases releases the leases of jobs that have ended, as an operator would.
func (w *world) recoverLeases(env string) {
	leases, err := lease.All(w.head("gitopsctr/leases/" + env))
	w.check(err)
	for _, l := range leases {
		if slices.ContainsFunc(w.jobs, func(j *job) bool { return j.name == l.Owner && closed(j.done) }) {
			w.must(func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
				_, err := e.RecoverEffectLease(ctx, unblock.RecoverRequest{Target: target(env), Unit: l.QualifiedName, UID: l.UID, Token: l.Token})
				return operation.Outcome{}, err
			})
		}
	}
}

func target(env string) environment.Target { return environment.Target{Environment: env} }

// call binds an operation of the engine to its request.
func call[Request any](method func(*engine.Engine, context.Context, Request) (operation.Outcome, error), r Request) command {
	return func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) { return method(e, ctx, r) }
}

// documents asks for all of dev's documents at the current head of main.
func (w *world) documents() apply.Request {
	return apply.Request{Target: target("dev"), Authored: true, Partition: "all", SourceRevision: w.remote.Branches()["main"]}
}

func (w *world) deploy() command {
	return call((*engine.Engine).Converge, converge.Request{ApplyRequest: w.documents()})
}

func (w *world) promote() command {
	return call((*engine.Engine).Promote,
		promote.Request{From: "dev", To: "prod", Authored: true, SpecificationRevision: w.remote.Branches()["main"]})
}

// convergeIn deploys the desired branch as it is.
func convergeIn(env string) command {
	return call((*engine.Engine).Converge, converge.Request{ApplyRequest: apply.Request{Target: target(env)}})
}

func rollBack(env, revision string, units ...string) command {
	return call((*engine.Engine).Rollback, rollback.Request{Target: target(env),
		Selection: rollback.Selection{ToDesiredRevision: revision, Reason: "broken", Units: units}})
}

func holdUnits(env string, units ...string) command {
	return call((*engine.Engine).Hold, hold.Request{Target: target(env), Units: units, Reason: "incident"})
}

func liftHold(env string, units ...string) command {
	return call((*engine.Engine).LiftHold, hold.Request{Target: target(env), Units: units})
}

// remove runs delete in dev.
func remove(r deletion.Request) command {
	r.Target = target("dev")
	return call((*engine.Engine).Delete, r)
}

// replace gives a Unit of dev a new "id" or "password".
func replace(unit, what string) command {
	return call((*engine.Engine).Reconcile, reconcile.Request{Target: target("dev"), Unit: unit, Replace: []string{what}})
}

// status runs the status command and returns its Units by name.
func (w *world) status(env string) map[string]report.UnitResult {
	units := map[string]report.UnitResult{}
	for _, u := range w.must(call((*engine.Engine).Status, engine.StatusRequest{Target: target(env)})).Run.Units {
		units[u.Unit] = u
	}
	return units
}
