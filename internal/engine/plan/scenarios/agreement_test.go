package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// plan and converge take the same flags, and refuse the same mistakes in the same words.
func TestPlanAgreesWithConverge(t *testing.T) {
	const (
		plan      = "plan -e dev --source-revision HEAD"
		converge  = "converge -e dev --authored --source-revision HEAD"
		rewritten = "release net v2; deploy dev; squash"
	)
	misspelt := func(name, command string) enginetest.Row {
		return enginetest.Row{Name: "a misspelt Unit in " + name, Refuses: command + " --unit nett",
			Says: `environment dev has no Unit "nett" on gitopsctr/desired/dev did you mean "net"? it has app, net, solo`, Allows: command + " --unit net"}
	}
	enginetest.Table{
		Given: "unit dev/net; unit dev/app net; unit dev/solo; deploy dev",
		Rows: []enginetest.Row{
			misspelt("plan", plan),
			misspelt("converge", converge+" --yes"),
			misspelt("a converge without documents", "converge -e dev --authored=false --yes"),
			misspelt("verify", "verify -e dev"),
			misspelt("reconcile", "reconcile -e dev --yes"),
			{
				Name:    "a Unit beside a partition",
				Refuses: plan + " --unit net --partition core",
				Exit:    cli.ExitUsage,
				Says:    "--partition cannot be used together with --unit",
				Allows:  plan + " --unit net",
			}, {
				Name:    "a candidate ref without a gate",
				Refuses: plan + " --candidate-ref review",
				Says:    "environment dev has no change gate",
				Allows:  plan,
			}, {
				Name:     "a selection has its producers, unless the user says otherwise",
				Given:    "release net v2; release app v2; release solo v2; push",
				Succeeds: plan + " --unit app --output json",
				Prints:   `"unit": "net"`,
				Then:     `omits "unit": "solo"; ` + plan + ` --unit app --with-dependencies=false --output json; stdout "unit": "app"; omits "unit": "net"`,
			}, {
				Name:    "a marked Unit with a document is destroyed and created again",
				Given:   "release solo v2; push; delete unit -e dev --name solo --uid ${uid dev/solo}; " + plan + " --unit solo; stdout 1 unit will be deleted",
				Refuses: converge + " --unit solo",
				Says:    "DESTROY solo (Terraform): marked for deletion, then recreated from its document…APPLY solo (Terraform): new Unit",
				Allows:  converge + " --unit solo --yes; ran dev/solo dev/solo",
			}, {
				Name:    "a plan does not move a revision that the history has lost",
				Given:   rewritten,
				Refuses: plan,
				Says: "sourceRevisionPolicy refuses to move it plan from a history that holds the revision, " +
					"or set spec.sourceRevisionPolicy.whenUnavailableDuringPlan to refresh",
				Allows: "set project spec.sourceRevisionPolicy.whenUnavailableDuringPlan refresh; push; " + plan +
					" --unit solo; stdout ¶CHANGED source revision refreshed¶",
			}, {
				Name:    "a converge does, unless the Project forbids it",
				Given:   rewritten + "; set project spec.sourceRevisionPolicy.whenUnavailableDuringApply error; push",
				Refuses: converge + " --yes",
				Says:    "or set spec.sourceRevisionPolicy.whenUnavailableDuringApply to refresh",
				Allows:  "unset project spec.sourceRevisionPolicy; push; " + converge + " --yes",
			},
		},
	}.Run(t)
}

// validate, plan and converge refuse a value that can never come, with its position.
func TestPlanPromisesOnlyWhatCanCome(t *testing.T) {
	const unobserved = "¶…units/app.yaml:…/spec/terraform/variables/input/fromReceipt/pointer: " +
		"fromReceipt net /outputs/release can never be resolved: …the Unit does not observe this output"
	enginetest.Table{
		Worktree: true,
		Given:    "unit dev/net; var dev/net size 1; set dev/net spec.terraform.observeOutputs [release, size]; unit dev/app net; tag good; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "an output that is no longer observed",
			Given:   "set dev/net spec.terraform.observeOutputs [size]; push",
			Refuses: "validate",
			Says:    unobserved,
			Then: `stderr its observeOutputs are ["size"]; unchanged ! plan -e dev; stderr units/app.yaml:…the Unit does not observe this output
				unchanged ! converge -e dev --yes; stderr no drivers ran`,
			Allows: "checkout topic good; validate",
		}, {
			Name:    "an output that the module does not declare",
			Given:   "set dev/net spec.terraform.observeOutputs [release, szie]",
			Refuses: "validate",
			Says: `units/net.yaml:…/spec/terraform/observeOutputs/1: the root module in modules/net declares no output "szie"…` +
				"declare it there",
			Allows: "checkout topic good; validate",
		}, {
			Name:    "a variable that the module does not declare",
			Given:   "var dev/net hots x; push",
			Refuses: "converge -e dev --yes",
			Says:    `units/net.yaml:…/spec/terraform/variables/hots: the root module in modules/net declares no variable "hots"`,
			Allows:  "! validate; stderr /spec/terraform/variables/hots; checkout topic good; validate",
		}},
	}.Run(t)
}

// b reads a, and c reads b. The output of b does not follow its input.
func TestPlanSkipsTheConsumersThatConvergeCarries(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/a; unit dev/b a; unit dev/c b; deploy dev; set dev spec.policy {equalInputs: carry, reviewedPlan: require}",
		Rows: []enginetest.Row{{
			Name:     "no output changes",
			Given:    "var dev/a size 2; push",
			Succeeds: "plan -e dev --out plan.json",
			Prints:   "¶SAME 2 Units will not have to run, as the values are the same: b, c¶",
			Then:     "deploy dev --reviewed plan.json; stderr SAME 2 Units did not have to run; ran dev/a",
		}, {
			Name:     "a changed value reaches only its reader",
			Given:    "release a v2; push",
			Succeeds: "plan -e dev --out plan.json",
			Prints:   "¶SAME 1 Unit will not have to run, as the values are the same: c¶",
			Then:     "stdout 2 to change; deploy dev --reviewed plan.json; stderr ¶SAME 1 Unit did not have to run, as the values are the same: c¶; ran dev/a dev/b",
		}},
	}.Run(t)
}

// In dev, app reads dns of prod, and db reads net of prod.
func TestPlanOfProducersInAnotherEnvironment(t *testing.T) {
	enginetest.Table{
		Given: `unit prod/dns; unit prod/net; unit dev/app; unit dev/db; unset prod spec.promotion
			var dev/app input {fromReceipt: {environment: prod, unit: dns, pointer: /outputs/release}}
			var dev/db input {fromReceipt: {environment: prod, unit: net, pointer: /outputs/release}}; deploy prod; deploy dev; release net v2; push`,
		Rows: []enginetest.Row{{
			Name:     "only those that change",
			Succeeds: "plan -e dev --out plan.json",
			Prints:   "SUCCEEDED: prod:net",
			Then:     "omits prod:dns",
		}, {
			Name:     "and only those that the selection needs",
			Succeeds: "plan -e dev --unit app --out plan.json",
			Then:     "omits SUCCEEDED: prod:net",
		}},
	}.Run(t)
}
