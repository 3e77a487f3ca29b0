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
}

var nextEnvironment = regexp.MustCompile(`(?m)^next-environments="(\w+)"$`)

// announce keeps the last page if its job has started another.
func (w *world) announce(commit string, form []string) {
	w.announced = announcement{}
	if next := nextEnvironment.FindStringSubmatch(w.read("output")); next != nil {
		w.announced = announcement{w.page.NextJob(), w.identify(commit, next[1], form)}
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
	}
}

// hasStopped reports whether something that no page can foresee has stopped the last job: a tool, the review of a plan, or a lock.
func (w *world) hasStopped() bool {
	return len(w.page.Units("failed|blocked|needs recovery")) > 0 || strings.Contains(w.log, "leased")
}
