package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// scriptStack has the Command seed, and the Stack shop with the Command db. Commands claim nothing, so only their names relate them.
const scriptStack = `command dev/seed; command dev/other; stack dev/shop
	set template spec.unitTemplates {db: {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true", destroy: "true"}}}}`

const (
	convergeDev = "converge -e dev --yes"
	devUnits    = "deployment/environments/dev/units/"
	// renameInTemplate renames db to pg, and revertInTemplate takes that back.
	renameInTemplate = "replace template db: pg:; set template spec.unitTemplates.pg.spec.movedFrom db"
	revertInTemplate = "unset template spec.unitTemplates.pg.spec.movedFrom; replace template pg: db:"
)

func TestRevertedRename(t *testing.T) {
	const (
		renamed  = "rename dev/seed fill; deploy dev; "
		reverted = renamed + "remove dev/fill; command dev/seed; push"
		says     = "seed was renamed to fill, whose document is gone"
		movedOK  = "deploy dev; omits DESTROY; omits new Unit"
	)
	enginetest.Table{
		Given: scriptStack + "; deploy dev; tag first",
		Steps: map[string]enginetest.Step{"check-pull": checkPullRequest},
		Rows: []enginetest.Row{{
			Name:    "a direct Unit",
			Given:   reverted,
			Refuses: convergeDev,
			Says:    "units/seed.yaml:…/spec/movedFrom: " + says + "…add movedFrom: fill to the spec of seed",
			Then: "unchanged ! plan -e dev; prints " + says + "; unchanged ! apply -e dev --authored; prints " + says +
				"; unchanged ! " + convergeDev + " --unit seed; prints " + says + "; unchanged ! " + convergeDev + " --file " + devUnits + "seed.yaml; prints " + says,
			Allows: "set dev/seed spec.movedFrom fill; " + movedOK + "; get units -e dev; omits fill",
		}, {
			Name:    "a different Unit follows the advised deletion",
			Given:   reverted,
			Refuses: convergeDev,
			Says:    "if seed is a different Unit, first destroy fill with gitopsctr delete unit",
			Allows:  "delete unit --environment dev --name fill --uid ${uid dev/fill} --yes; deploy dev; stderr 1 deleted…drivers ran for…seed",
		}, {
			Name:    "a member of a partition",
			Given:   renamed + "deploy dev --authored --partition all; remove dev/fill; command dev/seed; push",
			Refuses: convergeDev + " --authored --partition all",
			Says:    says + "…by deploying a commit that has neither Unit",
			Allows:  "remove dev/seed; deploy dev --authored --partition all; command dev/seed; deploy dev --authored --partition all; stderr drivers ran for seed",
		}, {
			Name:    "a Unit of a template",
			Given:   renameInTemplate + "; deploy dev; " + revertInTemplate + "; push",
			Refuses: convergeDev,
			Says:    "service.yaml:…shop/db was renamed to shop/pg…add movedFrom: pg to the spec of db in the template",
			Then:    "unchanged ! " + convergeDev + " --stack shop; prints was renamed to shop/pg",
			Allows:  "set template spec.unitTemplates.db.spec.movedFrom pg; " + movedOK,
		}, {
			Name:    "a Stack",
			Given:   "rename dev/shop store; deploy dev; remove dev/store; stack dev/shop; push",
			Refuses: convergeDev,
			Says:    "shop/db was renamed to store/db…add movedFrom: store to the spec of the Stack shop…by deleting its Stack",
			Then:    "unchanged ! " + convergeDev + " --stack shop; prints was renamed to store/db",
			Allows:  "set dev/shop spec.movedFrom store; " + movedOK + "; get stacks -e dev; omits store",
		}, {
			Name:    "the second of two renames",
			Given:   renamed + "rename dev/fill load; deploy dev; remove dev/load; command dev/fill; set dev/fill spec.movedFrom seed; push",
			Refuses: convergeDev,
			Says:    "fill was renamed to load",
			Allows:  "set dev/fill spec.movedFrom load; " + movedOK,
		}, {
			Name:    "behind a change gate",
			Given:   reverted + "; gate dev",
			Refuses: convergeDev,
			Says:    says,
			Allows:  "set dev/seed spec.movedFrom fill; deploy dev; accept dev",
		}, {
			Name: "a promotion",
			Given: "set prod spec.policy.changesBy promotion; command prod/seed; ship; rename dev/seed fill; rename prod/seed fill; ship; " +
				"remove prod/fill; command prod/seed; rename dev/fill seed; deploy dev",
			Refuses: "promote -e prod --converge --yes",
			Says:    "prod/units/seed.yaml:…" + says,
			Then:    "plan -e prod; prints cannot be planned…" + says,
			Allows:  "set prod/seed spec.movedFrom fill; ship; omits DESTROY",
		}, {
			Name:     "the name is free while the renamed Unit has its document",
			Given:    renamed + "command dev/seed; push",
			Succeeds: convergeDev + " --file " + devUnits + "seed.yaml",
			Says:     "drivers ran for seed",
		}, {
			Name:     "also if that document is applied from another directory",
			Given:    renamed + "copy dev/fill jobs/fill.yaml; remove dev/fill; command dev/seed; push",
			Succeeds: convergeDev,
			Says:     "drivers ran for seed",
		}, {
			Name:     "also if that Unit is renamed again",
			Given:    renamed + "rename dev/fill load; command dev/seed; push",
			Succeeds: convergeDev,
			Says:     "drivers ran for…seed",
		}, {
			Name:     "a Unit of another kind",
			Given:    renamed + "remove dev/fill; unit dev/seed; push",
			Succeeds: convergeDev,
			Then:     "live dev/seed v1",
		}, {
			Name: "a gate accepts the proposal of one Unit under a freed name",
			Given: renameInTemplate + "; deploy dev; gate dev; " +
				`set template spec.unitTemplates.db {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true"}}}; push`,
			Succeeds: convergeDev + " --unit shop/db",
			Then:     "accept dev; get units -e dev; stdout shop/db…shop/pg",
		}, {
			Name:   "the job of a commit before the rename is stale",
			Given:  renamed + "tag second",
			Skips:  convergeDev + " --authored --source-revision first",
			Says:   "STALE",
			Allows: convergeDev,
		}, {
			Name:     "a pull request that is behind the rename has not reverted it",
			Given:    "checkout topic main; command dev/new; push; checkout main; " + renameInTemplate + "; " + renamed,
			Succeeds: "checkout topic",
			Then:     "check-pull passes; omits was renamed",
		}, {
			Name:     "a pull request that reverts it fails, even if it is behind",
			Given:    renamed + "checkout topic main; remove dev/fill; command dev/seed; push; checkout main; write notes text; push",
			Succeeds: "checkout topic",
			Then:     "check-pull fails; prints " + says,
		}},
	}.Run(t)
}

// checkPullRequest plans the checked-out branch as a pull request, and asserts that its check "passes" or "fails".
func checkPullRequest(w *enginetest.World, want string) {
	repository := map[string]any{"full_name": "acme/shop", "default_branch": "main"}
	pull := map[string]any{"number": 1, "base": map[string]any{"ref": "main", "repo": repository},
		"head": map[string]any{"ref": "topic", "sha": w.Revision("HEAD"), "repo": repository}}
	exit := w.EventJob(map[string]any{"pull_request": pull, "repository": repository}, map[string]string{"GITHUB_EVENT_NAME": "pull_request"}, "environment=dev")
	if (exit == 0) != (want == "passes") {
		w.T.Fatalf("want that the check %s, got exit code %d:\n%s", want, exit, w.Output())
	}
}

func TestSelectionHidesNoDocumentFromARename(t *testing.T) {
	const (
		copied = "command dev/seed-eu; set dev/seed-eu spec.movedFrom seed; "
		loose  = copied + "copy dev/seed-eu jobs/seed-eu.yaml; copy dev/seed jobs/seed.yaml; remove dev/seed dev/seed-eu; "
	)
	row := func(name, given, selection, removal string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given + "push", Refuses: convergeDev + " " + selection,
			Says: "/movedFrom: …cannot take over…which is still among the documents", Allows: removal + "; deploy dev " + selection + "; stderr moved from"}
	}
	enginetest.Table{
		Given: scriptStack + "; deploy dev",
		Rows: []enginetest.Row{
			row("a Unit", copied, "--unit seed-eu", "remove dev/seed"),
			row("a file", copied, "--file "+devUnits+"seed-eu.yaml", "remove dev/seed"),
			row("a file beside the old one", loose, "--file jobs/seed-eu.yaml", "copy jobs/seed.yaml other-environment/seed.yaml; remove jobs/seed.yaml"),
			row("a Unit of a directory", loose, "--file jobs --unit seed-eu", "remove jobs/seed.yaml"),
			row("a Stack", "stack dev/store; set dev/store spec.movedFrom shop; ", "--stack store", "remove dev/shop"),
			row("the file of a Stack", "stack dev/store; set dev/store spec.movedFrom shop; ", "--file deployment/environments/dev/stacks/store.yaml",
				"remove dev/shop"),
			row("a Unit of a template",
				`set template spec.unitTemplates.pg {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {movedFrom: db, commands: {apply: "true"}}}; `,
				"--unit shop/pg", "unset template spec.unitTemplates.db"),
		},
	}.Run(t)
}
