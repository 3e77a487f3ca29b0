package scenarios

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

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

var pinSteps = map[string]enginetest.Step{
	"offer": offer, "has": has, "terragrunt": callModule,
	"reapply": enginetest.Macro("reconcile -e $1 --unit app --reapply"),
	// forget-versions leaves only the Receipt of app, as older releases did.
	"forget-versions": enginetest.Macro("checkout observed/$1; remove .gitopsctr/deployments/units/app.json; push; checkout main"),
	// hide-versions keeps the rest of that record, such as the time of a rerun.
	"hide-versions": enginetest.Macro("checkout observed/$1; replace .gitopsctr/deployments/units/app.json versions unknown; push; checkout main"),
}

const (
	promote  = "promote -e prod --converge --yes"
	rollBack = "rollback -e prod --to previous --reason bad --converge --yes"
	converge = "converge -e prod --yes"
	reapply  = "reconcile -e prod --unit app --reapply"
	missed   = "prints takes the newest modules in place of those that …module server is m3 instead of m1; "
	// testedRelease gives dev the release v2 with the second versions, and then offers the third ones.
	testedRelease = "offer m2 2.0.0; release app v2; deploy dev; offer m3 3.0.0"
	// failedRelease lets its promotion fail after it has begun to change prod.
	failedRelease = testedRelease + "; break prod/app; ! " + promote + "; mend prod/app"
	// testedModule does the same for the release v1.
	testedModule = "offer m2 2.0.0; reapply dev; offer m3 3.0.0"
)

// gets returns a row in which a command leaves prod/app with a release, a module and optionally a provider.
func gets(name, given, command, want string) enginetest.Row {
	return enginetest.Row{Name: name, Given: given, Succeeds: command, Then: "has prod/app " + want}
}

// pinTable starts with the release v1, the module m1 and the provider 1.0.0 in dev and prod. settings come before the first deployment.
func pinTable(settings string, rows ...enginetest.Row) enginetest.Table {
	return enginetest.Table{Given: "unit dev/app; unit prod/app; " + settings + "; offer m1 1.0.0; deploy dev; " + promote, Steps: pinSteps, Rows: rows}
}

// ownDirectory gives prod/app a root that dev does not run.
const ownDirectory = "copy modules/app/main.tf modules/own/main.tf; write modules/own/release v1; set prod/app spec.source.path modules/own; "

// promotedValue makes size a value that promotions bring.
const promotedValue = "var dev/app size 1; var prod/app size {fromPromotion: {}}"

func TestPinsOfEveryPolicy(t *testing.T) {
	rows := []enginetest.Row{
		gets("a promotion", testedRelease, promote, "v2 m2 2.0.0"),
		gets("a promotion after a reapply in dev", testedRelease+"; reapply dev; offer m4 4.0.0", promote, "v2 m3 3.0.0"),
		gets("a promoted value", "offer m2 2.0.0; var dev/app size 2; deploy dev; offer m3 3.0.0", promote, "v1 m2 2.0.0"),
		gets("a promoted value that waits for a producer", "unit dev/net; unit prod/net; var dev/app input {fromReceipt: {unit: net, pointer: /outputs/release}}; "+
			"var prod/app input {fromReceipt: {unit: net, pointer: /outputs/release}}; offer m2 2.0.0; var dev/app size 2; deploy dev; offer m3 3.0.0",
			promote, "v1 m2"),
		gets("a later deployment gets what the plan has shown", testedRelease+"; promote -e prod; reapply dev", "reconcile -e prod --unit app", "v2 m2"),
		gets("a promotion behind a change gate", "gate prod; "+testedRelease+"; promote -e prod; merge prod", converge, "v2 m2"),
		gets("a promoted value behind a change gate", "gate prod; offer m2 2.0.0; var dev/app size 2; deploy dev; offer m3 3.0.0; "+
			"promote -e prod; merge prod", "reconcile -e prod --unit app", "v1 m2"),
		gets("a promotion with the same value", "offer m2 2.0.0; var dev/app input 2; deploy dev; offer m3 3.0.0", promote, "v1 m2"),
		gets("a reapply", "offer m2 2.0.0", reapply, "v1 m1 1.0.0"),
		gets("the retry of a failed reapply", testedModule+"; break prod/app; ! "+reapply+"; mend prod/app", converge, "v1 m2 2.0.0"),
		gets("a rollback of a failed release", failedRelease, rollBack, "v1 m1 2.0.0"),
		gets("a reapply while dev is ahead", testedRelease, reapply, "v1 m2 2.0.0"),
		gets("a rollback, which keeps the newer provider", testedRelease+"; "+promote, rollBack, "v1 m1 2.0.0"),
		gets("the advice after a release has failed with an older module", testedRelease+"; break prod/app; ! "+promote+
			"; prints server is m2, and the newest is m3…if it needs a newer one; mend prod/app; reapply dev", promote, "v2 m3"),
		{Name: "a promotion whose module is gone", Given: testedRelease + "; offer m3 3.0.0 m2", Blocks: promote,
			Says:   "cannot get the modules that dev ran: module server is m3 instead of m2 (it is gone)…reapply for app in dev, and then promote again",
			Allows: "run-printed reconcile; " + promote + "; has prod/app v2 m3"},
	}
	const hotfix = testedRelease + "; checkout fix main~; release app fixed; "
	for _, policy := range []struct{ name, settings, beforeHotfix, hotfix string }{
		{"proven", "set prod spec.policy.promote proven; ", "; ! " + promote + " --hotfix fix", converge + " --approve ${code}"},
		{"unproven", "", "", promote + " --hotfix fix"},
	} {
		pushed := "push; checkout main" + policy.beforeHotfix
		hotfixes := []enginetest.Row{
			gets("a hotfix", hotfix+pushed, policy.hotfix, "fixed m1 1.0.0"),
			gets("a hotfix of a failed release", failedRelease+"; checkout fix main; release app fixed; "+pushed, policy.hotfix, "fixed m2 2.0.0"),
			gets("a hotfix of the constraint", hotfix+"write modules/app/call newer; "+pushed, policy.hotfix, "fixed m3"),
			{Name: "a hotfix whose module is gone", Given: hotfix + "offer m3 3.0.0 m1; " + pushed, Succeeds: policy.hotfix,
				Then: missed + "has prod/app fixed m3"},
		}
		t.Run(policy.name, pinTable(policy.settings+promotedValue, slices.Concat(rows, hotfixes)...).Run)
	}
}

func TestPinsOfProvenPromotions(t *testing.T) {
	const rolledBack = testedRelease + "; " + promote + "; " + rollBack
	const secondUnit = "; offer m2 2.0.0; deploy dev; offer m3 3.0.0"
	// equalEndings adds two Terragrunt Units with different names, whose paths end alike.
	equalEndings := func(moduleOfProd string) string {
		return "terragrunt dev/db test/db postgres; terragrunt prod/store live/db " + moduleOfProd + secondUnit
	}
	pinTable("set prod spec.policy.promote proven",
		enginetest.Row{Name: "the plan names an older module", Given: testedRelease, Succeeds: "promote -e prod --plan",
			Then: "prints gets the modules that dev ran, which are not the newest: module server is m2, and the newest is m3"},
		enginetest.Row{Name: "the plan is silent about the newest", Given: testedRelease + "; offer m2 2.0.0", Succeeds: "promote -e prod --plan",
			Then: "omits newest"},
		enginetest.Row{Name: "the plan of files that dev will run first", Given: "offer m2 2.0.0; release app v2; push", Succeeds: "plan -e prod",
			Then: "prints 3 to update; omits newest"},
		gets("an older release", "offer m2 2.0.0; release app v2; deploy dev; mark second desired/dev; offer m3 3.0.0; release app v3; deploy dev",
			promote+" --release ${second}", "v2 m2"),
		gets("a counterpart of another name", "rename dev/app api; "+testedRelease, promote, "v2 m2"),
		enginetest.Row{Name: "a Stack", Given: "stack dev/shop; stack prod/shop" + secondUnit, Succeeds: promote,
			Then: "has prod/shop/api v1 m2; has prod/shop/web v1 m2; has prod/app v1 m1"},
		enginetest.Row{Name: "a Terragrunt counterpart by path", Given: equalEndings("postgres"), Succeeds: promote, Then: "has prod/store v1 m2"},
		enginetest.Row{Name: "an equal ending with another module", Given: equalEndings("mysql"), Succeeds: promote, Then: "has prod/store v1 m3"},
		gets("its own directory with the same call", ownDirectory+testedRelease, promote, "v1 m2"),
		gets("its own directory with another call", ownDirectory+"write modules/own/call stable; "+testedRelease, promote, "v1 m3"),
		gets("a reapply follows its own call", ownDirectory+"write modules/own/call stable; push; "+promote+"; offer m2 2.0.0", reapply, "v1 m2"),
		gets("a reapply keeps a call that dev has changed", "write modules/app/call newer; "+testedRelease, reapply, "v1 m1"),

		gets("a setting", testedModule+"; "+promote+"; var prod/app size 2; deploy dev", promote+" --settings", "v1 m1 1.0.0"),
		gets("a setting in a var file", "zone prod/app a; deploy dev; "+promote+"; "+testedModule+"; "+promote+"; zone prod/app b; push",
			promote+" --settings", "v1 m1"),
		gets("a drift check", testedModule, "verify -e prod", "v1 m1"),
		gets("a drift repair", testedModule+"; drift prod/app other", converge+" --repair-drift", "v1 m1 1.0.0"),
		gets("a rebuild", testedModule, "reconcile -e prod --unit app --rebuild --yes", "v1 m1"),
		gets("a drift check after a reapply that has kept the Receipt", testedModule+"; "+reapply, "verify -e prod", "v1 m2"),
		enginetest.Row{Name: "a provider that the tool rejects", Given: testedRelease + "; offer m3 3.0.0 2.0.0", Succeeds: promote,
			Then: "prints takes the newest providers, because the tool rejects those that dev ran; has prod/app v2 m2 3.0.0"},
		enginetest.Row{Name: "a reapply whose module is gone", Given: "offer m3 3.0.0 m1", Succeeds: reapply, Then: missed + "has prod/app v1 m3"},

		enginetest.Row{Name: "a rollback whose module is gone", Given: testedRelease + "; " + promote + "; offer m3 3.0.0 m1", Succeeds: rollBack,
			Then: missed + "has prod/app v1 m3"},
		enginetest.Row{Name: "the plan of a rollback", Given: testedRelease + "; " + promote, Succeeds: "rollback -e prod --to previous --reason bad --plan",
			Then: "prints the restored release ran, which are not the newest: module server is m1"},
		gets("a rollback to a release that was reapplied", testedModule+"; "+reapply+"; release app v2; deploy dev; "+promote, rollBack, "v1 m2"),
		gets("a reapply during the hold of a rollback", rolledBack, reapply, "v1 m1"),
		gets("a drift check after that hold", rolledBack+"; lift-hold -e prod", "verify -e prod", "v1 m1"),

		gets("without records: a promotion", testedRelease+"; forget-versions dev; forget-versions prod", promote, "v2 m2 2.0.0"),
		gets("without records: a rollback", "forget-versions prod; "+testedRelease+"; "+promote, rollBack, "v1 m1"),
		gets("without records: a setting takes no module back", testedModule+"; "+reapply+"; offer m2 2.0.0; hide-versions prod; "+
			"var prod/app size 2; deploy dev", promote+" --settings", "v1 m2"),
		gets("without records: neither do reapplies", testedModule+"; "+reapply+"; offer m2 2.0.0; forget-versions dev; hide-versions prod; "+
			reapply+"; offer m3 3.0.0", reapply, "v1 m2"),
		gets("without records: a setting keeps the Receipt's", "forget-versions prod; offer m2 2.0.0; var prod/app size 2; push",
			promote+" --settings", "v1 m1 1.0.0"),
		gets("without records: so does one in a var file", "zone prod/app a; deploy dev; "+promote+"; hide-versions prod; offer m2 2.0.0; "+
			"zone prod/app b; push", promote+" --settings", "v1 m1"),
		gets("without records: not after a failed change", testedModule+"; hide-versions prod; break prod/app; ! "+reapply+
			"; mend prod/app; checkout observed/prod; replace .gitopsctr/attempts/units/app.json versions unknown; push; checkout main", converge, "v1 m3"),
		gets("without records: so does a drift repair", "forget-versions prod; offer m2 2.0.0; drift prod/app other", converge+" --repair-drift", "v1 m1"),
		gets("without records: a reapply follows dev", "forget-versions prod; "+testedModule, reapply, "v1 m2"),
	).Run(t)
}

func TestPinsBetweenPromotions(t *testing.T) {
	const reader = "unit dev/net; unit prod/net; unit dev/app net; unit prod/app net"
	const rollBackDev = "rollback -e dev --to previous --reason bad --yes"
	inDev := func(name, given, command, want string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given, Succeeds: command, Then: "has dev/" + want}
	}
	pinTable(reader,
		gets("a converge brings new files", testedRelease, converge, "v2 m2 2.0.0"),
		gets("a late converge", testedRelease+"; mark second main; release app v3; deploy dev", converge+" --source-revision ${second}", "v2 m2"),
		gets("a converge of files that dev need not run", "set prod spec.policy.promote head; offer m2 2.0.0; release app v2; push", converge, "v2 m2"),
		gets("a promotion of such files", "set prod spec.policy.promote head; offer m2 2.0.0; release app v2; push", promote, "v2 m2"),
		gets("a hotfix under that policy", "set prod spec.policy.promote head; push; offer m2 2.0.0; checkout fix main; release app fixed; push; checkout main",
			promote+" --hotfix fix", "fixed m1"),
		gets("an edit of its own directory while dev is rolled back", ownDirectory+testedRelease+"; "+promote+"; "+rollBackDev+" --converge; "+
			"write modules/own/release v9; push", converge, "v9 m2"),
		gets("a converge brings a setting", testedModule+"; "+promote+"; var prod/app size 2; push", converge, "v1 m1"),
		enginetest.Row{Name: "a new value of a producer", Given: "offer m2 2.0.0; release net v2; deploy dev; offer m3 3.0.0", Succeeds: promote,
			Then: "has prod/net v2 m2; live prod/app v1 input=v2 module=m1 provider=1.0.0"},

		inDev("a reapply in dev", "offer m2 2.0.0", "reconcile -e dev --unit app --reapply", "app v1 m2 2.0.0"),
		inDev("a rollback of dev after a failed release", "offer m2 2.0.0; release app v2; break dev/app; push; ! converge -e dev --yes; mend dev/app",
			rollBackDev+" --converge", "app v1 m1"),
		inDev("a rollback whose hold is lifted before it runs", testedRelease+"; "+rollBackDev+"; lift-hold -e dev", "reconcile -e dev --unit app", "app v1 m1"),
		inDev("a reapply in dev after that hold", testedRelease+"; "+rollBackDev+" --converge; lift-hold -e dev",
			"reconcile -e dev --unit app --reapply", "app v1 m3"),
		inDev("a rollback across a rename", "mark first desired/dev; rename dev/app api; "+testedRelease,
			"rollback -e dev --to ${first} --reason bad --converge --yes", "app v1 m1"),
		enginetest.Row{Name: "a reapply keeps the Receipt, and updates the record", Given: "offer m2 2.0.0", Succeeds: "reconcile -e dev --unit app --reapply",
			Then: "show observed/dev:units/app.yaml; stdout resolved: providers: aws: 1.0.0 modules: server: m1; " +
				"show observed/dev:.gitopsctr/deployments/units/app.json; stdout versions…modules…server…call…any…version…m2…providers…aws…2.0.0"},
		enginetest.Row{Name: "a carried Receipt keeps both", Given: "offer m2 2.0.0; var dev/net size 2; push",
			Succeeds: "converge -e dev --yes --equal-inputs carry",
			Then: "ran dev/net; show observed/dev; stdout Observe app; show observed/dev:units/app.yaml; stdout server: m1; " +
				"show observed/dev:.gitopsctr/deployments/units/app.json; stdout server…m1"},
	).Run(t)
}

func TestOnlyARollbackTakesAModuleBack(t *testing.T) {
	// prodAhead gives prod the module m3, which dev has never run, with the same files as dev.
	const prodAhead = "set prod spec.policy.promote head; offer m3 3.0.0; release app v2; push; " + converge + "; offer m2 2.0.0; deploy dev; offer m4 4.0.0"
	const devRolledBack = testedRelease + "; " + promote + "; rollback -e dev --to previous --reason bad --converge --yes"
	const newValue = "; offer m2 2.0.0; var dev/app size 2; deploy dev; offer m4 4.0.0"
	pinTable(promotedValue,
		gets("a promoted value", prodAhead+newValue, promote, "v2 m3"),
		enginetest.Row{Name: "its plan does not say that dev ran the module", Given: prodAhead + newValue, Succeeds: "promote -e prod --plan",
			Then: "omits that dev ran"},
		gets("a reapply", prodAhead, reapply, "v2 m3"),
		gets("a release without records", prodAhead+"; forget-versions prod; offer m2 2.0.0; release app v3; deploy dev; offer m4 4.0.0", promote, "v3 m3"),
		gets("a newer module of dev", prodAhead+"; reapply dev; offer m5 5.0.0", reapply, "v2 m4"),
		gets("a reapply while dev is rolled back", devRolledBack, reapply, "v2 m2"),
		gets("the promotion of that rollback", "set prod spec.policy.promote proven; "+devRolledBack, promote+" --service app --allow-older-source", "v1 m1"),
		gets("a release after the source went back", testedRelease+"; "+promote+"; offer m1 1.0.0; release app v3; deploy dev; offer m3 3.0.0", promote, "v3 m1"),
		gets("reapplies after the source went back", testedRelease+"; "+promote+"; offer m1 1.0.0; reapply dev", reapply, "v2 m1"),
	).Run(t)
}
