package stages

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// TestOperationsKeepToTheirService runs the form's operations on direct Units that share a network, an image and a migration. Its jobs
// run in memory, because only that fixture builds images without a registry.
func TestOperationsKeepToTheirService(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, hosttest.Sized[uint64](t, 1, 1, 8)); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			p := newPlatform(t, seed)
			for range cmp.Or(*rounds, hosttest.Sized(t, 2, 2, 3)) {
				p.round()
			}
			if t.Logf("operations that changed a release: %v", p.effective); p.effective["promote"] == 0 {
				t.Error("no promotion has released anything")
			}
		})
	}
}

// applications are the Units of a platform that need the migration. gateway calls orders, or only shares the network.
var (
	applications  = []string{"orders", "billing", "gateway"}
	sharedUnits   = []string{"network", "image", "migrate"}
	platformUnits = slices.Concat(applications, sharedUnits, []string{"gateway-image"})
)

// A platform is one random history of those Units in dev and in a promoted prod.
type platform struct {
	*enginetest.World
	random *rand.Rand
	// gatewayCalls is set if gateway reads orders.
	gatewayCalls bool
	// versions counts the releases. The commit of an application's version has a mark of that name.
	versions int
	// needs has the steps of the migration that each version of an application needs. A version of the migration is a list of steps.
	needs map[string][]string
	// troubles are by environment.
	troubles map[string]*troubles
	// effective counts the operations that have changed a release.
	effective map[string]int
}

func newPlatform(t *testing.T, seed uint64) *platform {
	t.Helper()
	p := &platform{World: enginetest.New(t), random: rand.New(rand.NewPCG(seed, 0)), versions: 1,
		needs: map[string][]string{}, troubles: map[string]*troubles{"dev": newTroubles(), "prod": newTroubles()}, effective: map[string]int{}}
	upstream := p.pick("orders", "network")
	p.gatewayCalls = upstream == "orders"
	documents := `unit ENV/network; unit ENV/migrate network; unit ENV/orders network; unit ENV/billing network
		unit ENV/gateway ` + upstream + `; image ENV/image orders; image ENV/image billing; image ENV/gateway-image gateway
		set ENV/orders spec.dependsOn [migrate]; set ENV/billing spec.dependsOn [migrate]; set ENV/gateway spec.dependsOn [migrate]`
	p.Do(strings.ReplaceAll(documents, "ENV", "dev"))
	p.Do(strings.ReplaceAll(documents, "ENV", "prod") + "; set prod spec.policy {promote: proven}")
	p.Do("deploy dev; mark v1 main; promote -e prod; deploy prod")
	return p
}

func (p *platform) pick(choices ...string) string { return choices[p.random.IntN(len(choices))] }

func (p *platform) chance(outOf int) bool { return p.random.IntN(outOf) == 0 }

// round releases some services, and then lets one or two incidents happen. Runs without a selection follow.
func (p *platform) round() {
	var released []string
	for range 1 + p.random.IntN(2) {
		released = append(released, p.release())
	}
	if p.chance(2) {
		p.converge(p.pick(released...))
	}
	p.Do("deploy dev")
	for _, application := range released {
		p.promote("promote", p.anyNameOf(application))
	}
	for range 1 + p.random.IntN(2) {
		switch p.pick("rollback", "rollback", "rollback", "hotfix", "hotfix", "hold", "shared") {
		case "rollback":
			p.rollBack("prod", p.anyNameOf(p.pick(released[0], p.pick(applications...))))
		case "hotfix":
			p.hotfix(p.pick(applications...))
		case "hold":
			p.operate("hold", "prod", p.anyNameOf(p.pick(applications...)), "reason=freeze")
		case "shared":
			p.rollBack("prod", p.pick(sharedUnits...))
		}
	}
	if !p.chance(3) {
		p.liftAll("prod")
	}
	p.releaseAll()
}

// anyNameOf returns one of the names that select the service of an application.
func (p *platform) anyNameOf(application string) string { return p.pick(serviceUnits(application)...) }

// serviceUnits returns the Units that a name means.
func serviceUnits(name string) []string {
	if strings.HasPrefix(name, "gateway") {
		return []string{"gateway", "gateway-image"}
	}
	return []string{name}
}

func (p *platform) newVersion() string {
	p.versions++
	return fmt.Sprint("v", p.versions)
}

// release pushes a new version of an application, and returns its name. The commit may change other Units too.
func (p *platform) release() string {
	if other := p.pick("network", "image", "gateway-image", "", ""); other != "" {
		p.Do("release " + other + " " + p.newVersion())
	}
	application := p.pick(applications...)
	p.push(application, p.newVersion(), p.chance(2))
	return application
}

// push commits a version of an application, with a new step of the migration if it needs one.
func (p *platform) push(application, version string, migrates bool) {
	p.needs[version] = p.needs[p.Read("modules/"+application+"/release")]
	if migrates {
		p.needs[version] = append(slices.Clip(p.needs[version]), version)
		p.addStep(version)
	}
	p.T.Logf("push %s %s, which needs %v", application, version, p.needs[version])
	p.Do("release " + application + " " + version + "; push; mark " + version + " HEAD")
}

func (p *platform) addStep(step string) {
	p.Do("release migrate " + p.Read("modules/migrate/release") + "+" + step)
}

// hotfix ships a fix on top of the version that prod runs, and then gives main its step of the migration.
func (p *platform) hotfix(application string) {
	version, migrates := p.newVersion(), p.chance(2)
	p.Do("checkout fix-" + version + " " + p.version("prod", application))
	p.push(application, version, migrates)
	p.Do("checkout main")
	p.promote("hotfix", application, "revision=fix-"+version)
	if migrates {
		p.addStep(version)
		p.Do("deploy dev")
	}
}

// converge deploys one service of dev. The Action takes only Units for that operation.
func (p *platform) converge(name string) {
	o := p.observe("converge", "dev", name)
	o.add(p.Job("operation=converge", "environment=dev", "units="+strings.Join(serviceUnits(name), ",")))
	o.check()
}

// promote runs both jobs of a promotion or a hotfix, and approves the changes that the second one blocks. The name may be "".
func (p *platform) promote(kind, name string, fields ...string) {
	o := p.observe(kind, "prod", name)
	form := formOf("promote", append(fields, "service="+name)...)
	if o.add(p.FormJob(form, "operation=deliver", "plan=true")) && p.JobOutput("next") != "0" && p.JobOutput("next") != "" {
		o.add(p.FormJob(form, "operation=deliver", "environment=prod"))
		p.approve(o)
	}
	o.check()
}

var printedCode = regexp.MustCompile(`[a-z-]+:[0-9a-f]{16}\b`)

// approve converges prod with the codes of the last page, as long as it has some.
func (p *platform) approve(o *observation) {
	for range platformUnits {
		codes := printedCode.FindAllString(p.Summary(), -1)
		if o.succeeded || len(codes) == 0 {
			return
		}
		approved := strings.Join(slices.Compact(slices.Sorted(slices.Values(codes))), ",")
		o.add(p.FormJob(formOf("converge", "approve="+approved), "operation=deliver", "environment=prod"))
	}
	p.T.Fatalf("the approvals do not end:\n%s", p.Summary())
}

func (p *platform) rollBack(environment, name string) {
	p.operate("rollback", environment, name, "revision=previous", "reason=errors")
}

// operate runs the preview of an operation, and its job unless the preview has failed.
func (p *platform) operate(operation, environment, name string, fields ...string) {
	o := p.observe(operation, environment, name)
	form := formOf(operation, append(fields, "environment="+environment, "service="+name)...)
	if o.add(p.FormJob(form, "operation=route", "source-branch=main")) {
		o.add(p.FormJob(form, "operation=deliver", "environment="+environment, "rollback-revision="+p.JobOutput("rollback-revision"),
			"previewed-effects="+p.JobOutput("previewed-effects")))
	}
	o.check()
}

// formOf returns the form of an operation in prod, with further fields as NAME=VALUE.
func formOf(operation string, fields ...string) map[string]string {
	form := map[string]string{"operation": operation, "environment": "prod"}
	for _, field := range fields {
		name, value, _ := strings.Cut(field, "=")
		form[name] = value
	}
	return form
}

// version returns the version of the files that a Unit runs.
func (p *platform) version(environment, unit string) string {
	return strings.Fields(p.Live(environment + "/" + unit))[0]
}

// releases returns the files and the image that each Unit runs. It leaves out the values of the other references.
func (p *platform) releases(environment string) map[string]string {
	releases := map[string]string{}
	for _, unit := range platformUnits {
		releases[unit], _, _ = strings.Cut(p.Live(environment+"/"+unit), " input=")
	}
	return releases
}
