package stages

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// TestWaitingJobsDoWhatWasShown checks invariant 24 of docs/spec/invariants.md. Other teams merge, release, hold and roll back between the
// preview of a manual run and its job, and old jobs run again.
func TestWaitingJobsDoWhatWasShown(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, hosttest.Sized[uint64](t, 1, 1, 8)); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			p := newPlatform(t, seed)
			var jobs []waitingJob
			for range cmp.Or(*rounds, hosttest.Sized(t, 2, 3, 4)) {
				p.ship()
				job, waits := p.preview()
				if !waits {
					continue
				}
				for range p.random.IntN(3) {
					p.meanwhile(job.form["environment"])
				}
				p.releaseJob(job)
				if jobs = append(jobs, job); p.chance(2) {
					p.releaseJob(jobs[p.random.IntN(len(jobs))])
				}
			}
			t.Logf("jobs: %v", p.effective)
		})
	}
}

// A waitingJob is the second job of a manual run.
type waitingJob struct {
	form map[string]string
	// commit is that of the run, and passed are the outputs of route.
	commit string
	passed []string
	// shown are the effects that the job has if it starts right after its preview.
	shown []string
}

// ship releases an application to dev, and promotes it unless something stops it.
func (p *platform) ship() {
	application := p.release()
	p.Do("deploy dev")
	p.Command("promote", "-e", "prod", "--service", application, "--converge", "--yes")
}

// meanwhile is the work of another team.
func (p *platform) meanwhile(name string) {
	application := p.pick(applications...)
	step := p.pick("ship", "ship", "fix", "merge", "hold", "lift", "rollback")
	p.T.Logf("  meanwhile: %s %s", step, application)
	switch step {
	case "ship":
		p.ship()
	case "fix":
		p.Do("lift-hold -e dev; lift-hold -e prod")
		p.ship()
	case "merge":
		p.release()
	case "hold":
		p.Do("hold -e " + name + " --service " + application + " --reason incident")
	case "lift":
		p.Do("lift-hold -e " + name)
	case "rollback":
		p.Command("rollback", "-e", name, "--service", application, "--to", "previous", "--reason", "incident", "--converge", "--yes")
	}
}

// preview starts a manual run. It returns false if its first job starts no second one.
func (p *platform) preview() (job waitingJob, waits bool) {
	name, application := p.pick("dev", "prod", "prod"), p.pick(applications...)
	switch p.pick("rollback", "rollback", "rollback-service", "lift-hold", "converge", "reapply") {
	case "rollback":
		job.form = formOf("rollback", "revision=previous", "reason=errors")
	case "rollback-service":
		job.form = formOf("rollback", "revision=previous", "reason=errors", "service="+application)
	case "lift-hold":
		p.Do("hold -e " + name + " --service " + application + " --reason freeze")
		job.form = formOf("lift-hold")
	case "converge":
		p.release()
		job.form = formOf("converge")
	case "reapply":
		job.form = formOf("reapply", "unit="+application)
	}
	job.form["environment"], job.commit = name, p.Revision("HEAD")
	exit := p.FormJob(job.form, "operation=route", "source-branch=main")
	p.T.Logf("preview %v: exit %d", job.form, exit)
	if exit != 0 {
		return job, false
	}
	for _, output := range []string{"rollback-revision", "previewed-effects"} {
		job.passed = append(job.passed, output+"="+p.JobOutput(output))
	}
	job.shown, _ = job.run(p.Fork(p.T))
	return job, true
}

// releaseJob runs a job, which may have run before.
func (p *platform) releaseJob(job waitingJob) {
	p.T.Helper()
	immediate := p.Fork(p.T)
	effects, exit := job.run(p.World)
	p.T.Logf("job %v: exit %d, %v", job.form, exit, effects)
	if unshown := without(effects, job.shown); len(unshown) > 0 {
		p.T.Fatalf("the job has done %v, and its preview showed %v:\n%s", unshown, job.shown, p.Summary())
	}
	if !strings.Contains(p.Summary(), "its preview did not show") {
		p.effective["ran"]++
		return
	}
	p.effective["refused"]++
	job.passed = job.passed[:1]
	if unbound, _ := job.run(immediate); len(without(unbound, job.shown)) == 0 {
		p.effective["refused, although its files and holds were shown"]++
	}
	if len(effects) > 0 || exit != 1 {
		p.T.Fatalf("a refused job has done %v, with the exit code %d", effects, exit)
	}
}

// run runs the job in a world. It returns the releases that it has changed, and the holds that it has ended.
func (job waitingJob) run(w *enginetest.World) (effects []string, exit int) {
	name := job.form["environment"]
	files, holds := liveFiles(w, name), holdsIn(w, name)
	variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITOPSCTR_STAGES": "dev prod", "GITHUB_SHA": job.commit}
	exit = w.EventJob(map[string]any{"inputs": job.form}, variables, slices.Concat(job.passed, []string{"operation=deliver", "environment=" + name})...)
	for unit, now := range liveFiles(w, name) {
		if now != files[unit] {
			effects = append(effects, unit+": "+files[unit]+" -> "+now)
		}
	}
	after := holdsIn(w, name)
	for hold := range maps.Keys(holds) {
		if !after[hold] {
			effects = append(effects, "lift "+hold)
		}
	}
	slices.Sort(effects)
	return effects, exit
}

// liveFiles returns the version of the files that each Unit runs.
func liveFiles(w *enginetest.World, name string) map[string]string {
	files := map[string]string{}
	for _, unit := range platformUnits {
		files[unit] = strings.Fields(w.Live(name + "/" + unit))[0]
	}
	return files
}

// holdsIn returns "ID UNIT" for each Unit of each hold.
func holdsIn(w *enginetest.World, name string) map[string]bool {
	view, err := w.Engine().Stages.Environments.View(w.T.Context(), environment.Target{Environment: name})
	w.Check(err)
	held := map[string]bool{}
	for _, h := range view.Holds {
		for _, unit := range h.Units {
			held[h.ID()+" "+unit] = true
		}
	}
	return held
}
