// Package model tests the engine in-process against simulated infrastructure, so that its verdicts can be compared with
// live values. TestModel runs random sequences; the other tests pin down single scenarios.
//
//	go test ./test/model -run TestModel -sequences 2000 -timeout 0
//	go test ./test/model -run TestModel -seed 17 -sequences 1 -trace-jobs
//
// A seed fixes the actions and faults. Inside one job the engine publishes a Receipt while the next driver runs, so a
// failure can need -count to show again.
package model

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

var (
	sequences = flag.Uint64("sequences", 0, "number of sequences that TestModel runs; the default depends on the test level")
	actions   = flag.Int("actions", 10, "number of actions in a sequence")
	firstSeed = flag.Uint64("seed", 1, "seed of the first sequence")
	trace     = flag.Bool("trace-jobs", false, "log the notes and pushes of every job")
)

var environments = []string{"dev", "prod"}

// TestModel checks invariants 13 to 15 and 19 of docs/spec/invariants.md after every job, and convergence at the end.
func TestModel(t *testing.T) {
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+sequenceCount(t); seed++ {
		runSequence(t, seed, *actions, seed%2 == 0)
	}
}

// sequenceCount returns the number of sequences of TestModel, of which every second one is extended. The longer histories of the other
// tests run a fraction of it.
func sequenceCount(t *testing.T) uint64 {
	if *sequences > 0 {
		return *sequences
	}
	return hosttest.Sized[uint64](t, 1, 2, 10)
}

// TestRegressionSeeds repeats the sequences that have found a bug.
func TestRegressionSeeds(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	runSequence(t, 4, 10, true) // it reverts the rename of a Stack
	runSequence(t, 15, 10, false)
	runSequence(t, 311, 10, false)
	runSequence(t, 347, 10, false)
	runSequence(t, 1618, 4, false)
	runSequence(t, 1799411449289, 10, false)
}

// runSequence runs one seed. An extended sequence also has a smoke test, renames and their reverts, overlapping releases and literals that
// equal an output.
func runSequence(t *testing.T, seed uint64, actions int, extended bool) {
	t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
		t.Parallel()
		s := newSequence(t, seed, extended)
		s.bootstrap("dev", s.deploy())
		s.bootstrap("prod", s.promote(), convergeIn("prod"))
		for range actions {
			s.act()
		}
		s.rotate()
		s.converges()
	})
}

// A sequence is one random history of a world.
type sequence struct {
	*world
	random   *rand.Rand
	monitors map[string]*monitor
	// releases counts the versions that were written, and sources are the earlier states of main.
	releases int
	sources  []versions
	// next is the fault of the next job; the zero fault leaves it to chance.
	next fault
	// more are the further actions of an extended sequence.
	more []func()
	// deleted are the Units and Stacks whose deletion was asked for.
	deleted map[string]bool
}

func newSequence(t *testing.T, seed uint64, extended bool) *sequence {
	t.Helper()
	s := &sequence{random: rand.New(rand.NewPCG(seed, 0)), monitors: map[string]*monitor{}, deleted: map[string]bool{}}
	v := versions{"net": "v0", "app": "v0", pick(s, "cron", "shop"): "v0"}
	if extended {
		v["smoke"], s.more = "v0", []func(){s.rename, s.rename, s.rename, s.overlap, s.literal}
	}
	s.world = newWorld(t, settings{leases: s.oneIn(2), devGate: s.oneIn(5), prodGate: s.oneIn(2)}, v)
	t.Logf("%+v, %v", s.settings, v)
	for _, env := range environments {
		s.monitors[env] = &monitor{world: s.world, env: env, restored: map[string]string{}}
	}
	return s
}

func (s *sequence) oneIn(n int) bool { return s.random.IntN(n) == 0 }

func pick[T any](s *sequence, choices ...T) T { return choices[s.random.IntN(len(choices))] }

func (s *sequence) act() {
	basic := []func(){s.incident, s.incident, s.incident, s.incident, s.edit, s.edit, s.revert, s.deployDev, s.deployProd, s.deployProd,
		s.rollBack, s.lift, s.drop, s.delete, s.reapply, s.mergeAny}
	pick(s, slices.Concat(basic, s.more, s.more)...)()
	s.inspect()
	for _, j := range s.pausedJobs() {
		if s.oneIn(2) {
			s.t.Log("resume", j.name)
			s.checkSuccess(j.finish())
			s.inspect()
		}
	}
	if !s.oneIn(4) {
		for _, env := range environments {
			s.recoverLeases(env)
		}
	}
}

func (s *sequence) pausedJobs() []*job {
	return slices.DeleteFunc(slices.Clone(s.jobs), func(j *job) bool { return closed(j.done) })
}

// run starts a command with a random fault. Any command may fail or be refused; only the invariants count.
func (s *sequence) run(label string, c command) {
	var f fault
	switch event := pick(s, "", "", "", fail, kill, cancel, pause, pause); {
	case s.next.event != "":
		f, s.next = s.next, fault{}
	case event == "", event == pause && len(s.pausedJobs()) >= 2:
	case s.oneIn(2):
		f = fault{event, "push", s.random.IntN(6)}
	default:
		f = fault{event, pick(s, "plan", "first", "second", "second", "output"), pick(s, 0, 0, 1)}
	}
	s.t.Log(label, f)
	j := s.start(c, f)
	s.checkSuccess(j)
	if !s.oneIn(4) && closed(j.done) {
		s.merge(j.outcome)
	}
	s.inspect()
}

func (s *sequence) inspect() {
	for _, env := range environments {
		s.monitors[env].inspect()
	}
	s.checkDestroyed()
	s.monitors["dev"].noteAuthored(s.versions)
	s.monitors["prod"].noteAuthored(versionsIn(s.state("dev")))
}

// author commits new versions and deploys them, as a push workflow does.
func (s *sequence) author(changes versions) {
	s.sources = append(s.sources, maps.Clone(s.versions))
	maps.Copy(s.versions, changes)
	for name, version := range changes {
		s.deleted[name] = s.deleted[name] || version == ""
	}
	s.t.Log("commit", s.versions)
	s.commit()
	s.inspect()
	s.deployDev()
}

func (s *sequence) newVersion() string {
	s.releases++
	return fmt.Sprint("v", s.releases)
}

func (s *sequence) edit() {
	version := s.newVersion()
	s.author(versions{pick(s, "net", "net", "app"): version, pick(s, slices.Sorted(maps.Keys(s.versions))...): version})
}

// incident rolls back a release that has broken off or is still running. Independent actions rarely line up like this.
func (s *sequence) incident() {
	env, event := pick(s, "dev", "dev", "dev", "prod"), pick(s, fail, cancel, kill, kill, pause, pause, pause)
	s.liftHold("dev")
	release := s.edit
	if env == "prod" {
		s.edit()
		s.run("promote", s.promote())
		release = func() { s.run("converge prod", convergeIn("prod")) }
	} else if s.devGate {
		s.edit() // the next run deploys it
	}
	s.next = pick(s, fault{event, "second", 0}, fault{event, "second", s.random.IntN(2)}, fault{event, "push", 2 + s.random.IntN(6)})
	release()
	s.recoverLeases(env)
	s.rollBackWithin(env, 1)
}

func (s *sequence) revert() {
	if n := len(s.sources); n > 0 {
		s.author(pick(s, s.sources[max(0, n-2):]...))
	}
}

// drop deletes by omission from the partition. A later edit or revert brings the document back.
func (s *sequence) drop() { s.author(versions{pick(s, "cron", "shop"): ""}) }

func (s *sequence) delete() {
	r := pick(s, deletion.Request{Name: "cron"}, deletion.Request{Name: "app"}, deletion.Request{Kind: "Stack", Name: "shop"})
	if s.deleted[r.Name] = true; s.renamed[r.Name] {
		r.Name = aliases[r.Name]
	}
	s.run("delete "+r.Name, remove(r))
	s.run("converge dev", convergeIn("dev"))
	r.Cancel = true
	s.run("cancel the deletion of "+r.Name, remove(r))
}

func (s *sequence) deployDev() {
	r := converge.Request{ApplyRequest: s.documents(), EqualInputs: pick(s, runner.RunEqual, runner.CarryEqual)}
	r.GateCovers = pick(s, apply.GateCoverings()...)
	s.run(fmt.Sprintf("deploy dev (%s, %s)", r.EqualInputs, r.GateCovers), call((*engine.Engine).Converge, r))
}

func (s *sequence) deployProd() {
	s.run("promote", s.promote())
	s.run("converge prod", convergeIn("prod"))
}

func (s *sequence) reapply() {
	r := reconcile.Request{Target: target("dev"), Unit: pick(s, "net", "app"), Reapply: true}
	s.run("reapply "+r.Unit, call((*engine.Engine).Reconcile, r))
}

// rotate replaces an ID or a password in whatever state the actions have left.
func (s *sequence) rotate() {
	unit, what := pick(s, "net", "net", "shop/db"), pick(s, "id", "password")
	s.run("replace the "+what+" of "+unit, replace(unit, what))
	s.act()
}

func (s *sequence) rollBack() { s.rollBackWithin(pick(s, "dev", "prod"), 3) }

// rollBackWithin returns to one of the last n states in which everything was clean.
func (s *sequence) rollBackWithin(env string, n int) {
	good := slices.DeleteFunc(slices.Clone(s.monitors[env].good), func(r string) bool { return r == s.monitors[env].seen || s.duplicates(env, r) })
	if len(good) == 0 {
		return
	}
	revision, units := pick(s, good[max(0, len(good)-n):]...), pick(s, nil, nil, []string{"net"}, []string{"app"})
	s.run(fmt.Sprintf("roll back %s %v to %.12s", env, units, revision), rollBack(env, revision, units...))
	s.run("converge "+env, convergeIn(env))
}

func (s *sequence) lift() { s.liftHold(pick(s, "dev", "dev", "prod")) }

func (s *sequence) liftHold(env string) {
	if s.remote.Branches()["gitopsctr/holds/"+env] != "" {
		s.t.Log("lift the hold on", env)
		s.must(liftHold(env))
		clear(s.monitors[env].restored)
	}
}

func (s *sequence) mergeAny() {
	for _, env := range environments {
		if open := s.candidates(env); len(open) > 0 {
			revision := pick(s, open...)
			s.t.Logf("merge %.12s into %s", revision, env)
			s.remote.SetBranch(desiredRef(env), revision)
		}
	}
}

// bootstrap runs commands until an environment is clean for the first time.
func (s *sequence) bootstrap(env string, commands ...command) {
	for round := 0; round == 0 || len(s.monitors[env].checkClean()) > 0; round++ {
		if round == 5 {
			s.t.Fatalf("convergence: the first deployment of %s does not finish", env)
		}
		for _, c := range commands {
			s.merge(s.must(c))
		}
	}
	s.monitors[env].inspect()
}

// isDeleting reports whether a Unit or a Stack is marked for deletion. The mark of a Stack may outlast its Units.
func (s *sequence) isDeleting(env string) bool {
	state := s.state(env)
	roots, err := state.Roots.All()
	s.check(err)
	return len(state.Deleting()) > 0 || slices.ContainsFunc(roots.Sorted(), func(r *observed.Root) bool { return r.Metadata.Deletion != nil })
}

// converges ends all disturbances and checks that the infrastructure becomes what main describes.
func (s *sequence) converges() {
	s.t.Log("converge without faults")
	for _, j := range s.pausedJobs() {
		s.checkSuccess(j.finish())
		s.inspect()
	}
	for _, env := range environments {
		s.recoverLeases(env)
		s.liftHold(env)
	}
	if dev := s.state("dev"); slices.Contains(dev.Deleting(), "app") && dev.Unit("smoke") != nil {
		s.merge(s.must(remove(deletion.Request{Name: "app", Cancel: true}))) // a Unit with a dependent is never torn down
	}
	if s.isDeleting("dev") {
		s.must(convergeIn("dev")) // documents of a Stack are refused until its deletion has finished
	}
	s.settle(s.deploy())
	s.settle(s.promote(), convergeIn("prod"))
	s.inspect()
	if diff := cmp.Diff(s.versions.live(), s.cloud.values()); diff != "" {
		s.t.Fatalf("convergence: live values (-want +got):\n%s", diff)
	}
	for env, m := range s.monitors {
		if outdated := s.outdated(env); len(outdated) > 0 {
			s.t.Fatalf("convergence: consumers in %s have old values: %v", env, outdated)
		}
		if unsettled := m.checkClean(); len(unsettled) > 0 {
			s.t.Fatalf("convergence: %s is not clean: %v", env, unsettled)
		}
	}
}
