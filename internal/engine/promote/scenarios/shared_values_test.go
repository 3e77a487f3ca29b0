package scenarios

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// sharedZone gives the Stacks orders and billing and the Unit web of prod the release of dns, in the environment shared, as their image.
// The Stacks also read network, have the text good in their template, and take a parameter and a value of the Environment.
const sharedZone = `copy dev deployment/environments/shared/environment.yaml; set shared metadata.name shared; unit shared/dns; release dns z1
	unit dev/idle; unit prod/network; release network n1; unit prod/web; var prod/web disk good; var prod/web image ` + zoneOfShared + `
	stack prod/orders; stack prod/billing; unset template spec.unitTemplates.web; set prod spec.parameters.region north
	write modules/orders/region.tf variable "region" {}; copy modules/orders/region.tf modules/billing/region.tf
	set template spec.parameters [{name: size, type: string, default: small}]
	set template spec.unitTemplates.api.spec.terraform.variables {disk: good, size: "${{ parameters.size }}", image: ` + zoneOfShared + `}
	set template spec.unitTemplates.api.spec.terraform.variables.region {fromEnvironment: {pointer: /parameters/region}}
	set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: network, pointer: /outputs/release}}
	set prod spec.policy {promote: proven, reviewedPlan: require}; deploy dev`

const zoneOfShared = "{fromReceipt: {environment: shared, unit: dns, pointer: /outputs/release}}"

func sharedZoneSteps() map[string]enginetest.Step {
	steps := deliverySteps()
	// change-zone VALUE merges a release of dns, with a reviewed plan for prod.
	steps["change-zone"] = enginetest.Macro(`release dns $1; push; plan -e prod --out plan.json; converge -e shared --yes
		converge -e prod --reviewed plan.json --yes`)
	// runs STACK TEXT SIZE REGION ZONE NETWORK asserts the resources of a Stack.
	steps["runs"] = func(w *enginetest.World, args string) {
		v := strings.Fields(args)
		w.Do(fmt.Sprintf("live prod/%s/api v1 disk=%s image=%s input=%s region=%s size=%s", v[0], v[1], v[4], v[5], v[3], v[2]))
	}
	// forget-records appends the state good without its reference records as the branch unrecorded, and then the present state.
	steps["forget-records"] = func(w *enginetest.World, _ string) {
		old, present := w.At("good"), w.At("desired/prod")
		maps.DeleteFunc(old.Files, func(path, _ string) bool { return strings.HasPrefix(path, ".gitopsctr/references/") })
		parent := w.Revision("desired/prod")
		for _, c := range []struct {
			branch string
			files  map[string]string
		}{{"unrecorded", old.Files}, {"gitopsctr/desired/prod", present.Files}} {
			revision, err := w.Remote.Store(gittest.Content{Files: c.files, Parents: []string{parent}, Message: "Edit\n", Time: present.Time})
			w.Check(err)
			w.Remote.SetBranch(c.branch, revision)
			parent = revision
		}
	}
	return steps
}

func TestPromotedUnitWaitsForASharedValue(t *testing.T) {
	enginetest.Table{
		Given: sharedZone + "; promote -e prod",
		Steps: sharedZoneSteps(),
		Rows: []enginetest.Row{{
			Name:     "the wait names a position in the source",
			Succeeds: "converge -e prod --yes --unit web",
			Says:     "¶…web: producer is not deployed… at deployment/environments/prod/units/web.yaml:",
		}, {
			Name:     "but none in the template on the desired branch",
			Succeeds: "plan -e prod --documents-only --output json",
			Says:     "orders/api: value is known after apply: shared:dns",
			Then:     `omits at stack-templates/; omits "stack-templates/`,
		}},
	}.Run(t)
}

// A bad release has changed the text of the template, a parameter, the Environment and web.
func TestPromotedUnitTakesSharedValues(t *testing.T) {
	hosttest.Long(t)
	const (
		rollBack = "rollback -e prod --stack orders --unit web --reason broken --yes --to "
		restored = rollBack + "${good}; converge -e prod --yes; "
	)
	enginetest.Table{
		Steps: sharedZoneSteps(),
		Given: sharedZone + `; deploy shared; deliver; mark good desired/prod; replace template good bad; replace prod/web good bad
			set prod/orders spec.parameters.size large; replace prod north south; push; deliver; runs orders bad large south z1 n1`,
		Rows: []enginetest.Row{{
			Name:     "one without a review neither delays a rollback nor comes with it",
			Given:    rollBack + "${good}; release dns z3; deploy shared",
			Succeeds: "! converge -e prod --yes",
			Says:     "orders/api: blocked",
			Then:     "stderr web: blocked; runs orders good small north z1 n1; live prod/web v1 disk=good image=z1",
		}, {
			Name:     "a reviewed one reaches restored Units on hold, and so does its revert",
			Given:    restored,
			Succeeds: "change-zone z2",
			Then: `runs orders good small north z2 n1; runs billing bad small south z2 n1; live prod/web v1 disk=good image=z2
				change-zone z1; runs orders good small north z1 n1`,
		}, {
			Name:     "after the lift they take the values of their own environment too",
			Given:    restored + "lift-hold -e prod; release network n2; push",
			Succeeds: "deliver --unit network",
			Then: `runs orders good small north z1 n2; change-zone z4; runs orders good small north z4 n2
				live prod/web v1 disk=good image=z4; status -e prod --exit-code`,
		}, {
			Name: "a Unit whose new settings a promotion has left out keeps the earlier ones",
			Given: `set template spec.unitTemplates.job {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true"}}}
				push; deliver; set prod/billing spec.parameters.size huge; push; deliver --unit billing/job`,
			Succeeds: "change-zone z5",
			Then:     "runs billing bad small south z5 n1; deliver --service billing; runs billing bad huge south z5 n1",
		}, {
			Name:     "one that a rollback restores from a state without records stays until the lift",
			Given:    "change-zone z5; forget-records; " + rollBack + "${unrecorded}",
			Succeeds: "converge -e prod --yes",
			Then: `runs orders good small north z1 n1; converge -e prod --yes; runs orders good small north z1 n1; lift-hold -e prod
				plan -e prod --out plan.json; converge -e prod --reviewed plan.json --yes
				runs orders good small north z5 n1; live prod/web v1 disk=good image=z5`,
		}, {
			Name:     "behind a gate it is proposed with the restored text",
			Given:    restored + "lift-hold -e prod; set prod spec.changeGate pullRequest; release dns z6; deploy shared",
			Succeeds: "converge -e prod --yes",
			Then:     "show candidate:units/orders/api.yaml; stdout disk: good; stdout image: z6; check-proposal prod",
		}},
	}.Run(t)
}
