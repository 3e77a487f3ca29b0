package incidents

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// A team causes the troubles of one history, and keeps the record by which each job is judged.
type team struct {
	*world
	random *rand.Rand
	// main has the commits of that branch, oldest first.
	main []commit
	// runs counts the workflow runs. finished are the jobs of main, and late the job that the next one overtakes, or nil.
	runs     int
	finished []result
	late     func()
	// accepted has the resources whose loss a person has seen or asked for.
	accepted map[string]bool
	// deletesRemoved is set once the team has asked to delete the Units whose documents are removed.
	deletesRemoved bool
	// story has the events and the pages, for the report of a failure.
	story []string
}

// A commit of main edits one Unit, or none.
type commit struct {
	project
	sha, unit string
	// pull is the number of its pull request, or 0.
	pull int
}

func newTeam(w *world, random *rand.Rand) *team {
	m := &team{world: w, random: random, main: []commit{{project: firstProject(w.setup), sha: w.head()}}, runs: 1, accepted: map[string]bool{}}
	w.t.Cleanup(func() {
		if w.t.Failed() || testing.Verbose() {
			w.t.Logf("%+v\n%s", w.setup, strings.Join(m.story, "\n"))
		}
	})
	return m
}

func (m *team) tell(format string, arguments ...any) {
	m.story = append(m.story, "=== "+fmt.Sprintf(format, arguments...))
}

func (m *team) tip() commit { return m.main[len(m.main)-1] }

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// suffer plays a release and two or three further troubles. Most are about one Unit, so that they overlap.
func (m *team) suffer() {
	focus := pick(m.random, units...)
	m.release(focus)
	for range 2 + m.random.IntN(2) {
		trouble := pick(m.random, m.release, m.release, m.release, m.revert, m.revert, m.revert, m.removeDocument, m.pushUnrelated,
			m.editByHand, m.leaveLock, m.rerunAnyJob, m.reapply, m.spendNight, m.tryAdvice)
		trouble(pick(m.random, focus, focus, pick(m.random, units...)))
	}
	m.runLateJob()
}

func (m *team) release(unit string) {
	r, n := m.tip().roots[unit], len(m.main)
	r.features = append(slices.Clip(r.features), fmt.Sprint("feature-", n))
	kind := pick(m.random, "a feature", "a new address", "a new disk", "a new disk", "a mistake")
	switch kind {
	case "a new address":
		r.address = n
	case "a new disk":
		r.disk = n
	case "a mistake":
		r.broken = true
	}
	m.tell("%s gets %s", unit, kind)
	m.queue(m.change(unit, r, m.anyWay()))
}

// revert undoes the last edit of a Unit, if it has one.
func (m *team) revert(unit string) {
	for i, c := range slices.Backward(m.main) {
		if c.unit == unit {
			m.tell("commit %d of %s is reverted", i, unit)
			m.queue(m.change(unit, m.main[i-1].roots[unit], m.anyWay()))
			return
		}
	}
}

// removeDocument retires app, which no other Unit reads.
func (m *team) removeDocument(string) {
	r := m.tip().roots["app"]
	r.removed = true
	m.tell("app loses its document")
	m.queue(m.change("app", r, m.anyWay()))
}

func (m *team) pushUnrelated(string) {
	m.tell("a bot pushes")
	m.queue(m.change("", root{}, directPush))
}

// editByHand deletes a server. A locked state may be unsaved, and its edit would conflict with the saved copy.
func (m *team) editByHand(unit string) {
	if !m.cloud.isLocked(unit) && !m.tip().roots[unit].removed {
		m.tell("the server of %s is deleted by hand", unit)
		m.cloud.deleteServer(unit)
	}
}

// leaveLock lets a release meet an abandoned lock.
func (m *team) leaveLock(unit string) {
	if !m.cloud.isLocked(unit) {
		m.tell("a laptop leaves a lock on %s", unit)
		m.cloud.abandonLock(unit)
	}
	m.release(unit)
}

func (m *team) rerunAnyJob(string) {
	if len(m.finished) > 0 {
		m.deploy(m.again(pick(m.random, m.finished...).job), noFault)
	}
}

func (m *team) reapply(unit string) {
	if !m.tip().roots[unit].removed {
		m.deploy(m.manual(map[string]string{"units": unit, "reapply": "true"}), noFault)
	}
}

func (m *team) spendNight(string) { m.deploy(m.start("schedule"), noFault) }

// tryAdvice is an early attempt to recover, which may meet a fault of its own.
func (m *team) tryAdvice(string) {
	if j, advised := m.advisedJob(); advised {
		m.deploy(j, m.anyFault())
	}
}

// A way brings a commit to main.
type way string

const (
	plannedMerge   way = "a merge"
	unplannedMerge way = "a merge without a plan"
	directPush     way = "a direct push"
)

func (m *team) anyWay() way {
	return pick(m.random, plannedMerge, plannedMerge, plannedMerge, unplannedMerge, directPush)
}

func (m *team) anyFault() fault {
	return pick(m.random, noFault, noFault, noFault, outage, outage, expiredLogin, cancelled, killed)
}

// change commits a root, or nothing if unit is "", and returns the job of that push.
func (m *team) change(unit string, r root, by way) job {
	old, number := m.tip(), len(m.main)
	next := commit{project: old.with(unit, r), unit: unit}
	next.sha = m.commit(next.project, fmt.Sprint("Change ", number))
	head := next.sha
	if by == directPush {
		m.acceptPush(old.project, next.project)
	} else {
		next.pull, next.sha = number, m.propose(number)
	}
	if by == plannedMerge {
		m.review(number, head)
	}
	m.push("main")
	m.main = append(m.main, next)
	m.tell("%s makes that commit %d, %.7s", by, number, next.sha)
	j := m.start("push")
	j.before = old.sha
	return j
}

// review runs the check of a pull request, and reads its comment.
func (m *team) review(pull int, head string) {
	j := m.start("pull_request")
	j.sha, j.before, j.pull = head, m.tip().sha, pull
	plan := m.run(j, noFault)
	comment := m.comment(pull)
	if !plan.passed || comment == "" {
		m.t.Fatalf("want that %s passes with a comment, got:\n%s", j, plan.log)
	}
	m.tell("%s comments:\n%s", j, m.readPage(comment).Text)
	if m.destroy != "approve" {
		m.acceptShown(comment)
	}
}

// queue decides when the job of a push runs. The forge may cancel it in the queue, or start it after the next job.
func (m *team) queue(j job) {
	f := m.anyFault()
	switch timing := m.random.IntN(6); {
	case timing == 0:
		m.tell("its job never runs")
	case timing == 1 && m.late == nil:
		m.late = func() { m.deploy(j, f) }
	default:
		m.deploy(j, f)
	}
}

func (m *team) runLateJob() {
	if late := m.late; late != nil {
		m.late = nil
		late()
	}
}

func (m *team) start(event string) job {
	m.runs++
	return job{id: m.runs, attempt: 1, event: event, sha: m.tip().sha}
}

func (m *team) manual(form map[string]string) job {
	j := m.start("workflow_dispatch")
	j.form = form
	return j
}

// again returns the next attempt of a job's run.
func (m *team) again(j job) job {
	for _, other := range m.finished {
		if other.id == j.id {
			j.attempt = other.attempt + 1
		}
	}
	return j
}

// deploy runs a job of main, and judges it.
func (m *team) deploy(j job, f fault) {
	before := m.cloud.journal()
	done := m.run(j, f)
	m.finished = append(m.finished, done)
	m.tell("%s with the fault %q passes: %t; calls: %v\n%s", j, f, done.passed, m.cloud.journal()[len(before):], done.summary)
	m.checkCalls(before)
	m.checkSummary(done, f)
	m.checkComments()
	m.runLateJob()
}
