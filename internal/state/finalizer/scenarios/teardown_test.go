package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const finish = "converge -e dev --authored=false --yes"

func TestDependentsGoFirst(t *testing.T) {
	const (
		deleteNet = "delete unit -e dev --name net --uid ${uid dev/net}"
		deleteApp = "delete unit -e dev --name app --uid ${uid dev/app}"
		needed    = "net: deletion pending finalization (UID ${uid dev/net}, generation 1)…" +
			"still needed by app: delete that first, or remove its reference"
	)
	enginetest.Table{
		Given: `set project spec.effectLease {store: {branch: {ref: "gitopsctr/leases/{environment}"}}}
			unit dev/net; unit dev/app net; unit dev/solo; deploy dev`,
		Steps: map[string]enginetest.Step{"delete-and-recreate": deleteAndRecreate, "no-stdout": noStdout},
		Rows: []enginetest.Row{{
			Name:  "a dry run names the consumers, and a second mark changes nothing",
			Skips: deleteNet + " --dry",
			Says:  "net would be marked for deletion on gitopsctr/desired/dev…its teardown would wait for app",
			Then: "no-stdout; ! delete unit -e dev --name ghost --uid d1-other" +
				"; stderr has no Unit \"ghost\" on gitopsctr/desired/dev it has app, net, solo",
			Allows: deleteNet + `; stdout ¶${desired/dev}¶; show desired/dev; stdout ¶Mark Unit net for deletion¶
				show desired/dev:units/net.yaml; stdout deletion: generation: 1 resourceDigest: sha256:
				unchanged ` + deleteNet + "; no-stdout",
		}, {
			Name:  "a consumer",
			Given: deleteNet,
			Skips: finish,
			Says:  needed,
			Then: `stderr RESULT WAIT: 2/3 units clean…waiting: net…no drivers ran
				unchanged reconcile -e dev --unit net --yes; stderr WAIT net: deletion pending
				! apply -e dev --authored; stderr units/net.yaml…Unit "net" is being deleted
				deploy dev; stderr ` + needed + "; live dev/net v1",
			Allows: deleteApp + "; " + finish + "; ran dev/app dev/net; live dev/net none",
		}, {
			Name:   "a consumer that is marked too",
			Given:  deleteNet + "; " + deleteApp,
			Skips:  "reconcile -e dev --unit net --yes",
			Says:   needed,
			Allows: "reconcile -e dev --unit app --yes; reconcile -e dev --unit net --yes; live dev/net none",
		}, {
			Name:   "a consumer in another environment",
			Given:  "unit prod/web solo; var prod/web input.fromReceipt.environment dev; deploy prod; delete unit solo -e dev --yes",
			Skips:  finish,
			Says:   "still needed by prod:web",
			Allows: "delete unit web -e prod --yes; deploy prod --authored=false; " + finish + "; live dev/solo none",
		}, {
			Name: "a Unit that only dependsOn it in a Stack",
			Given: `stack dev/shop; unset template spec.unitTemplates.web.spec.terraform.variables.input
				set template spec.unitTemplates.web.dependsOn [api]; deploy dev; delete stack shop -e dev --yes`,
			Skips:  "reconcile -e dev --unit shop/api --yes",
			Says:   "still needed by shop/web",
			Allows: finish + "; ran dev/shop/web dev/shop/api",
		}, {
			Name: "a Unit whose document cannot be read",
			Given: `delete unit solo -e dev --yes; checkout desired/dev
				write .gitopsctr/cleanup/units/old.yaml {schema: 1, kind: OpaqueCleanupRoot, metadata: {name: old, uid: d1-old}, payload: {}}
				push; checkout main`,
			Skips:  "reconcile -e dev --unit solo --yes",
			Says:   "still needed by old",
			Allows: "branch desired/dev desired/dev~; " + finish + "; live dev/solo none",
		}, {
			Name:     "a teardown leaves evidence and a tombstone, and the name is free for another Unit",
			Given:    deleteNet + "; " + deleteApp,
			Succeeds: "reconcile -e dev --unit app --plan",
			Says:     "WAIT app: deletion pending",
			Then:     "delete-and-recreate ${uid dev/net}",
		}},
	}.Run(t)
}

func noStdout(w *enginetest.World, _ string) {
	if w.Stdout != "" {
		w.T.Fatalf("want nothing on standard output, got %q", w.Stdout)
	}
}

// deleteAndRecreate finishes the deletions of app and net, whose UID is the argument.
var deleteAndRecreate = enginetest.Macro(finish + ` --output json; ran dev/app dev/net; stdout "outcome": "destroyed"
	stderr RESULT CLEAN: 1/1 units, 2 deleted…drivers ran for app, net
	show desired/dev; stdout ¶Finalize deletion of Unit net¶; show desired/dev~; stdout ¶Finalize deletion of Unit app¶
	show desired/dev~~; stdout ¶Mark Unit app for deletion¶
	show observed/dev; stdout ¶Record teardown of net generation 1¶; show observed/dev~~; stdout ¶Record teardown of app generation 1¶
	files leases/dev; stdout ¶.gitopsctr/effect-leases/.store¶; omits json
	show observed/dev:.gitopsctr/teardowns/units/net/$1.1.json; stdout "effectLeaseRef": "gitopsctr/leases/dev"
	show desired/dev:.gitopsctr/incarnations/resources/unit.gitopsctr.io/v1/Terraform/net/$1.json
	stdout "kind": "ResourceIncarnationTombstone"
	files desired/dev; omits ¶units/net; omits ¶units/app; files observed/dev; omits ¶units/net; omits ¶units/app
	deploy dev; ran dev/net dev/app; stderr RESULT CLEAN: 3/3 units; show desired/dev:units/net.yaml; omits $1`)

func TestTeardownEvidence(t *testing.T) {
	const (
		reconcile = "reconcile -e dev --unit app --yes"
		dir       = ".gitopsctr/teardowns/units/app/"
		evidence  = dir + "${uid dev/app}.1.json"
	)
	enginetest.Table{
		Given: "unit dev/app; deploy dev; delete unit app -e dev --yes; mark marked desired/dev",
		Rows: []enginetest.Row{{
			Name:    "a file that cannot be read",
			Given:   "checkout observed/dev; write " + dir + "other.json {; push; checkout main",
			Refuses: reconcile,
			Says:    dir + "other.json",
			Allows:  "branch observed/dev observed/dev~; " + reconcile + "; live dev/app none",
		}, {
			Name: "a file with another name",
			Given: reconcile + "; branch desired/dev marked; checkout observed/dev; copy " + evidence + " " + dir + "other.json" +
				"; push; checkout main",
			Refuses: reconcile,
			Says:    "holds the evidence that belongs at",
			Allows:  "branch observed/dev observed/dev~; " + reconcile + "; ran none",
		}, {
			Name:     "the evidence of an earlier Unit of the name does not count",
			Given:    reconcile + "; deploy dev; live dev/app v1; delete unit app -e dev --yes",
			Succeeds: reconcile,
			Then:     "live dev/app none",
		}, {
			Name:     "the files of a Stack of the same name do not count",
			Given:    "checkout observed/dev; write " + dir + "web/other.json {; push; checkout main",
			Succeeds: reconcile,
			Then:     "live dev/app none",
		}},
	}.Run(t)
}

func TestStackIsFinalizedAfterItsUnits(t *testing.T) {
	const (
		web = "reconcile -e dev --unit shop/web --yes"
		api = "reconcile -e dev --unit shop/api --yes"
	)
	enginetest.Table{
		Given: "stack dev/shop; stack dev/blog; deploy dev",
		Rows: []enginetest.Row{{
			Name:      "a Stack that still has a Unit",
			Given:     "delete stack shop -e dev --yes",
			LeavesOut: web,
			Says:      "1 deleted",
			Then:      "files desired/dev; stdout ¶stacks/shop.yaml",
			Allows:    api + "; files desired/dev; omits ¶stacks/shop.yaml; stdout ¶stack-templates/service.yaml",
		}, {
			Name:      "a template that another Stack still uses",
			Given:     "delete stack shop -e dev --yes; delete stack blog -e dev --yes; delete stacktemplate service -e dev --yes; " + web,
			LeavesOut: api,
			Says:      "1 deleted",
			Then:      "files desired/dev; stdout ¶stack-templates/service.yaml",
			Allows: `reconcile -e dev --unit blog/web --yes; reconcile -e dev --unit blog/api --yes
				files desired/dev; omits ¶stack-templates/`,
		}, {
			Name: "a Unit without a tombstone",
			Given: "delete stack shop -e dev --yes; " + web + `; checkout desired/dev
				remove .gitopsctr/incarnations; push; checkout main; ! ` + api + "; stderr the Unit shop/web is neither on this ref nor finalized" +
				"; branch desired/dev desired/dev~",
			Succeeds: api,
			Then:     "files desired/dev; omits ¶stacks/shop.yaml",
		}},
	}.Run(t)
}
