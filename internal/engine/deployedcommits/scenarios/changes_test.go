package scenarios

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// steps has these:
//
//	is TITLE ENV/SERVICE=STATE...  assert all places of a commit; an underscore stands for a space
//	follow TITLE ENV/SERVICE       run the command of a place
//	cell-names REVISION            assert that a cell of the last output adds that commit
//	template-of NAME               add the template of a service, without a Stack
//	pad N                          commit N edits of the README
var steps = map[string]enginetest.Step{
	"is": func(w *enginetest.World, args string) {
		title, want, _ := strings.Cut(args, " ")
		var got []string
		for _, p := range placesOf(w, title) {
			got = append(got, p.Environment+"/"+p.Service+"="+strings.ReplaceAll(string(p.State), " ", "_"))
		}
		if strings.Join(got, " ") != want {
			w.T.Fatalf("%s: want %q, got %+v", title, want, placesOf(w, title))
		}
	},
	"follow": func(w *enginetest.World, args string) {
		title, place, _ := strings.Cut(args, " ")
		places := placesOf(w, title)
		i := slices.IndexFunc(places, func(p report.Place) bool { return p.Environment+"/"+p.Service == place && p.Command != "" })
		if i < 0 {
			w.T.Fatalf("%s: want a command for %s, got %+v", title, place, places)
		}
		w.Do(strings.TrimPrefix(places[i].Command, "gitopsctr ") + " --yes")
	},
	"cell-names": func(w *enginetest.World, revision string) { w.Do("prints +" + report.Abbreviate(w.Revision(revision))) },
	"template-of": enginetest.Macro("stack dev/$1; remove dev/$1; copy template deployment/stack-templates/$1.yaml" +
		"; set deployment/stack-templates/$1.yaml metadata.name $1"),
	"pad": func(w *enginetest.World, count string) {
		var n int
		_, err := fmt.Sscan(count, &n)
		w.Check(err)
		for i := range n {
			w.Do(fmt.Sprintf("write README.md %d; commit Pad", i))
		}
	},
}

func placesOf(w *enginetest.World, title string) []report.Place {
	w.Do("status -o json")
	var status struct{ Changes report.Changes }
	w.Check(json.Unmarshal([]byte(w.Stdout), &status))
	i := slices.IndexFunc(status.Changes.Commits, func(c report.Change) bool { return c.Title == title })
	if i < 0 {
		w.T.Fatalf("want the commit %s in:\n%s", title, w.Stdout)
	}
	return status.Changes.Commits[i].Places
}

// stories runs each story from one situation.
func stories(t *testing.T, given string, all map[string]string) {
	t.Helper()
	hosttest.Long(t)
	table := enginetest.Table{Given: given, Steps: steps}
	for name, story := range all {
		table.Rows = append(table.Rows, enginetest.Row{Name: name, Succeeds: "status", Then: story})
	}
	table.Run(t)
}

const (
	directUnits = `unit dev/app; unit dev/web; unit prod/app; unit prod/web; share app; zone prod/app z1; set prod/app spec.terraform.varFiles [prod.tfvars]
		write modules/app/notes a\nb\nc\nd\ne\n
		set prod spec.policy {promote: proven}; ship; mark first desired/prod`
	newCode   = "release app v2; commit Code; "
	rollBack  = "rollback -e prod --unit app --to ${first} --reason slow --yes"
	ownFile   = "write modules/app/prod.tfvars zone = \"z2\"\\n; commit Zone; "
	inDevOnly = "dev/app=live prod/app=waiting"
	inBoth    = "dev/app=live prod/app=live"
)

func TestStatesOfCode(t *testing.T) {
	stories(t, directUnits, map[string]string{
		"its way to prod": newCode + "push; is Code dev/app=waiting prod/app=waiting; follow Code dev/app; is Code " + inDevOnly +
			"; release web v2; deploy dev; follow Code prod/app; is Code " + inBoth + "; live prod/web v1",
		"a release without its Receipt": newCode + "deploy dev; promote -e prod --yes; is Code " + inDevOnly + "; follow Code prod/app; is Code " + inBoth,
		"a later change includes it":    newCode + "release app v3; commit Later; ship; is Code " + inBoth,
		"a failure": newCode + "deploy dev; break prod/app; ! promote -e prod --converge --yes; is Code dev/app=live prod/app=failed" +
			"; release app v3; commit Later; deploy dev; is Later " + inDevOnly + "; mend prod/app; follow Code prod/app; is Code " + inBoth,
		"a rollback": newCode + "ship; " + rollBack + "; is Code " + inBoth + "; converge -e prod --yes; is Code dev/app=live prod/app=rolled_back" +
			"; release app v3; commit Fix; deploy dev; is Fix dev/app=live prod/app=held; lift-hold -e prod" +
			"; is Code dev/app=live prod/app=rolled_back; follow Fix prod/app; is Code " + inBoth,
		"a revert": newCode + "ship; release app v1; commit Revert; deploy dev; is Code dev/app=reverted prod/app=live; is Revert " + inDevOnly +
			"; ship; is Code dev/app=reverted prod/app=reverted",
		"a revert of two changes that never ran": newCode + "release app v3; commit Later; release app v1; commit Revert; push" +
			"; is Later dev/app=reverted prod/app=reverted; is Revert " + inBoth,
		"a revert beside a later edit": `write modules/app/notes a\nb\nc\nd\ne\nf\n; commit Add; write modules/app/notes A\nb\nc\nd\ne\nf\n; commit Edit
			write modules/app/notes A\nb\nc\nd\ne\n; commit Revert; ship; is Add dev/app=reverted prod/app=reverted; is Edit ` + inBoth,
		"a squashed hotfix beside unreleased work": `checkout fix main; write modules/app/notes a\nb\nc\nd\nE\n; commit Draft; push; checkout main
			promote -e prod --unit app --hotfix fix --converge --yes
			write modules/app/notes A\nb\nc\nd\ne\n; commit Work; write modules/app/notes A\nb\nc\nd\nE\n; commit Fix; deploy dev
			is Work ` + inDevOnly + "; is Fix " + inBoth,
		"a file that no Unit uses": "write README.md text; commit Docs; push; is Docs",
		"a shared module":          "release shared v2; commit Module; deploy dev; is Module " + inDevOnly + "; ship; is Module " + inBoth,
		"an own file behind unreleased code": newCode + ownFile + "push; is Zone prod/app=waiting; follow Zone prod/app; is Zone prod/app=live" +
			"; is Code dev/app=waiting prod/app=waiting",
		"an invalid Receipt": newCode + "ship; checkout observed/prod; write units/app.yaml junk; finish; is Code dev/app=live prod/app=unknown",
		"an environment that cannot be read": newCode + "ship; checkout desired/prod; write units/web.yaml junk; finish" +
			"; is Code dev/app=live prod/app=unknown",
		"an image that prod takes from dev": "image dev/build app; deploy dev" +
			"; var prod/app image {fromPromotion: {unit: app, pointer: /terraform/variables/image}}; ship; release build v2; commit Code; push" +
			"; break dev/app; ! converge -e dev --yes; is Code dev/app=failed prod/app=waiting; mend dev/app; converge -e dev --yes; is Code " + inDevOnly +
			"; ship; is Code " + inBoth,
		"a tested image": "image dev/build; image prod/build; ship; release build v2; commit Code; deploy dev; is Code dev/build=live prod/build=waiting" +
			"; follow Code prod/build; is Code dev/build=live prod/build=live",
		"external delivery": "manifests dev/site; deploy dev; release site v2; commit Code; push; is Code dev/site=waiting; follow Code dev/site" +
			"; is Code dev/site=published",
	})
}

func TestStatesOfDocuments(t *testing.T) {
	stories(t, directUnits, map[string]string{
		"a field": "var prod/app size 2; commit Size; push; is Size prod/app=waiting; follow Size prod/app; is Size prod/app=live" +
			"; unset prod/app spec.terraform.variables.size; commit Unset; push; is Unset prod/app=waiting; ship; is Size prod/app=reverted",
		"a policy": "set prod spec.policy.destroy approve; commit Policy; push; is Policy",
		"a reference": "var dev/web input {fromReceipt: {unit: app, pointer: /outputs/release}}; commit Read; push; is Read dev/web=waiting" +
			"; follow Read dev/web; is Read dev/web=live",
		"a value of the Environment": "set prod spec.parameters {size: 1}; var prod/app size {fromEnvironment: {pointer: /parameters/size}}; ship" +
			"; set prod spec.parameters {size: 2}; commit Size; push; is Size prod/app=waiting; follow Size prod/app; is Size prod/app=live",
		"a promoted value": "var dev/app size 1; var prod/app size {fromPromotion: {}}; ship; var dev/app size 2; commit Size; deploy dev" +
			"; is Size " + inDevOnly + "; follow Size prod/app; is Size " + inBoth,
		"a new Unit": "unit dev/mail; unit prod/mail; commit New; deploy dev; is New dev/mail=live prod/mail=waiting; follow New prod/mail" +
			"; is New dev/mail=live prod/mail=live",
		"a removed Unit": "remove dev/web; commit Remove; deploy dev; is Remove dev/web=waiting; follow Remove dev/web; follow Remove dev/web" +
			"; is Remove dev/web=live",
		"an edit within the correction of an error": "copy dev/app saved.yaml; write dev/app kind: Broken; commit Break" +
			"; copy saved.yaml deployment/environments/dev/units/app.yaml; var dev/app size 2; commit Fix; push; is Fix dev/app=waiting" +
			"; deploy dev; is Fix dev/app=live; is Break dev/app=reverted",
	})
}

func TestStatesOfStacks(t *testing.T) {
	const variable = "set template spec.unitTemplates.api.spec.terraform.variables.disk 2; commit Disk; "
	stories(t, "services; ship", map[string]string{
		"a template": variable + "deploy dev; follow Disk prod/orders; is Disk dev/billing=live dev/orders=live prod/billing=waiting prod/orders=live",
		"a template that dev lacks": variable + "push; promote -e prod --converge --yes" +
			"; is Disk dev/billing=waiting dev/orders=waiting prod/billing=waiting prod/orders=waiting",
		"the second Unit fails": "release orders v2; commit Code; push; break dev/orders/web; ! converge -e dev --yes" +
			"; is Code dev/orders=failed prod/orders=waiting",
		"a new Stack": "stack dev/mail; stack prod/mail; commit New; deploy dev; is New dev/mail=live prod/mail=waiting; follow New prod/mail" +
			"; is New dev/mail=live prod/mail=live",
	})
}

func TestStatesOfListedStacks(t *testing.T) {
	const (
		orders   = "deployment/stack-templates/orders.yaml"
		ofProd   = "deployment/environments/prod/stack-templates/orders.yaml"
		override = "set dev/orders spec.overrides.api.terraform.variables.size "
		size     = "set " + orders + " spec.unitTemplates.api.spec.terraform.variables.size "
	)
	stories(t, `template-of orders; template-of billing; template-of mail; set prod spec.policy.promote proven
		set dev spec.stacks [orders, billing]; set prod spec.stacks [orders, billing]; ship`, map[string]string{
		"a template": size + "2; commit Size; deploy dev; is Size dev/orders=live prod/orders=waiting; follow Size prod/orders" +
			"; is Size dev/orders=live prod/orders=live",
		"a parameter": "set " + orders + " spec.parameters [{name: size, type: string, default: s}]; " + size + `"${{ parameters.size }}"; ship` +
			"; set prod spec.parameters {size: m}; commit Size; push; is Size prod/orders=waiting; follow Size prod/orders; is Size prod/orders=live",
		"a new name": "set dev spec.stacks [orders, billing, mail]; set prod spec.stacks [orders, billing, mail]; commit New; deploy dev" +
			"; is New dev/mail=live prod/mail=waiting; follow New prod/mail; is New dev/mail=live prod/mail=live",
		"a renamed Unit is not to be deleted": "unit dev/app; unit prod/app; ship; rename prod/app site; commit Rename; push; status -o json; omits delete",
		"a removed name": "set prod spec.stacks [orders]; commit Remove; push; is Remove prod/billing=waiting; follow Remove prod/billing" +
			"; follow Remove prod/billing; is Remove prod/billing=live",
		"a move to a document": "set dev spec.stacks [billing]; stack dev/orders; set dev/orders spec {template: orders}; commit Move; push; is Move",
		"a promoted value of a Stack document": "set dev spec.stacks [billing]; stack dev/orders; set dev/orders spec {template: orders}; " + override + "1" +
			"; copy " + orders + " " + ofProd + "; set " + ofProd + " spec.unitTemplates.api.spec.terraform.variables.size {fromPromotion: {}}; ship; " +
			override + "2; commit Size; deploy dev; is Size dev/orders=live prod/orders=waiting",
	})
}

func TestStatesOfARange(t *testing.T) {
	const notes = "write modules/app/notes "
	ship := func(commits string) string {
		return "; push; promote -e prod --unit app --converge --yes --hotfix " + commits
	}
	stories(t, directUnits+"; release app v2; commit Coupons (#7); ship", map[string]string{
		"a merged fix": notes + `A\nb\nc\nd\ne\n; commit Work; ` + notes + `A\nb\nc\nd\nE\n; commit Fix (#9); deploy dev` + ship("HEAD^..HEAD") +
			"; is Work " + inDevOnly + "; terminal none status; prints ¶app #9 … #7+#9 … BEHIND¶; omits Fix",
		"several commits": "release app v3; commit Work; " + notes + `a\nb\nc\nd\nx\n; commit Try; ` + notes + `a\nb\nc\nd\nE\n; commit Fix; deploy dev` +
			ship("HEAD~2..HEAD") + "; is Work " + inDevOnly + "; is Try " + inBoth + "; is Fix " + inBoth,
		"the same line in another place": notes + `on\na\nb\nc\nd\ne\n; commit Work; ` + notes + `on\na\nb\nc\nd\non\ne\n; commit Fix; deploy dev` +
			ship("HEAD^..HEAD") + "; is Fix " + inBoth + "; is Work " + inDevOnly,
		"a branch that is squashed later": "release app v3; commit Work (#8); deploy dev; checkout urgent main; " + notes + "x; finish Draft; mark fix urgent" +
			ship("main..urgent") + "; terminal none status; cell-names fix; " + notes + "x; commit Fix (#9); deploy dev; terminal none status" +
			"; prints ¶app #9 … #7+#9 … BEHIND¶",
		"a document": "var prod/app disk 9; commit Disk; set prod/app spec.source.inputs ['**/*']; commit Fix" + ship("HEAD^..HEAD") +
			"; is Fix prod/app=live; is Disk prod/app=waiting",
	})
}

func TestChangeThatHasNotArrived(t *testing.T) {
	const image = "image dev/build app; deploy dev; "
	stories(t, directUnits, map[string]string{
		"only the image is built": image + "release build v2; commit Code; push; converge -e dev --unit build --yes; is Code dev/app=waiting",
		"its reader is held": image + "hold -e dev --unit app --reason audit; release build v2; commit Code; deploy dev; is Code dev/app=held" +
			"; lift-hold -e dev; is Code dev/app=waiting; deploy dev; is Code dev/app=live",
		"its build fails":    image + "release build v2; commit Code; push; break dev/build; ! converge -e dev --yes; is Code dev/app=failed",
		"a value is missing": "var dev/web input {fromReceipt: {unit: app, pointer: /outputs/missing}}; commit Read; push; is Read dev/web=waiting",
		"its producer fails": "release app v2; var dev/web input {fromReceipt: {unit: app, pointer: /outputs/release}}; commit Read; push" +
			"; break dev/app; ! converge -e dev --yes; is Read dev/app=failed dev/web=waiting prod/app=waiting",
		"behind a change gate":       "gate dev; var dev/web size 2; commit Size; push; apply -e dev --authored --source-revision HEAD; is Size dev/web=waiting",
		"beside an invalid document": "var dev/web size 2; commit Size; write dev/app kind: Broken; push; is Size dev/web=waiting",
		"a file becomes executable": "write modules/app/run echo; ship; write modules/app/run " + gittest.Executable + "echo; commit Mode; deploy dev" +
			"; is Mode " + inDevOnly + "; ship; is Mode " + inBoth,
		"another directory":     "release other v1; push; set dev/web spec.source.path modules/other; commit Move; push; is Move dev/web=waiting",
		"a field becomes empty": "var prod/app size 1; ship; var prod/app size []; commit Empty; push; is Empty prod/app=waiting",
	})
}

func TestStatusInATerminal(t *testing.T) {
	const screen = "; terminal none status; "
	stories(t, directUnits, map[string]string{
		"a pick adds its name": "release app v2; commit Coupons (#7); ship; release app v3; commit Limits (#8); deploy dev" +
			"; write modules/app/prod.tfvars zone = \"z2\"\\n; commit Zone (#9); push; promote -e prod --settings --converge --yes" + screen +
			"prints ¶app #8 … #7+#9 … BEHIND¶; prints \"Limits (#8)\" prod waits: gitopsctr promote -e prod --unit app --converge" +
			"; prints All other changes up to main at … are live.; omits would bring",
		"a hotfix adds its commit until it is merged": `release app v2; commit Coupons (#7); ship; checkout fix main; write modules/app/notes x; push
			mark fix HEAD; checkout main; promote -e prod --unit app --hotfix fix --converge --yes` + screen + "prints ¶app #7 … #7+" +
			"; write modules/app/notes x; commit Fix (#8); deploy dev" + screen + "prints ¶app #8 … #8; omits +",
		"services share a step": "release app v2; release web v2; commit Both; deploy dev" + screen + "prints app, web: … \"Both\"" +
			"; prints --unit app,web --converge",
		"an environment cannot be read": "set prod spec.unknown 1; push; terminal none ! status; prints ¶app; omits are live",
		"nothing waits":                 "push" + screen + "prints All changes up to main; omits BEHIND",
		"a change beyond the last commits": newCode + "pad 100; deploy dev" + screen + "prints app: other changes prod waits: gitopsctr promote" +
			"; prints All other changes of the last 100 commits up to main",
		"a pipe flags an own file that the next promotion omits": newCode + ownFile + "push; status; prints UNDEPLOYED¶" +
			"; prints the edited settings of app wait for a promotion to prod",
	})
}

func TestDriftCheckSaysThatEditsWait(t *testing.T) {
	const check = "push; job operation=verify environment=prod; "
	const waits = check + "omits match Git; prints 2 Units match their release, and merged edits wait for a promotion"
	stories(t, directUnits, map[string]string{
		"nothing waits": "write README.md text; " + check + "prints 2 Units match Git",
		"an own file":   newCode + ownFile + waits + "; prints --settings",
		"a value":       "set prod spec.parameters {size: 2}; " + waits,
		"a new Unit":    "unit prod/mail; " + waits,
	})
}
