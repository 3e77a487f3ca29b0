package scenarios

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/hold"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/unblock"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

const (
	rollBackOrders   = "rollback -e prod --service orders --to previous --reason bad --converge --yes"
	badOrders        = "release orders bad; deploy dev; ship --unit orders"
	goodBilling      = "release billing v2; deploy dev; ship --unit billing"
	ordersTakenBack  = "live prod/orders v1 input=v1; live prod/billing v2 input=v1"
	billingAndNewNet = "release network v2; " + goodBilling
)

// namedSteps adds "follow PREFIX", which runs the command with that prefix that the last one has printed.
func namedSteps() map[string]enginetest.Step {
	steps := maps.Clone(neighbourSteps)
	steps["follow"] = func(w *enginetest.World, prefix string) {
		w.Do(prefix + regexp.MustCompile(`gitopsctr ` + prefix + `([^;\n]*)`).FindStringSubmatch(w.Output())[1] + " --yes")
	}
	return steps
}

func TestNamedServices(t *testing.T) {
	const (
		// The simulated plans do not know that an image is known after apply, so ship would block its reader.
		withImages = "deploy dev; promote -e prod; deploy prod"
		caller     = "both unit caller orders; deploy dev; ship"
		migration  = "both unit migrate; both set orders spec.dependsOn [migrate]; both set billing spec.dependsOn [migrate]; tag base; deploy dev; ship"
	)
	enginetest.Table{
		Steps: neighbourSteps,
		Given: neighbours + "; start",
		Rows: []enginetest.Row{{
			Name:     "a rollback restores the named service after a release of its neighbor",
			Given:    badOrders + "; " + goodBilling,
			Succeeds: rollBackOrders,
			Then:     "ran prod/orders; " + ordersTakenBack,
		}, {
			Name:     "a new output of a producer is no release",
			Given:    badOrders + "; " + billingAndNewNet,
			Succeeds: rollBackOrders,
			Then:     "live prod/orders v1 input=v1; live prod/network v2; live prod/billing v2 input=v2",
		}, {
			Name: "a new value that waits does not make a finished rollback pending",
			Given: badOrders + "; release network v2; deploy dev; ship --unit network; " + rollBackOrders +
				"; lift-hold -e prod; " + goodBilling,
			Refuses: rollBackOrders,
			Says:    "prod has no previous state of orders",
			Allows:  "live prod/orders v1 input=v1",
		}, {
			Name:    "a service without an earlier release",
			Given:   billingAndNewNet,
			Refuses: rollBackOrders,
			Says:    "prod has no previous state of orders",
			Allows:  "rollback -e prod --service billing --to previous --reason bad --converge --yes; live prod/network v2",
		}, {
			Name:     "a rollback restores the service's image, by either name",
			Given:    "both image build orders; " + withImages + "; release build bad; " + withImages + "; " + goodBilling,
			Succeeds: "rollback -e prod --service build --to previous --reason bad --converge --yes",
			Then:     "ran prod/build prod/orders; live prod/orders v1 image=v1 input=v1; live prod/billing v2 input=v1",
		}, {
			Name:     "a rollback names the consumer that it restores",
			Given:    caller + "; " + badOrders + "; release caller v2; deploy dev; ship --service caller",
			Succeeds: rollBackOrders,
			Says:     "the rollback also restores the Units that depend on the selected ones: caller",
			Then:     "live prod/caller v1 input=v1",
		}, {
			Name:     "a declaration spares the consumer",
			Given:    caller + "; " + badOrders + "; release caller v2; deploy dev; ship --service caller; set prod spec.policy.serviceUnits {orders: [orders]}; push",
			Succeeds: rollBackOrders,
			Then:     "omits also restores; live prod/caller v2 input=v1",
		}, {
			Name:     "a caller is not released with the service",
			Given:    caller + "; release caller v2; work",
			Succeeds: ship + "--service orders",
			Then:     "live prod/caller v1 input=v2; " + onlyOrders,
		}, {
			Name:     "a promotion brings the migration, and the rollback leaves it",
			Given:    migration + "; release migrate v2; work",
			Succeeds: ship + "--service orders",
			Then:     "prints migrate is promoted too; " + onlyOrders + "; " + rollBackOrders + "; live prod/orders v1 input=v1; live prod/migrate v2",
		}, {
			Name:     "a converge brings the migration",
			Given:    migration + "; release migrate v2; release orders v2; release billing v2; push",
			Succeeds: "converge -e dev --service orders --yes",
			Then:     "live dev/migrate v2; live dev/orders v2 input=v1; live dev/billing v1 input=v1",
		}, {
			Name:   "a hotfix brings the producer that it changes",
			Given:  migration + "; checkout fix base; release migrate fixed; release billing fixed; push; checkout main",
			Blocks: ship + "--service orders --hotfix fix",
			Says:   "migrate is promoted too, because orders depends on it",
			Allows: ship + "--service orders --hotfix fix --approve=${code}; live prod/migrate fixed; live prod/billing v1 input=v1",
		}, {
			Name: "a hotfix of the migration, from a reviewed plan",
			Given: migration + `; checkout fix base; var prod/migrate size big; push; checkout main
				promote -e prod --service orders --hotfix fix --plan --out plan.json`,
			Succeeds: "promote -e prod --service orders --reviewed plan.json",
			Then:     "converge -e prod --yes; live prod/migrate v1 size=big",
		}, {
			Name:     "a hotfix of the migration, behind a change gate",
			Given:    migration + "; set prod spec.changeGate pullRequest; push; checkout fix main; var prod/migrate size big; push; checkout main",
			Succeeds: "promote -e prod --service orders --hotfix fix",
			Then: "check-proposal prod; " +
				"merge prod; converge -e prod --yes; live prod/migrate v1 size=big",
		}, {
			Name:     "a hotfix leaves the producers that it does not change",
			Given:    migration + "; release migrate v2; deploy dev; checkout fix base; var prod/orders size big; push; checkout main",
			Succeeds: ship + "--service orders --hotfix fix",
			Then:     "omits migrate is promoted; ran prod/orders; live prod/migrate v1",
		}, {
			Name:     "a hold leaves the neighbor's promotion alone",
			Given:    "work; hold -e prod --service billing --reason audit",
			Succeeds: ship + "--service orders",
			Then:     onlyOrders,
		}, {
			Name:      "a hold stops the change of a caller",
			Given:     caller + "; hold -e dev --service orders --reason audit; release orders v2; release caller v2; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "caller is left out: its change goes with orders",
			Allows:    "set dev spec.policy.serviceUnits {orders: [orders]}; deploy dev; live dev/caller v2 input=v1",
		}, {
			Name:   "a failed promotion suggests the rollback of that service",
			Given:  "release orders bad; deploy dev; break prod/orders",
			Blocks: ship + "--service orders",
			Says:   "gitopsctr rollback -e prod --unit orders --to",
			Allows: "mend prod/orders; " + rollBackOrders + "; ran prod/orders",
		}, {
			Name:    "a mistyped name",
			Given:   "both image build orders; push",
			Refuses: "promote -e prod --service ordres",
			Says:    `did you mean "orders"? it has billing, network, orders`,
			Allows:  "promote -e prod --service billing --dry-run",
		}, {
			Name: "an image that a Stack reads too is a service of its own",
			Given: `both image build orders; both stack shop; set template spec.unitTemplates.api.spec.dependsOn [build]
				` + withImages + `; hold -e prod --service orders --reason audit`,
			Succeeds: "lift-hold -e prod --unit build",
			Says:     "nothing holds build",
		}},
	}.Run(t)
}

func TestHoldOfSeveralServices(t *testing.T) {
	enginetest.Table{
		Steps: neighbourSteps,
		Given: neighbours + "; start; work",
		Rows: []enginetest.Row{{
			Name:      "the lift of one leaves the others frozen",
			Given:     "hold -e prod --unit billing,network,orders --reason audit; lift-hold -e prod --service orders",
			LeavesOut: ship + "--service billing",
			Says:      "audit",
			Allows:    "ship --service orders; " + onlyOrders,
		}},
	}.Run(t)
}

func TestGroupingFieldsDecideNothing(t *testing.T) {
	var rows []enginetest.Row
	for _, policy := range []string{"services together", "services independent", "services named", "promoteService connected"} {
		rows = append(rows, enginetest.Row{
			Name:     policy,
			Given:    "set prod spec.policy." + policy + "; work; ship --service orders; " + onlyOrders + "; ship --service billing",
			Succeeds: rollBackOrders,
			Then:     "ran prod/orders; live prod/orders v1 input=v1; live prod/billing unfinished input=v1",
		})
	}
	enginetest.Table{Steps: neighbourSteps, Given: neighbours + "; start", Rows: rows}.Run(t)
}

// randomProject returns the steps that give the environment ENV direct Units with random edges, and their names.
func randomProject(random *rand.Rand) (steps, units []string) {
	var applications []string
	pick := func() string { return applications[random.IntN(len(applications))] }
	for _, i := range random.Perm(4) {
		name := fmt.Sprint("app", i)
		step := "unit ENV/" + name
		if len(applications) > 0 {
			step += " " + pick()
		}
		steps = append(steps, step)
		applications = append(applications, name)
	}
	images := []string{"image0", "image1"}
	readers := random.Perm(len(applications))
	for i, image := range []string{"image0", "image1", "image1"}[:2+random.IntN(2)] {
		steps = append(steps, "image ENV/"+image+" "+applications[readers[i]])
	}
	tests := []string{"test0", "test1"}
	for _, name := range tests {
		tested := []string{pick()}
		if other := pick(); other != tested[0] && random.IntN(2) == 0 {
			tested = append(tested, other)
		}
		steps = append(steps, fmt.Sprintf("write deployment/environments/ENV/units/%s.yaml {apiVersion: unit.gitopsctr.io/v1, kind: Command, "+
			"metadata: {name: %[1]s}, spec: {rerunAfter: [%s], commands: {apply: exit 0}}}", name, strings.Join(tested, ", ")))
	}
	return steps, slices.Concat(applications, images, tests)
}

// selections returns the Units that a name selects in prod, by operation.
func selections(t *testing.T, w *enginetest.World, s *engine.ServiceSelector, name string) map[string][]string {
	t.Helper()
	ctx, names, prod := t.Context(), []string{name}, environment.Target{Environment: "prod"}
	var deploy converge.Request
	deploy.Target = prod
	var preview plan.Request
	preview.Target = prod
	var status engine.StatusRequest
	status.Target = prod
	release := promote.Request{To: "prod"}
	restore, history := rollback.Request{Target: prod}, rollback.Request{Target: prod}
	freeze := hold.Request{Target: prod}
	verify := reconcile.VerifyRequest{Target: prod}
	unlock := unblock.RecoverLeasesRequest{Target: prod}
	for _, err := range []error{
		s.ForConverge(ctx, &deploy, names), s.ForPlan(ctx, &preview, names), s.ForStatus(ctx, &status, names), s.ForPromotion(ctx, &release, names),
		s.ForRollback(ctx, &restore, names), s.ForHistory(ctx, &history, names), s.ForHold(ctx, &freeze, names), s.ForVerify(ctx, &verify, names),
		s.ForRecovery(ctx, &unlock, names),
	} {
		w.Check(err)
	}
	return map[string][]string{"converge": deploy.Units, "plan": preview.Units, "status": status.Units, "promote": release.Units,
		"rollback": restore.Units, "history": history.Units, "hold": freeze.Units, "verify": verify.Members, "recover": unlock.Members}
}

func TestEveryOperationSelectsTheSameUnits(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			steps, units := randomProject(rand.New(rand.NewPCG(seed, 0)))
			w := enginetest.New(t)
			w.Do("set prod spec.policy {promote: proven}")
			for _, name := range []string{"dev", "prod"} {
				w.Do(strings.ReplaceAll(strings.Join(steps, "\n"), "ENV", name))
			}
			w.Do("deploy dev; promote -e prod; deploy prod")
			selector := w.Engine().Services
			sets := map[string][]string{}
			for _, name := range units {
				for operation, selected := range selections(t, w, selector, name) {
					for _, member := range append([]string{name}, selected...) {
						if known := sets[member]; known != nil && !slices.Equal(known, selected) {
							t.Fatalf("%s --service %s selects %v, but %s is in %v\n%s", operation, name, selected, member, known, strings.Join(steps, "\n"))
						}
						sets[member] = selected
					}
				}
			}
			if !slices.ContainsFunc(units, func(name string) bool { return len(sets[name]) > 1 }) {
				t.Errorf("no service has an image or a test: %v", sets)
			}
		})
	}
}
