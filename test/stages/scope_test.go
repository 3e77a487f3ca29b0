package stages

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// TestJobsDeployOnlyTheirRequest checks invariant 26 of docs/spec/invariants.md. Teams share a stage of two regions and make random moves,
// and a ledger of their requests judges every job. The seed chooses between Stack documents, listed Stacks and direct Units.
func TestJobsDeployOnlyTheirRequest(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	var starts []func() *company
	for _, layout := range []serviceLayout{stackServices, directServices, stackServices.listed()} {
		starts = append(starts, sync.OnceValue(func() *company { return newCompany(t, layout.withSharedRoots()) }))
	}
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, hosttest.Sized[uint64](t, 1, 2, 18)); seed++ {
		start := starts[seed%uint64(len(starts))]()
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			c := start.fork(t, seed)
			for range cmp.Or(*rounds, 12) {
				c.move()
			}
			for len(c.waiting) > 0 {
				c.approveAny()
			}
			t.Logf("requests: %+v", c.ledger.Tally)
		})
	}
}

// The environments of a company, and the form's name for the stage of its regions.
const source, regionStage = "dev", "stage of eu"

var (
	regions = []string{"eu", "us"}
	// shops are the services that read the database. The service legacy is there to be deleted.
	shops = []string{"orders", "billing"}
)

// A serviceLayout is one way to write the services.
type serviceLayout struct {
	// documents are the steps that add them to the environment ENV.
	documents string
	units     map[string][]string
	// varFiles are the steps that let the shops of ENV name its var file.
	varFiles string
	// finish are the steps that follow when all environments have their documents.
	finish string
	// includesDatabase is set if a request for a shop covers the database.
	includesDatabase bool
	// settings are the first contents of the var files, if the shops have any.
	settings map[string]ledger.Settings
}

var (
	directServices = serviceLayout{
		documents:        "unit ENV/db; unit ENV/orders db; unit ENV/billing db; unit ENV/legacy",
		units:            map[string][]string{"db": {"db"}, "orders": {"orders"}, "billing": {"billing"}, "legacy": {"legacy"}},
		varFiles:         "set ENV/orders spec.terraform.varFiles [ENV.tfvars]; set ENV/billing spec.terraform.varFiles [ENV.tfvars]",
		includesDatabase: true,
	}
	stackServices = serviceLayout{
		documents: `unit ENV/db; stack ENV/orders; stack ENV/billing; unit ENV/legacy
			set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: db, pointer: /outputs/release}}`,
		varFiles: `set template spec.unitTemplates.api.spec.terraform.varFiles ["${{ environment }}.tfvars"]
			set template spec.unitTemplates.web.spec.terraform.varFiles ["${{ environment }}.tfvars"]`,
		units: map[string][]string{"db": {"db"}, "orders": {"orders/api", "orders/web"}, "billing": {"billing/api", "billing/web"}, "legacy": {"legacy"}},
	}
)

// listed returns the layout of Stacks with a template for each shop, which the Environments list. In us, orders keeps a document.
func (l serviceLayout) listed() serviceLayout {
	for _, shop := range shops {
		l.finish += strings.ReplaceAll(`; copy template deployment/stack-templates/SHOP.yaml; set deployment/stack-templates/SHOP.yaml metadata.name SHOP
			remove dev/SHOP eu/SHOP`, "SHOP", shop)
	}
	l.finish += `; remove template us/billing; set us/orders spec.template orders
		set dev spec.stacks [orders, billing]; set eu spec.stacks [orders, billing]; set us spec.stacks [billing]`
	return l
}

// sharedModule is the module that both shops call in a layout withSharedRoots.
const sharedModule = "shared"

// withSharedRoots returns the layout in which the shops call one module, and have a var file for each environment.
func (l serviceLayout) withSharedRoots() serviceLayout {
	l.documents += "; share orders; share billing; zone ENV/orders v1; zone ENV/billing v1; " + l.varFiles
	l.settings = map[string]ledger.Settings{"orders": {ledger.Zone: 1}, "billing": {ledger.Zone: 1}}
	return l
}

// A company is one random history of those services.
type company struct {
	*enginetest.World
	layout serviceLayout
	ledger *ledger.Ledger
	random *rand.Rand
	// newest is the last version that was merged. Its commit has a mark of the same name, such as "v3".
	newest ledger.Number
	// settings counts the merged edits of var files.
	settings int
	// removed are the regions that no longer have the document of legacy.
	removed []string
	// started counts the manual runs, and runs has those that no page has advised. waiting are the jobs that await an approver, and ended
	// those that have run.
	started        int
	runs           []*manualRun
	waiting, ended []*deployJob
	// pages are those of the jobs since the last run has started.
	pages []string
}

// newCompany returns a company whose shops have run v1 and v2 everywhere. Its forks make the moves.
func newCompany(t *testing.T, layout serviceLayout) *company {
	t.Helper()
	c := &company{World: enginetest.New(t), layout: layout}
	c.Do(`write .github/workflows/gitopsctr.yml # reapply, delete-removed\n` +
		`on: {workflow_dispatch: {inputs: {environment: {options: [dev, eu, us, stage of eu]}}}}\n` +
		`jobs: {route: {steps: [{with: {source-branch: main}}]}}`)
	for _, region := range regions {
		c.Do(strings.ReplaceAll(`copy prod deployment/environments/ENV/environment.yaml; set ENV metadata.name ENV
			set ENV spec.policy {promote: proven}; `+layout.documents, "ENV", region))
	}
	const ship = "; deploy dev; promote -e eu --converge --yes; promote -e us --converge --yes"
	c.Do("remove prod; " + strings.ReplaceAll(layout.documents, "ENV", source) + layout.finish + ship + "; mark v1 HEAD")
	c.Do("release orders v2; release billing v2" + ship + "; mark v2 HEAD")
	return c
}

func (c *company) fork(t *testing.T, seed uint64) *company {
	t.Helper()
	project := ledger.Project{Source: source, Targets: regions, Units: c.layout.units, IncludesProducer: c.layout.includesDatabase,
		Producer: map[string]string{"orders": "db", "billing": "db"}, InitialSettings: c.layout.settings}
	releases := map[string][]ledger.Number{"db": {1}, "orders": {1, 2}, "billing": {1, 2}, "legacy": {1}}
	return &company{World: c.Fork(t), layout: c.layout, ledger: ledger.New(project, releases), random: rand.New(rand.NewPCG(seed, 0)), newest: 2}
}

func anyOf[T any](c *company, choices ...T) T { return choices[c.random.IntN(len(choices))] }

func (c *company) chance(outOf int) bool { return c.random.IntN(outOf) == 0 }

// anyTarget returns a choice of the form. It prefers one region, so that the moves meet.
func (c *company) anyTarget() string {
	return anyOf(c, "eu", "eu", "eu", "us", regionStage, regionStage)
}

// troubledShop returns a shop whose promotion to eu is suspended, or else any.
func (c *company) troubledShop() string {
	if i := slices.IndexFunc(shops, func(shop string) bool { return c.ledger.IsSuspended("eu", shop) }); i >= 0 {
		return shops[i]
	}
	return anyOf(c, shops...)
}

func versionName(v ledger.Number) string { return fmt.Sprint("v", v) }

// membersOf returns the environments of a choice of the form.
func membersOf(target string) []string {
	if target == regionStage {
		return regions
	}
	return []string{target}
}

// TestRollbackBesideAWaitingUnit rolls back a Stack whose cancelled promotion has left a Unit waiting, to a release before the one that it runs.
func TestRollbackBesideAWaitingUnit(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	c := newCompany(t, stackServices).fork(t, 1)
	c.merge("orders")
	c.Do("interrupt eu/orders/api; exits 130 promote -e eu --service orders --converge --yes; mend eu/orders/api")
	run := c.newRun(formOf("rollback", "environment=eu", "service=orders", "reason=errors", "revision="+c.Revision("v1")), nil)
	c.runJob(run, "operation=route", "source-branch=main")
	c.runJob(run, "operation=deliver", "environment=eu", "rollback-revision="+c.JobOutput("rollback-revision"),
		"previewed-effects="+c.JobOutput("previewed-effects"))
	if live := c.Live("eu/orders/web"); !strings.HasPrefix(live, "v1 ") {
		t.Errorf("eu/orders/web runs %s:\n%s", live, c.Summary())
	}
}
