// Package stages runs the jobs of the generated workflow in random orders, and checks what reaches production and what the jobs report.
//
//	GITOPSCTR_TESTS=long go test ./test/stages -sequences 50 -rounds 6 -timeout 0
//	GITOPSCTR_TESTS=long go test ./test/stages -seed 17 -sequences 1 -v
//	GITOPSCTR_TESTS=long go test ./test/stages -run TestReportsAreTrue -pages -v
//	GITOPSCTR_TESTS=long go test ./test/stages -run TestPredictionsComeTrue -seed 3 -sequences 100 -timeout 0
//	GITOPSCTR_TESTS=long go test ./test/stages -run TestPredictionsComeTrue -stories 'removed Stack,unmerged hotfix' -pages -v
//	GITOPSCTR_TESTS=long go test ./test/stages -run TestOperationsKeepToTheirService -sequences 100 -rounds 3 -timeout 0
//	GITOPSCTR_TESTS=long go test ./test/stages -run TestFirstAdviceHelps -sequences 100 -pages -v
//	GITOPSCTR_TESTS=long go test ./test/stages -run TestJobsDeployOnlyTheirRequest -sequences 100 -timeout 0
package stages

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

var (
	sequences = flag.Uint64("sequences", 0, "number of sequences; the default depends on the test level")
	rounds    = flag.Int("rounds", 0, "number of incidents in a sequence; the default depends on the test level")
	firstSeed = flag.Uint64("seed", 1, "seed of the first sequence")
)

func TestProductionGetsOnlyWhatPassed(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, 2); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			s := newSequence(t, seed)
			for range cmp.Or(*rounds, hosttest.Sized(t, 1, 1, 2)) {
				s.round()
			}
			s.wantHeadAfterRepair()
			isEven := seed%2 == 0
			if isEven {
				s.wantRevertDespiteRollback(pick(s, services...), pick(s, "dev", "staging"))
			}
			if !isEven || hosttest.Selected(t) == hosttest.LevelFull {
				s.wantProgressDuringPushes()
			}
		})
	}
}

// A sequence is one random history of a world.
type sequence struct {
	*world
	random *rand.Rand
	// versions counts the releases. onMain lists those of each service that were not reverted.
	versions int
	onMain   map[string][]string
	// waiting are the jobs that may start, and ended those that may be re-run.
	waiting, ended []run
	// first is the desired commit of each environment after its first deployment, and the target of rollbacks.
	first map[string]string
	// reverted are the versions that main has taken back. rolledBack has "ENVIRONMENT VERSION" until that is deployed again.
	reverted, rolledBack map[string]bool
	held                 []string
	// frozen has "ENVIRONMENT SERVICE" for each manual hold, with no service for a whole environment.
	frozen []string
}

// A run is the workflow of one commit, at one of its jobs.
type run struct {
	commit string
	job    int
	// versions is the number of releases up to the commit.
	versions int
}

func newSequence(t *testing.T, seed uint64) *sequence {
	t.Helper()
	s := &sequence{world: newWorld(t, "promoted.txtar"), random: rand.New(rand.NewPCG(seed, 0)), first: map[string]string{},
		onMain: map[string][]string{"orders": {"v0"}, "billing": {"v0"}}, reverted: map[string]bool{}, rolledBack: map[string]bool{}}
	s.advance(s.push("orders"), "")
	for _, environment := range jobs[1:] {
		s.first[environment] = gittest.Run(t, s.remote, "rev-parse", "gitopsctr/desired/"+environment)
	}
	return s
}

func pick[T any](s *sequence, choices ...T) T { return choices[s.random.IntN(len(choices))] }

// round lets something happen while the job of a release waits, and then starts late jobs in any order.
func (s *sequence) round() {
	service := pick(s, services...)
	s.advance(s.release(service, ""), pick(s, "dev", "staging", "prod", "prod", "prod"))
	planned := s.planPromotion(service)
	for range pick(s, 1, 2) {
		pick(s, s.fail, s.fail, s.revert, s.revert, s.rollBack, s.rollBackAndRevert, s.hold, s.pushOther, s.overtake)(service)
	}
	if pick(s, true, false, false) {
		s.liftHolds()
	}
	late := slices.Concat(s.waiting, []run{pick(s, s.ended...)})
	s.waiting = nil
	s.random.Shuffle(len(late), func(i, j int) { late[i], late[j] = late[j], late[i] })
	for _, r := range late {
		s.advance(r, pick(s, "", "", "", "prod"))
	}
	if planned != nil {
		s.promote(*planned)
	}
	if pick(s, true, true, false) {
		s.repair()
	}
}

// release pushes a new version, which fails in the environment that the suffix names.
func (s *sequence) release(service, suffix string) run {
	// A revert that is replaced before any stage has run it is just a part of the next release.
	if s.live("dev", service) != last(s.onMain[service]) {
		for _, version := range s.deployed("dev", service) {
			delete(s.reverted, version)
		}
	}
	s.versions++
	version := fmt.Sprint("v", s.versions, suffix)
	s.onMain[service] = append(s.onMain[service], version)
	return s.push(service)
}

// push commits the version that main has for a service, and returns its run.
func (s *sequence) push(service string) run {
	return run{commit: s.commit(service, last(s.onMain[service])), versions: s.versions}
}

// overtake lets a further release pass the earlier stages. Its run then ends, as after a failed test job or a rejected approval.
func (s *sequence) overtake(service string) {
	waiting := s.waiting
	s.advance(s.release(service, ""), pick(s, "dev", "prod", "prod"))
	s.waiting = waiting
}

func (s *sequence) fail(service string) {
	s.advance(s.release(service, pick(s, "-shared", "-dev", "-staging")), "prod")
}

func (s *sequence) pushOther(service string) {
	s.advance(s.release(services[1-slices.Index(services, service)], ""), pick(s, "dev", "prod", ""))
}

func (s *sequence) revert(service string) {
	if len(s.onMain[service]) > 1 {
		s.advance(s.pushRevert(service), pick(s, "route", "staging", "prod"))
	}
}

// pushRevert takes back the last release of a service.
func (s *sequence) pushRevert(service string) run {
	versions := s.onMain[service]
	s.reverted[last(versions)] = true
	s.onMain[service] = versions[:len(versions)-1]
	return s.push(service)
}

func (s *sequence) rollBackAndRevert(service string) {
	s.rollBack(service)
	s.revert(service)
}

func (s *sequence) rollBack(service string) {
	environment := pick(s, "dev", "staging")
	if s.live(environment, service) == "v0" {
		return
	}
	s.operate("rollback", environment, "service="+service, "reason=errors", "revision="+s.first[environment])
	if got := s.live(environment, service); got != "v0" {
		s.t.Fatalf("want %s rolled back to v0, got %s:\n%s", service, got, s.log)
	}
	for _, version := range s.deployed(environment, service) {
		s.rolledBack[environment+" "+version] = version != "v0"
	}
}

func (s *sequence) hold(service string) {
	environment, selected := pick(s, "dev", "staging", "prod"), pick(s, service, "")
	s.operate("hold", environment, "service="+selected, "reason=freeze")
	s.frozen = append(s.frozen, environment+" "+selected)
}

func (s *sequence) liftHolds() {
	for _, environment := range slices.Compact(slices.Sorted(slices.Values(s.held))) {
		s.operate("lift-hold", environment)
	}
	s.held, s.frozen = nil, nil
}

// operate runs a manual operation on the holds of an environment.
func (s *sequence) operate(operation, environment string, form ...string) {
	s.held = append(s.held, environment)
	if _, succeeded := s.job("main", environment, append(form, "operation="+operation, "environment="+environment)...); !succeeded {
		s.t.Fatalf("%s failed:\n%s", operation, s.log)
	}
}

// advance runs the jobs of a run until it ends or reaches the named job, which then waits.
func (s *sequence) advance(r run, until string) {
	for until == "" || r.job < slices.Index(jobs, until) {
		if r.job = s.runChecked(r); r.job == 0 {
			return
		}
	}
	s.waiting = append(s.waiting, r)
}

// runChecked runs one job, checks each version that it deploys, and returns the next job.
func (s *sequence) runChecked(r run) int {
	environment := jobs[r.job]
	before := map[string][]string{}
	for _, service := range services {
		before[service] = s.deployed(environment, service)
	}
	next, _ := s.job(r.commit, environment)
	s.ended = append(s.ended, r)
	for _, service := range services {
		for _, version := range s.deployed(environment, service)[len(before[service]):] {
			s.t.Logf("    deployed %s %s", service, version)
			delete(s.rolledBack, environment+" "+version)
			if version == last(before[service]) {
				continue
			}
			isFrozen := slices.Contains(s.frozen, environment+" "+service) || slices.Contains(s.frozen, environment+" ")
			if isFrozen && version != "v0" { // rollbacks restore v0
				s.t.Fatalf("%s got %s %s during a manual hold:\n%s", environment, service, version, s.log)
			}
			if number(version) > r.versions {
				s.t.Fatalf("%s got %s %s, which is later than the job's commit:\n%s", environment, service, version, s.log)
			}
			if environment == "prod" {
				s.wantFit(service, version)
			}
		}
	}
	return next
}

// number returns the position of a version among the releases.
func number(version string) int {
	digits, _, _ := strings.Cut(version[1:], "-")
	n, _ := strconv.Atoi(digits) // release writes only digits there
	return n
}

func (s *sequence) wantFit(service, version string) {
	for _, environment := range []string{"dev", "staging"} {
		switch {
		case !slices.Contains(s.passed(environment, service), version):
			s.t.Fatalf("prod got %s %s, which has not passed in %s:\n%s", service, version, environment, s.log)
		case s.rolledBack[environment+" "+version]:
			s.t.Fatalf("prod got %s %s, which %s has rolled back:\n%s", service, version, environment, s.log)
		case s.reverted[version]:
			s.t.Fatalf("prod got %s %s, which was reverted:\n%s", service, version, s.log)
		}
	}
}

// repair ends the holds, and replaces the versions on main that fail.
func (s *sequence) repair() {
	s.liftHolds()
	for _, service := range services {
		if strings.Contains(last(s.onMain[service]), "-") {
			s.release(service, "")
		}
	}
}

// wantHeadAfterRepair checks that one run then deploys the head, and that the remaining late jobs do not undo it.
func (s *sequence) wantHeadAfterRepair() {
	s.repair()
	for _, r := range append([]run{{commit: "main", versions: s.versions}}, s.waiting...) {
		s.advance(r, "")
		for _, service := range services {
			if want, got := last(s.onMain[service]), s.live("prod", service); got != want {
				s.t.Fatalf("want %s %s in prod, got %s:\n%s", service, want, got, s.log)
			}
		}
	}
	s.waiting = nil
}

// wantRevertDespiteRollback checks that the revert of a release reaches prod while an earlier stage holds its rollback.
func (s *sequence) wantRevertDespiteRollback(service, environment string) {
	good := s.live("prod", service)
	revision := gittest.Run(s.t, s.remote, "rev-parse", "gitopsctr/desired/"+environment)
	s.advance(s.release(service, ""), "")
	if s.live("prod", service) == good {
		s.t.Fatalf("prod still runs %s %s:\n%s", service, good, s.log)
	}
	s.operate("rollback", environment, "service="+service, "reason=errors", "revision="+revision)
	s.advance(s.pushRevert(service), "")
	if got := s.live("prod", service); got != good {
		s.t.Fatalf("want %s reverted to %s in prod, got %s:\n%s", service, good, got, s.log)
	}
	s.liftHolds()
}

// wantProgressDuringPushes checks that a release reaches prod although newer ones are pushed and built before each of its jobs.
func (s *sequence) wantProgressDuringPushes() {
	releaseBoth := func() run {
		s.release("orders", "")
		return s.release("billing", "")
	}
	before := map[string]string{"orders": s.live("prod", "orders"), "billing": s.live("prod", "billing")}
	r := releaseBoth()
	for r.job = s.runChecked(r); r.job != 0; r.job = s.runChecked(r) {
		s.advance(releaseBoth(), jobs[min(r.job, pick(s, 2, 3))])
	}
	for service, old := range before {
		if s.live("prod", service) == old {
			s.t.Fatalf("prod still runs %s %s:\n%s", service, old, s.log)
		}
	}
}
