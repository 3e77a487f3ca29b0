package workflowfile

import (
	"fmt"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// readsJob matches an expression that names a job, or the output that starts it. It captures the text before the ID, and the ID.
var readsJob = regexp.MustCompile(`\b(needs\.(?:route|\*)\.outputs\.|needs\.|needs\[')([\w-]+)`)

// followStages makes one of the team's jobs name the successors of the stage jobs that it named.
func (u *update) followStages(id string, job *yaml.Node) error {
	own := clone(job)
	removeGeneratedCondition(own) // connectTeamJobs writes it again
	if old, found := u.findSplitRead(own); found {
		return &AmbiguousEditError{fmt.Sprintf("the job %s reads %s, which becomes %s", id, old.id, wording.All(idsOf(u.successors(old)))),
			"name the new jobs in its expressions"}
	}
	u.renameReads(job)
	var needs []string
	for _, need := range scalars(field(job, "needs")) {
		ids := []string{need}
		if need == startJob && !u.PromotesStage() && !slices.Contains(u.team, need) {
			ids = nil
		}
		if old, isStage := u.oldStage(need); isStage {
			switch successors := u.successors(old); {
			case len(successors) > 0:
				ids = idsOf(successors)
			case old.isAmong(u.stages()):
				return &AmbiguousEditError{
					fmt.Sprintf("the job %s needs %s, which deployed %s and will deploy other environments", id, need, wording.All(old.environments)),
					"remove it from those needs"}
			}
		}
		needs = append(needs, ids...)
	}
	setNeeds(job, needs)
	return nil
}

// oldStage returns the existing stage job with an ID.
func (u *update) oldStage(id string) (_ stage, found bool) {
	if i := slices.Index(idsOf(u.oldStages), id); i >= 0 {
		return u.oldStages[i], true
	}
	return stage{}, false
}

// findSplitRead returns an existing stage job that an expression in a tree reads, and whose ID none of its several successors keeps.
func (u *update) findSplitRead(n *yaml.Node) (_ stage, found bool) {
	for _, match := range readsJob.FindAllStringSubmatch(n.Value, -1) {
		if old, isStage := u.oldStage(match[2]); isStage && len(u.successors(old)) > 1 && !old.isAmong(u.successors(old)) {
			return old, true
		}
	}
	for _, child := range n.Content {
		if old, found := u.findSplitRead(child); found {
			return old, true
		}
	}
	return stage{}, false
}

// renameReads makes the expressions of a job read the only successor of each stage job that they read.
func (u *update) renameReads(job *yaml.Node) {
	rename := func(read string) string {
		match := readsJob.FindStringSubmatch(read)
		if old, isStage := u.oldStage(match[2]); isStage && len(u.successors(old)) == 1 {
			return match[1] + u.successors(old)[0].id
		}
		return read
	}
	rewrite(job, func(text string) string { return readsJob.ReplaceAllStringFunc(text, rename) })
}

// findTests returns the team's jobs that each generated job waits for. A stage waits for the tests of all its predecessors.
func (u *update) findTests(jobs *yaml.Node) map[string][]string {
	testsOf := func(id string) []string { return among(scalars(field(jobs, id, "needs")), u.team) }
	tests := map[string][]string{checkJob: testsOf(checkJob), routeJob: testsOf(routeJob), promotionJob: testsOf(promotionJob),
		startJob: testsOf(startJob)}
	for _, s := range u.stages() {
		for _, old := range u.predecessors(s) {
			tests[s.id] = append(tests[s.id], testsOf(old.id)...)
		}
	}
	return tests
}

// setNeeds replaces the needs that a job has, unless they are the same. It lists each ID once.
func setNeeds(job *yaml.Node, ids []string) {
	list := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle}
	for i, id := range ids {
		if slices.Index(ids, id) == i {
			list.Content = append(list.Content, textNode(id))
		}
	}
	if slices.Equal(scalars(list), scalars(field(job, "needs"))) {
		return
	}
	at := 2*slices.Index(keys(job), "needs") + 1
	list.LineComment = job.Content[at].LineComment
	job.Content[at] = list
}
