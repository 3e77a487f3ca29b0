package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// prod has no policy, and runs v1 from a promotion.
func TestUntestedFilesAreRefused(t *testing.T) {
	const (
		refused     = "prod does not get the new files of db, because dev has not run them"
		promote     = "promote -e prod --converge --yes"
		webDocument = "deployment/environments/prod/units/web.yaml"
		converge    = "converge -e prod --yes"
	)
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; unit prod/db; unit prod/app db; deploy dev; " + promote,
		Rows: []enginetest.Row{{
			Name: "a promotion", Given: "release db v2; push", Refuses: promote, Says: refused,
			Allows: "deploy dev; " + promote + "; live prod/db v2",
		}, {
			Name: "a converge", Given: "release db v2; push", Refuses: converge, Says: refused,
			Allows: "deploy dev; deploy prod; live prod/db v2",
		}, {
			Name: "an apply", Given: "release db v2; push", Refuses: "apply -e prod --authored", Says: refused,
			Allows: "promote -e prod --hotfix HEAD --converge --yes; live prod/db v2; deploy prod",
		}, {
			Name: "a proposal", Given: "set prod spec.changeGate pullRequest; release db v2; push", Refuses: "promote -e prod", Says: refused,
			Allows: "deploy dev; promote -e prod",
		}, {
			Name: "a release that failed", Given: "release db v2; push; break dev/db; ! converge -e dev --yes", Refuses: converge, Says: refused,
			Allows: "mend dev/db; deploy dev; deploy prod; live prod/db v2",
		}, {
			Name:    "a release that was rolled back",
			Given:   "release db v2; deploy dev; rollback -e dev --to previous --reason bad --converge --yes",
			Refuses: converge, Says: refused,
			Allows: "release db v3; deploy dev --lift-hold; deploy prod; live prod/db v3",
		}, {
			Name:    "a Unit that waits for its producer",
			Given:   "var prod/db size 2; release app v2; push",
			Refuses: converge, Says: "does not get the new files of app",
			Allows: "deploy dev; deploy prod; live prod/app v2 input=v1",
		}, {
			Name:    "a new Stack",
			Given:   "stack dev/shop; deploy dev; stack prod/shop; release shop v2; push",
			Refuses: converge, Says: "does not get the new files of shop/api, shop/web",
			Allows: "deploy dev; deploy prod; live prod/shop/api v2",
		}, {
			Name:    "a Unit that the promotion of this commit has left out",
			Given:   "unit dev/web; unit prod/web; deploy dev; " + promote + "; release db v2; push; promote -e prod --file " + webDocument,
			Refuses: converge, Says: refused,
			Allows: "deploy dev; deploy prod; live prod/db v2",
		}, {
			Name:     "the rest of a hotfix",
			Given:    "release db v2; release app v2; push; promote -e prod --hotfix HEAD",
			Succeeds: converge,
			Then:     "live prod/app v2 input=v2",
		}, {
			Name:     "a source that is no longer allowed",
			Given:    "unset prod spec.promotion; release db v2; push",
			Succeeds: converge,
			Then:     "omits has not run; live prod/db v2",
		}, {
			Name: "a plan only warns", Given: "release db v2; push", Succeeds: "promote -e prod --plan",
			Then: "prints " + refused + "; plan -e prod; prints prod refuses them until then",
		}, {
			Name:     "a release that dev has replaced since",
			Given:    "release db v2; deploy dev; mark tested HEAD; release db v3; deploy dev",
			Succeeds: converge + " --authored --source-revision ${tested}",
			Then:     "live prod/db v2",
		}, {
			Name:     "a setting after a hotfix",
			Given:    "release db v2; push; promote -e prod --hotfix HEAD --converge --yes; var prod/db size 2; push",
			Succeeds: promote,
			Then:     "live prod/db v2 size=2",
		}, {
			Name:     "a Unit and a var file that only prod has",
			Given:    "unit prod/mail; set prod/db spec.terraform.varFiles [prod.tfvars]; zone prod/db east; push",
			Succeeds: promote,
			Then:     "live prod/mail v1; zone prod/db west; release mail v2; deploy prod; live prod/mail v2",
		}, {
			Name:     "promote: head",
			Given:    "set prod spec.policy.promote head; release db v2; push",
			Succeeds: promote,
			Then:     "live prod/db v2; release db v3; deploy prod; prints files that dev has not run; live prod/db v3",
		}},
	}.Run(t)
}

func TestMovedDirectoryWaitsForTheSource(t *testing.T) {
	const (
		promote = "promote -e prod --converge --yes"
		copied  = "copy modules/db/main.tf modules/store/main.tf; release store v2; set prod/db spec.source.path modules/store; "
		moved   = copied + "set dev/db spec.source.path modules/store; "
		removed = "remove modules/db/main.tf modules/db/release; "
	)
	enginetest.Table{
		Given: "unit dev/db; unit prod/db; stack dev/shop; stack prod/shop; deploy dev; " + promote,
		Rows: []enginetest.Row{{
			Name: "a promotion", Given: moved + removed + "push", Refuses: promote, Says: "does not get the new files of db",
			Allows: "deploy dev; " + promote + "; live prod/db v2",
		}, {
			Name: "a converge, while the old directory remains", Given: moved + "push", Refuses: "converge -e prod --yes", Says: "does not get the new files of db",
			Allows: "deploy dev; deploy prod; live prod/db v2",
		}, {
			Name: "with a rename", Given: moved + "rename prod/db store; push", Refuses: promote, Says: "does not get the new files of store",
			Allows: "deploy dev; " + promote + "; live prod/db v2",
		}, {
			Name:    "the directory of a template",
			Given:   "copy modules/shop/main.tf modules/new/shop/main.tf; release new/shop v2; replace template modules/ modules/new/; push",
			Refuses: promote, Says: "does not get the new files of shop/api, shop/web",
			Allows: "deploy dev; " + promote + "; live prod/shop/api v2",
		}, {
			Name: "a directory that only prod gets", Given: copied + "push", Succeeds: promote, Then: "live prod/db v2",
		}},
	}.Run(t)
}
