package stages

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// replaced is the Unit whose resource each version replaces.
const replaced = "store"

// add copies a file of the directory later into the project.
func (r *reader) add(name, path string) {
	text, err := os.ReadFile(filepath.Join(r.clone, "later", name))
	r.check(err)
	gittest.Write(r.t, filepath.Join(r.clone, path), string(text))
}

// approve takes the approvals that a page offers. checkAnnouncement compares each job with the page of its approver.
func (r *reader) approve(page reporttest.Page, environment string) {
	for _, step := range r.steps(page, "converge", "delete", "delete-removed") {
		if approvalCode.MatchString(strings.Join(step.Fields, " ")) {
			r.follow(page, step, environment)
		}
	}
}

// approvedReplacement approves a blocked replacement, which a later run may have blocked again with another code.
func (r *reader) approvedReplacement() {
	if _, err := exec.LookPath("terraform"); err != nil {
		hosttest.Tool(r.t, "tofu")
	}
	if r.live("test", replaced) == "" { // it is added here, because it is the only Unit that starts Terraform
		r.add("store.txt", "deployment/environments/test/units/store.yaml")
		r.add("main.txt", "store/main.tf")
		r.release(replaced)
	}
	running := r.live("test", replaced)
	if !r.expect(running != "", "the Unit is deployed") {
		return
	}
	r.release(replaced)
	page, blocked := r.page, r.git("show", "HEAD:store/version")
	if r.expect(slices.Contains(page.Units("blocked|failed"), replaced), "the replacement is blocked") {
		switch r.choose("another push waits", "", "another run is blocked") {
		case "another push waits":
			r.commit(replaced, r.newVersion())
		case "another run is blocked":
			r.release(replaced)
			outdated := page
			page, blocked = r.page, r.git("show", "HEAD:store/version")
			if r.approve(outdated, "test"); r.live("test", replaced) != running {
				r.falsehood(outdated, "its code has approved the plan of a later run")
			}
		}
		if r.approve(page, "test"); r.live("test", replaced) != blocked {
			r.falsehood(page, "the approval has not deployed %s; the Unit runs %s", blocked, r.live("test", replaced))
		}
	}
	r.commit(replaced, r.live("test", replaced))
}

// removedStack merges the removal of one of two Stacks of a template, and destroys it with the codes of the plan or of the blocked job.
func (r *reader) removedStack() {
	const unit, document = "blog/app", "deployment/environments/test/stacks/blog.yaml"
	r.add("blog.txt", document)
	r.release(unit)
	if !r.expect(r.live("test", "blog") == r.git("show", "HEAD:blog/version"), "the Stack is deployed") {
		return
	}
	r.git("rm", "--quiet", document)
	p := r.propose()
	r.plan(p, "test")
	plan := p.plans["test"]
	if !slices.Contains(plan.Units("stays? deployed"), unit) || !strings.Contains(plan.Headline, "removed Unit") {
		r.falsehood(plan, "the plan does not show the removal of %s", unit)
	}
	if r.merge(p); r.live("test", "blog") == destroyed {
		r.falsehood(plan, "the merge has destroyed %s", unit)
	}
	var fields []string
	if r.choose("the plan's code", "") != "" {
		fields = []string{"approve=" + approvalCode.FindString(plan.Text)}
	}
	if len(r.steps(plan, "delete-removed")) == 0 {
		r.falsehood(plan, "it does not say how to destroy %s", unit)
	}
	r.operate("delete-removed", "test", fields...)
	if fields == nil {
		r.approve(r.page, "test")
	}
	if r.live("test", "blog") == destroyed {
		return
	}
	if !slices.Contains(r.held, "test") {
		r.falsehood(plan, "the advice has not destroyed %s:\n%s", unit, r.page.Text)
	}
	r.add("blog.txt", document)
	r.commit("blog", r.newVersion())
}

// unmergedHotfix ships a hotfix with the approval that its job names. The next promotion must advise its merge. It leaves the
// service out until then.
func (r *reader) unmergedHotfix() {
	unit := r.pick(promoted...)
	service, fix := serviceOf(unit), r.newVersion()
	branch := "hotfix-" + fix
	r.git("checkout", "--quiet", "-b", branch, sourceRevision.FindStringSubmatch(r.fileAt("gitopsctr/desired/partner", "units/"+unit+".yaml"))[1])
	gittest.Write(r.t, filepath.Join(r.clone, service, "version"), fix+"\n")
	gittest.Commit(r.t, r.clone, "Fix "+service)
	r.git("push", "--quiet", "origin", branch)
	r.git("checkout", "--quiet", "main")

	r.promote(selecting(unit), "revision="+branch)
	page := r.page
	if !r.expect(slices.Contains(page.Units("blocked|failed"), unit), "the hotfix is blocked") {
		return
	}
	if r.approve(page, "partner"); r.live("partner", service) != fix {
		r.falsehood(page, "the approval has not deployed the hotfix")
	}
	r.release(unit)
	r.promoteAsStatusSays()
	page = r.page
	if r.live("partner", service) != fix {
		r.falsehood(page, "the promotion has dropped the hotfix")
	}
	isOnlyObstacle := len(r.held) == 0 && r.live("test", service) == r.git("show", "HEAD:"+service+"/version")
	if r.expect(isOnlyObstacle, "only the hotfix stops the release") && !advisesMergeFirst(page) {
		r.falsehood(page, "its first advice is not to merge the hotfix")
	}
	r.git("merge", "--quiet", "--no-edit", "--strategy-option=ours", branch)
	r.release(unit)
	if brought := r.promoteAsStatusSays(); isOnlyObstacle && !slices.Contains(brought, unit) {
		r.falsehood(page, "the promotion leaves out %s after the merge of its hotfix:\n%s", unit, r.page.Text)
	}
}

var mergeAdvice = regexp.MustCompile(`\bmerge (it|them)\b`)

// advisesMergeFirst reports whether a page names a merge before it offers to promote anyway.
func advisesMergeFirst(page reporttest.Page) bool {
	before, _, _ := strings.Cut(strings.ToLower(page.Text), "anyway")
	return mergeAdvice.MatchString(before)
}

// failureBeforePromotion lets a release fail in the last stage before partner. That gets its releases from test, so nothing waits.
func (r *reader) failureBeforePromotion() {
	r.breakApply("live", "web/app")
	r.release("web/app")
	r.heal()
	page, before := r.page, r.deployments("partner")
	if !r.expect(strings.Contains(page.Headline, "`live` failed"), "the release fails in live") {
		return
	}
	if r.choose("a promotion", "") != "" {
		r.expect(slices.Contains(r.promoteAsStatusSays(), "web/app"), "the failure stops no promotion")
		before = r.deployments("partner")
	}
	r.convergeAll()
	if strings.Contains(page.Text, "Later stages are stopped") && len(r.changedSince("partner", before)) == 0 {
		r.falsehood(page, "no later stage has waited")
	}
}
