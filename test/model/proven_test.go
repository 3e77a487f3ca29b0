package model

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/content"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// stages are the environments of a pipeline, in the order of its promotions.
var stages = []string{"dev", "staging", "prod"}

// pipelineUnits maps the Units of a pipeline to their producers. Each has its files in a directory of its name. The Stacks a and b share
// a template, and cron has a promoted value in the place of a text.
var pipelineUnits = map[string]string{"net": "", "app": "net", "cron": "", "a/db": "net", "a/web": "a/db", "b/db": "net", "b/web": "b/db"}

func serviceOf(unit string) string {
	service, _, _ := strings.Cut(unit, "/")
	return service
}

// unitsOf returns the Units of a service, sorted.
func unitsOf(service string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(pipelineUnits)), func(unit string) bool { return serviceOf(unit) != service })
}

// TestProvenPromotions checks invariant 16 of docs/spec/invariants.md in random histories of three environments, with failures,
// rollbacks, hotfixes, settings and plans that are published late.
func TestProvenPromotions(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+(sequenceCount(t)+2)/3; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			p := newPipeline(t, seed)
			p.everywhere()
			p.setTemplate(p.next("t"))
			p.edit("net", "a/db")
			p.everywhere()
			for range 2 * *actions {
				p.act()
			}
			p.recover()
		})
	}
}

// A pipeline is a world whose Units run the file version of their directory, a text, and a setting of their environment.
type pipeline struct {
	*world
	random *rand.Rand
	serial int
	dbText string
	// allowed is the content that may run in a target, as "environment/unit content": a promotion has found it live in the source,
	// or an operator has approved it.
	allowed map[string]bool
	// passed has the same keys for the content of the producers with whose values a Unit has run to its end.
	passed map[string]bool
	// settings are those on main, by "environment/service".
	settings map[string]string
	// deployed are the desired revisions at which an environment was clean.
	deployed map[string][]string
	// waiting are the promotions that are planned and not published.
	waiting []release
}

// A running is the live value of a Unit, taken apart.
type running struct{ Text, Setting, File string }

// parseValue returns the parts of a value of the form TEXT~SETTING+FILE(INPUT).
func parseValue(value string) (r running, input string) {
	own, input, _ := strings.Cut(value, "(")
	version, file, _ := strings.Cut(own, "+")
	text, setting, _ := strings.Cut(version, "~")
	return running{Text: text, Setting: setting, File: file}, strings.TrimSuffix(input, ")")
}

// content returns the parts that come from the source environment.
func (r running) content() string { return r.Text + "+" + r.File }

func newPipeline(t *testing.T, seed uint64) *pipeline {
	t.Helper()
	p := &pipeline{random: rand.New(rand.NewPCG(seed, 1)), allowed: map[string]bool{}, passed: map[string]bool{},
		settings: map[string]string{}, deployed: map[string][]string{}}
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
		p.setUnit(env, "cron", "{fromPromotion: {}}")
		for _, service := range []string{"net", "app", "a", "b"} {
			p.configure(env, service, "s0")
		}
	}
	for unit := range pipelineUnits {
		p.extra[unit+"/version"] = "f0"
	}
	p.setUnit("dev", "cron", "i0")
	p.setTemplate("t0")
	p.commit()
	return p
}

func (p *pipeline) setUnit(env, name, version string) {
	p.extra["deployment/environments/"+env+"/units/"+name+".yaml"] =
		strings.Replace(unit(name, version, pipelineUnits[name]), "path: module", "path: "+name, 1)
}

// configure writes the document of a service, with a setting. cron has none.
func (p *pipeline) configure(env, service, setting string) {
	switch service {
	case "cron":
		return
	case "a", "b":
		p.extra["deployment/environments/"+env+"/stacks/"+service+".yaml"] = core("Stack", service, "{template: shop, parameters: {version: "+setting+"}}")
	default:
		p.setUnit(env, service, "d~"+setting)
	}
	p.settings[env+"/"+service] = setting
}

// setTemplate gives web a new text, and sometimes db too.
func (p *pipeline) setTemplate(text string) {
	if p.dbText == "" || p.random.IntN(2) == 0 {
		p.dbText = text
	}
	var units []string
	for _, u := range [][3]string{{"db", "net", p.dbText}, {"web", "db", text}} {
		spec := unit("", `"`+u[2]+`~${{ parameters.version }}"`, u[1])
		units = append(units, u[0]+": "+strings.Replace(spec, "path: module", `path: "${{ stack }}/`+u[0]+`"`, 1))
	}
	p.extra[templateFile] = strings.Replace(template(strings.Join(units, ", ")), "spec: {", "spec: {interpolate: true, ", 1)
}

func (p *pipeline) next(prefix string) string {
	p.serial++
	return fmt.Sprint(prefix, p.serial)
}

func choose[T any](p *pipeline, choices ...T) T { return choices[p.random.IntN(len(choices))] }

// live returns the Units of an environment that run as a whole.
func (p *pipeline) live(env string) map[string]running {
	units, values := map[string]running{}, p.cloud.values()
	for unit := range pipelineUnits {
		if objects := values[env+"/"+unit]; objects[0] == objects[1] {
			units[unit], _ = parseValue(objects[0])
		}
	}
	return units
}

func sourceOf(env string) string { return stages[slices.Index(stages, env)-1] }

func (p *pipeline) act() {
	service, to := choose(p, "net", "app", "cron", "a", "a", "b"), choose(p, stages[1:]...)
	switch action := p.random.IntN(20); action {
	case 0, 1, 2, 3:
		p.edit(choose(p, unitsOf(service)...))
		if action > 0 {
			p.converge("dev", p.sometimesFails())
		}
	case 4:
		p.converge(choose(p, stages...), fault{})
	case 5, 6:
		p.nowOrLater(p.promotion(to, ""))
	case 7, 8, 9:
		p.nowOrLater(p.promotion(to, service))
	case 10, 11:
		p.nowOrLater(p.hotfix(to, choose(p, unitsOf(service)...)))
	case 12, 13:
		p.nowOrLater(p.setting(to, service))
	case 14, 15:
		p.publishLate()
	case 16, 17:
		p.rollBack(choose(p, stages...), service)
	default:
		p.liftHolds()
	}
}

// edit commits new files for Units, and sometimes a new template or promoted value.
func (p *pipeline) edit(units ...string) {
	p.t.Log("edit", units)
	for _, unit := range units {
		p.extra[unit+"/version"] = p.next("f")
	}
	switch p.random.IntN(4) {
	case 0:
		p.setTemplate(p.next("t"))
	case 1:
		p.setUnit("dev", "cron", p.next("i"))
	}
	p.commit()
}

func (p *pipeline) sometimesFails() fault {
	if p.random.IntN(3) > 0 {
		return fault{}
	}
	return fault{event: fail, at: choose(p, "first", "second"), skip: choose(p, 0, 0, 1, 2)}
}

// converge deploys an environment through its gate, and then checks the invariant.
func (p *pipeline) converge(env string, f fault) operation.Outcome {
	request := apply.Request{Target: target(env), Authored: true, SourceRevision: "HEAD", Default: true}
	j := p.start(call((*engine.Engine).Converge, converge.Request{ApplyRequest: request}), f)
	p.t.Logf("converge %s with %+v: %s, %v", env, f, j.outcome.Run.Result, j.err)
	if j.err != nil && !errors.As(j.err, new(*operation.DriverError)) {
		p.t.Fatal(j.err)
	}
	p.checkLive()
	held := slices.ContainsFunc(j.outcome.Run.Problems, func(problem report.Problem) bool { return strings.Contains(problem.Fix, "lift-hold") })
	for _, u := range j.outcome.Run.Units {
		if j.err == nil && !held && j.outcome.Publication.CandidateRef == "" && strings.Contains(u.Reason.String(), "inputs are outdated") {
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

// checkLive checks that the targets run only content and values that passed in their sources, or that were approved.
func (p *pipeline) checkLive() {
	for key, objects := range p.cloud.values() {
		env, unit, _ := strings.Cut(key, "/")
		for _, object := range slices.DeleteFunc(objects[:], func(value string) bool { return value == "" }) {
			own, input := parseValue(object)
			producer, _ := parseValue(input)
			if objects[0] == objects[1] {
				p.passed[key+" "+producer.content()] = true
			}
			if env == "dev" {
				continue
			}
			if !p.allowed[key+" "+own.content()] {
				p.t.Fatalf("%s runs %s, which no promotion found in its source and no operator approved", key, own.content())
			}
			isHotfix := strings.HasPrefix(producer.File, "h")
			if pipelineUnits[unit] != "" && !isHotfix && !p.passed[sourceOf(env)+"/"+unit+" "+producer.content()] {
				p.t.Fatalf("%s runs with the value %s, with which it has not run in its source", key, producer.content())
			}
		}
	}
}

// A release is a promotion, with the result that it must have.
type release struct {
	request promote.Request
	// changes has the parts that it sets, by Unit. All others must stay as they are.
	changes map[string]running
	// fixed is the Unit that a hotfix changes.
	fixed string
	// plan is set if it is published late.
	plan *changeset.Record
}

// promotion returns the release of a service, or of all for "". Its Units get the content of the source, and the settings of main.
// A direct Unit brings its producer along, and a Stack does not.
func (p *pipeline) promotion(to, service string) release {
	r := release{request: promote.Request{To: to}, changes: map[string]running{}}
	if service != "" {
		r.request.Units = []string{service}
	}
	source := p.live(sourceOf(to))
	for unit := range pipelineUnits {
		if service == "" || serviceOf(unit) == service || (unit == "net" && service == "app") {
			r.changes[unit] = running{Text: source[unit].Text, File: source[unit].File, Setting: p.settings[to+"/"+serviceOf(unit)]}
		}
	}
	return r
}

// hotfix commits a new file of one Unit on a branch from the commit that it runs, and sometimes on main too. The release selects its
// whole service, or everything.
func (p *pipeline) hotfix(to, unit string) release {
	fix := p.next("h")
	p.remote.SetBranch(fix, p.state(to).Unit(unit).Source().Revision)
	p.push(fix, gitstate.Edit{Path: unit + "/version", Content: []byte(fix)})
	if p.random.IntN(3) == 0 {
		p.extra[unit+"/version"] = fix
		p.commit()
	}
	request := promote.Request{To: to, Units: choose(p, nil, []string{serviceOf(unit)}, []string{serviceOf(unit)}),
		SpecificationRevision: p.remote.Branches()[fix], Hotfix: true}
	return release{request: request, changes: map[string]running{unit: {File: fix}}, fixed: unit}
}

// setting commits a new setting of a service in one environment.
func (p *pipeline) setting(to, service string) release {
	p.configure(to, service, p.next("s"))
	p.commit()
	r := release{request: promote.Request{To: to, Units: []string{service}, SourceDesiredRevision: promote.LastPromoted}, changes: map[string]running{}}
	for _, unit := range unitsOf(service) {
		r.changes[unit] = running{Setting: p.settings[to+"/"+service]}
	}
	return r
}

// nowOrLater publishes a release, or only plans it.
func (p *pipeline) nowOrLater(r release) {
	if p.random.IntN(4) > 0 {
		p.publish(r)
		return
	}
	request := r.request
	request.Plan = true
	j := p.start(enforcing(request.To, planreview.Policy{Mode: planreview.Warn}, call((*engine.Engine).Promote, request)), fault{})
	p.t.Logf("plan %+v for %s: %s, %v", r.changes, request.To, j.outcome.Run.Result, j.err)
	p.checkRefusal(r, j.err)
	if result := j.outcome.Run.Result; j.err != nil || result == report.RunHeld || result == report.RunStale {
		return
	}
	if r.plan = j.outcome.Record; r.plan == nil {
		p.t.Fatal("the plan has no record")
	}
	// A neighbour that is left out with a service is not listed if it has no change. It must keep what it gets while the plan waits.
	live := p.live(request.To)
	maps.DeleteFunc(r.changes, func(unit string, change running) bool {
		return change == live[unit] && slices.Contains(r.plan.Promotion.LeftOut, unit)
	})
	p.waiting = append(p.waiting, r)
}

func (p *pipeline) publishLate() {
	if len(p.waiting) > 0 {
		r := p.waiting[0]
		p.waiting = p.waiting[1:]
		p.publish(r)
	}
}

// checkRefusal fails for an error that a release must not have.
func (p *pipeline) checkRefusal(r release, err error) {
	if err == nil {
		return
	}
	patch := r.request.Hotfix || r.request.SourceDesiredRevision != ""
	settled := p.isSettled(r.request.To)
	switch text := err.Error(); {
	case errors.As(err, new(*sourceenv.UncleanError)) && !patch:
	case strings.HasPrefix(text, "no service is ready to be promoted") && !patch && r.request.Units == nil:
	case strings.Contains(text, "runs it with another text") && !patch:
	case errors.As(err, new(*content.MergeError)) && (r.plan != nil || !settled):
	case strings.Contains(text, "waits for its producers") && !settled:
	case strings.HasPrefix(text, "the reviewed plan is outdated") && r.plan != nil:
	default:
		p.t.Fatal(err)
	}
}

// publish publishes a release and usually deploys it. It must then have made its changes, and no others.
func (p *pipeline) publish(r release) {
	to := r.request.To
	want, settled := p.live(to), p.isSettled(to)
	promoteIt := call((*engine.Engine).Promote, r.request)
	if r.plan != nil {
		promoteIt = enforcing(to, planreview.Policy{Files: []*changeset.Record{r.plan}}, call((*engine.Engine).Promote, promote.Request{To: to}))
	}
	j := p.start(promoteIt, fault{})
	p.t.Logf("promote %v to %s (late: %v) with %+v: %s, %v", r.request.Units, to, r.plan != nil, r.changes, j.outcome.Run.Result, j.err)
	p.checkRefusal(r, j.err)
	if run := j.outcome.Run; j.err != nil || run.Stopped || run.Result == report.RunStale {
		return
	}
	for _, service := range j.outcome.Run.LeftOut {
		for _, unit := range service.Units {
			delete(r.changes, unit)
		}
	}
	for unit, change := range r.changes {
		was := want[unit]
		want[unit] = running{Text: cmp.Or(change.Text, was.Text), Setting: cmp.Or(change.Setting, was.Setting), File: cmp.Or(change.File, was.File)}
		if change.Text != "" {
			p.allowed[to+"/"+unit+" "+change.content()] = true
		}
	}
	p.accept(j.outcome)
	if !p.deployRelease(r) {
		return
	}
	skips := slices.ContainsFunc(j.outcome.Run.Problems, func(problem report.Problem) bool { return strings.Contains(problem.Message, "is not promoted") })
	got := p.live(to)
	for unit := range pipelineUnits {
		known := settled || r.changes[unit].Text != ""
		if known && !skips && want[unit] != got[unit] {
			p.t.Fatalf("%s of %s: want %+v, got %+v", unit, to, want[unit], got[unit])
		}
	}
}

// deployRelease usually converges the target, and reports whether it is clean. A hotfix must not run before it is approved.
func (p *pipeline) deployRelease(r release) bool {
	to := r.request.To
	if r.fixed == "" {
		return p.random.IntN(4) > 0 && p.converge(to, p.sometimesFails()).Run.Result == report.RunClean
	}
	run := p.converge(to, fault{}).Run
	i := slices.IndexFunc(run.Units, func(u report.UnitResult) bool { return u.Is(report.Blocked) && u.Unit == r.fixed })
	if i < 0 || p.random.IntN(6) == 0 {
		return run.Result == report.RunClean
	}
	approved, _ := parseValue(versionOf(p.state(to).Unit(r.fixed).Spec) + "+" + r.changes[r.fixed].File)
	p.allowed[to+"/"+r.fixed+" "+approved.content()] = true
	approval := planreview.Policy{Approvals: []string{approvalCode.FindString(run.Units[i].Err)}}
	p.accept(p.start(enforcing(to, approval, convergeIn(to)), fault{}).outcome)
	return p.converge(to, fault{}).Run.Result == report.RunClean
}

// enforcing runs a command with review options.
func enforcing(env string, policy planreview.Policy, c command) command {
	return func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		if err := e.Enforce(ctx, env, policy); err != nil {
			return operation.Outcome{}, err
		}
		return c(ctx, e)
	}
}

// isSettled reports whether an environment has no pending deployment.
func (p *pipeline) isSettled(env string) bool {
	return slices.Contains(p.deployed[env], p.head(desiredRef(env)).Revision())
}

func (p *pipeline) rollBack(env, service string) {
	units := unitsOf(service)
	if p.random.IntN(3) == 0 {
		units = nil
	}
	earlier := slices.DeleteFunc(slices.Clone(p.deployed[env]), func(revision string) bool { return revision == p.head(desiredRef(env)).Revision() })
	if len(earlier) == 0 {
		return
	}
	j := p.start(rollBack(env, choose(p, earlier...), units...), fault{})
	p.t.Logf("roll back %v in %s: %s, %v", units, env, j.outcome.Run.Result, j.err)
	p.accept(j.outcome)
	p.converge(env, p.sometimesFails())
	if next := slices.Index(stages, env) + 1; next < len(stages) && p.random.IntN(2) == 0 {
		p.publish(p.promotion(stages[next], ""))
	}
}

// everywhere deploys dev and releases all of it to the other environments, which must then run the same.
func (p *pipeline) everywhere() {
	p.converge("dev", fault{})
	for i, to := range stages[1:] {
		for unit, r := range p.live(stages[i]) {
			p.allowed[to+"/"+unit+" "+r.content()] = true
		}
		promoteByAdvice(p.t, func(names []string) report.Run {
			j := p.start(call((*engine.Engine).Promote, promote.Request{To: to, Units: names, AllowOlderSource: true}), fault{})
			run, err := withRefusedServices(j)
			p.check(err)
			p.accept(j.outcome)
			p.converge(to, fault{})
			return run
		})
	}
	dev, prod := p.live("dev"), p.live("prod")
	for unit := range pipelineUnits {
		if dev[unit].File != p.extra[unit+"/version"] {
			p.t.Errorf("%s of dev runs %s, which is not the head of main", unit, dev[unit].File)
		}
		want := running{Text: dev[unit].Text, Setting: p.settings["prod/"+serviceOf(unit)], File: dev[unit].File}
		if prod[unit] != want {
			p.t.Errorf("%s of prod: want %+v, got %+v", unit, want, prod[unit])
		}
		_, input := parseValue(p.cloud.values()["prod/"+unit][1])
		if read, _ := parseValue(input); read != prod[pipelineUnits[unit]] {
			p.t.Errorf("%s of prod has the value %+v, and its producer %+v", unit, read, prod[pipelineUnits[unit]])
		}
	}
}

// recover lifts the holds, publishes the plans that still wait, and releases first a producer and then all of main.
func (p *pipeline) recover() {
	p.liftHolds()
	for len(p.waiting) > 0 {
		p.publishLate()
	}
	p.edit("net") // its new value must reach the Units that are still rolled back
	p.converge("dev", fault{})
	for _, to := range stages[1:] {
		p.publish(p.promotion(to, "net"))
	}
	p.everywhere()
}

func (p *pipeline) liftHolds() {
	p.t.Log("lift the holds")
	for _, env := range stages {
		p.must(liftHold(env))
	}
}
