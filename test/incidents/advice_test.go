package incidents

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// longestRecovery limits the runs until the green night. Four troubles can each need an unlock, a repair or an approval, and a deployment.
const longestRecovery = 10

// recover follows the pages until a night is green. After a page without advice, the team waits for the night.
func (m *team) recover() {
	m.tell("the recovery begins")
	for range longestRecovery {
		j, advised := m.advisedJob()
		if !advised {
			j = m.start("schedule")
		}
		m.deploy(j, noFault)
		last := m.last()
		if last.event == "schedule" && last.passed && m.readPage(last.summary).Succeeded() {
			return
		}
	}
	m.t.Fatalf("%d runs have not ended the incident", longestRecovery)
}

func (m *team) last() result { return m.finished[len(m.finished)-1] }

var (
	entry       = regexp.MustCompile("`([a-z-]+)` set to `([^`]+)`")
	stateRepair = regexp.MustCompile("start the Action with `operation` set to .*?, or run")
	// advice matches the other steps that the team knows. The first on a page counts.
	advice = regexp.MustCompile("(the same Units, )?with `approve` set to|a manual run that reapplies (`|it)|run the job again|" +
		"a manual run (with an empty form|that names no Units)|The next run retries|The next push or `converge`")
)

// advisedJob returns the job that the last page advises, and makes the pull request that it needs. The team knows that the holders of
// locks are gone, and which release has a mistake.
func (m *team) advisedJob() (j job, advised bool) {
	if len(m.finished) == 0 {
		return job{}, false
	}
	last := m.last()
	if last.summary == "" { // it was killed
		return m.again(last.job), true
	}
	page := m.readPage(last.summary)
	if step := stateRepair.FindString(page.Text); step != "" {
		return m.manual(m.entriesOf(step)), true
	}
	for _, unit := range page.Units("failed") {
		if r := m.tip().roots[unit]; r.broken && strings.Contains(page.Text, "in a new pull request") {
			r.broken = false
			m.tell("%s is fixed", unit)
			return m.change(unit, r, plannedMerge), true
		}
	}
	switch step := advice.FindString(page.Text); {
	case step == "" && !last.passed && strings.Contains(page.Text, "To delete `app`"): // it has drifted, and no run repairs it
		m.deletesRemoved = true
		return m.manual(map[string]string{"operation": "delete", "kind": "removed"}), true
	case step == "" && !last.passed:
		m.t.Fatal("a failed job has no advice")
	case step == "":
		return job{}, false
	case strings.Contains(step, "approve"):
		m.acceptShown(page.Text)
		form := m.entriesOf(page.Text)
		if strings.Contains(step, "the same Units") {
			form["units"], form["reapply"] = last.form["units"], "true"
		}
		return m.manual(form), true
	case strings.Contains(step, "reapplies"):
		return m.manual(map[string]string{"units": strings.Join(page.Units("differs from Git"), ","), "reapply": "true"}), true
	case strings.Contains(step, "again"):
		return m.again(last.job), true
	}
	return m.manual(nil), true
}

var operations = regexp.MustCompile(`options: \[(.*)\]`)

// entriesOf returns the entries that a text names, with commas between the values of one field. The manual's form must have them.
func (m *team) entriesOf(text string) map[string]string {
	workflow := read(m.t, filepath.Join("..", "..", "docs", "guides", "own-workflow.md"))
	offered := strings.Split(operations.FindStringSubmatch(workflow)[1], ", ")
	form := map[string]string{}
	for _, match := range entry.FindAllStringSubmatch(text, -1) {
		name, value := match[1], match[2]
		isPassedOn := strings.Contains(workflow, name+": ${{ inputs."+name+" }}")
		if !isPassedOn || (name == "operation" && !slices.Contains(offered, value)) {
			m.t.Errorf("the form does not take %s", match[0])
		}
		form[name] = strings.TrimPrefix(form[name]+","+value, ",")
	}
	return form
}
