package scenarios

import (
	"maps"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestNewTerragruntDependency(t *testing.T) {
	const (
		plan    = "plan -e dev --documents-only"
		topic   = "checkout topic main; "
		config  = "write modules/app/terragrunt.hcl "
		reads   = config + `dependency "net" { config_path = "../net" }; push; `
		follows = config + `dependencies { paths = ["../net"] }; push; `
		line    = "net: {fromReceipt: {unit: net, pointer: /applied/path, dryFallback: modules/net}}"
		ordered = "set dev/app spec.dependsOn [net]; "
		lacks   = "lacks its Terragrunt dependency modules/net"
		quiet   = "omits Terragrunt dependency"
	)
	steps := maps.Clone(checkSteps)
	steps["grunt"] = enginetest.Macro("unit $1; set $1 spec.terraform.terragrunt {}; set $1 spec.terraform.backend {}")
	enginetest.Table{
		Steps: steps,
		Given: "grunt dev/app; grunt dev/net; write modules/net/terragrunt.hcl # net; " + config + "# app; push",
		Rows: []enginetest.Row{{
			Name:    "a branch adds it",
			Given:   topic + reads,
			Refuses: plan,
			Says:    lacks,
			Then:    "check-fork main; stdout ::error …file=deployment/environments/dev/units/app.yaml…" + line + "…exit 1; omits ::warning",
			Allows:  "set dev/app spec.inputs {" + line + "}; push; " + plan + "; " + quiet,
		}, {
			Name:    "a push adds it",
			Given:   "deploy dev; " + reads,
			Refuses: "converge -e dev --yes",
			Says:    lacks + "…" + line,
			Allows:  "set dev/app spec.inputs {" + line + "}; deploy dev; ran dev/app",
		}, {
			Name:    "a branch removes the reference",
			Given:   "set dev/app spec.inputs {" + line + "}; " + reads + "deploy dev; " + topic + "unset dev/app spec.inputs; push",
			Refuses: plan,
			Says:    lacks,
			Allows:  "set dev/app spec.rerunAfter [net]; push; " + plan + "; " + quiet,
		}, {
			Name:    "in a promoted environment",
			Given:   "remove dev/app dev/net; grunt prod/app; grunt prod/net; set prod spec.policy.promote proven; push; " + topic + reads,
			Refuses: "plan -e prod --documents-only",
			Says:    line,
			Allows:  "set prod/app spec.inputs {" + line + "}; push; plan -e prod --documents-only",
		}, {
			Name:     "the gap is deployed already",
			Given:    "remove dev/net; " + reads + "deploy dev; grunt dev/net; write modules/net/terragrunt.hcl # net; deploy dev; " + topic + "release app v2; push",
			Succeeds: plan,
			Says:     lacks,
			Then:     "branch main topic; deploy dev; live dev/app v2",
		}, {
			Name:     "the dependency has no Unit",
			Given:    "remove dev/net; push; " + topic + reads,
			Succeeds: plan,
			Says:     "give that directory a Unit",
		}, {
			Name:     "dependsOn does not follow outputs",
			Given:    topic + ordered + reads,
			Succeeds: plan,
			Says:     "dependsOn does not run…" + line,
			Allows:   "unset dev/app spec.dependsOn; set dev/app spec.rerunAfter [net]; push; " + plan + "; " + quiet,
		}, {
			Name:     "dependencies need only the order",
			Given:    topic + follows,
			Succeeds: plan,
			Says:     lacks,
			Allows:   ordered + "push; " + plan + "; " + quiet,
		}, {
			Name:    "a deployed order begins to pass outputs",
			Given:   follows + "deploy dev; " + reads,
			Refuses: "converge -e dev --yes",
			Says:    lacks,
			Allows:  follows + "release app v2; deploy dev; live dev/app v2",
		}, {
			Name:     "a third Unit gives that order",
			Given:    "unit dev/db net; set dev/app spec.dependsOn [db]; push; " + topic + follows,
			Succeeds: plan,
			Then:     quiet,
		}, {
			Name:     "skip_outputs needs only the order",
			Given:    topic + ordered + config + `dependency "net" {\nconfig_path = "../net"\nskip_outputs = true\n}; push`,
			Succeeds: plan,
			Then:     quiet,
		}},
	}.Run(t)
}

func TestFallbackThatOnlyOrdersUnits(t *testing.T) {
	reading := func(pointer string) string {
		return "set dev/app spec.inputs {net: {fromReceipt: {unit: net, pointer: " + pointer + ", dryFallback: modules/net}}}; " +
			"deploy dev; checkout topic main; release net v2; release app v2"
	}
	enginetest.Table{
		Steps: checkSteps,
		Given: "unit dev/app; unit dev/net",
		Rows: []enginetest.Row{
			{Name: "the path", Given: reading("/applied/path"), Succeeds: "push", Then: "check main; stdout 2 Units change; omits perhaps"},
			{Name: "another value", Given: reading("/applied/sourceRevision"), Succeeds: "push", Then: "check main; stdout perhaps"},
		},
	}.Run(t)
}
