package stages

import (
	"regexp"
	"slices"
	"strings"
)

// outcomes returns the comment with the outcome in an environment for each merged pull request, or "".
func (m *team) outcomes(environment string) []string {
	bodies := make([]string, len(m.merged))
	for i, p := range m.merged {
		for _, c := range m.github.Comments(p.number) {
			if strings.Contains(c.Body, "key="+environment+"+") && strings.Contains(c.Body, "gitopsctr:outcome") {
				bodies[i] = c.Body
			}
		}
	}
	return bodies
}

// saysLiveIn reports whether the comment "Environments" of the last merged pull request says that its change is live in an environment.
func (m *team) saysLiveIn(environment string) bool {
	for _, c := range m.github.Comments(m.merged[len(m.merged)-1].number) {
		if strings.Contains(c.Body, "gitopsctr:environments") && regexp.MustCompile(`(?m)^\| `+environment+` \|.*live`).MatchString(c.Body) {
			return true
		}
	}
	return false
}

// checkOutcomes checks each outcome that the last job has written. before are the earlier ones, and atStart the deployments before the job.
func (m *team) checkOutcomes(environment string, before []string, atStart map[string]int) {
	for i, body := range m.outcomes(environment) {
		if body == before[i] {
			continue
		}
		p, page := m.merged[i], m.readPage(body)
		for _, unit := range m.changedSince(environment, p.atMerge[environment]) {
			if page.Says[unit] == "is unchanged" {
				m.falsehood(page, "%s was changed after the merge", unit)
			}
		}
		worked := slices.Concat(m.changedSince(environment, atStart), m.page.Units("failed|blocked"))
		if before[i] != "" && !slices.ContainsFunc(worked, p.reaches) {
			m.falsehood(page, "a job that worked on %v replaced the outcome of the change %v", worked, p.versions)
		}
		for unit, version := range p.versions {
			if page.Succeeded() && !m.hasRun(environment, unit, version) {
				m.falsehood(page, "the outcome is a success, but %s has not run %s in %s", unit, version, environment)
			}
		}
	}
}

// consumers are the Units that may run after a Unit of test.
var consumers = map[string][]string{"db": {"api", "smoke"}, "api": {"smoke"}}

// reaches reports whether a Unit is one that the pull request changes, or a consumer or producer of one.
func (p pullRequest) reaches(unit string) bool {
	for changed := range p.versions {
		if changed == unit || slices.Contains(consumers[changed], unit) || slices.Contains(consumers[unit], changed) {
			return true
		}
	}
	return false
}

// hasRun reports whether a Unit has run a version, or a later one that builds on it. That holds also if the environment lacks the Unit.
func (m *team) hasRun(environment, unit, version string) bool {
	deployed := m.deployed(environment, serviceOf(unit))
	return len(deployed) == 0 || slices.ContainsFunc(deployed, func(v string) bool { return number(v) >= number(version) })
}
