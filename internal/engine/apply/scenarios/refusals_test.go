package scenarios

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// setPushURL makes gitopsctr read the remote from the clone's configuration, with a suffix added to its push URL.
func setPushURL(w *enginetest.World, suffix string) {
	config := fmt.Sprintf("[remote \"origin\"]\nurl = %s\npushurl = %[1]s%s\n", w.URL, suffix)
	gittest.Write(w.T, filepath.Join(w.Dir, ".git", "config"), config)
	w.Configure = func(c *engine.Config) { c.Git.RemoteURL = "" }
}

func TestApplyRequest(t *testing.T) {
	enginetest.Table{
		Steps: map[string]enginetest.Step{"push-url": setPushURL},
		Given: "unit dev/db; unit dev/app db; deploy dev; release app v2; push",
		Rows: []enginetest.Row{{
			Name:    "a dry run that could not push",
			Given:   "push-url -fork",
			Refuses: "apply -e dev --authored --dry-run",
			Says:    "remote.origin.pushurl names another repository",
			Allows:  "push-url; apply -e dev --authored --dry-run",
		}, {
			Name:    "a path outside the repository, as a usage error",
			Refuses: "apply -e dev -f ../other --source-revision HEAD",
			Exit:    cli.ExitUsage,
			Says:    "is outside the repository",
			Allows:  "omits FAILED; apply -e dev --authored --source-revision HEAD",
		}, {
			Name:    "a path that does not exist",
			Refuses: "apply -e dev -f missing --source-revision HEAD",
			Says:    "missing: file does not exist",
			Allows:  "apply -e dev -f deployment/environments/dev/units --source-revision HEAD",
		}, {
			Name:    "a path without documents",
			Refuses: "apply -e dev -f modules",
			Exit:    cli.ExitUsage,
			Says:    "no documents: the given paths hold none",
			Allows:  "apply -e dev -f modules --partition preview",
		}, {
			Name:    "a candidate ref without a gate",
			Refuses: "apply -e dev --authored --candidate-ref review",
			Says:    "environment dev has no change gate",
			Allows:  "set dev spec.changeGate pullRequest; push; apply -e dev --authored --candidate-ref review; at desired/dev review~",
		}, {
			Name:    "a branch that only the checkout names",
			Given:   "branch copy desired/dev; checkout topic main; set dev spec.refs.desired copy; push",
			Refuses: "apply -e dev --authored",
			Says:    "copy…main",
			Allows:  "checkout main; apply -e dev --authored",
		}, {
			Name:   "manifests that cannot be rendered",
			Given:  "manifests dev/web; release web invalid; push",
			Blocks: "apply -e dev --authored",
			Says:   "the release is invalid",
			Allows: "deploy dev --authored=false; live dev/app v2 input=v1; release web v1; push; apply -e dev --authored",
		}, {
			Name:    "a missing Artifact in a dry run",
			Given:   "image dev/img; deploy dev; checkout observed/dev; remove artifacts; push; checkout main",
			Refuses: "apply -e dev --authored --dry-run",
			Says:    "INVALID…img",
			Allows:  "branch observed/dev observed/dev~; apply -e dev --authored --dry-run",
		}},
	}.Run(t)
}

// The scenarios of package guard have the variations of these guards. Here each must be in the list of Applier.Admit.
func TestEveryGuardIsAsked(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; deploy dev --authored --partition all; release db v2; push",
		Rows: []enginetest.Row{{
			Name:    "Promoted",
			Given:   "unit prod/db; set prod spec.policy.changesBy promotion; push",
			Refuses: "apply -e prod --authored",
			Says:    "no promotion has released them",
			Allows:  "deploy dev; promote -e prod",
		}, {
			Name:    "NotEmpty",
			Given:   "remove dev/db; push",
			Refuses: "apply -e dev --authored --partition all",
			Says:    "all Units of partition all would be deleted",
			Allows:  "apply -e dev --authored --partition all --allow-empty",
		}, {
			Name:   "NotHeld",
			Given:  "hold -e dev --reason incident",
			Skips:  "apply -e dev --authored",
			Says:   "HELD…the documents would change db",
			Allows: "deploy dev --lift-hold; live dev/db v2",
		}, {
			Name:   "NotSuperseded",
			Given:  "release db v3; push; apply -e dev --authored; race desired/dev desired/dev~; checkout main main~",
			Skips:  "apply -e dev --authored",
			Says:   "STALE…another run has meanwhile",
			Allows: "checkout main; deploy dev; live dev/db v3",
		}, {
			Name:   "NotOlder",
			Given:  "apply -e dev --authored; checkout main main~",
			Skips:  "apply -e dev --authored",
			Says:   "STALE…is not deployed, because …already has the newer commit",
			Allows: "apply -e dev --authored --allow-older-source; prints replaces the newer commit…on purpose",
		}, {
			Name:    "Pushed",
			Given:   "commit",
			Refuses: "apply -e dev --authored",
			Says:    "push it first",
			Allows:  "push; apply -e dev --authored",
		}},
	}.Run(t)
}

func TestLockedUnit(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/app; set dev/app spec.dependsOn [db]; unit dev/cron; deploy dev; lock dev/db",
		Rows: []enginetest.Row{{
			Name:    "apply",
			Given:   "release db v2; push",
			Refuses: "apply -e dev --authored",
			Says:    "db cannot be changed now, because of the lock",
			Allows:  "release db v1; release cron v2; push; apply -e dev --authored",
		}, {
			Name:    "delete",
			Refuses: "delete unit db -e dev --yes",
			Says:    "db cannot be changed now, because of the lock",
			Allows:  "delete unit cron -e dev --yes",
		}, {
			Name:    "converge with a rename",
			Given:   "rename dev/db data; unset dev/app spec.dependsOn; push",
			Refuses: "converge -e dev --yes",
			Says:    "db cannot be changed now, because of the lock",
			Allows:  "unlock dev/db; converge -e dev --yes",
		}, {
			Name:      "converge with a dependent",
			Given:     "release db v2; release app v2; release cron v2; push",
			LeavesOut: "! converge -e dev --yes",
			Says:      "app: the next run publishes its change, because it depends on db…db: it is locked by a lease",
			Then:      "stderr the lease of another run has stopped app, db",
			Allows:    "live dev/db v1; live dev/app v1; live dev/cron v2; unlock dev/db; converge -e dev --yes; live dev/app v2",
		}, {
			Name:   "a lift whose publication is refused",
			Given:  "hold -e dev --reason incident; release db v2; push",
			Blocks: "apply -e dev --authored --lift-hold",
			Says:   "the hold on dev (incident) is in force again",
			Allows: "unlock dev/db; deploy dev; live dev/db v1; deploy dev --lift-hold; live dev/db v2",
		}},
	}.Run(t)
}

// answer makes the user answer every question with "yes" or "no".
func answer(w *enginetest.World, text string) {
	confirm := func(context.Context, report.Preview) error {
		if text == "yes" {
			return nil
		}
		return errors.New("the user declined")
	}
	w.Configure = func(c *engine.Config) { c.Confirm = confirm }
}

func TestDeclinedQuestion(t *testing.T) {
	enginetest.Table{
		Steps: map[string]enginetest.Step{"answer": answer},
		Given: "unit dev/db; unit dev/app; deploy dev --authored --partition all; answer no",
		Rows: []enginetest.Row{{
			Name:    "documents that delete a Unit",
			Given:   "remove dev/app; release db v2; push",
			Refuses: "apply -e dev --authored --partition all",
			Says:    "the user declined",
			Allows:  "apply -e dev --authored",
		}, {
			Name:    "a lift",
			Given:   "hold -e dev --reason incident; remove dev/app; push",
			Refuses: "apply -e dev --authored --partition all --lift-hold",
			Says:    "the user declined",
			Allows:  "answer yes; apply -e dev --authored --partition all --lift-hold; prints LIFTED",
		}, {
			Name:    "a change without documents",
			Refuses: "delete unit app -e dev --yes",
			Says:    "the user declined",
			Allows:  "answer yes; delete unit app -e dev --yes",
		}},
	}.Run(t)
}

func TestSelection(t *testing.T) {
	enginetest.Table{
		Given: "stack dev/shop; stack dev/blog; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "an unknown Unit",
			Given:   "set dev spec.changeGate pullRequest; release shop v2; push",
			Refuses: "converge -e dev --yes --unit shop/none",
			Says:    `has no Unit "shop/none"`,
			Allows:  "deploy dev --unit shop/api; merge dev",
		}, {
			Name:    "a proposal that deletes a Unit of another Stack",
			Given:   "set dev spec.changeGate pullRequest; unset template spec.unitTemplates.web; push",
			Refuses: "converge -e dev --yes --stack shop",
			Says:    "cannot propose…alone: the change to the Stack or its template also changes blog/web",
			Allows:  "converge -e dev --yes --stack shop --stack blog; merge dev",
		}, {
			Name:    "a deployment that deletes a Unit of another service",
			Given:   "unset template spec.unitTemplates.web; push",
			Refuses: "converge -e dev --yes --stack shop",
			Says:    "cannot deploy…alone: the change to the Stack or its template also changes blog/web",
			Allows:  "converge -e dev --yes --stack shop --stack blog; live dev/blog/web none",
		}, {
			Name:   "a hold that is newer than the reviewed plan",
			Given:  "release shop v2; push; plan -e dev --out plan.json; hold -e dev --reason incident",
			Skips:  "converge -e dev --yes --reviewed plan.json --lift-hold",
			Says:   "this run lifts only the holds that it found at its start or in its reviewed plan",
			Allows: "deploy dev --lift-hold; live dev/shop/api v2",
		}},
	}.Run(t)
}

// The merge has approved a change of db and of its consumer app, which also reads dns of dev.
func TestChangeSinceApproval(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/dns; deploy dev; unit prod/db; unit prod/app db
			var prod/app disk {fromReceipt: {environment: dev, unit: dns, pointer: /outputs/release}}; push; promote -e prod
			deploy prod; set prod spec.changeGate pullRequest; set prod spec.policy.gateCovers chain; release db v2
			deploy prod; merge prod`,
		Rows: []enginetest.Row{{
			Name:      "an edited Unit",
			Given:     "checkout desired/prod; var units/app.yaml size 9; push; checkout main",
			LeavesOut: "converge -e prod --yes",
			Says:      "needs an approval of its own: app was changed since the merge of",
			Allows:    "omits APPROVED; merge prod; converge -e prod --yes; live prod/app v1 disk=v1 input=v2",
		}, {
			Name:      "another promotion",
			Given:     "checkout desired/prod; remove promotion.yaml; push; checkout main",
			LeavesOut: "converge -e prod --yes",
			Says:      "another promotion was recorded meanwhile",
			Allows:    "live prod/app v1 disk=v1 input=v1; merge prod; converge -e prod --yes; live prod/app v1 disk=v1 input=v2",
		}, {
			Name:      "another merge during the run",
			Given:     "checkout desired/prod; remove .gitopsctr/approval.json; push; checkout main; race desired/prod desired/prod~",
			LeavesOut: "converge -e prod --yes",
			Says:      "another change was merged meanwhile",
			Allows:    "live prod/app v1 disk=v1 input=v1; merge prod; converge -e prod --yes; live prod/app v1 disk=v1 input=v2",
		}, {
			Name:      "a new value of another environment",
			Given:     "release dns v2; deploy dev",
			LeavesOut: "converge -e prod --yes",
			Says:      "which was deployed again since",
			Allows:    "live prod/app v1 disk=v1 input=v1; merge prod; converge -e prod --yes; live prod/app v1 disk=v2 input=v2",
		}},
	}.Run(t)
}
