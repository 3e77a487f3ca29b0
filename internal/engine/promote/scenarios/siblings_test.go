package scenarios

import (
	"maps"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// siblings has orders and billing, which read one database. orders also has a migration.
const siblings = `both unit database; both unit migrate; both set migrate spec.dependsOn [database]
	both unit orders database; both set orders spec.dependsOn [migrate]; both unit billing database
	set prod spec.policy {promote: proven}; start`

func siblingSteps() map[string]enginetest.Step {
	steps := namedSteps()
	maps.Copy(steps, map[string]enginetest.Step{
		// runs ENV DATABASE MIGRATE ORDERS BILLING asserts the files of those Units.
		"runs": func(w *enginetest.World, args string) {
			environment, want, _ := strings.Cut(args, " ")
			var got []string
			for _, unit := range []string{"database", "migrate", "orders", "billing"} {
				got = append(got, strings.Fields(w.Live(environment + "/" + unit))[0])
			}
			if strings.Join(got, " ") != want {
				w.T.Fatalf("want %s in %s, got %v:\n%s", want, environment, got, w.Output())
			}
		},
		"roll-back": func(w *enginetest.World, args string) {
			environment, service, _ := strings.Cut(args, " ")
			w.Do("rollback -e " + environment + " --service " + service + " --to previous --reason bad --converge --yes")
		},
		// lift-as-printed runs the lift that the last command has printed.
		"lift-as-printed": func(w *enginetest.World, _ string) {
			w.Do(regexp.MustCompile(`lift-hold( --[a-z]+ [a-z0-9,]+)+`).FindString(w.Output()))
		},
	})
	return steps
}

func TestConvergeOfSiblings(t *testing.T) {
	const (
		converge   = "converge -e dev --yes"
		holdOrders = "hold -e dev --service orders --reason audit; "
	)
	enginetest.Table{
		Steps: siblingSteps(),
		Given: siblings,
		Rows: []enginetest.Row{{
			Name:     "the printed lift frees no sibling",
			Given:    "release orders bad; release billing bad; deploy dev; roll-back dev orders; roll-back dev billing; lift-as-printed; release billing v3; push",
			Succeeds: converge,
			Then:     "runs dev v1 v1 v1 v3",
		}, {
			Name:      "a migration waits with its held application",
			Given:     holdOrders + "release migrate v2; release orders v2; release billing v2; push",
			LeavesOut: converge,
			Says:      "migrate is left out: its change goes with orders…gitopsctr converge --environment dev --unit migrate",
			Then:      "omits database is left out; omits serviceUnits; runs dev v1 v1 v1 v2",
			Allows:    "follow converge; runs dev v1 v2 v1 v2",
		}, {
			Name:      "an application waits with its held migration",
			Given:     "hold -e dev --service migrate --reason backup; release migrate v2; release orders v2; release billing v2; push",
			LeavesOut: converge,
			Says:      "orders is left out: its change goes with migrate",
			Then:      "omits anyway; runs dev v1 v1 v1 v2; converge -e dev --service orders --yes; prints a hold stops the deployment; ran none",
			Allows:    "converge -e dev --service orders --lift-hold --yes; runs dev v1 v2 v2 v2",
		}, {
			Name: "so does one that gets only a new image",
			Given: `image dev/build orders; image dev/build billing; deploy dev; hold -e dev --service migrate --reason backup
				release migrate v2; release build v2; push`,
			LeavesOut: converge,
			Says:      "orders is left out too: its change goes with migrate",
			Then:      "ran none; omits the other changes",
			Allows:    "deploy dev --lift-hold; live dev/orders v1 image=v2 input=v1",
		}, {
			Name: "and one whose migration runs in the same image",
			Given: `image dev/build orders; image dev/build migrate; deploy dev; hold -e dev --service migrate --reason backup
				release build v2; release billing v2; push`,
			LeavesOut: converge,
			Says:      "orders is left out: its change goes with migrate",
			Then:      "ran dev/billing",
			Allows:    "deploy dev --lift-hold; live dev/orders v1 image=v2 input=v1",
		}, {
			Name:     "a shared image still reaches the sibling of a held application",
			Given:    "image dev/build orders; image dev/build billing; deploy dev; " + holdOrders + "release build v2; push",
			Succeeds: converge,
			Then:     "live dev/billing v1 image=v2 input=v1; live dev/orders v1 image=v1 input=v1",
		}, {
			Name:      "a shared change keeps the sibling's change with it",
			Given:     holdOrders + "unit dev/cron; release database v2; release orders v2; release billing v2; push",
			LeavesOut: converge,
			Says:      "billing is left out: its change goes with database",
			Then:      "ran dev/cron",
			Allows:    "converge -e dev --service billing --yes; runs dev v2 v1 v1 v2",
		}, {
			Name: "a run with nothing else is refused as a whole",
			Given: "delete unit -e dev --name billing --uid ${uid dev/billing} --yes; remove dev/billing; deploy dev; " +
				holdOrders + "release migrate v2; release orders v2; push",
			Skips:  converge,
			Says:   "a hold stops the deployment…migrate is left out too: its change goes with orders",
			Allows: "follow converge; ran dev/migrate",
		}, {
			Name: "a Unit that only waits for a value has no change",
			Given: `unit dev/network; var dev/database input {fromReceipt: {unit: network, pointer: /outputs/release}}; deploy dev
				set dev spec.policy.serviceUnits {network: [network]}; release network v2; release orders v2; release billing v2; ` + holdOrders + "push",
			Succeeds: converge,
			Then:     "omits database is left out; live dev/database v1 input=v2; runs dev v1 v1 v1 v2",
		}, {
			Name: "a value that is refused in the middle of a run holds nothing back",
			Given: "var dev/migrate input {fromReceipt: {unit: database, pointer: /outputs/release}}; deploy dev; " + holdOrders +
				"release database v2; release migrate v2; release billing v2; push",
			Succeeds: "plan -e dev",
			Then:     "prints orders is left out; omits goes with; " + converge + "; omits goes with; runs dev v2 v2 v1 v2",
		}, {
			Name:     "status advises the lift that a migration waits for",
			Given:    holdOrders + "hold -e dev --service billing --reason other; release migrate v2; release orders v2; release billing v2; unit dev/cron; push",
			Succeeds: "status -e dev --unit migrate",
			Then:     "lift-as-printed; " + converge + "; runs dev v1 v2 v2 v1",
		}},
	}.Run(t)
}

func TestPromotionOfSiblings(t *testing.T) {
	const (
		failOrders = "release orders bad; break dev/orders; push; ! converge -e dev --yes"
		withdraw   = "; deploy dev; ship; roll-back prod "
		lifted     = "; lift-hold -e prod; "
	)
	enginetest.Table{
		Steps: siblingSteps(),
		Given: siblings,
		Rows: []enginetest.Row{{
			Name:      "a failure stops no sibling, and lists no Unit without a change",
			Given:     "release billing v2; " + failOrders,
			LeavesOut: ship,
			Says:      "orders is left out: orders failed in dev",
			Allows:    "omits database is left out; omits migrate is left out; runs prod v1 v1 v1 v2",
		}, {
			Name:      "nor does the reviewed plan list one",
			Given:     "release billing v2; " + failOrders + "; promote -e prod --plan --out plan.json",
			LeavesOut: "promote -e prod --reviewed plan.json",
			Says:      "orders failed in dev",
			Allows:    "omits database is left out; converge -e prod --yes; runs prod v1 v1 v1 v2",
		}, {
			Name:      "a migration needs the proof of its application",
			Given:     "release billing v2; release migrate v2; " + failOrders,
			LeavesOut: ship,
			Says:      "migrate is left out: orders failed in dev",
			Allows:    "runs prod v1 v1 v1 v2",
		}, {
			Name:      "a failed image stops no sibling",
			Given:     "release billing v2; both image build orders; break dev/build; push; ! converge -e dev --yes",
			LeavesOut: ship,
			Says:      "build failed in dev",
			Allows:    "runs prod v1 v1 v1 v2",
		}, {
			Name:      "a sibling that reruns after the database is no test of it",
			Given:     "both set orders spec.rerunAfter [database]; deploy dev; ship; release billing v2; " + failOrders,
			LeavesOut: ship,
			Says:      "orders failed in dev",
			Allows:    "runs prod v1 v1 v1 v2",
		}, {
			Name:      "a rollback in the source stops the migration too",
			Given:     "release migrate v2; release orders bad; release billing v2; deploy dev; roll-back dev orders",
			LeavesOut: ship,
			Says:      "migrate is left out: dev has rolled back orders",
			Allows:    "prints orders is left out; omits database is left out; runs prod v1 v1 v1 v2",
		}, {
			Name:    "nothing is ready beside a failed database",
			Given:   "release database bad; break dev/database; push; ! converge -e dev --yes",
			Refuses: ship,
			Says:    "no service is ready to be promoted from dev…database is left out",
			Allows:  "omits billing; mend dev/database; deploy dev; ship; runs prod bad v1 v1 v1",
		}, {
			Name: "a hotfix stays, and keeps the migration",
			Given: `checkout fix v1; release orders fixed; push; checkout main; ! promote -e prod --service orders --hotfix fix --converge --yes
				ship --service orders --hotfix fix --approve=${code}; release migrate v2; release orders v2; release billing v2; deploy dev`,
			LeavesOut: ship,
			Says:      "migrate is left out: its change goes with orders…gitopsctr promote --environment prod --unit migrate",
			Then:      "runs prod v1 v1 fixed v2",
			Allows:    "follow promote; converge -e prod --yes; runs prod v1 v2 fixed v2",
		}, {
			Name: "a hold stops no sibling, also behind a gate",
			Given: `set prod spec.changeGate pullRequest; hold -e prod --service orders --reason audit
				release migrate v2; release orders v2; release billing v2; deploy dev`,
			LeavesOut: "promote -e prod",
			Says:      "migrate is left out: its change goes with orders",
			Allows: "check-proposal prod; " +
				"merge prod; converge -e prod --yes; runs prod v1 v1 v1 v2",
		}, {
			Name:   "a lift frees the producers that it carries",
			Given:  "hold -e prod --unit migrate,orders,billing --reason audit; release migrate v2; release orders v2; release billing v2; deploy dev",
			Skips:  ship + "--service orders",
			Says:   "a hold stops the deployment",
			Allows: "ship --service orders --lift-hold; ship; runs prod v1 v2 v2 v1",
		}, {
			Name:      "the release of a sibling is no fix",
			Given:     "release orders bad" + withdraw + "orders" + lifted + "release billing v2; deploy dev",
			LeavesOut: ship,
			Says:      "orders is left out: it would get",
			Then:      "runs prod v1 v1 v1 v2",
			Allows:    "release orders v3; deploy dev; ship; runs prod v1 v1 v3 v2",
		}, {
			Name:     "nor is that of a producer which was not rolled back",
			Given:    "release orders bad" + withdraw + "orders" + lifted + "release migrate v2; deploy dev",
			Succeeds: ship,
			Then:     "prints migrate is left out: its change goes with orders; runs prod v1 v1 v1 v1",
		}, {
			Name:    "nor that of a consumer which only took the restored values",
			Given:   "release database bad" + withdraw + "database" + lifted + "release billing v2; deploy dev",
			Refuses: ship,
			Says:    "database is left out: it would get…billing is left out: its change goes with database",
			Allows:  "release database v3; deploy dev; ship; runs prod v3 v1 v1 v2",
		}, {
			Name:     "the fix may lie in a producer of the same rollback",
			Given:    "release database bad; release orders v2" + withdraw + "database" + lifted + "release database v3; deploy dev",
			Succeeds: ship,
			Then:     "runs prod v3 v1 v2 v1",
		}, {
			Name:     "or in a consumer",
			Given:    "release database v2; release orders bad" + withdraw + "database" + lifted + "release orders v3; deploy dev",
			Succeeds: ship,
			Then:     "runs prod v2 v1 v3 v1",
		}, {
			Name: "or in a shared image",
			Given: "both image build orders; both image build billing; deploy dev; promote -e prod; deploy prod; release orders v2" + withdraw + "orders" +
				lifted + "release build v2; deploy dev",
			Succeeds: "promote -e prod",
			Then:     "deploy prod; live prod/orders v2 image=v2 input=v1",
		}},
	}.Run(t)
}

// Only the selection of a name looks into other environments, so the other Graphs take build for the image of orders alone.
func TestImageThatAnotherEnvironmentReads(t *testing.T) {
	enginetest.Table{
		Steps: siblingSteps(),
		Given: siblings + `; both image build orders; deploy dev; promote -e prod; deploy prod
			image dev/build billing; set dev/billing spec.terraform.variables.image.fromArtifact.environment prod; deploy dev`,
		Rows: []enginetest.Row{{
			Name:      "it waits with its reader, and can be selected alone",
			Given:     "release build v2; release orders v2; release billing v2; deploy dev; hold -e prod --service orders --reason audit",
			LeavesOut: "promote -e prod",
			Says:      "orders is left out",
			Then:      "deploy prod; live prod/build v1; runs prod v1 v1 v1 v2",
			Allows:    "promote -e prod --service build; deploy prod; live prod/build v2; live prod/orders v1 image=v1 input=v1",
		}, {
			Name:   "the suggested rollback leaves it alone",
			Given:  "release orders bad; deploy dev; break prod/orders",
			Blocks: ship,
			Says:   "gitopsctr rollback -e prod --unit orders --to",
			Allows: "mend prod/orders; roll-back prod orders; ran prod/orders",
		}},
	}.Run(t)
}

func TestRefusedPromotionNamesWhatWaits(t *testing.T) {
	enginetest.Table{
		Steps: siblingSteps(),
		Given: siblings,
		Rows: []enginetest.Row{{
			Name: "the held services wait for the values of a producer",
			Given: `hold -e prod --service orders --reason audit; hold -e prod --service billing --reason audit
				release database v2; release orders v2; release billing v2; deploy dev`,
			Skips:  "promote -e prod",
			Says:   "database is left out too: its change goes with",
			Allows: "lift-hold -e prod; promote -e prod --converge --yes; runs prod v2 v1 v2 v2",
		}},
	}.Run(t)
}
