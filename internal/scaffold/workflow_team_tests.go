package scaffold

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A test is one of the team's own jobs that a stage waits for. A test between two stages needs special care. Suppose that smoke needs
// deploy-dev, and deploy-prod needs smoke. If dev has no work, the forge skips deploy-dev and therefore smoke, so the commit could
// reach prod untested. An update therefore rewrites the needs and the condition of smoke, so that it also runs when only prod has work.

// runTestsBetweenStages makes each test that follows a stage also run when a later stage has work.
func (u *update) runTestsBetweenStages(jobs *yaml.Node) error {
	stages := u.stages()
	var directNeeds, allNeeds []string // of any stage
	for _, s := range stages {
		directNeeds = append(directNeeds, scalars(field(jobs, s.id, "needs"))...)
		allNeeds = append(allNeeds, ancestors(jobs, s.id)...)
	}
	for _, id := range u.team {
		if !slices.Contains(allNeeds, id) {
			continue
		}
		job := field(jobs, id)
		before := ancestors(jobs, id)
		if slices.Contains(before, id) {
			return fmt.Errorf("the job %s needs a stage that waits for it, because a stage also needs the earlier stages and their tests", id)
		}
		own := ownCondition(textOf(field(job, "if")))
		if own != "" && slices.Contains(directNeeds, id) {
			u.warnings = append(u.warnings, "the job "+id+" has its own condition; if that skips it, the stages that need it deploy nothing")
		}
		last := lastStageAmong(stages, before)
		if last < 0 {
			continue // the test runs before all stages
		}
		if statusFunction.MatchString(own) {
			continue // with always() or the like, the team has decided what happens after a skipped job
		}
		// The test must need every job that can start a later stage, because its condition reads their outputs.
		starters := []string{routeJob}
		for _, s := range stages[:last+1] {
			starters = append(starters, s.id)
		}
		promotes := slices.ContainsFunc(stages[last+1:], func(s stage) bool { return s.promoted })
		if promotes && !slices.Contains(ancestors(jobs, promotionJob), id) {
			starters = append(starters, promotionJob)
		}
		setCondition(job, own, u.testCondition(job, stages[last], stages[last+1:]))
		addNeeds(job, starters)
	}
	return nil
}

// lastStageAmong returns the index of the last stage whose job is among ids, or -1.
func lastStageAmong(stages []stage, ids []string) int {
	for i, s := range slices.Backward(stages) {
		if slices.Contains(ids, s.id) {
			return i
		}
	}
	return -1
}

// testCondition returns the condition under which a test runs. The team's jobs that it needs must have succeeded. In addition, either
// the tested stage has just deployed, or a later stage has work and the run is not an urgent operation such as a rollback.
func (u *update) testCondition(job *yaml.Node, tested stage, later []stage) expression {
	condition := expression{nothingFailed}
	for _, need := range scalars(field(job, "needs")) {
		if slices.Contains(u.team, need) {
			condition = append(condition, "&& needs."+need+".result == 'success'")
		}
	}
	deployed := "needs." + tested.id + ".result == 'success'"
	reasons := []string{deployed}
	for _, s := range later {
		reasons = append(reasons, isStarted(s.id))
	}
	return condition.and(joined("||", reasons)).and(joined("||", []string{deployed, "!" + isUrgent}))
}

const testRemark = "# Runs after its stage, and whenever a later stage has work. gitopsctr create workflow writes this condition."

// setCondition writes a test's condition, after the team's own if there is one.
func setCondition(job *yaml.Node, own string, generated expression) {
	text := strings.Join(generated, "\n")
	if own != "" {
		text = "(" + own + ")\n&& " + text
	}
	if field(job, "if") == nil {
		at := 2*slices.Index(keys(job), "needs") + 2
		job.Content = slices.Insert(job.Content, at, textNode("if"), textNode(""))
	}
	at := 2 * slices.Index(keys(job), "if")
	key := job.Content[at]
	value := textNode(text)
	key.HeadComment = cmp.Or(key.HeadComment, testRemark)
	value.Style = yaml.LiteralStyle
	value.LineComment = job.Content[at+1].LineComment
	job.Style = 0 // block style
	job.Content[at+1] = value
}

var (
	statusFunction = regexp.MustCompile(`\b(always|success|failure|cancelled)\(\)`)
	// writtenCondition matches the result of setCondition, and captures the team's part.
	writtenCondition = regexp.MustCompile(`(?s)^(?:\((.*)\)\n&& )?` + regexp.QuoteMeta(nothingFailed) + `\n.*'start'.*inputs\.operation\)\)$`)
	braces           = regexp.MustCompile(`(?s)^\$\{\{(.*)\}\}$`)
)

// ownCondition returns the part of a test's condition that the team wrote, without braces.
func ownCondition(text string) string {
	text = strings.TrimSpace(text)
	if match := writtenCondition.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return strings.TrimSpace(braces.ReplaceAllString(text, "$1"))
}

// addNeeds appends the IDs that a job does not need yet.
func addNeeds(job *yaml.Node, ids []string) {
	needs := scalars(field(job, "needs"))
	at := 2*slices.Index(keys(job), "needs") + 1
	list := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle, LineComment: job.Content[at].LineComment}
	for _, id := range slices.Concat(needs, slices.DeleteFunc(ids, func(id string) bool { return slices.Contains(needs, id) })) {
		list.Content = append(list.Content, textNode(id))
	}
	if len(list.Content) > len(needs) {
		job.Content[at] = list
	}
}

// ancestors returns the jobs that a job needs, directly or not. In a cycle they include the job itself.
func ancestors(jobs *yaml.Node, id string) []string {
	found := scalars(field(jobs, id, "needs"))
	for i := 0; i < len(found); i++ {
		for _, need := range scalars(field(jobs, found[i], "needs")) {
			if !slices.Contains(found, need) {
				found = append(found, need)
			}
		}
	}
	return found
}
