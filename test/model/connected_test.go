package model

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// TestConnectedServices checks invariant 18 of docs/spec/invariants.md in random histories of services that read each other.
func TestConnectedServices(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+(sequenceCount(t)+4)/5; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			newPlatform(t, seed, ofStacks).run()
		})
	}
	for seed := *firstSeed; seed < *firstSeed+(sequenceCount(t)+9)/10; seed++ {
		t.Run(fmt.Sprint("direct,seed=", seed), func(t *testing.T) {
			t.Parallel()
			newPlatform(t, seed, ofDirectUnits).run()
		})
	}
}

func (p *platform) run() {
	for _, env := range environments {
		p.releaseService(env, "orders", false) // it adds net
		p.releaseEverything(env)
	}
	for _, service := range connected {
		p.change(service)
	}
	for _, env := range environments {
		p.releaseEverything(env)
	}
	for range *actions + *actions/2 {
		p.act()
	}
	p.finish()
}

// connected are the services of a platform.
var connected = []string{"net", "orders", "shop", "pair"}

// A layout describes the documents of the connected services.
type layout struct {
	// readsFrom maps each Unit to the producer of its input, and images to the producer of its image.
	readsFrom, images map[string]string
	policy            string
}

// ofStacks has the direct Unit net, two Stacks of one template, and a pair of direct Units.
var ofStacks = layout{readsFrom: map[string]string{
	"net": "", "orders/db": "net", "orders/web": "orders/db", "shop/db": "net", "shop/web": "shop/db",
	"pair-db": "orders/web", "pair-web": "pair-db",
}}

// ofDirectUnits has no Stacks. It declares only the two services that others read.
var ofDirectUnits = layout{
	policy: "serviceUnits: {net: [net], orders: [orders-db, orders-web]}",
	readsFrom: map[string]string{
		"net": "", "orders-db": "net", "orders-web": "orders-db", "shop-image": "", "shop-web": "net",
		"pair-db": "orders-web", "pair-web": "pair-db",
	},
	images: map[string]string{"shop-web": "shop-image"},
}

// A platform is a company whose services are connected. Pushes deploy dev, and prod is promoted.
type platform struct {
	*company
	layout
	// setting is the authored setting of each service.
	setting map[string]string
	// rolledBack lists each rollback as ENVIRONMENT/SERVICE.
	rolledBack []string
}

func newPlatform(t *testing.T, seed uint64, l layout) *platform {
	t.Helper()
	p := &platform{company: &company{random: rand.New(rand.NewPCG(seed, 3)), ran: map[[2]string][]string{}}, setting: map[string]string{}}
	p.layout = l
	p.world = newWorld(t, settings{}, versions{})
	p.cloud.readsFiles = true
	gate := map[bool]string{false: "none", true: "pullRequest"}
	for env, spec := range map[string]string{
		"dev":  "{changeGate: " + gate[seed%4 == 0] + ", policy: {" + l.policy + "}}",
		"prod": "{changeGate: " + gate[seed%4 == 2] + ", promotion: {allowedSources: [dev]}, policy: {promote: proven, " + l.policy + "}}",
	} {
		dir := "deployment/environments/" + env + "/"
		p.extra[dir+"environment.yaml"] = core("Environment", env, spec)
		gittest.Write(t, filepath.Join(p.clone, dir, "environment.yaml"), p.extra[dir+"environment.yaml"])
		p.extra[dir+"units/app.yaml"] = "" // that of the other tests
	}
	const version = "{fromParameter: {name: version}}"
	units := strings.ReplaceAll("db: "+unit("", version, "net")+", web: "+unit("", version, "db"), "module", "{fromParameter: {name: dir}}")
	p.extra[templateFile] = strings.Replace(template(units), "parameters: [", "parameters: [{name: dir, type: string}, ", 1)
	for _, service := range connected {
		p.extra[service+"/version"] = "f0"
		p.configure(service, "s0")
	}
	p.commit()
	return p
}

// configure writes the documents of a service in both environments.
func (p *platform) configure(service, setting string) {
	p.setting[service] = setting
	for _, env := range environments {
		dir := "deployment/environments/" + env + "/"
		for _, name := range p.membersOf(service) {
			if strings.Contains(name, "/") {
				p.extra[dir+"stacks/"+service+".yaml"] = core("Stack", service, "{template: shop, parameters: {dir: "+service+", version: "+setting+"}}")
			} else {
				p.extra[dir+"units/"+name+".yaml"] = strings.Replace(p.directUnit(env, name, setting), "module", service, 1)
			}
		}
	}
}

func (l layout) directUnit(env, name, setting string) string {
	if strings.HasSuffix(name, "-image") {
		return imageUnit(env, name, setting)
	}
	text := unit(name, setting, l.readsFrom[name])
	if image := l.images[name]; image != "" {
		return strings.Replace(text, "variables: {", "variables: {image: "+imageOf(image)+", ", 1)
	}
	return text
}

func (p *platform) membersOf(services ...string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.readsFrom)), func(name string) bool { return !slices.Contains(services, serviceNameOf(name)) })
}

// A liveUnit has the facts that belong to a Unit's own team. The values that it reads are not among them.
type liveUnit struct{ setting, files, holds string }

func (p *platform) holds(env string) holds.List {
	head := p.head(holds.Ref(desiredRef(env)))
	if head.Revision() == "" {
		return nil
	}
	list, err := holds.InForce(p.t.Context(), p.git, head, p.head(desiredRef(env)).Revision())
	p.check(err)
	return list
}

func (p *platform) live(env string) map[string]liveUnit {
	units, inForce := map[string]liveUnit{}, p.holds(env)
	for name := range p.readsFrom {
		own, _, _ := strings.Cut(p.cloud.values()[env+"/"+name][0], "(")
		setting, files, _ := strings.Cut(own, "+")
		ids := inForce.Where(func(h holds.Hold) bool { return h.Freezes(name) }).IDs()
		units[name] = liveUnit{setting, files, strings.Join(ids, ",")}
	}
	return units
}

// changesOnly runs an operation and deploys all that it has published. Only the named Units, and producers that the operation lists as
// added, may get other files, settings or holds.
func (p *platform) changesOnly(env string, named []string, operation func()) {
	p.t.Helper()
	before := p.live(env)
	first := len(p.jobs)
	operation()
	p.deployDesired(env)
	p.checkImages(env)
	for name, after := range p.live(env) {
		added := before[name].files == "" && listsAsAdded(p.jobs[first], name)
		if after != before[name] && !slices.Contains(named, name) && !added {
			p.t.Fatalf("an operation on %v in %s changed %s from %+v to %+v", named, env, name, before[name], after)
		}
	}
}

func listsAsAdded(j *job, unit string) bool {
	for note := range j.notes.Range {
		if text := fmt.Sprint(note); strings.HasPrefix(text, unit+" is deployed too") || strings.HasPrefix(text, unit+" is promoted too") {
			return true
		}
	}
	return false
}

// free returns the Units of the given services that no hold freezes.
func (p *platform) free(env string, services ...string) []string {
	live := p.live(env)
	return slices.DeleteFunc(p.membersOf(services...), func(name string) bool { return live[name].holds != "" })
}

// checkReleased fails unless a service without holds has the authored setting, and the files of main in dev or those of dev in prod.
func (p *platform) checkReleased(env, service string) {
	p.t.Helper()
	if len(p.free(env, service)) < len(p.membersOf(service)) {
		return
	}
	for _, name := range p.membersOf(service) {
		want := liveUnit{setting: p.setting[service], files: p.extra[service+"/version"]}
		if env == "prod" {
			want.files = p.live("dev")[name].files
		}
		if got := p.live(env)[name]; got != want {
			p.t.Fatalf("%s in %s: want %+v, got %+v", name, env, want, got)
		}
	}
}

// checkValues fails unless each Unit without a hold has the live value of its producer.
func (p *platform) checkValues(env string) {
	p.t.Helper()
	values := p.cloud.values()
	for _, name := range p.free(env, connected...) {
		_, got, _ := strings.Cut(values[env+"/"+name][0], "(")
		if want := values[env+"/"+p.readsFrom[name]][0] + ")"; got != want {
			p.t.Fatalf("%s in %s reads (%s, but its producer has (%s", name, env, got, want)
		}
	}
}

// checkImages fails unless each consumer runs the last image of its producer, even during a hold or after a rollback.
func (p *platform) checkImages(env string) {
	p.t.Helper()
	values := p.cloud.values()
	for name, image := range p.images {
		built := values[env+"/"+image][0]
		if got := values[imageKey(env, name)][0]; built != "" && got != imageURI(built) {
			p.t.Fatalf("%s in %s runs %q, which is not the build of %s", name, env, got, built)
		}
	}
}
