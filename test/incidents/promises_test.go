package incidents

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

var shownLoss = regexp.MustCompile(`# terraform_data\.part\["([\w-]+)"\] .*(?:destroyed|replaced)`)

// acceptShown records the losses in the plans of a page that a person has merged or approved.
func (m *team) acceptShown(page string) {
	for _, match := range shownLoss.FindAllStringSubmatch(page, -1) {
		m.accepted[match[1]] = true
	}
}

// acceptPush records the losses that a direct push asks for, unless each loss needs an approval.
func (m *team) acceptPush(old, next project) {
	for _, unit := range units {
		for _, resource := range old.resources(unit) {
			if !next.has(resource) && m.destroy != "approve" {
				m.accepted[resource] = true
			}
		}
	}
}

func (m *team) indexOf(sha string) int {
	return slices.IndexFunc(m.main, func(c commit) bool { return c.sha == sha })
}

// current returns the commits that a job may deploy: the newest one whose documents a job has read, and those after it.
func (m *team) current() []commit {
	newest := 0
	for _, done := range m.finished {
		if done.form["operation"] == "" {
			newest = max(newest, m.indexOf(done.sha))
		}
	}
	return m.main[newest:]
}

// checkCalls judges the last job's calls to the cloud. before is the journal at its start.
func (m *team) checkCalls(before []call) {
	journal := m.cloud.journal()
	for i := len(before); i < len(journal); i++ {
		c := journal[i]
		isAskedFor := slices.ContainsFunc(m.current(), func(at commit) bool { return at.has(c.resource) == c.creates })
		isDeletion := !c.creates && m.deletesRemoved && m.tip().roots[unitOf(c.resource)].removed
		switch {
		case isDeletion:
		case !isAskedFor:
			m.t.Errorf("%s went back behind a newer commit: %+v", m.last().job, c)
		case c.creates && slices.Contains(resourcesAfter(journal[:i], unitOf(c.resource)), c.resource):
			m.t.Errorf("%s created a second %s", m.last().job, c.resource)
		case !c.creates && !m.accepted[c.resource]:
			m.t.Errorf("%s destroyed %s, which nobody has seen or asked for", m.last().job, c.resource)
		}
	}
}

// runsAsIn reports whether the live resources of a Unit are those of a commit. It ignores the server, which only a drift check misses.
func (m *team) runsAsIn(c commit, unit string) bool {
	isServer := func(resource string) bool { return resource == unit+"-server" }
	return slices.Equal(slices.DeleteFunc(m.cloud.live(unit), isServer), slices.DeleteFunc(c.resources(unit), isServer))
}

// checkSummary refuses a success of main's head while a Unit differs from that commit.
func (m *team) checkSummary(done result, f fault) {
	if done.summary == "" {
		if f != killed {
			m.t.Fatalf("%s has no summary:\n%s", done.job, done.log)
		}
		return
	}
	page := m.readPage(done.summary)
	if page.Succeeded() && !done.passed {
		m.t.Errorf("%s is red, but reports a success", done.job)
	}
	if !page.Succeeded() || done.sha != m.tip().sha || done.form["operation"] != "" {
		return
	}
	for _, unit := range units {
		if !m.tip().roots[unit].removed && !m.runsAsIn(m.tip(), unit) {
			m.t.Errorf("%s reports a success, but %s has %v", done.job, unit, m.cloud.live(unit))
		}
	}
}

func (m *team) readPage(text string) reporttest.Page {
	page, err := reporttest.ReadPage(text)
	onlyStatus := strings.Contains(page.Headline, "Merged; ") // such a line above the plan of a comment has no footer
	if err != nil && !onlyStatus {
		m.t.Errorf("%v\n%s", err, text)
	}
	return page
}

// comment returns the comment of a pull request, or "".
func (m *team) comment(pull int) string {
	comments := m.forge.Comments(pull)
	if len(comments) > 1 {
		m.t.Errorf("pull request %d has %d comments", pull, len(comments))
	}
	if len(comments) == 0 {
		return ""
	}
	return comments[0].Body
}

// lastMerges returns the merges that have made the last edit of a Unit with a document, and have a comment.
func (m *team) lastMerges() (merges []commit) {
	edited := map[string]bool{}
	for _, c := range slices.Backward(m.main) {
		if c.pull != 0 && !edited[c.unit] && !c.roots[c.unit].removed && m.comment(c.pull) != "" {
			merges = append(merges, c)
		}
		edited[c.unit] = true
	}
	return merges
}

// checkComments refuses a comment that reports the deployment of a change which is not live.
func (m *team) checkComments() {
	for _, c := range m.lastMerges() {
		page := m.readPage(m.comment(c.pull))
		if !page.Succeeded() || !strings.Contains(page.Headline, "Deployment") {
			continue
		}
		for _, resource := range c.ownResources(c.unit) {
			if resource != c.unit+"-server" && !slices.Contains(m.cloud.live(c.unit), resource) {
				m.t.Errorf("pull request %d reports a success without %s:\n%s", c.pull, resource, page.Text)
			}
		}
	}
}

// checkEnd compares the cloud, the states and the comments with main, after the green night.
func (m *team) checkEnd() {
	for _, unit := range units {
		want, live, recorded := m.tip().resources(unit), m.cloud.live(unit), m.cloud.recorded(unit)
		if !m.tip().roots[unit].removed && (!slices.Equal(want, live) || !slices.Equal(want, recorded)) {
			m.t.Errorf("want that %s ends with %v, got %v in the cloud and %v in its state", unit, want, live, recorded)
		}
	}
	for _, c := range m.lastMerges() {
		page := m.readPage(m.comment(c.pull))
		staysUndeployed := m.tip().roots["app"].removed && slices.Contains(page.Units(reporttest.Unfinished), "app") // so the comment is still true
		if !page.Succeeded() && !staysUndeployed {
			m.t.Errorf("pull request %d is deployed, but its comment says:\n%s", c.pull, page.Text)
		}
	}
}
