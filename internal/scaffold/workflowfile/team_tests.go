package workflowfile

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
)

// A test is one of the team's own jobs that a stage waits for. A test between two stages needs special care. Suppose that smoke needs
// deploy-dev, and deploy-prod needs smoke. If dev has no work, the forge skips deploy-dev and therefore smoke, so the commit could
// reach prod untested. An update therefore rewrites the needs and the condition of smoke, so that it also runs when only prod has work.
//
// A follower is one of the team's jobs that needs a stage, and that no stage waits for, such as a smoke test of prod. The forge would skip
// it whenever any earlier stage is skipped, as in every promotion. An update makes it depend only on the last stage that it needs.

// connectTeamJobs extends the needs and conditions of the team's tests and followers, and names the jobs that it changes.
func (u *update) connectTeamJobs(jobs *yaml.Node) error {
	var directNeeds, allNeeds []string // of any stage
	for _, s := range u.stages() {
		directNeeds = append(directNeeds, scalars(field(jobs, s.id, "needs"))...)
		allNeeds = append(allNeeds, ancestors(jobs, s.id)...)
	}
	for _, id := range u.team {
		job := field(jobs, id)
		isTest := slices.Contains(allNeeds, id)
		before := ancestors(jobs, id)
		if isTest && slices.Contains(before, id) {
			return fmt.Errorf("the job %s needs a stage that waits for it, because a stage also needs the earlier stages and their tests", id)
		}
		existing := textOf(field(job, "if"))
		own := ownCondition(existing)
		if own != "" && slices.Contains(directNeeds, id) {
			u.warnings = append(u.warnings, "the job "+id+" has its own condition; if that skips it, the stages that need it deploy nothing")
		}
		var effect string
		switch last := lastStageAmong(u.stages(), before); {
		case statusFunction.MatchString(own):
			continue // with always() or the like, the team has decided what happens after a skipped job
		case last < 0:
			removeGeneratedCondition(job)
			effect = "no longer needs a stage, so its generated condition is removed"
		case isTest:
			u.connectTest(jobs, id, own, last)
			effect = "now runs after " + u.stages()[last].id + ", and whenever a later stage has work"
		default:
			u.connectFollower(job, own, u.stages()[last])
			effect = "now runs whenever " + u.stages()[last].id + " succeeds, even if an earlier stage is skipped"
		}
		if textOf(field(job, "if")) != existing {
			u.warnings = append(u.warnings, "the job "+id+" "+effect)
		}
	}
	return nil
}

// connectTest makes a test also run when a stage after the tested one has work. tested is an index of the stages.
func (u *update) connectTest(jobs *yaml.Node, id, own string, tested int) {
	stages := u.stages()
	later := stages[tested+1:]
	// The test must need every job that can start a later stage, because its condition reads their outputs.
	starters := []string{routeJob}
	for _, s := range stages[:tested+1] {
		starters = append(starters, s.id)
	}
	promotes := slices.ContainsFunc(later, func(s stage) bool { return s.promoted })
	if promotes && !slices.Contains(ancestors(jobs, promotionJob), id) {
		starters = append(starters, promotionJob)
	}
	if slices.ContainsFunc(later, stage.promotesTogether) && !slices.Contains(ancestors(jobs, startJob), id) {
		starters = append(starters, startJob)
	}
	job := field(jobs, id)
	setCondition(job, own, u.testCondition(job, stages[tested], later), testRemark)
	addNeeds(job, starters)
}

// connectFollower makes a job run whenever a stage has deployed. A condition can read only the results of direct needs.
func (u *update) connectFollower(job *yaml.Node, own string, followed stage) {
	setCondition(job, own, append(u.needsPassed(job), "&& "+succeeded(followed.id)), followerRemark)
	addNeeds(job, []string{followed.id})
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

func succeeded(id string) string { return "needs." + id + ".result == 'success'" }

// needsPassed returns the condition that nothing has failed, and that the team's jobs which a job needs have succeeded.
func (u *update) needsPassed(job *yaml.Node) expression {
	condition := expression{nothingFailed}
	for _, need := range scalars(field(job, "needs")) {
		if slices.Contains(u.team, need) {
			condition = append(condition, "&& "+succeeded(need))
		}
	}
	return condition
}

// testCondition returns the condition under which a test runs. The team's jobs that it needs must have succeeded. In addition, either
// the tested stage has just deployed, or a later stage has work and the run is not an urgent operation such as a rollback.
func (u *update) testCondition(job *yaml.Node, tested stage, later []stage) expression {
	deployed := succeeded(tested.id)
	reasons := []string{deployed}
	for _, s := range later {
		reasons = append(reasons, isStarted(s.id))
	}
	return u.needsPassed(job).and(joined("||", reasons)).and(joined("||", []string{deployed, "!" + isUrgent}))
}

// addNeeds appends the IDs that a job does not need yet.
func addNeeds(job *yaml.Node, ids []string) {
	setNeeds(job, slices.Concat(scalars(field(job, "needs")), ids))
}

// ancestors returns the jobs that a job needs, directly or not. In a cycle they include the job itself.
func ancestors(jobs *yaml.Node, id string) []string {
	needsOf := func(id string) []string { return scalars(field(jobs, id, "needs")) }
	return graph.Reachable(needsOf(id), needsOf)
}
