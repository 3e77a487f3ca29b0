package scenarios

import (
	"context"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// resolving gives every Unit the same versions, as a registry does at one moment.
type resolving struct {
	driver.Driver
	versions driver.Resolved
}

func (d resolving) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	if err := u.OnResolved(d.versions); err != nil {
		return driver.Plan{}, err
	}
	return d.Driver.Plan(ctx, u)
}

func (d resolving) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	if err := u.OnResolved(d.versions); err != nil {
		return driver.Result{}, err
	}
	return d.Driver.Reconcile(ctx, u)
}

// offer is the step "offer MODULE PROVIDER", which sets the versions of the module server and of the provider aws. With a third
// argument, a variable chooses the module.
func offer(w *enginetest.World, arguments string) {
	words := strings.Fields(arguments)
	versions := driver.Resolved{Modules: map[string]string{"server": words[0]}, Providers: map[string]string{"aws": words[1]},
		ComputedSources: len(words) > 2}
	w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = resolving{c.Drivers["Terraform"], versions} }
}

// callModule is the step "terragrunt ENV/NAME DIR MODULE", which adds a Terragrunt Unit in a directory two levels deep.
func callModule(w *enginetest.World, arguments string) {
	words := strings.Fields(arguments)
	unit, dir, module := words[0], words[1], words[2]
	w.Write(dir+"/terragrunt.hcl", `terraform { source = "../../modules/`+module+`" }`)
	w.Write(dir+"/main.tf", `output "release" { value = 1 }`)
	w.Write(dir+"/release", "v1")
	w.Do("release " + module + " v1")
	w.Do(strings.ReplaceAll("unit UNIT; set UNIT spec.terraform.terragrunt {}; set UNIT spec.terraform.backend {}; set UNIT spec.source.path "+dir, "UNIT", unit))
}

func TestOtherVersionsThanTheReleaseRan(t *testing.T) {
	const (
		promote  = "promote -e prod --converge --yes"
		rollback = "rollback -e prod --to previous --reason bad --converge --yes"
		quiet    = "omits other versions"
		tested   = "sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
		untested = "sha256:bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb"
		moved    = "module server is sha256:bbbbbbbbbbbb instead of sha256:aaaaaaaaaaaa…pin"
		newer    = "module server is 5.2.0 instead of 5.1.0…pin each module"
		inDev    = "other versions than dev ran: "
		pin      = inDev + "module server is 5.2.0 instead of 5.1.0…pin server with version = \"5.1.0\""
		head     = "set prod spec.policy.promote head; "
		restored = "other versions than the restored release ran: "
	)
	// deployed gives dev the release v1 with the first versions, and then offers the second ones. released gives prod v1 and v2 with them.
	deployed := func(first, second string) string { return "offer " + first + "; deploy dev; offer " + second }
	released := func(first, second string) string {
		return "offer " + first + "; deploy dev; " + promote + "; offer " + second + "; release app v2; deploy dev; " + promote
	}
	warns := func(name, given, command, warning string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given, Succeeds: command, Then: "prints " + warning}
	}
	stops := func(name, given, command, cause string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given, Blocks: command, Says: cause, Allows: "ran none; offer 5.1.0 1; " + command}
	}
	silent := func(name, given, command string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given, Succeeds: command, Then: quiet + "; ran prod/app"}
	}
	const pinsOlder = "offer 5.2.0 1; deploy dev; " + promote + "; release app v2; push; offer 5.1.0 1"
	const ownDirectory = "copy modules/app/main.tf modules/own/main.tf; write modules/own/release v1; set prod/app spec.source.path modules/own; "
	// equalEndings leaves dev one Unit, whose path ends like that of prod/app.
	equalEndings := func(moduleOfProd string) string {
		return "remove dev/app prod/app; terragrunt dev/db test/db postgres; terragrunt prod/app live/db " + moduleOfProd + "; " + deployed("5.1.0 1", "5.2.0 1")
	}
	enginetest.Table{
		Given: "unit dev/app; unit prod/app; set prod spec.policy.promote proven",
		Steps: map[string]enginetest.Step{"offer": offer, "terragrunt": callModule},
		Rows: []enginetest.Row{
			{Name: "promotion: a moved branch", Given: deployed(tested+" 1", untested+" 1"), Blocks: promote, Says: inDev + moved,
				Allows: "live prod/app none; write modules/app/pin.tf # pinned; offer " + tested + " 1; deploy dev; " + promote + "; live prod/app v1"},
			stops("promotion: a new registry version", deployed("5.1.0 1", "5.2.0 1"), promote, pin),
			stops("promotion: not proven", head+deployed("5.1.0 1", "5.2.0 1"), promote, pin),
			stops("promotion: the plan", deployed("5.1.0 1", "5.2.0 1"), "promote -e prod --plan", pin),
			stops("promotion: the plan, not proven", head+deployed("5.1.0 1", "5.2.0 1"), "promote -e prod --plan", pin),
			stops("promotion: a converge of a later commit, not proven", head+deployed("5.1.0 1", "5.2.0 1")+"; promote -e prod; write README.md text; push",
				"converge -e prod --yes", pin),
			stops("promotion: a later converge", deployed("5.1.0 1", "5.2.0 1")+"; promote -e prod; release app v2; deploy dev",
				"converge -e prod --yes", pin),
			stops("promotion: a later converge, not proven", head+deployed("5.1.0 1", "5.2.0 1")+"; promote -e prod; release app v2; deploy dev",
				"converge -e prod --yes --authored=false", pin),
			stops("promotion: a counterpart of another name", "rename dev/app api; "+deployed("5.1.0 1", "5.2.0 1"), promote, pin),
			stops("promotion: a Stack", "stack dev/shop; stack prod/shop; "+deployed("5.1.0 1", "5.2.0 1"), promote+" --stack shop", pin),
			stops("promotion: a Stack, not proven", head+"stack dev/shop; stack prod/shop; "+deployed("5.1.0 1", "5.2.0 1"), promote, pin),
			stops("promotion: var files of its own", "write settings/prod.tfvars size = 1; set prod/app spec.terraform.varFiles [../../settings/prod.tfvars]; "+
				deployed("5.1.0 1", "5.2.0 1"), promote, pin),
			stops("promotion: an older release", "offer 5.1.0 1; deploy dev; mark first desired/dev; offer 5.2.0 1; release app v2; deploy dev; "+promote,
				promote+" --release ${first} --allow-older-source", pin),
			stops("promotion: behind a change gate", "set prod spec.changeGate pullRequest; "+deployed("5.1.0 1", "5.2.0 1")+
				"; promote -e prod; merge prod", "converge -e prod --yes", pin),
			silent("promotion: an unchanged module", deployed("5.1.0 1", "5.1.0 1"), promote),
			warns("promotion: a new provider", deployed("5.1.0 1", "5.1.0 2"), promote,
				"provider aws is 2 instead of 1…pin each provider; omits pin each module"),
			warns("promotion: a Terragrunt counterpart by path", equalEndings("postgres"), promote, inDev+newer),
			silent("promotion: an equal ending with another module", equalEndings("mysql"), promote),
			warns("promotion: a variable chooses the version", deployed("5.1.0 1 computed", "5.2.0 1 computed"), promote, inDev+newer),
			warns("promotion: a later reapply", deployed("5.1.0 1", "5.1.0 1")+"; "+promote+"; offer 5.2.0 1",
				"reconcile -e prod --unit app --reapply", inDev+newer),
			silent("promotion: a later commit, not proven", head+deployed("5.1.0 1", "5.1.0 1")+"; "+promote+"; offer 5.2.0 1; var prod/app size 2; push",
				"converge -e prod --yes"),
			{Name: "promotion: the plan of a commit that dev will run first", Given: deployed("5.1.0 1", "5.1.0 1") + "; " + promote +
				"; offer 5.2.0 1; var dev/app size 2; var prod/app size 2; push", Succeeds: "plan -e prod", Then: "prints 1 to create"},
			{Name: "promotion: that plan, if only promotions change prod", Given: "set prod spec.policy.changesBy promotion; " +
				deployed("5.1.0 1", "5.1.0 1") + "; " + promote + "; offer 5.2.0 1; var dev/app size 2; var prod/app size 2; push",
				Succeeds: "plan -e prod", Then: "prints 1 to create"},
			{Name: "promotion: a hotfix that pins another version, not proven", Given: head + pinsOlder, Succeeds: promote + " --hotfix ${HEAD}",
				Then: quiet + "; live prod/app v2"},
			silent("promotion: a Receipt without the record", "deploy dev; offer 5.2.0 1", promote),
			{Name: "promotion: a hotfix that pins another version", Given: pinsOlder, Succeeds: "promote -e prod --plan --hotfix ${HEAD}",
				Then: "prints 1 to update; " + quiet},
			{Name: "promotion: an edit that pins another version", Given: pinsOlder, Succeeds: "plan -e prod", Then: "prints 1 to update; " + quiet},
			warns("promotion: its own directory gets a new version", ownDirectory+deployed("5.1.0 1", "5.2.0 1"), promote, inDev+newer),
			silent("promotion: its own directory keeps its version",
				ownDirectory+deployed("5.2.0 1", "5.1.0 1")+"; "+promote+"; var prod/app size 2; push", promote),
			{Name: "a deployment of dev", Given: deployed("5.1.0 1", "5.2.0 1") + "; release app v2; push", Succeeds: "converge -e dev --yes",
				Then: quiet + "; show observed/dev:units/app.yaml; stdout resolved: providers: aws: '1' modules: server: 5.2.0"},

			warns("rollback: a moved branch", released(tested+" 1", untested+" 1"), rollback, restored+moved+"; live prod/app v1"),
			warns("rollback: a new registry version", released("5.1.0 1", "5.2.0 1"), rollback, restored+newer),
			silent("rollback: an unchanged module", released("5.1.0 1", "5.1.0 1"), rollback),
			silent("rollback: the restored files pin the module", released("5.1.0 1", "5.2.0 1")+"; offer 5.1.0 1", rollback),
			warns("rollback: the plan", released("5.1.0 1", "5.2.0 1"), "rollback -e prod --to previous --reason bad --plan", restored+newer),
			warns("rollback: after a failed release", deployed("5.1.0 1", "5.2.0 1")+"; release app v2; break dev/app; push; ! converge -e dev --yes; mend dev/app",
				"rollback -e dev --to previous --reason bad --converge --yes", restored+newer),
			warns("rollback: across a rename", deployed("5.1.0 1", "5.2.0 1")+"; mark first desired/dev; rename dev/app api; release app v2; deploy dev",
				"rollback -e dev --to ${first} --reason bad --converge --yes", restored+newer),
			warns("rollback: its hold is lifted before it runs", deployed("5.1.0 1", "5.2.0 1")+
				"; release app v2; deploy dev; rollback -e dev --to previous --reason bad --yes; lift-hold -e dev",
				"reconcile -e dev --unit app", restored+newer),
			silent("rollback: a Receipt without the record", "deploy dev; "+promote+"; offer 5.2.0 1; release app v2; deploy dev; "+promote, rollback),

			{Name: "a reapply keeps the Receipt", Given: deployed("5.1.0 1", "5.2.0 1"), Succeeds: "reconcile -e dev --unit app --reapply",
				Then: "ran dev/app; show observed/dev:units/app.yaml; stdout server: 5.1.0"},
			{Name: "a carried Receipt copies the record",
				Given:    "unit dev/web app; " + deployed("5.1.0 1", "5.2.0 1") + "; var dev/app size 2; push",
				Succeeds: "converge -e dev --yes --equal-inputs carry",
				Then:     "ran dev/app; show observed/dev; stdout Observe web; show observed/dev:units/web.yaml; stdout server: 5.1.0"},
		},
	}.Run(t)
}
