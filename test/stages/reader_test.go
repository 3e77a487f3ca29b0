package stages

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// A reader is a team that believes its pages. It does what they advise, and reports those that the live state then contradicts.
type reader struct {
	*team
	// scripted is set if nothing is in the way of a story, which must then take its intended course.
	scripted bool
	// reasons counts those of holds, so that each is a word of its own.
	reasons int
}

// promoted are the Units that partner gets from test.
var promoted = []string{"shop/app", "web/app"}

// expect returns whether a story has reached a situation. A scripted one must, or else it would check nothing.
func (r *reader) expect(reached bool, situation string) bool {
	r.t.Helper()
	if r.scripted && !reached {
		r.t.Errorf("want that %s, after:\n%s", situation, r.page.Text)
	}
	return reached
}

// choose returns the first choice in a scripted story, and otherwise any.
func (r *reader) choose(choices ...string) string {
	if r.scripted {
		return choices[0]
	}
	return r.pick(choices...)
}

func (r *reader) newReason() string {
	r.reasons++
	return fmt.Sprint("incident", r.reasons)
}

// placeHold holds the service of a Unit, or for "" the environment.
func (r *reader) placeHold(environment, unit string) {
	fields := []string{"reason=" + r.newReason()}
	if unit != "" {
		fields = append(fields, selecting(unit))
	}
	r.operate("hold", environment, fields...)
}

func (r *reader) rollBack(environment, unit string) {
	r.operate("rollback", environment, selecting(unit), "revision=previous", "reason="+r.newReason())
}

// unpromoted returns the Units that run another version in partner than in test.
func (r *reader) unpromoted() []string {
	return slices.DeleteFunc(slices.Clone(promoted), func(unit string) bool {
		return r.live("partner", serviceOf(unit)) == r.live("test", serviceOf(unit))
	})
}

// steps returns the advice of a page that has one of some operations.
func (r *reader) steps(page reporttest.Page, operations ...string) []reporttest.Step {
	return slices.DeleteFunc(page.Steps(teamJobs[1:]...), func(s reporttest.Step) bool { return !slices.Contains(operations, s.Operation) })
}

// follow takes a step that a page about an environment has advised. No hold or other guard may refuse it.
func (r *reader) follow(page reporttest.Page, step reporttest.Step, environment string) {
	r.t.Logf("  follow %+v", step)
	if step.Operation == "rollback" {
		r.noteHold(environment)
	}
	if step.Command != "" {
		r.runAdvised(page, step.Command)
		return
	}
	before := r.everyDeployment()
	fields := step.Fields
	if step.Operation == "rollback" && !slices.ContainsFunc(fields, func(f string) bool { return strings.HasPrefix(f, "reason=") }) {
		fields = append(fields, "reason="+r.newReason())
	}
	if step.Operation == "promote" {
		r.promote(fields...)
	} else {
		r.operate(step.Operation, cmp.Or(step.Environment, environment), fields...)
	}
	if releases := r.steps(r.page, "promote"); step.Operation == "plan-promotion" && len(releases) > 0 {
		r.promote(releases[len(releases)-1].Fields...)
	}
	if !r.page.Succeeded() && !r.hasStopped() && r.everyDeployment() == before {
		r.falsehood(page, "the advised %s changed nothing, and ended with %q", step.Operation, r.page.Headline)
	}
}

var refusedResult = regexp.MustCompile(`RESULT +(HELD|STALE|.* left out).*`)

// runAdvised runs a command of a page, and answers its question with yes.
func (r *reader) runAdvised(page reporttest.Page, command string) {
	command, _, _ = strings.Cut(command, " # ")
	out, err := r.command("sh", "-c", command+" --yes").CombinedOutput()
	if err != nil || refusedResult.Match(out) {
		r.falsehood(page, "the advised command %q was refused (%v):\n%s", command, err, out)
	}
}

func (r *reader) everyDeployment() string {
	return fmt.Sprint(r.deployments("test"), r.deployments("live"), r.deployments("partner"))
}

// promote runs both jobs of a promotion, and returns the Units that it has deployed. The page of each job must admit what it leaves out.
func (r *reader) promote(fields ...string) []string {
	before := r.deployments("partner")
	form := append([]string{"operation=promote", "environment=partner"}, fields...)
	r.newRun()
	next := r.start("main", "plan-promotion", form)
	plan := r.page
	if next != 0 {
		r.start("main", "partner", form)
	}
	changed := r.changedSince("partner", before)
	if waiting := r.unpromoted(); len(fields)+len(changed) == 0 && len(waiting) > 0 && r.page.Succeeded() {
		r.falsehood(r.page, "the promotion is a success, but brings none of %v", waiting)
	}
	for _, unit := range without(promoted, changed) {
		if lost := without(reasonsAbout(plan, unit), reasonsAbout(r.page, unit)); len(lost) > 0 {
			r.falsehood(r.page, "the first job left out %s because of %v, and the second does not say so", unit, lost)
		}
	}
	return changed
}

var reasonWord = regexp.MustCompile(`incident\d+|fail`)

// reasonsAbout returns the reasons of holds, and the word "fail", as far as the lines about the service of a Unit have them.
func reasonsAbout(page reporttest.Page, unit string) (words []string) {
	service := regexp.MustCompile(`\b` + serviceOf(unit) + `\b`)
	for line := range strings.Lines(link.ReplaceAllString(page.Text, "")) {
		if service.MatchString(line) {
			words = append(words, reasonWord.FindAllString(line, -1)...)
		}
	}
	return words
}

// link matches an address, which has the name of the repository.
var link = regexp.MustCompile(`http\S+`)

// mergeAndPromote compares the next promotion in the comment of a pull request with the real one, and with the prediction of status.
func (r *reader) mergeAndPromote(unit string) {
	p := r.propose(unit)
	r.plan(p, "test", "partner")
	r.merge(p)
	comment := p.plans["partner"].NextPromotion()
	isPromised := slices.Contains(comment.Units(reporttest.MayDeploy), unit)
	changed := r.promoteAsStatusSays()
	if wasBrought := r.live("partner", serviceOf(unit)) == p.versions[unit]; isPromised != wasBrought {
		r.falsehood(comment, "the comment promises %v, and the next promotion brought %v", comment.Units(reporttest.MayDeploy), changed)
	}
	r.checkSaysWhereItRuns(unit)
}

// checkSaysWhereItRuns checks that the last pull request, which changes a Unit, says so once partner runs its change.
func (r *reader) checkSaysWhereItRuns(unit string) {
	p := r.merged[len(r.merged)-1]
	if r.live("partner", serviceOf(unit)) == p.versions[unit] && !r.saysLiveIn("partner") {
		r.falsehood(p.plans["partner"], "partner runs the change, but the pull request does not say so")
	}
}

// promoteAsStatusSays compares the changes that status gives the next promotion with the real ones, which it returns.
func (r *reader) promoteAsStatusSays() []string {
	var status struct {
		Promotion struct {
			Unclean []string
			Error   string
			Changes []struct{ Unit string }
		}
	}
	text := r.cli("status", "-e", "partner", "-o", "json")
	r.check(json.Unmarshal([]byte(text), &status))
	var promised []string
	for _, change := range status.Promotion.Changes {
		promised = append(promised, change.Unit)
	}
	slices.Sort(promised)
	changed := slices.Sorted(slices.Values(r.promote()))
	isConditional := len(status.Promotion.Unclean) > 0 || status.Promotion.Error != ""
	if !isConditional && !slices.Equal(promised, changed) {
		r.falsehood(r.page, "status promised %v, and the next promotion brought %v", promised, changed)
	}
	return changed
}

// followStatus takes the next step of an environment's status, if that deploys something.
func (r *reader) followStatus(environment string) {
	r.operate("status", environment)
	page := r.page
	for _, step := range r.steps(page, "converge", "plan-promotion", "promote") {
		r.follow(page, step, environment)
	}
}

// lift lifts the holds of an environment, and takes the advice. The operation by which the environment changes must then find no work.
func (r *reader) lift(environment string) {
	if !slices.Contains(r.held, environment) {
		return
	}
	r.operate("lift-hold", environment)
	page := r.page
	for _, step := range r.steps(page, "converge", "plan-promotion", "promote") {
		r.follow(page, step, environment)
	}
	before := r.deployments(environment)
	switch {
	case environment == "test":
		r.cli("converge", "-e", "test", "--yes")
	case len(r.unpromoted()) > 0:
		r.promote()
	}
	if left := r.changedSince(environment, before); len(left) > 0 {
		r.falsehood(page, "the advice after the lift has left %v undeployed", left)
	}
}

// rollBackAsOffered takes the rollback that the last page must offer for a failed Unit. The Unit must then run its last release again.
func (r *reader) rollBackAsOffered(environment, unit string) {
	page, before := r.page, r.deployments(environment)
	good := r.live(environment, serviceOf(unit))
	offers := r.steps(page, "rollback")
	if len(offers) == 0 {
		r.falsehood(page, "it offers no rollback of %s", unit)
		return
	}
	r.follow(page, offers[0], environment)
	if got := r.live(environment, serviceOf(unit)); got != good || !slices.Contains(r.changedSince(environment, before), unit) {
		r.falsehood(page, "the offered rollback has not deployed %s of %s again; it runs %s", good, unit, got)
	}
}

// checkTestsPlanned checks that the plan of a merged pull request has called no Unit unchanged that the merge has run.
func (r *reader) checkTestsPlanned(p pullRequest) {
	changed, page := r.changedSince("test", p.atMerge["test"]), p.plans["test"]
	r.expect(slices.Contains(changed, "smoke"), "the merge runs the test")
	for _, unit := range page.Units(reporttest.Untouched) {
		if slices.Contains(changed, unit) {
			r.falsehood(page, "the plan calls %s unchanged, and the merge has run it", unit)
		}
	}
}
