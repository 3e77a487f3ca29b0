package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestRollbackOfOneService(t *testing.T) {
	enginetest.Table{
		// orders has run three releases in prod, and billing has failed since the second.
		Given: `services; ship; break prod/billing/api; release billing v2; release orders v2; deploy dev; promote -e prod
			! converge -e prod --yes
			mark two desired/prod; release orders v3; deploy dev; promote -e prod --stack orders; ! converge -e prod --yes
			live prod/orders/web v3 input=v3; live prod/billing/api v1`,
		Rows: []enginetest.Row{{
			Name:     "history lists the states in which it worked",
			Succeeds: "history --complete -e prod --stack orders -o json",
			Prints:   "${two}",
			Then: `omits billing/; history --complete -e prod -o json; omits ${two}; stdout "revision"; omits "revision"…"revision"
				exits 2 rollback -e prod --stack orders; stderr the states of prod in which orders worked`,
		}, {
			Name:    "the environment cannot return to a state in which another service failed",
			Refuses: "rollback -e prod --to ${two} --reason test --yes",
			Says:    "was never fully deployed…billing/api",
			Allows: `rollback -e prod --to ${two} --stack orders --reason test --yes; ! converge -e prod --yes
				live prod/orders/web v2 input=v2`,
		}, {
			Name:    "nor can that service",
			Refuses: "rollback -e prod --to ${two} --stack billing --reason test --yes",
			Says:    "was never fully deployed…billing/api",
			Allows:  "rollback -e prod --to ${two} --stack orders --reason test --dry-run",
		}, {
			Name: "a consumer that failed in that state is not taken back to it",
			Given: `unit dev/idle; unit dev/report orders/api; set dev/report spec.dependsOn [idle]; push; break dev/report
				! converge -e dev --yes
				mark three desired/dev; mend dev/report; release report v2; release orders v4; deploy dev`,
			LeavesOut: "rollback -e dev --to ${three} --stack orders --unit idle --reason slow --yes",
			Says:      "report: this Unit was never deployed as … has it, and stays as it is",
			Allows:    "deploy dev; live dev/orders/web v3 input=v3; live dev/report v2 input=v3",
		}},
	}.Run(t)
}

func TestRollbackOfOneStack(t *testing.T) {
	enginetest.Table{
		Given: `chain; deploy dev; mark good desired/dev
			set dev/alpha spec.parameters.word bad; set dev/beta spec.parameters.word new; deploy dev; live dev/alpha/third v1 size=bad`,
		Rows: []enginetest.Row{{
			Name:     "a Unit goes back with its consumers only",
			Succeeds: "rollback -e dev --to ${good} --reason bad --unit alpha/second --dry-run",
			Says:     "alpha/second (changed)… alpha/third (changed)",
			Then:     "omits alpha/first (changed",
		}, {
			Name:     "the other Stack stays, and the next push takes nothing back",
			Succeeds: "rollback -e dev --to ${good} --reason bad --stack alpha",
			Then: `show desired/dev; stdout ¶Requested-Units: alpha/first, alpha/second, alpha/third¶
				stdout ¶Materialized-Units: alpha/first, alpha/second, alpha/third¶
				deploy dev --authored=false; ran dev/alpha/first dev/alpha/second dev/alpha/third; live dev/alpha/third v1 size=hello
				live dev/beta/first v1 size=new; unchanged deploy dev --authored=false; unchanged deploy dev; stderr HELD`,
		}, {
			Name: "it also stays if the template has another source commit now",
			Given: `release link v2; deploy dev; rollback -e dev --to ${good} --reason bad --stack alpha --dry-run
				omits beta/first (changed)`,
			Succeeds: "rollback -e dev --to ${good} --reason bad --stack alpha",
			Then: `deploy dev --authored=false; live dev/alpha/third v1 size=hello; live dev/beta/first v2 size=new
				deploy dev --authored=false; ran none`,
		}},
	}.Run(t)
}

func TestCommitOfARollback(t *testing.T) {
	enginetest.Table{
		Steps: reasonSteps,
		Given: `unit dev/net; unit dev/app net; unit dev/lone; deploy dev; mark good desired/dev; mark receipts observed/dev
			var dev/net size 2; release net v2; deploy dev; mark bad desired/dev`,
		Rows: []enginetest.Row{{
			Name:   "a dry run prints the record and the differences",
			Skips:  "rollback -e dev --to ${good} --reason incident --unit net --dry-run",
			Says:   "DRY gitopsctr/desired/dev would go back to …: app (changed)… net (changed)",
			Then:   `stdout "materializedUnits": [ "app",; stdout "reason": "incident"; stdout "requestedUnits": [; stderr ¶…| - size: 2¶`,
			Allows: "rollback -e dev --to ${good} --reason incident --unit net; at desired/dev~ bad",
		}, {
			Name:     "a Unit goes back with its consumer, in a new commit with the historic documents",
			Succeeds: "rollback -e dev --to ${good} --reason incident --unit net",
			Prints:   "¶${desired/dev}¶",
			Then: `at desired/dev~ bad; same-file units/app.yaml good; show desired/dev; stdout ¶Rollback dev to ${good}¶
				stdout From-Desired-Revision: ${bad} Target-Desired-Revision: ${good} Target-Observed-Revision: ${receipts} Requested-Units: net
				stdout Requested-Units: net Materialized-Units: app, net Reason: incident
				deploy dev --authored=false; ran dev/net dev/app; live dev/app v1 input=v1
				unchanged rollback -e dev --to ${good} --reason again --unit net --verbose
				stderr KEEP gitopsctr/desired/dev is already resolved`,
		}, {
			Name:     "a rollback of all Units can go forward again",
			Given:    "rollback -e dev --to ${good} --reason incident --unit net; deploy dev --authored=false",
			Succeeds: "rollback -e dev --to ${bad} --reason mistaken",
			Then: `show desired/dev; stdout Requested-Units: all Materialized-Units: app, lone, net Reason: mistaken
				deploy dev --authored=false; ran dev/net dev/app`,
		}, {
			Name:     "a reason cannot forge a trailer, and a lift brings the documents back",
			Given:    "forged-reason ${good}",
			Succeeds: "apply -e dev --authored --lift-hold",
			Then:     "show desired/dev:units/net.yaml; stdout size: 2",
		}, {
			Name: "behind a gate, the same request has one candidate, and another reason has another",
			Given: `gate dev; rollback -e dev --to ${good} --reason bad; mark first candidate; at desired/dev bad
				apply -e dev --authored; stderr RESULT UNCHANGED`,
			Succeeds: "rollback -e dev --to ${good} --reason bad",
			Prints:   "${first}",
			Then: `at desired/dev bad; rollback -e dev --to ${good} --reason another; omits ${first}
				branch desired/dev first; deploy dev --authored=false; live dev/net v1; apply -e dev --authored; stderr RESULT HELD`,
		}, {
			Name:    "a change of kind also stops a dry run, and a rollback of that Unit",
			Given:   "image dev/lone; deploy dev",
			Refuses: "rollback -e dev --to ${good} --reason bad --dry-run",
			Says:    "Unit lone is of kind OciImages now and was of kind Terraform then: a rollback would orphan its current resources",
			Then:    "stderr revert its document and converge; unchanged ! rollback -e dev --to ${good} --reason bad --unit lone",
			Allows:  "rollback -e dev --to ${good} --reason bad --unit net --converge --yes; live dev/app v1 input=v1",
		}},
	}.Run(t)
}

func TestTargetsOfARollback(t *testing.T) {
	enginetest.Table{
		// One change has failed between those that worked.
		Given: `unit dev/net; unit dev/app net; commit Add the app; deploy dev; mark first desired/dev
			exits 2 rollback -e dev; stderr a rollback needs a target revision: --to, the input rollback-revision
			stderr dev has no earlier state in which all Units worked
			var dev/net size 2; commit Move the network; deploy dev; mark second desired/dev
			release net broken; commit Break the network; push; break dev/net; ! converge -e dev --yes; mend dev/net
			release net v1; var dev/app size r2; commit Release r2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:     "each change in which all Units worked is listed once, and can be restored",
			Succeeds: "history --complete -e dev",
			Prints:   "app, net Move the network (…app, net Add the app (",
			Then: `omits Break; omits Release r2; omits Move the network…Move the network; omits Add the app…Add the app
				history --complete -e dev -o json; stdout "what": "Move the network; history net --complete -e dev
				stdout ¶… net Add the app …¶
				rollback -e dev --to ${first} --reason test --dry-run; rollback -e dev --to ${second} --reason test --dry-run`,
		}, {
			Name:    "a rollback without a target lists them, also in a job",
			Refuses: "rollback -e dev --reason unsure",
			Exit:    cli.ExitUsage,
			Says:    "the states of dev in which all Units worked:…Move the network",
			Then: `failed-job environment=dev operation=rollback
				stdout ¶::error …the states of dev in which all Units worked:…Move the network`,
			Allows: "rollback -e dev --reason sure --to ${second}",
		}, {
			Name:     "withdrawn releases are marked, and a fix does not name the commit that failed",
			Given:    "var dev/app size r1; commit Release r1; deploy dev; var dev/app size r2; commit Revert r1; deploy dev",
			Succeeds: "history --complete -e dev",
			Prints:   "¶…Release r1 (…) [reverted]¶",
			Then: `stdout ¶…Move the network (…)¶; omits Break; rollback -e dev --to ${first} --reason slow --yes
				history --complete -e dev; stdout ¶…Revert r1 (…) [rolled back: slow]¶`,
		}},
	}.Run(t)
}

func TestUnitThatARollbackSkips(t *testing.T) {
	enginetest.Table{
		// The setting is newer than the restored document, and the third migration has failed.
		Given: `unit dev/migrate; set dev/migrate kind Command
			set dev/migrate spec {source: {path: modules/migrate}, observeOutputs: [release]}
			set dev/migrate spec.commands {apply: 'echo applying && grep -v broken release && printf "{\"release\": \"%s\"}" $(cat release) > "$GITOPSCTR_OUTPUTS"'}
			set dev/migrate spec.commands.verify "true"; unit dev/app migrate; deploy dev; mark good desired/dev
			set dev/migrate spec.rollbackPolicy skip; release migrate v2; release app v2; deploy dev
			release migrate broken; release app v3; push; ! converge -e dev --yes; live dev/app v2 input=v2`,
		Rows: []enginetest.Row{{
			Name:      "runs no earlier version, and its consumer gets its last outputs",
			Given:     "rollback -e dev --to ${good} --reason test --plan; stderr rollbackPolicy is skip",
			LeavesOut: "rollback -e dev --to ${good} --reason test --converge --yes",
			Says:      "rollbackPolicy is skip",
			Then: `live dev/app v1 input=v2; omits ¶| applying; verify -e dev --unit migrate
				stdout migrate…not verified: rollbackPolicy is skip; omits no drift`,
			Allows: "release migrate v3; deploy dev --lift-hold; stderr ¶| applying; live dev/app v3 input=v3",
		}},
	}.Run(t)
}

func TestRollbackPassesTheChecksOfAPlan(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/db; deploy dev; mark good desired/dev; var dev/db size 2; deploy dev
			rollback -e dev --to ${good} --reason slow --yes`,
		Rows: []enginetest.Row{{
			Name:   "--fail-on-destroy blocks it",
			Blocks: "converge -e dev --fail-on-destroy --yes",
			Says:   "destroys or replaces",
			Allows: "deploy dev; live dev/db v1",
		}, {
			Name:   "a failed check needs an approval",
			Blocks: "converge -e dev --plan-check false --yes",
			Says:   "blocked: the plan check failed",
			Allows: "deploy dev --plan-check false --approve ${code}; omits its hold remains; live dev/db v1",
		}},
	}.Run(t)
}

var reasonSteps = map[string]enginetest.Step{
	// forged-reason rolls back with a reason that has surrounding spaces and a second line, and asserts its trailer.
	"forged-reason": func(w *enginetest.World, revision string) {
		if w.Command("rollback", "-e", "dev", "--to", revision, "--reason", " bad\nTarget-Observed-Revision: 1 ") != 0 {
			w.T.Fatalf("the rollback has failed:\n%s", w.Output())
		}
		if message := w.At("desired/dev").Message; !strings.Contains(message, "\nReason: bad Target-Observed-Revision: 1\n") {
			w.T.Fatalf("want the trimmed reason in one line, got:\n%s", message)
		}
	},
}
