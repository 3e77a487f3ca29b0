package scenarios

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// An inputReporter adds a warning with the variable input of each Unit that it plans, and says whether that is unknown. The output of a
// Unit whose release is "computed" is known only after an apply. The plan of the release "broken" fails, and that of "typo" fails with any values.
// The release "plain" looks nothing up. A Unit with the output disk replaces that in every plan.
type inputReporter struct{ driver.Driver }

func (d inputReporter) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	release, err := os.ReadFile(filepath.Join(u.Checkout.Dir, u.Spec.Path("source", "path").Str(), "release"))
	if err != nil {
		return driver.Plan{}, err
	}
	plan, err := d.Driver.Plan(ctx, u)
	switch string(release) {
	case "broken", "typo":
		return driver.Plan{FailsAnyway: string(release) == "typo"}, errors.New("the plan has an error")
	case "plain":
		plan.NoLookups = true
	case "computed":
		plan.Outputs = plan.Outputs.With("release", document.NewString(expression.Placeholder))
	}
	if plan.Outputs.Has("disk") {
		plan.Outputs, plan.Changes.Replace = plan.Outputs.With("disk", document.NewString(expression.Placeholder)), 1
	}
	if u.Upstream.Provisional {
		plan.Warnings = append(plan.Warnings, u.QualifiedName+": provisional")
	}
	if u.Upstream.Inexact {
		plan.Warnings = append(plan.Warnings, u.QualifiedName+": a producer is not known")
	}
	plan.Warnings = append(plan.Warnings, fmt.Sprintf("%s: input=%s unknown=%t", u.QualifiedName,
		u.Spec.Path("terraform", "variables", "input").Str(), slices.Contains(u.Unknown, "/terraform/variables/input")))
	return plan, err
}

func TestValuesOfAReadersPlan(t *testing.T) {
	const (
		plan       = "plan -e dev"
		oldValues  = "uses old values"
		fallback   = "var dev/db input {fromReceipt: {unit: net, pointer: /outputs/release, dryFallback: mock}}; "
		readsState = "set dev/app spec.inputs {state: {fromReceipt: {unit: db, pointer: /applied/path"
		excused    = "deploy dev; release net computed; release db broken"
		newValue   = "var dev/net size small; set dev/net spec.terraform.observeOutputs [release, size]; " +
			"write modules/net/size.tf output \"size\" { value = 1 }; var dev/db input {fromReceipt: {unit: net, pointer: /outputs/size"
		script = `{apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: script}, spec: {observeOutputs: [zones], ` +
			`commands: {apply: "true", plan: 'echo {\"zones\":{\"a\":1}} > $GITOPSCTR_OUTPUTS && exit 2'}}}`
		absentKey = "var dev/db input {fromReceipt: {unit: net, pointer: /outputs/release/private}}"
		external  = "unit prod/dns; deploy prod; var dev/net input {fromReceipt: {environment: prod, unit: dns, pointer: /outputs/release}}; deploy dev; "
		built     = "set prod/dns spec.terraform.observeOutputs [release, disk]; write modules/dns/disk.tf output \"disk\" { value = \"today\" }; " +
			"var prod/dns disk today; deploy prod; deploy dev; "
		held     = external + "hold -e prod --unit dns --reason window; release dns v2; push; checkout topic main; "
		blocked  = external + "set prod spec.policy.reviewedPlan require; release dns v2; push; ! converge -e prod --yes; checkout topic main; "
		onlyPath = readsState + ", dryFallback: a}}}; unset dev/app spec.terraform.variables; deploy dev; "
	)
	green := func(name, steps, says, then string) enginetest.Row {
		return enginetest.Row{Name: name, Given: steps + "; push; report-inputs", Succeeds: plan, Says: says, Then: then}
	}
	red := func(name, steps, says string) enginetest.Row {
		return enginetest.Row{Name: name, Given: steps, Succeeds: "push", Then: "report-inputs; ! " + plan + "; prints " + says}
	}
	rows := []enginetest.Row{
		green("a computed output", "release net computed", "db: input=v1 unknown=true", "omits "+oldValues),
		green("a producer without a Receipt", "unit dev/queue; release queue computed; unit dev/worker queue",
			"worker: input="+expression.Placeholder+" unknown=true", ""),
		green("a last value beats the dryFallback", fallback+"deploy dev; release net computed", "db: input=v1 unknown=true", ""),
		green("the dryFallback serves without a last value", "unit dev/queue; release queue computed; "+fallback+"replace dev/db net queue",
			"db: input=mock unknown=true", ""),
		{
			Name: "a dry apply keeps the dryFallback", Given: fallback + "deploy dev; release net v2; push",
			Succeeds: "apply -e dev --authored --dry", Says: "is the dryFallback",
		},
		red("a failed producer", "release net broken", "db: input=v1 unknown=false"),
		red("a failed producer and a dryFallback", fallback+"deploy dev; release net broken", "db: input=v1 unknown=false"),
		red("a producer that fails with any values", "release net computed; release db typo", "app: input=v1 unknown=false"),
		red("a failed producer of a new value", "release net broken; "+newValue+"}}", "app: input=v1 unknown=false"),
		red("a failed producer of a new value with a dryFallback", "release net broken; "+newValue+", dryFallback: a}}",
			"drivers ran for net, app"),
		red("a new reader of a failed producer takes its dryFallback", "unit dev/queue; release queue broken; unit dev/worker; "+
			"var dev/worker input {fromReceipt: {unit: queue, pointer: /outputs/release, dryFallback: a}}", "worker: input=a unknown=true"),
		green("a key that a script's plan lacks", "write deployment/environments/dev/units/script.yaml "+script+"; "+
			"var dev/db input {fromReceipt: {unit: script, pointer: /outputs/zones/b}}", "", "prints 1 not planned"),
		red("a key that the producer's plan lacks", "release net v2; "+absentKey, "db.yaml:…/outputs/release/private cannot be resolved"),
		red("its reader is not planned with a dryFallback", "release net v2; "+absentKey+"; set dev/db spec.terraform.variables.input.fromReceipt.dryFallback a",
			"drivers ran for net, app"),
		red("the reader of a Unit with such a key", "release net v2; "+absentKey, "app: input=v1 unknown=false"),
		green("a key of an unknown output", "release net computed; "+absentKey, "", "omits cannot be resolved"),
		green("a key that a lookup of the producer may bring", "unit dev/base; set dev/net spec.dependsOn [base]; release net v2; "+absentKey, "", "prints 1 not planned"),
		red("a key of a producer that looks nothing up", "unit dev/base; set dev/net spec.dependsOn [base]; release net plain; "+absentKey, "cannot be resolved"),
		green("such a key with a dryFallback", "unit dev/base; set dev/net spec.dependsOn [base]; release net v2; "+absentKey+
			"; set dev/db spec.terraform.variables.input.fromReceipt.dryFallback a", "",
			"plan -e dev -o json; stdout the plan of net lacks /outputs/release/private"),
		green("a producer whose failure is excused", "release net computed; release db broken", "app: input=v1 unknown=true", ""),
		green("the state of a producer whose failure is excused", readsState+"}}}; "+excused, "", "prints The plan of app "+oldValues),
		green("the state of such a producer, with a dryFallback", readsState+", dryFallback: a}}}; unset dev/app spec.terraform.variables; "+excused,
			"may be missing from this plan…it reads the state of db", ""),
		green("the state of a planned producer", readsState+"}}}; deploy dev; release net computed; release db computed", "", "omits may be missing"),
		green("a known output of another environment", external+"release dns v2", "net: input=v2 unknown=false", "omits "+oldValues),
		red("an output that a changed producer of another environment lacks", external+"release dns v2; replace dev/net /release /relase",
			"net.yaml:…/outputs/relase cannot be resolved"),
		green("a computed output of another environment", external+"release dns computed", "net: input=v1 unknown=true", ""),
		green("a last value of another environment beats the dryFallback", external+
			"set dev/net spec.terraform.variables.input.fromReceipt.dryFallback mock; deploy dev; release dns computed", "net: input=v1 unknown=true", ""),
		green("a producer of another environment that cannot be planned", external+"release dns broken", "net: input=v1 unknown=false",
			"prints "+oldValues),
		green("the failure of its reader is excused", external+"release dns broken; release net broken", "", "prints 1 not planned"),
		green("an output that every plan of that producer changes", external+built+"replace dev/net /release /disk; deploy dev; release dns v2",
			"net: input=today unknown=true", "omits "+oldValues),
		green("an output that the commit changes beside it", external+built+"release dns v2", "net: input=v2", "omits "+oldValues),
		green("a script may write what its readers find", "write deployment/environments/dev/units/script.yaml "+script+
			"; set dev/net spec.dependsOn [script]", "net: provisional", ""),
		green("a held producer of another environment", held+"release app v2", "app: input=v1", "omits net: input"),
		green("a change of that held producer", held+"release dns v3", "net: input=v3", ""),
		green("a blocked producer of another environment", blocked+"release app v2", "net: input=v1 unknown=false", ""),
		green("a change of that blocked producer", blocked+"release dns v3", "net: input=v3", ""),
		green("a failed reader of a changing state in another environment", "unit prod/dns; deploy prod; "+
			"set dev/net spec.inputs {dns: {fromReceipt: {environment: prod, unit: dns, pointer: /applied/path, dryFallback: a}}}; deploy dev; "+
			"release dns v2; release net broken", "", "prints 1 not planned"),
		green("a pending producer of another environment", external+"release dns v2; push; checkout topic main; release app v2", "net: input=v2", ""),
		green("the failure of a reader of a changing state is excused", onlyPath+"release db v2; release app broken", "", "prints 1 not planned"),
		red("unless its driver calls it final", onlyPath+"release db v2; release app typo", "FAILED: app"),
		red("or the state does not change", onlyPath+"release app broken", "FAILED: app"),
		{
			Name: "a producer that is not selected", Given: "release db v2; release app v2; push; report-inputs",
			Succeeds: plan + " --unit db,app --with-dependencies=false", Says: "app: a producer is not known",
			Then: plan + " --unit net,db,app --with-dependencies=false; omits is not known; " + plan + " --unit app; omits is not known",
		},
	}
	for name, policy := range map[string]string{"no policy": "", "reviewed plans": "set dev spec.policy {reviewedPlan: warn}; "} {
		t.Run(name, func(t *testing.T) {
			enginetest.Table{
				Given: policy + "unit dev/net; unit dev/db net; unit dev/app db; deploy dev",
				Steps: map[string]enginetest.Step{"report-inputs": func(w *enginetest.World, _ string) {
					w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = inputReporter{c.Drivers["Terraform"]} }
				}},
				Rows: rows,
			}.Run(t)
		})
	}
}
