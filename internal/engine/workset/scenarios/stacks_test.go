package scenarios

import (
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// --stack selects the Units of a Stack in every command that has a repeatable --unit, also before the Stack is deployed.
func TestSelectionOfAStack(t *testing.T) {
	const orders = "converge -e dev --stack orders --yes"
	enginetest.Table{
		Steps: map[string]enginetest.Step{"names-no-commit": func(w *enginetest.World, _ string) {
			if regexp.MustCompile(`[0-9a-f]{12}`).MatchString(w.Stderr) {
				w.T.Fatalf("want no commit in the log of a healthy run:\n%s", w.Stderr)
			}
		}},
		Given: "stack dev/orders; stack dev/billing; push",
		Rows: []enginetest.Row{{
			Name:     "plan and dependencies",
			Succeeds: "plan -e dev --stack orders",
			Prints:   "==> orders/api",
			Then:     "omits ==> billing/; dependencies -e dev --stack orders --list; stdout orders/api orders/web; omits billing",
		}, {
			Name:    "a mistyped name",
			Refuses: "converge -e dev --stack order --yes",
			Says:    `environment dev has no Stack "order" with Units did you mean "orders"`,
			Allows:  orders,
		}, {
			Name:    "beside a partition",
			Refuses: orders + " --partition core",
			Exit:    cli.ExitUsage,
			Says:    "--partition cannot be used together with --stack",
			Allows:  orders,
		}, {
			Name:     "a quiet converge prints only the result",
			Succeeds: orders + " --quiet",
			Says:     "¶RESULT CLEAN: 2/2 units; drivers ran for orders/api, orders/web¶",
			Then:     "omits PUBLISH; omits APPLY; omits THEN; ran dev/orders/api dev/orders/web",
		}, {
			Name:     "status",
			Given:    orders,
			Succeeds: "status -e dev --stack orders --exit-code",
			Prints:   "orders/web",
			Then:     "omits billing/api; exits 3 status -e dev --stack billing --exit-code; stdout billing/api",
		}, {
			Name:    "verify",
			Given:   orders,
			Refuses: "verify -e dev --stack mail",
			Says:    `no Stack "mail"`,
			Allows:  "verify -e dev --stack orders",
		}, {
			Name:    "recover",
			Given:   orders,
			Refuses: "recover -e dev --stack orders --confirm-dealt-with",
			Exit:    cli.ExitUsage,
			Says:    "--confirm-dealt-with cannot be used together with --stack",
			Allows:  "recover -e dev --stack orders --confirm-stopped",
		}, {
			Name:     "it adds up with --unit",
			Given:    orders,
			Succeeds: orders + " --unit billing/api",
			Says:     "¶RESULT CLEAN: 3/3 units; drivers ran for billing/api¶",
			Then:     "names-no-commit",
		}, {
			Name:     "a teardown finishes that Stack, and leaves the other",
			Given:    "deploy dev; delete stack orders -e dev --yes; delete stack billing -e dev --yes",
			Succeeds: orders + " --authored=false",
			Then:     "get stacks -e dev -o name; omits orders; stdout billing; live dev/orders/api none; live dev/billing/api v1",
		}},
	}.Run(t)
}

func TestEmptySelectionIsNotEverything(t *testing.T) {
	const all = "deploy dev --authored --partition all"
	enginetest.Table{
		Steps: map[string]enginetest.Step{"rename-api": func(w *enginetest.World, _ string) {
			w.Write("template", strings.NewReplacer("api:", "server:", "/api", "/server").Replace(w.Read("template")))
		}},
		Given: "unit dev/net; unit dev/web; stack dev/orders; " + all + "; mark good desired/dev",
		Rows: []enginetest.Row{{
			Name:     "the lift for a deleted Unit",
			Given:    "remove dev/web; " + all + "; hold -e dev --stack orders --reason incident",
			Succeeds: "converge -e dev --yes --unit web --lift-hold",
			Then:     "status -e dev; stdout HELD orders/api",
		}, {
			Name: "the rollback of a Stack whose only Unit is being deleted, while its replacement waits",
			Given: `stack dev/blog; unset template spec.unitTemplates.web
				set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: net, pointer: /outputs/release}}; ` + all + `
				rename-api; release net v2; push; apply -e dev --yes --authored --partition all`,
			Refuses: "rollback -e dev --stack blog --to ${good} --reason errors --yes",
			Says:    "choose a later revision",
			Allows:  "rollback -e dev --unit net --to ${good} --reason errors --dry-run",
		}},
	}.Run(t)
}
