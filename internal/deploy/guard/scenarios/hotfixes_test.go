package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// prod has no policy. It runs a hotfix of db and of the Stack shop, which main lacks.
func TestUnmergedHotfixIsKept(t *testing.T) {
	const (
		promote  = "promote -e prod --converge --yes"
		converge = "converge -e prod --yes"
		refused  = `prod does not get the new files of db, shop/api, shop/web, because they lack commits that it has now…"Fix the timeout"`
		next     = "release db v2; release shop v2; deploy dev"
		fix      = "write modules/db/fix.txt fixed; write modules/shop/fix.txt fixed"
	)
	enginetest.Table{
		Given: `unit dev/db; unit prod/db; stack dev/shop; stack prod/shop; unit dev/app db; unit prod/app db; deploy dev; tag v1; ` + promote + `
			checkout fix v1; ` + fix + "; finish Fix the timeout; " + promote + " --hotfix fix",
		Rows: []enginetest.Row{{
			Name: "a promotion, until the merge", Given: next, Refuses: promote, Says: refused,
			Allows: "merge-commit fix; deploy dev; " + promote + "; omits DROPS; live prod/db v2",
		}, {
			Name: "a converge of unchanged files, until a squash that is edited later", Given: "write notes.txt more; push",
			Refuses: converge, Says: refused,
			Allows: fix + "; commit Squashed; write modules/db/fix.txt better; " + next + "; deploy prod; omits DROPS; live prod/db v2",
		}, {
			Name: "a rewritten fix needs the option once", Given: "write modules/db/other.txt fixed; " + next, Refuses: promote, Says: "--allow-older-source",
			Allows: promote + " --allow-older-source; prints DROPS this removes commits from db; release db v3; deploy dev; " + promote + "; live prod/db v3",
		}, {
			Name: "the printed command drops it", Given: next, Refuses: promote, Says: "to drop them, or if they were merged in another form: gitopsctr promote",
			Allows: "run-printed promote --yes; live prod/db v2",
		}, {
			Name: "a hotfix of another service that dev has run", Given: "release app urgent; deploy dev", Refuses: promote + " --hotfix main", Says: refused,
			Allows: "merge-commit fix; " + promote + " --hotfix main; live prod/app urgent input=v1",
		}, {
			Name:     "release branches after its merge lose only their version",
			Given:    fix + "; commit Squashed; push; checkout one main; release db one; deploy dev; " + promote + "; checkout two main; release db two; deploy dev",
			Succeeds: promote, Says: "DROPS this removes commits from db", Then: "live prod/db two",
		}, {
			Name:    "a rollback returns to it",
			Given:   "mark fixed desired/prod; " + next + "; " + promote + " --allow-older-source; rollback -e prod --to ${fixed} --reason worse --converge --yes",
			Refuses: promote + " --lift-hold", Says: refused, Allows: "merge-commit fix; deploy dev; " + promote + " --lift-hold; live prod/db v2",
		}, {
			Name: "a second hotfix that lacks the first", Given: "checkout second v1; release db urgent; finish Second",
			Refuses: promote + " --hotfix second", Says: refused,
			Allows: "checkout second; " + fix + "; finish Both; " + promote + " --hotfix second; live prod/db urgent",
		}, {
			Name: "a renamed Unit", Given: "rename prod/db store; replace prod/app db, store,; push", Refuses: converge, Says: "the new files of shop/api, shop/web, store,",
			Allows: "merge-commit fix; deploy dev; deploy prod; live prod/db v1",
		}, {
			Name: "a proposal", Given: "gate prod; " + next, Refuses: "promote -e prod", Says: refused,
			Allows: "promote -e prod --allow-older-source; accept prod",
		}, {
			Name:    "the proposal of another hotfix is recorded too",
			Given:   "merge-commit fix; gate prod; checkout second main; release app urgent; finish Second; promote -e prod --hotfix second; accept prod; release app v2; deploy dev",
			Refuses: "promote -e prod", Says: `"Second"`, Allows: "promote -e prod --allow-older-source; accept prod",
		}, {
			Name: "a plan only warns", Given: next, Succeeds: "promote -e prod --plan", Prints: refused,
			Then: "plan -e prod; prints " + refused,
		}, {
			Name: "a hotfix that was rolled back", Given: "rollback -e prod --to previous --reason worse --converge --yes; " + next,
			Succeeds: promote + " --lift-hold", Then: "omits DROPS; live prod/db v2",
		}, {
			Name:     "the rest of a promotion that has dropped it",
			Given:    "checkout fix; release app fixed; finish Fix app; " + promote + " --hotfix fix; " + next + "; promote -e prod --allow-older-source",
			Succeeds: converge, Then: "live prod/app v1 input=v2",
		}, {
			Name: "promote: head only warns", Given: "set prod spec.policy.promote head; " + next,
			Succeeds: promote, Says: "DROPS this removes commits from db", Then: "live prod/db v2",
		}, {
			Name: "a branch that was tried in dev", Given: "checkout fix; deploy dev; checkout main; release db v2; push",
			Succeeds: "converge -e dev --yes", Then: "live dev/db v2",
		}},
	}.Run(t)
}
