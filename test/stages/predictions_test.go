package stages

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// A story leads to pages that predict or advise something, and lets the reader act on them.
type story struct {
	name string
	play func(*reader)
}

var (
	heldPromotion    = story{"held promotion", (*reader).heldPromotion}
	partialPromotion = story{"partial promotion", (*reader).partialPromotion}
	failedPromotion  = story{"failed promotion", (*reader).failedPromotion}
	heldSource       = story{"held source", (*reader).heldSource}
	failedPush       = story{"failed push", func(r *reader) { r.failedPush(false) }}
	partlyFailedPush = story{"partly failed push", func(r *reader) { r.failedPush(true) }}
	unplannedMerge   = story{"unplanned merge", (*reader).unplannedMerge}
	failedRollback   = story{"failed rollback", (*reader).failedRollback}
	approvedTeardown = story{"approved teardown", (*reader).approvedTeardown}
	revertedMerge    = story{"reverted merge", (*reader).revertedMerge}
	repeatedJob      = story{"repeated job", (*reader).repeatedJob}
	replacement      = story{"approved replacement", (*reader).approvedReplacement}
	removedStack     = story{"removed Stack", (*reader).removedStack}
	unmergedHotfix   = story{"unmerged hotfix", (*reader).unmergedHotfix}
	failedStage      = story{"failure before a promoted environment", (*reader).failureBeforePromotion}
	// scripted has the stories of the first seeds. Together they play each story once, with nothing else in the way.
	scripted = map[uint64][]story{
		1: {repeatedJob, revertedMerge, failedRollback, failedPromotion, heldSource, replacement, removedStack},
		2: {heldPromotion, partialPromotion, failedPush, partlyFailedPush, unplannedMerge, approvedTeardown, unmergedHotfix, failedStage},
	}
)

// TestPredictionsComeTrue takes the steps that pages and status predict or advise, and compares the live state with what they said. Later
// seeds draw their stories, and begin most of them with an unrelated hold, rollback or failure.
func TestPredictionsComeTrue(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, hosttest.Sized[uint64](t, 2, 2, 8)); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			r := newReader(t, seed)
			stories, calm := scripted[seed]
			if !calm {
				stories = r.draw(cmp.Or(*rounds, 3))
			}
			if *onlyStories != "" {
				stories = storiesNamed(t, *onlyStories)
			}
			for i, s := range stories {
				t.Log("story:", s.name)
				if i > 0 {
					r.settle()
				}
				if r.scripted = calm; !calm {
					r.disturb()
				}
				s.play(r)
			}
		})
	}
}

func (r *reader) draw(count int) (stories []story) {
	all := slices.Concat(scripted[1], scripted[2])
	for range count {
		stories = append(stories, all[r.random.IntN(len(all))])
	}
	return stories
}

var onlyStories = flag.String("stories", "", "names of the stories that each seed plays, separated by commas")

func storiesNamed(t *testing.T, names string) (stories []story) {
	t.Helper()
	all := slices.Concat(scripted[1], scripted[2])
	for name := range strings.SplitSeq(names, ",") {
		i := slices.IndexFunc(all, func(s story) bool { return s.name == name })
		if i < 0 {
			t.Fatalf("no story is named %q", name)
		}
		stories = append(stories, all[i])
	}
	return stories
}

// disturb may leave something in the way of the next story.
func (r *reader) disturb() {
	environment, service := r.pick("test", "partner"), r.pick(promoted...)
	switch r.pick("nothing", "hold", "hold", "rollback", "unpromoted", "failure") {
	case "hold":
		r.placeHold(environment, r.pick("", service))
	case "rollback":
		r.release(service)
		r.promote()
		r.rollBack(environment, service)
	case "unpromoted":
		r.release(service)
	case "failure":
		r.breakApply("test", service)
		r.release(service)
		r.heal()
	}
}

// settle ends a story with everything deployed. It uses the command line, which needs fewer processes than the workflow.
func (r *reader) settle() {
	r.heal()
	for _, environment := range r.held {
		r.cli("lift-hold", "-e", environment)
	}
	r.held = nil
	for _, environment := range []string{"test", "live"} {
		r.cli("converge", "-e", environment, "--yes")
	}
	for _, unit := range r.unpromoted() { // only its name promotes a release that was rolled back
		r.cli("promote", "-e", "partner", "--service", serviceOf(unit), "--converge", "--yes")
	}
}

// heldPromotion merges a release while partner is on hold, and lifts the hold.
func (r *reader) heldPromotion() {
	service := r.pick(promoted...)
	r.placeHold("partner", r.choose(service, ""))
	r.mergeAndPromote(service)
	r.lift("partner")
	r.expect(len(r.unpromoted()) == 0, "the release reaches partner")
	r.expect(r.saysLiveIn("partner"), "the pull request says so")
}

// heldSource merges a release while test is on hold, so that no promotion can bring it before the lift.
func (r *reader) heldSource() {
	service := r.pick(promoted...)
	r.placeHold("test", r.choose(service, ""))
	r.mergeAndPromote(service)
	r.expect(r.live("test", serviceOf(service)) != r.git("show", "HEAD:"+serviceOf(service)+"/version"), "the hold stops the release")
	r.lift("test")
}

// partialPromotion releases both services. One of them has failed in test, is rolled back there, or is on hold in partner.
func (r *reader) partialPromotion() {
	service, obstacle := r.pick(promoted...), r.choose("failure", "rollback", "hold")
	r.breakIf(obstacle == "failure", "test", service)
	r.commit("shop", r.newVersion())
	r.release("web/app")
	r.heal()
	switch obstacle {
	case "rollback":
		r.rollBack("test", service)
	case "hold":
		r.placeHold("partner", service)
	}
	r.expect(len(r.promoteAsStatusSays()) == 1, "the promotion brings one service")
	if !r.scripted {
		r.promoteAsStatusSays()
		r.lift(r.pick("test", "partner"))
	}
}

// failedPromotion takes the rollback that a failed promotion offers, and then the advice of status.
func (r *reader) failedPromotion() {
	service := r.pick(promoted...)
	r.release(service)
	r.breakApply("partner", service)
	r.promote()
	r.heal()
	if failed := slices.Contains(r.page.Units("failed"), service); r.expect(failed, "the promotion fails") {
		r.rollBackAsOffered("partner", service)
	}
	r.followStatus("partner")
	if !r.scripted {
		r.promoteAsStatusSays()
		r.lift("partner")
	}
}

// failedPush takes the rollback that a failed push offers, and the step after it. No service may then wait.
// It needs no offer if live, which has only web, has no work.
func (r *reader) failedPush(othersChange bool) {
	service := r.pick("shop/app", "cache")
	if othersChange {
		r.commit("web", r.newVersion())
	}
	r.breakApply("test", service)
	r.release(service)
	r.heal()
	page := r.page
	if !r.expect(slices.Contains(page.Units("failed"), service), "the push fails") {
		r.followStatus("test")
		return
	}
	if len(r.steps(page, "rollback")) == 0 {
		before := r.deployments("live")
		r.followStatus("test")
		r.convergeAll()
		if waited := r.changedSince("live", before); len(waited) > 0 {
			r.falsehood(page, "it offers no rollback, although %v waited in live", waited)
		}
		return
	}
	r.rollBackAsOffered("test", service)
	for _, offer := range r.steps(page, "rollback")[1:] { // the page asks for one rollback of each failed service
		if offer.Command == "" {
			r.follow(page, offer, "test")
		}
	}
	for _, step := range r.steps(page, "converge") {
		before := r.everyDeployment()
		if r.follow(page, step, "test"); r.everyDeployment() == before {
			r.falsehood(page, "the advised converge has deployed nothing")
		}
	}
	before := r.deployments("live")
	r.convergeAll()
	if left := r.changedSince("live", before); len(left) > 0 {
		r.falsehood(page, "the advice after the rollback has left %v undeployed", left)
	}
}

// failedRollback takes the advice of status after a rollback has failed, and then lifts its hold.
func (r *reader) failedRollback() {
	environment, service := r.choose("test", "partner"), r.pick(promoted...)
	good := r.live(environment, serviceOf(service))
	r.release(service)
	if environment == "partner" {
		r.promote()
	}
	r.breakApply(environment, service)
	r.rollBack(environment, service)
	r.heal()
	r.followStatus(environment)
	r.expect(r.live(environment, serviceOf(service)) == good, "the advice finishes the rollback")
	r.lift(environment)
}

// approvedTeardown deletes cache with the approval that its blocked job names. A push meets the blocked Unit first.
func (r *reader) approvedTeardown() {
	r.git("rm", cacheDocument)
	r.commit("shop", r.newVersion())
	r.operate("delete-removed", "test")
	page := r.page
	if r.choose("a push", "") != "" {
		if r.workflow(); r.hasStopped() { // a hold may decline it
			page = r.page
		}
	}
	if r.expect(slices.Contains(page.Units("blocked|failed"), "cache"), "the teardown is blocked") {
		for _, offer := range r.steps(page, "rollback") {
			restores := func(unit string) bool {
				named := slices.Contains(offer.Fields, "service="+serviceOf(unit)) || strings.Contains(offer.Command, " --service "+serviceOf(unit)+" ")
				return named && unit != "cache"
			}
			if !slices.ContainsFunc(page.Units("failed"), restores) { // the story may begin with the failure of another service
				r.falsehood(page, "it offers a rollback, although nothing has changed: %v", offer)
			}
		}
		for _, step := range r.steps(page, "converge") {
			if len(step.Fields) > 0 {
				r.follow(page, step, "test")
			}
		}
		if r.live("test", "cache") != destroyed {
			r.falsehood(page, "the advice has not destroyed cache")
		}
	}
	r.git("checkout", "HEAD^", "--", cacheDocument)
	r.commit("cache", r.newVersion())
}

// revertedMerge reverts a pull request whose deployment has failed. Another Unit is deployed in between.
func (r *reader) revertedMerge() {
	unit := r.pick("cache", "shop/app")
	p := r.propose(unit)
	r.plan(p, "test")
	r.breakApply("test", unit)
	r.merge(p)
	r.expect(last(r.outcomes("test")) != "", "the pull request has an outcome")
	merge := r.git("rev-parse", "HEAD")
	r.commit("db", r.newVersion())
	r.operate("converge", "test", "unit=db")
	r.heal()
	r.git("revert", "--no-edit", merge)
	r.git("push", "--quiet", "origin", "main")
	r.workflow()
}

// unplannedMerge merges a pull request without a plan while a hold stops another change, which is deployed later.
func (r *reader) unplannedMerge() {
	r.placeHold("test", "web/app")
	r.commit("web", r.newVersion())
	r.merge(r.propose(r.pick("cache", "shop/app")))
	r.expect(last(r.outcomes("test")) != "", "the pull request has an outcome")
	r.lift("test")
}

// repeatedJob merges a change that a test follows. It runs the job of that merge again after a later release.
func (r *reader) repeatedJob() {
	p := r.propose(r.choose("db", "api"))
	r.plan(p, "test")
	r.merge(p)
	merge, run := r.git("rev-parse", "HEAD"), r.run
	r.checkTestsPlanned(p)
	later := r.choose("cache", "db", "api")
	r.release(later)
	if r.choose("another push waits", "") != "" {
		r.commit(later, r.newVersion())
	}
	latest := r.run
	r.run, r.attempt = run, 2
	r.start(merge, "test", nil)
	r.run = latest
}

func newReader(t *testing.T, seed uint64) *reader {
	t.Helper()
	r := &reader{team: openTeam(t, seed, "predictions.txtar")}
	r.allStages = true
	r.commit("web", r.newVersion())
	r.settle()
	return r
}
