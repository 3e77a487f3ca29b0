package stages

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	git "github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// An announcement is the page that the approver of a job reads.
type announcement struct {
	page reporttest.Page
	// job identifies that job, and the branches that the page has seen; see identify.
	job string
	// codes are the approval codes of that job.
	codes []string
}

var (
	nextEnvironment = regexp.MustCompile(`(?m)^next-environments="(\w+)"$`)
	approvalCode    = regexp.MustCompile(`[a-z/]+:[0-9a-f]{16}\b`)
)

// announce keeps the last page if its job has started another.
func (w *world) announce(commit string, form []string) {
	w.announced = announcement{}
	if next := nextEnvironment.FindStringSubmatch(w.read("output")); next != nil {
		w.announced = announcement{w.page.NextJob(), w.identify(commit, next[1], form), approvalCode.FindAllString(strings.Join(form, " "), -1)}
	}
}

// identify returns a text that is equal for equal jobs that start with equal branches.
func (w *world) identify(commit, environment string, form []string) string {
	repository, err := git.PlainOpen(w.remote)
	w.check(err)
	refs, err := repository.References()
	w.check(err)
	var heads []string
	w.check(refs.ForEach(func(ref *plumbing.Reference) error {
		heads = append(heads, ref.String())
		return nil
	}))
	slices.Sort(heads)
	return fmt.Sprint(commit, environment, form, heads)
}

// checkAnnouncement compares the approver's page with the last job, which has done no more, and after a success no less.
func (w *world) checkAnnouncement(page reporttest.Page, environment string, before map[string]int) {
	for unit := range w.deployments(environment) {
		says := func(pattern string) bool { return slices.Contains(page.Units(pattern), unit) }
		effects := w.deployed(environment, serviceOf(unit))[before[unit]:]
		wasDestroyed := slices.Contains(effects, destroyed)
		wasDeployed := len(without(effects, []string{destroyed})) > 0
		unannounced := (wasDestroyed && !says(reporttest.WillDestroy)) || (wasDeployed && !wasDestroyed && !says(reporttest.MayDeploy))
		omitted := (says(reporttest.WillDestroy) && !wasDestroyed) || (says(reporttest.WillDeploy) && !wasDeployed)
		if unannounced || (omitted && !w.hasStopped()) {
			w.falsehood(page, "the approver read %q about %s, and the job gave it %v in %s", page.Says[unit], unit, effects, environment)
		}
		w.checkApproval(page, unit, wasDestroyed, unit == replaced && wasDeployed && before[unit] > 0)
	}
}

// checkApproval compares the warnings that an approver has read about a Unit with the job's effect on it.
func (w *world) checkApproval(page reporttest.Page, unit string, wasDestroyed, wasReplaced bool) {
	warns := func(pattern string) bool {
		return regexp.MustCompile("(?m)^> .*`" + unit + "`.* " + pattern).MatchString(page.Text)
	}
	i := slices.IndexFunc(w.announced.codes, func(code string) bool { return strings.HasPrefix(code, unit+":") })
	isListed := i >= 0 && strings.Contains(page.Text, "`"+w.announced.codes[i]+"` approves")
	isUnknown := warns("may destroy or replace")
	switch {
	case i >= 0 && !isListed && !isUnknown:
		w.falsehood(page, "the approver has read nothing about the code of %s", unit)
	case wasReplaced && !warns("replaces") && !isUnknown, wasDestroyed && !warns("(is deleted|destroys)") && !isUnknown && i >= 0:
		w.falsehood(page, "no warning has named the loss of %s", unit)
	case warns("replaces") && !wasReplaced && !w.hasStopped():
		w.falsehood(page, "the approver was warned of a replacement of %s, and the job has made none", unit)
	}
}

// hasStopped reports whether something that no page can foresee has stopped the last job: a tool, the review of a plan, or a lock.
func (w *world) hasStopped() bool {
	return len(w.page.Units("failed|blocked|needs recovery")) > 0 || strings.Contains(w.log, "leased")
}
