package model

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/hold"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// TestServicesAreIndependent checks invariant 17 of docs/spec/invariants.md in random histories of three environments. It ends each
// by following the printed remedies, which must lead to clean environments that run the head of main.
func TestServicesAreIndependent(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+(sequenceCount(t)+4)/5; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			c := newCompany(t, seed)
			c.releaseAll()
			for _, service := range teams {
				c.edit(service, c.next("f"))
			}
			c.releaseAll()
			for range *actions + *actions/2 {
				c.act()
				c.checkFrozen()
			}
			c.finish()
		})
	}
}

// teams are the services of a company, which no reference connects. orders and shop are Stacks of one template, with the Units db and
// web. pair consists of the direct Units pair-db and pair-web. shop may be renamed to store.
var teams = []string{"orders", "shop", "pair"}

// A company is a world in which teams release their own services.
type company struct {
	*world
	random *rand.Rand
	serial int
	gated  bool
	// withoutWeb are the Stacks whose documents leave out web. shopRenamed and shopRemoved describe the documents of shop.
	withoutWeb               map[string]bool
	shopRenamed, shopRemoved bool
	// frozen has the files that a deployed service runs while it is on hold, by environment and service.
	frozen map[[2]string]string
	// ran has the files that each service has run as a whole, by environment and service.
	ran map[[2]string][]string
}

func newCompany(t *testing.T, seed uint64) *company {
	t.Helper()
	c := &company{random: rand.New(rand.NewPCG(seed, 2)), gated: seed%2 == 0, withoutWeb: map[string]bool{},
		frozen: map[[2]string]string{}, ran: map[[2]string][]string{}}
	c.world = newWorld(t, settings{}, versions{})
	c.cloud.readsFiles = true
	for i, env := range stages {
		dir, spec := "deployment/environments/"+env+"/", "{}"
		if i > 0 {
			gate := map[bool]string{false: "none", true: "pullRequest"}[c.gated && env == "prod"]
			spec = fmt.Sprintf("{changeGate: %s, promotion: {allowedSources: [%s]}, policy: {promote: proven}}", gate, stages[i-1])
		}
		c.extra[dir+"environment.yaml"] = core("Environment", env, spec)
		gittest.Write(t, filepath.Join(c.clone, dir, "environment.yaml"), c.extra[dir+"environment.yaml"])
		c.extra[dir+"units/pair-db.yaml"] = strings.Replace(unit("pair-db", "d", ""), "path: module", "path: pair", 1)
		c.extra[dir+"units/pair-web.yaml"] = strings.Replace(unit("pair-web", "d", "pair-db"), "path: module", "path: pair", 1)
		c.extra[dir+"units/net.yaml"], c.extra[dir+"units/app.yaml"] = "", "" // those of the other tests
	}
	units := "db: " + unit("", "t", "") + ", job: " + unit("", "t", "db") + ", web: " + unit("", "t", "db")
	c.extra[templateFile] = template(strings.ReplaceAll(units, "path: module", "path: {fromParameter: {name: version}}"))
	for _, service := range teams {
		c.extra[service+"/version"] = "f0"
	}
	c.commitStacks()
	return c
}

func (c *company) next(prefix string) string {
	c.serial++
	return fmt.Sprint(prefix, c.serial)
}

func (c *company) oneOf(choices []string) string { return choices[c.random.IntN(len(choices))] }

// commitStacks writes the Stacks of all environments.
func (c *company) commitStacks() {
	for _, env := range stages {
		dir := "deployment/environments/" + env + "/stacks/"
		delete(c.extra, dir+"shop.yaml")
		delete(c.extra, dir+"store.yaml")
		for _, service := range c.authored() {
			name := c.authoredName(service)
			fields := ", units: [" + strings.Join(c.parts(service), ", ") + "]"
			if name != service {
				fields += ", movedFrom: " + service
			}
			if service != "pair" {
				c.extra[dir+name+".yaml"] = core("Stack", name, "{template: shop, parameters: {version: "+service+"}"+fields+"}")
			}
		}
	}
	c.commit()
}

// authored returns the services that have documents.
func (c *company) authored() []string {
	return slices.DeleteFunc(slices.Clone(teams), func(service string) bool { return service == "shop" && c.shopRemoved })
}

func (c *company) authoredName(service string) string {
	if service == "shop" && c.shopRenamed {
		return aliases[service]
	}
	return service
}

// serviceNameOf returns the service of a Unit under any of its names.
func serviceNameOf(unit string) string {
	service, _, _ := strings.Cut(strings.Replace(identity(unit), "-", "/", 1), "/")
	return service
}

// selection returns the names that select a desired service with --unit, or nil if the environment does not have it.
func (c *company) selection(env, service string) (names []string) {
	for _, unit := range c.state(env).Names() {
		if name, _, _ := strings.Cut(unit, "/"); serviceNameOf(unit) == service && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// authoredUnits returns the Units that the documents give a service.
func (c *company) authoredUnits(service string) []string {
	if service == "pair" {
		return []string{"pair-db", "pair-web"}
	}
	var units []string
	for _, part := range c.parts(service) {
		units = append(units, c.authoredName(service)+"/"+part)
	}
	return units
}

// parts returns the local names of a service's Units, sorted. Without web, orders has job in its place.
func (c *company) parts(service string) []string {
	switch {
	case !c.withoutWeb[service]:
		return []string{"db", "web"}
	case service == "orders":
		return []string{"db", "job"}
	}
	return []string{"db"}
}

var runFile = regexp.MustCompile(`^\w+\+([^(]*)`)

// runs returns the files that the Units of a service run, such as "db=f1 web=f1".
func (c *company) runs(env, service string) string {
	var parts []string
	for key, objects := range c.cloud.values() {
		unit, inEnvironment := strings.CutPrefix(key, env+"/")
		if inEnvironment && serviceNameOf(unit) == service {
			parts = append(parts, unit[len(service)+1:]+"="+runFile.FindStringSubmatch(objects[0])[1])
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, " ")
}

// do runs a command, and merges its pull request after checking it. Failures of drivers are part of the history.
func (c *company) do(run command) *job {
	c.t.Helper()
	j := c.start(run, fault{})
	if j.outcome.Publication.CandidateRef != "" {
		c.check(c.checkCandidate(j.outcome.Publication))
		c.checkOut("main")
		c.merge(j.outcome)
	}
	if errors.As(j.err, new(*operation.DriverError)) {
		j.err = nil
	}
	return j
}

// converge deploys an environment with its default documents, through all pull requests.
func (c *company) converge(env string, units ...string) report.Run {
	c.t.Helper()
	request := apply.Request{Target: target(env), Authored: true, SourceRevision: "HEAD", Default: true}
	return c.deployWith(converge.Request{ApplyRequest: request, Units: units})
}

func (c *company) deployWith(r converge.Request) report.Run {
	c.t.Helper()
	for range 10 {
		j := c.do(call((*engine.Engine).Converge, r))
		c.check(j.err)
		for _, service := range teams {
			key := [2]string{r.Environment, service}
			c.ran[key] = append(c.ran[key], c.runs(r.Environment, service))
		}
		if j.outcome.Publication.CandidateRef == "" {
			return j.outcome.Run
		}
	}
	c.t.Fatalf("%s still proposes changes", r.Environment)
	return report.Run{}
}

// deployDesired deploys the published work of an environment.
func (c *company) deployDesired(env string) report.Run {
	c.t.Helper()
	return c.deployWith(converge.Request{ApplyRequest: apply.Request{Target: target(env)}})
}

// only runs a step for one service, which must change no other service in any environment. Nothing else is pending before it.
func (c *company) only(env, service string, step func()) {
	c.t.Helper()
	c.deployDesired(env)
	others := func() map[string][2]string {
		live := c.cloud.values()
		maps.DeleteFunc(live, func(key string, _ [2]string) bool {
			unit, inEnvironment := strings.CutPrefix(key, env+"/")
			return inEnvironment && serviceNameOf(unit) == service
		})
		return live
	}
	before := others()
	step()
	if diff := cmp.Diff(before, others()); diff != "" {
		c.t.Fatalf("an operation on %s in %s changed another service (-before +after):\n%s", service, env, diff)
	}
}

// checkFrozen fails if a service on hold has changed.
func (c *company) checkFrozen() {
	for key, want := range c.frozen {
		if got := c.runs(key[0], key[1]); got != want {
			c.t.Fatalf("%s is on hold in %s with %s, but runs %s", key[1], key[0], want, got)
		}
	}
}

func (c *company) act() {
	service, env, to := c.oneOf(c.authored()), c.oneOf(stages), c.oneOf(stages[1:])
	switch c.random.IntN(16) {
	case 0, 1:
		c.edit(service, c.next("f"))
		c.converge("dev")
		c.promoteService("staging", service)
		c.promoteService("prod", service)
	case 2:
		c.edit(service, c.next(failsIn("prod")))
		c.converge("dev")
		c.promoteAll("staging")
		c.promoteAll("prod")
	case 3:
		c.promoteService(to, service)
	case 4:
		c.promoteAll(to)
	case 5, 6, 7:
		c.rollBackService(env, service)
	case 8:
		c.rollBackAll(env)
	case 9, 10:
		c.holdService(env, service)
	case 11, 12:
		c.liftService(env, service)
	case 13, 14:
		c.toggleWeb(c.oneOf(teams[:2]))
	default:
		c.renameOrRemoveShop()
	}
}

func (c *company) edit(service, file string) {
	c.t.Log("edit", service, file)
	c.extra[service+"/version"] = file
	c.commit()
}

var liftCommand = regexp.MustCompile(`to lift the hold: gitopsctr lift-hold --environment (\S+) --hold ([^\s;]+)`)

// printed returns the submatches of a remedy in the problems of a run, or nil.
func printed(run report.Run, remedy *regexp.Regexp) []string {
	for _, problem := range run.Problems {
		if match := remedy.FindStringSubmatch(problem.String()); match != nil && problem.Severity != report.Notice {
			return match
		}
	}
	return nil
}

// promote publishes a promotion, unless its source is not ready for it, and deploys the target.
func (c *company) promote(r promote.Request) report.Run {
	c.t.Log("promote", r.Units, "to", r.To)
	r.AllowOlderSource = true // the source may have been rolled back
	j := c.do(call((*engine.Engine).Promote, r))
	run, err := withRefusedServices(j)
	if unclean, ok := errors.AsType[*sourceenv.UncleanError](err); ok {
		c.checkSelected(r.Units, unclean)
	} else if !strings.Contains(fmt.Sprint(err), "cannot be promoted") {
		c.check(err)
	}
	c.converge(r.To)
	return run
}

// checkSelected fails if a promotion of some Units waits for another service.
func (c *company) checkSelected(selected []string, unclean *sourceenv.UncleanError) {
	for _, u := range unclean.Units {
		sameService := func(name string) bool { return serviceNameOf(name) == serviceNameOf(u.Unit) }
		if len(selected) > 0 && !slices.ContainsFunc(selected, sameService) {
			c.t.Fatalf("the promotion of %v waits for another service: %v", selected, unclean)
		}
	}
}

func (c *company) promoteService(to, service string) {
	c.only(to, service, func() { c.promote(promote.Request{To: to, Units: c.authoredUnits(service)}) })
}

func (c *company) promoteAll(to string) { c.promote(promote.Request{To: to}) }

// rollBack restores one of the listed states, which must not be refused. It reports whether there was one.
func (c *company) rollBack(env string, units []string) bool {
	r := rollback.Request{Target: target(env), Selection: rollback.Selection{Units: units, Reason: "broken"}}
	var listed []string
	c.must(func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		targets, err := e.RollbackTargets(ctx, r, 3)
		for _, state := range targets {
			listed = append(listed, state.Revision)
		}
		return operation.Outcome{}, err
	})
	if len(listed) == 0 {
		return false
	}
	r.ToDesiredRevision = c.oneOf(listed)
	c.t.Logf("roll back %v in %s to %.12s", units, env, r.ToDesiredRevision)
	c.check(c.do(call((*engine.Engine).Rollback, r)).err)
	c.deployDesired(env)
	for _, unit := range c.load(c.at(r.ToDesiredRevision), c.at("")).Names() {
		restored := units == nil || serviceNameOf(unit) == serviceNameOf(units[0])
		if _, runs := c.cloud.values()[env+"/"+identity(unit)]; restored && !runs && c.selection(env, serviceNameOf(unit)) != nil {
			c.t.Fatalf("the rollback did not bring back %s", unit)
		}
	}
	return true
}

func (c *company) rollBackService(env, service string) {
	units := c.selection(env, service)
	if units == nil {
		return
	}
	c.only(env, service, func() {
		before, earlier := c.runs(env, service), strings.Fields(strings.Join(c.ran[[2]string{env, service}], " "))
		if !c.rollBack(env, units) {
			return
		}
		after := c.runs(env, service)
		for part := range strings.FieldsSeq(after) {
			if !slices.Contains(earlier, part) {
				c.t.Fatalf("after its rollback %s runs %s, which it never ran in %s", service, part, env)
			}
		}
		delete(c.frozen, [2]string{env, service})
		if changedAll := !slices.ContainsFunc(strings.Fields(after), func(part string) bool { return slices.Contains(strings.Fields(before), part) }); changedAll {
			c.freezeUnlessWebCanAppear(env, service)
		}
	})
}

// freezeUnlessWebCanAppear expects a rolled-back service to stay as it is. The hold of a rollback keeps no new Unit out.
func (c *company) freezeUnlessWebCanAppear(env, service string) {
	if runs := c.runs(env, service); strings.Contains(runs, "web=") {
		c.frozen[[2]string{env, service}] = runs
	}
}

func (c *company) rollBackAll(env string) {
	if c.rollBack(env, nil) {
		maps.DeleteFunc(c.frozen, func(key [2]string, _ string) bool { return key[0] == env })
	}
}

func (c *company) holdService(env, service string) {
	units := c.selection(env, service)
	if units == nil {
		return
	}
	c.t.Log("hold", service, "in", env)
	c.only(env, "none", func() { c.must(holdUnits(env, units...)) })
	c.frozen[[2]string{env, service}] = c.runs(env, service)
}

func (c *company) liftService(env, service string) {
	units := c.selection(env, service)
	if units == nil {
		return
	}
	c.t.Log("lift", service, "in", env)
	c.only(env, service, func() {
		before := c.runs(env, service)
		c.must(liftHold(env, units...))
		c.deployDesired(env) // a Unit that the rollback left in place may now take the values of its producers
		if after := c.runs(env, service); after != before {
			c.t.Fatalf("lifting the hold of %s in %s released %s instead of %s", service, env, after, before)
		}
	})
	delete(c.frozen, [2]string{env, service})
}

// toggleWeb takes web out of a Stack or puts it back, and releases that.
func (c *company) toggleWeb(service string) {
	c.withoutWeb[service] = !c.withoutWeb[service]
	c.t.Log(service, "without web:", c.withoutWeb[service])
	c.extra[service+"/version"] = c.next("f")
	c.commitStacks()
	c.converge("dev")
	c.promoteAll("staging")
}

// renameOrRemoveShop renames shop the first time, and deletes it everywhere the second time.
func (c *company) renameOrRemoveShop() {
	if !c.shopRenamed && !c.withoutWeb["shop"] {
		c.t.Log("rename shop")
		c.liftAll() // a Stack must keep its Units in the change that renames it, so all environments get it at once
		c.releaseAll()
		c.shopRenamed = true
		c.commitStacks()
		c.releaseAll()
		return
	}
	c.t.Log("remove shop")
	c.shopRemoved = true
	c.commitStacks()
	for _, env := range slices.Backward(stages) {
		for _, name := range c.selection(env, "shop") {
			delete(c.frozen, [2]string{env, "shop"})
			c.only(env, "shop", func() {
				c.check(c.do(call((*engine.Engine).Delete, deletion.Request{Target: target(env), Kind: "Stack", Name: name})).err)
				c.deployDesired(env)
			})
		}
	}
}

func (c *company) liftAll() {
	for _, env := range stages {
		c.must(liftHold(env))
	}
	clear(c.frozen)
}

// releaseAll fixes the services that fail in prod, and brings main to all environments. It lifts only the holds that a run names,
// and selects only the services that a run advises selecting.
func (c *company) releaseAll() {
	c.t.Helper()
	for _, service := range teams {
		if strings.HasPrefix(c.extra[service+"/version"], failsIn("prod")) {
			c.edit(service, c.next("f"))
		}
	}
	c.followRemedies(func() report.Run { return c.converge("dev") })
	for _, to := range stages[1:] {
		promoteByAdvice(c.t, func(names []string) report.Run {
			return c.followRemedies(func() report.Run { return c.promote(promote.Request{To: to, Units: names}) })
		})
	}
}

// followRemedies repeats a run until no hold stops it, and returns the last one.
func (c *company) followRemedies(run func() report.Run) report.Run {
	c.t.Helper()
	for range 2 * *actions {
		last := run()
		match := printed(last, liftCommand)
		if match == nil {
			return last
		}
		c.t.Log("follow the printed remedy", match[0])
		c.must(call((*engine.Engine).LiftHold, hold.Request{Target: target(match[1]), IDs: strings.Split(match[2], ",")}))
	}
	c.t.Fatal("the printed remedies do not end the holds")
	return report.Run{}
}

// finish releases main, and checks that every environment is clean and runs it.
func (c *company) finish() {
	c.releaseAll()
	for _, env := range stages {
		if run := c.converge(env); run.Result != report.RunClean || len(run.DriversRan) > 0 {
			c.t.Errorf("%s is %s, and ran %v: %+v", env, run.Result, run.DriversRan, run.Problems)
		}
		for _, service := range teams {
			file := c.extra[service+"/version"]
			want := strings.Join(c.parts(service), "="+file+" ") + "=" + file
			if !slices.Contains(c.authored(), service) {
				want = ""
			}
			if got := c.runs(env, service); got != want {
				c.t.Errorf("%s of %s: want %q, got %q", service, env, want, got)
			}
		}
	}
}
