package scenarios

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// stages are promoted in this order.
var stages = []string{"dev", "staging", "prod"}

// A request is the kind of thing that a user asks of one stage.
type request string

const (
	toRelease  request = "release" // new files in dev, or a promotion to a later stage
	toValue    request = "value"   // a value in dev that promotions pass on
	toSetting  request = "setting"
	toReapply  request = "reapply"
	toRollBack request = "rollback"
	toLift     request = "lift"
	toVerify   request = "verify"
)

// A stageLedger is the test's own record of the runs of one stage. It never asks the product.
type stageLedger struct {
	// release and module are those of the last run.
	release, module string
	// byRelease and byDocument have the module of the last run of some files, and of those files with all values.
	byRelease, byDocument map[string]string
	// ran has the modules of all runs.
	ran  map[string]bool
	held bool
}

// A releaseStory draws requests, and checks the module of every run against the ledgers.
type releaseStory struct {
	w       *enginetest.World
	random  *rand.Rand
	proven  bool
	ledgers []stageLedger
	// newest is the module that the registry offers, and edits counts the edits, each of which has a value of its own.
	newest, edits int
	log           []string
	// pinned counts the runs that had an older module than the newest, by request.
	pinned map[request]int
}

// TestLiveModulesWereTested moves a module between the releases, promotions, settings, reapplies and rollbacks of three environments.
// Only a rollback, or the promotion of one, may take a module back.
func TestLiveModulesWereTested(t *testing.T) {
	t.Setenv("PATH", "")
	pinned := map[request]int{}
	seeds := hosttest.Sized(t, 2, 4, 24)
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := &releaseStory{w: enginetest.New(t), random: rand.New(rand.NewPCG(uint64(seed), 0)), proven: seed%2 == 0, pinned: pinned}
			s.begin()
			for range 40 {
				s.step()
			}
			s.reapplyBehindARollback()
		})
	}
	for _, r := range []request{toRelease, toReapply, toRollBack} {
		if pinned[r] == 0 {
			t.Errorf("no %s has needed a pin: %v", r, pinned)
		}
	}
}

func (s *releaseStory) begin() {
	s.w.Do("environment staging; unit dev/app; var dev/app size 0")
	for i, name := range stages {
		s.ledgers = append(s.ledgers, stageLedger{byRelease: map[string]string{}, byDocument: map[string]string{}, ran: map[string]bool{}})
		if i == 0 {
			continue
		}
		s.w.Do(fmt.Sprintf("unit %[1]s/app; var %[1]s/app size {fromPromotion: {}}; set %[1]s spec.promotion.allowedSources [%s]", name, stages[i-1]))
		if s.proven {
			s.w.Do("set " + name + " spec.policy.promote proven")
		}
	}
	s.moveModule()
	for stage := range stages {
		s.ask(toRelease, stage)
	}
}

func (s *releaseStory) moveModule() {
	s.newest++
	offer(s.w, fmt.Sprintf("m%d 1.0.0", s.newest))
	s.log = append(s.log, fmt.Sprint("the newest module is m", s.newest))
}

func (s *releaseStory) step() {
	if s.random.IntN(3) > 0 {
		s.moveModule()
	}
	requests := []request{toRelease, toRelease, toRelease, toRelease, toValue, toSetting, toReapply, toReapply, toRollBack, toLift, toVerify}
	r, stage := requests[s.random.IntN(len(requests))], s.random.IntN(len(stages))
	if r == toValue {
		stage = 0
	}
	if changesDocument := r == toRelease || r == toValue || r == toSetting; changesDocument && s.ledgers[stage].held {
		s.ask(toLift, stage)
	}
	s.ask(r, stage)
}

// reapplyBehindARollback ends a story with a sequence that random steps seldom draw.
func (s *releaseStory) reapplyBehindARollback() {
	s.moveModule()
	for stage := range stages {
		s.ask(toLift, stage)
		s.ask(toRelease, stage)
	}
	s.ask(toRollBack, 1)
	s.ask(toReapply, 2)
}

// command commits the edit of a request, and returns its command.
func (s *releaseStory) command(r request, stage int) string {
	s.edits++
	edit := func(step string) { s.w.Do(fmt.Sprint(step, s.edits, "; push")) }
	switch {
	case r == toRelease && stage > 0:
		return "promote --converge --yes"
	case r == toRelease:
		edit("release app r")
	case r == toValue:
		edit("var dev/app size ")
	case r == toSetting:
		edit("var " + stages[stage] + "/app input ")
		if stage > 0 && s.proven {
			return "promote --settings --converge --yes"
		}
	default:
		return map[request]string{toReapply: "reconcile --unit app --reapply", toLift: "lift-hold", toVerify: "verify",
			toRollBack: "rollback --to previous --reason bad --converge --yes"}[r]
	}
	return "converge --yes"
}

// ask runs a request. Other guards may refuse it, for example because a release was taken back, but a run that starts must succeed.
func (s *releaseStory) ask(r request, stage int) {
	command := s.command(r, stage) + " -e " + stages[stage]
	exit := s.w.Command(strings.Fields(command)...)
	s.log = append(s.log, fmt.Sprintf("%s: %s exits with %d", r, command, exit))
	ledger := &s.ledgers[stage]
	if r == toLift && exit == 0 {
		ledger.held = false
	}
	for _, run := range s.w.Starts() {
		document := fmt.Sprint(run.Release, " ", run.Resources["size"], " ", run.Resources["input"])
		want := s.wantedModule(r, stage, run.Release, document)
		s.log = append(s.log, fmt.Sprintf("  %s runs %s with %s", run.Unit, document, run.Resources["module"]))
		if isOlder(run.Resources["module"], ledger.module) && !s.mayGoBack(r, stage) {
			s.fail("want no older module than " + ledger.module)
		}
		if run.Resources["module"] != want || !run.Succeeded {
			s.fail("want a successful run with " + want)
		}
		if want != fmt.Sprint("m", s.newest) {
			s.pinned[r]++
		}
		ledger.release, ledger.module = run.Release, want
		ledger.byRelease[run.Release], ledger.byDocument[document] = want, want
		ledger.ran[want] = true
		ledger.held = ledger.held || r == toRollBack
	}
	if findsDrift := r == toVerify && strings.Contains(s.w.Output(), "1 to update"); findsDrift && (stage > 0 || ledger.held) {
		s.fail("want no drift")
	}
	for i, name := range stages {
		if live := liveResources(s.w, name+"/app")["module"]; live != s.ledgers[i].module {
			s.fail(fmt.Sprintf("want %s in %s, got %s", s.ledgers[i].module, name, live))
		}
	}
}

// wantedModule returns the module that the manual promises for a run.
func (s *releaseStory) wantedModule(r request, stage int, release, document string) string {
	own := s.ledgers[stage]
	switch {
	case r == toRollBack:
		return own.byDocument[document]
	case own.held:
		return own.module
	case stage == 0:
		return fmt.Sprint("m", s.newest)
	}
	tested := own.module
	switch {
	case r == toRelease, release != own.release:
		tested = s.ledgers[stage-1].byRelease[release]
	case r == toReapply:
		tested = s.ledgers[stage-1].module
	}
	if isOlder(tested, own.module) && !s.mayGoBack(r, stage) {
		return own.module
	}
	return tested
}

// mayGoBack reports whether a request is a rollback, or promotes one. The registry only moves forward, so only a rollback can have taken the
// earlier stage back from a module.
func (s *releaseStory) mayGoBack(r request, stage int) bool {
	if r != toRelease || stage == 0 {
		return r == toRollBack
	}
	source, module := s.ledgers[stage-1], s.ledgers[stage].module
	return source.ran[module] && isOlder(source.module, module)
}

func (s *releaseStory) fail(problem string) {
	s.w.T.Fatalf("%s\n%s\n%s", problem, strings.Join(s.log, "\n"), s.w.Output())
}
