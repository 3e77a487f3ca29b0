package model

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// stages are the environments of a pipeline, in the order of its promotions.
var stages = []string{"dev", "staging", "prod"}

// services maps the Units of a pipeline to their directories. The Stacks a and b share a template.
var services = map[string]string{"net": "net", "app": "app", "cron": "cron", "a/db": "a", "a/web": "a", "b/db": "b", "b/web": "b"}

// TestProvenPromotions checks invariant 16 of docs/spec/invariants.md in random histories of three environments, with failures,
// rollbacks and hotfixes.
func TestProvenPromotions(t *testing.T) {
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+(*sequences+2)/3; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			p := newPipeline(t, seed)
			p.everywhere()
			p.setTemplate(p.next("t"))
			p.edit("net", "a")
			p.everywhere()
			for range 2 * *actions {
				p.act()
			}
			p.recover()
		})
	}
}

// A pipeline is a world whose Units run the file version of their directory, and a text of the template.
type pipeline struct {
	*world
	random *rand.Rand
	serial int
	// allowed is the content that may run in a target, as "environment/unit content": a promotion has found it live in the source,
	// or an operator has approved it.
	allowed map[string]bool
	// deployed are the desired revisions at which an environment was clean.
	deployed map[string][]string
	// rolledBack are the environments that have had a rollback.
	rolledBack map[string]bool
}

func newPipeline(t *testing.T, seed uint64) *pipeline {
	t.Helper()
	p := &pipeline{random: rand.New(rand.NewPCG(seed, 1)), allowed: map[string]bool{}, deployed: map[string][]string{},
		rolledBack: map[string]bool{}}
	p.world = newWorld(t, settings{}, versions{})
	p.cloud.readsFiles = true
	for i, env := range stages {
		dir, spec := "deployment/environments/"+env+"/", "{}"
		if i > 0 {
			gate := "none"
			if env == "prod" && seed%2 == 0 {
				gate = "pullRequest"
			}
			spec = fmt.Sprintf("{changeGate: %s, promotion: {allowedSources: [%s]}, policy: {promote: proven, gateCovers: %s}}", gate, stages[i-1],
				[]string{"chain", "step"}[seed/2%2])
		}
		p.extra[dir+"environment.yaml"] = core("Environment", env, spec)
		gittest.Write(t, filepath.Join(p.clone, dir, "environment.yaml"), p.extra[dir+"environment.yaml"])
		for name, producer := range map[string]string{"net": "", "app": "net", "cron": ""} {
			p.extra[dir+"units/"+name+".yaml"] = strings.Replace(unit(name, "d", producer), "path: module", "path: "+name, 1)
		}
		for _, name := range []string{"a", "b"} {
			p.extra[dir+"stacks/"+name+".yaml"] = core("Stack", name, "{template: shop, parameters: {version: "+name+"}}")
		}
	}
	for _, dir := range services {
		p.extra[dir+"/version"] = "f0"
	}
	p.setTemplate("t0")
	p.commit()
	return p
}

func (p *pipeline) setTemplate(text string) {
	units := "db: " + unit("", text, "net") + ", web: " + unit("", text, "db")
	p.extra[templateFile] = template(strings.ReplaceAll(units, "path: module", "path: {fromParameter: {name: version}}"))
}

func (p *pipeline) next(prefix string) string {
	p.serial++
	return fmt.Sprint(prefix, p.serial)
}

func choose[T any](p *pipeline, choices ...T) T { return choices[p.random.IntN(len(choices))] }

// content returns the template text and the file that a Unit runs, without its inputs, or "" if it does not run as a whole.
func (p *pipeline) content(env, unit string) string {
	objects := p.cloud.values()[env+"/"+unit]
	if text, _, _ := strings.Cut(objects[0], "("); objects[0] == objects[1] {
		return text
	}
	return ""
}

func (p *pipeline) act() {
	service, to := choose(p, "net", "app", "cron", "a", "b"), choose(p, stages[1:]...)
	switch action := p.random.IntN(14); action {
	case 0, 1, 2:
		p.edit(service)
		if action > 0 {
			p.converge("dev", p.sometimesFails())
		}
	case 3:
		p.converge(choose(p, stages...), fault{})
	case 4, 5:
		p.promote(promote.Request{To: to})
	case 6, 7, 8:
		p.promote(promote.Request{To: to, Units: []string{service}})
	case 9:
		p.hotfix(to, service)
	case 10, 11, 12:
		p.rollBack(choose(p, stages...), service)
	default:
		p.liftHolds()
	}
}

// edit commits new files for services, and sometimes a new template.
func (p *pipeline) edit(dirs ...string) {
	p.t.Log("edit", dirs)
	for _, dir := range dirs {
		p.extra[dir+"/version"] = p.next("f")
	}
	if p.random.IntN(5) == 0 {
		p.setTemplate(p.next("t"))
	}
	p.commit()
}

func (p *pipeline) sometimesFails() fault {
	if p.random.IntN(3) > 0 {
		return fault{}
	}
	return fault{event: fail, at: choose(p, "first", "second")}
}

// converge deploys an environment through its gate, and then checks the invariant.
func (p *pipeline) converge(env string, f fault) operation.Outcome {
	request := apply.Request{Target: target(env), Authored: true, SourceRevision: "HEAD", Default: true}
	j := p.start(call((*engine.Engine).Converge, converge.Request{ApplyRequest: request}), f)
	p.t.Logf("converge %s with %+v: %s, %v", env, f, j.outcome.Run.Result, j.err)
	if j.err != nil && !errors.As(j.err, new(*operation.DriverError)) {
		p.t.Fatal(j.err)
	}
	for key, objects := range p.cloud.values() {
		for _, object := range objects {
			if text, _, _ := strings.Cut(object, "("); !strings.HasPrefix(key, "dev/") && text != "" && !p.allowed[key+" "+text] {
				p.t.Fatalf("%s runs %s, which no promotion found in its source and no operator approved", key, text)
			}
		}
	}
	held := slices.ContainsFunc(j.outcome.Run.Problems, func(problem report.Problem) bool { return strings.Contains(problem.Fix, "lift-hold") })
	for _, u := range j.outcome.Run.Units {
		if j.err == nil && !held && j.outcome.Publication.CandidateRef == "" && strings.Contains(u.Reason, "inputs are outdated") {
			p.t.Fatalf("%s of %s does not get its producer's value: %s", u.Unit, env, u.Reason)
		}
	}
	if j.outcome.Run.Result == report.RunClean {
		p.deployed[env] = append(p.deployed[env], p.head(desiredRef(env)).Revision())
	}
	if p.accept(j.outcome) {
		return p.converge(env, fault{})
	}
	return j.outcome
}

// accept checks and merges the pull request of a command, and reports whether there was one.
func (p *pipeline) accept(o operation.Outcome) bool {
	if o.Publication.CandidateRef == "" {
		return false
	}
	p.check(p.checkCandidate(o.Publication))
	p.checkOut("main")
	p.merge(o)
	return true
}

// promote publishes a promotion and usually deploys it. A deployed service must run what its source does, and no other may change.
func (p *pipeline) promote(r promote.Request) {
	from, before := stages[slices.Index(stages, r.To)-1], p.cloud.values()
	settled := p.isSettled(r.To)
	j := p.start(call((*engine.Engine).Promote, r), fault{})
	p.t.Logf("promote %v to %s: %s, %v", r.Units, r.To, j.outcome.Run.Result, j.err)
	if j.err != nil && !errors.As(j.err, new(*promotion.UncleanError)) && !strings.Contains(j.err.Error(), "text of the template") {
		p.t.Fatal(j.err)
	}
	if result := j.outcome.Run.Result; j.err != nil || result == report.RunHeld || result == report.RunStale {
		return
	}
	released := func(unit string) bool {
		return r.Units == nil || services[unit] == r.Units[0] || unit == "net" && r.Units[0] != "cron"
	}
	for unit := range services {
		if released(unit) {
			p.allowed[r.To+"/"+unit+" "+p.content(from, unit)] = true
		}
	}
	p.accept(j.outcome)
	if p.random.IntN(4) == 0 || p.converge(r.To, p.sometimesFails()).Run.Result != report.RunClean {
		return
	}
	for unit := range services {
		want, _, _ := strings.Cut(before[r.To+"/"+unit][0], "(")
		if released(unit) {
			want = p.content(from, unit)
		}
		if got := p.content(r.To, unit); got != want && (released(unit) || settled) && len(j.outcome.Run.Problems) == 0 {
			p.t.Fatalf("%s of %s: want %s, got %s", unit, r.To, want, got)
		}
	}
}

// isSettled reports whether an environment has no pending deployment.
func (p *pipeline) isSettled(env string) bool {
	return slices.Contains(p.deployed[env], p.head(desiredRef(env)).Revision())
}

// hotfix releases a new file of one service, which must not run before it is approved.
func (p *pipeline) hotfix(to, service string) {
	fix := p.next("h")
	p.extra[service+"/version"] = fix
	p.commit()
	j := p.start(call((*engine.Engine).Promote, promote.Request{To: to, Units: []string{service}, SpecificationRevision: "HEAD", Hotfix: true}), fault{})
	p.t.Logf("hotfix %s of %s in %s: %s, %v", fix, service, to, j.outcome.Run.Result, j.err)
	if j.err != nil && strings.Contains(j.err.Error(), "roll them back too") && p.rolledBack[to] {
		return
	}
	p.check(j.err)
	p.accept(j.outcome)
	for range 3 { // a blocked Unit hides the codes of its consumers
		var codes []string
		for _, u := range p.converge(to, fault{}).Run.Units {
			if code := approvalCode.FindString(u.Err); u.Blocked && services[u.Unit] == service {
				text := p.state(to).Unit(u.Unit).Spec.Path("terraform", "variables", "version").Str()
				codes, p.allowed[to+"/"+u.Unit+" "+text+"+"+fix] = append(codes, code), true
			}
		}
		if codes == nil || p.random.IntN(6) == 0 {
			return
		}
		p.accept(p.start(func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
			if err := e.Enforce(ctx, to, review.Policy{Approvals: codes}); err != nil {
				return operation.Outcome{}, err
			}
			return convergeIn(to)(ctx, e)
		}, fault{}).outcome)
	}
}

func (p *pipeline) rollBack(env, service string) {
	var units []string
	for unit, dir := range services {
		if dir == service {
			units = append(units, unit)
		}
	}
	if p.random.IntN(3) == 0 {
		units = nil
	}
	earlier := slices.DeleteFunc(slices.Clone(p.deployed[env]), func(revision string) bool { return revision == p.head(desiredRef(env)).Revision() })
	if len(earlier) == 0 {
		return
	}
	p.rolledBack[env] = true
	j := p.start(rollBack(env, choose(p, earlier...), units...), fault{})
	p.t.Logf("roll back %v in %s: %s, %v", units, env, j.outcome.Run.Result, j.err)
	p.accept(j.outcome)
	p.converge(env, p.sometimesFails())
	if next := slices.Index(stages, env) + 1; next < len(stages) && p.random.IntN(2) == 0 {
		p.promote(promote.Request{To: stages[next]})
	}
}

// everywhere deploys dev and releases all of it to the other environments, which must then run the same.
func (p *pipeline) everywhere() {
	p.converge("dev", fault{})
	for i, to := range stages[1:] {
		for unit := range services {
			p.allowed[to+"/"+unit+" "+p.content(stages[i], unit)] = true
		}
		p.accept(p.must(call((*engine.Engine).Promote, promote.Request{To: to, AllowOlderSource: true})))
		p.converge(to, fault{})
	}
	want, got := map[string]string{}, map[string]string{}
	for _, unit := range slices.Sorted(maps.Keys(services)) {
		want[unit], got[unit] = p.cloud.values()["dev/"+unit][1], p.cloud.values()["prod/"+unit][1]
		if !strings.Contains(want[unit], "+"+p.extra[services[unit]+"/version"]+"(") {
			p.t.Errorf("%s of dev runs %s, which is not the head of main", unit, want[unit])
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		p.t.Errorf("prod differs from dev (-dev +prod):\n%s", diff)
	}
}

// recover lifts the holds, and releases first a producer and then all of main.
func (p *pipeline) recover() {
	p.liftHolds()
	p.edit("net") // its new value must reach the Units that are still rolled back
	p.converge("dev", fault{})
	for _, to := range stages[1:] {
		p.promote(promote.Request{To: to, Units: []string{"net"}})
	}
	p.everywhere()
}

func (p *pipeline) liftHolds() {
	p.t.Log("lift the holds")
	for _, env := range stages {
		p.must(liftHold(env))
	}
}
