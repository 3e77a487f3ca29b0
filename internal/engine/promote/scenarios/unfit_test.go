package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// newVariable declares the variable region in the module of mail, and sets it in prod.
const newVariable = `write modules/mail/region.tf variable "region" {}; var prod/mail region eu; push`

// dev has tested v2 of db. A later merge edits the documents of prod for a release that dev does not run yet.
func TestDocumentsForANewerRelease(t *testing.T) {
	hosttest.Long(t)
	const (
		because  = "is left out: its documents do not fit the older release that dev runs:"
		newValue = "var dev/mail image i1; var prod/mail image {fromPromotion: {}}; push"
	)
	enginetest.Table{
		Steps: adviceSteps(),
		Given: "both unit db; both unit mail; both stack shop; set prod spec.policy {promote: proven}; start; release db v2; tag v2; deploy dev",
		Rows: []enginetest.Row{{
			Name:      "a variable of newer files",
			Given:     newVariable + "; status -e prod; prints would bring: db…mail " + because,
			LeavesOut: ship,
			Says:      "mail " + because + "…mail.yaml…region",
			Allows:    "live prod/db v2; live prod/mail v1; deploy dev; ship; live prod/mail v1 region=eu",
		}, {
			Name:      "a promoted value of a newer document",
			Given:     newValue,
			LeavesOut: ship,
			Says:      "mail " + because,
			Allows:    "live prod/db v2; deploy dev; ship; live prod/mail v1 image=i1",
		}, {
			Name: "a promoted value of a newer template",
			Given: `set template spec.unitTemplates.api.spec.terraform.variables.image i1
				set prod/shop spec.overrides.api.terraform.variables.image {fromPromotion: {}}; push`,
			LeavesOut: ship,
			Says:      "shop " + because,
			Allows:    "live prod/db v2; deploy dev; ship; live prod/shop/api v1 image=i1",
		}, {
			Name:      "a named release",
			Given:     newVariable + "; deploy dev",
			LeavesOut: ship + "--release v2",
			Says:      "mail " + because,
			Allows:    "live prod/db v2; live prod/mail v1",
		}, {
			Name:      "a reviewed plan and a gate repeat the choice",
			Given:     "gate prod; " + newVariable + "; plan-promotion",
			LeavesOut: "promote -e prod --reviewed plan.json",
			Says:      "mail is left out",
			Allows:    "accept prod; converge -e prod --yes; live prod/db v2; live prod/mail v1",
		}, {
			Name:      "a rolled-back release still stays out",
			Given:     "ship; rollback -e prod --to previous --service db --reason errors --converge --yes; lift-hold -e prod; " + newVariable,
			LeavesOut: ship,
			Says:      "db is left out: it would get the release that prod rolled back",
			Allows:    "prints mail " + because + "; live prod/db v1",
		}, {
			Name: "it stays out beside the error of a service that has failed in the source",
			Given: `ship; rollback -e prod --to previous --service db --reason errors --converge --yes; lift-hold -e prod
				release mail v2; var prod/mail regoin eu; push; break dev/mail; ! converge -e dev --yes`,
			LeavesOut: ship,
			Says:      "db is left out: it would get the release that prod rolled back",
			Allows:    "live prod/db v1",
		}, {
			Name:    "the error stands once the source runs the newest files",
			Given:   newVariable + "; replace prod/mail region regoin; deploy dev",
			Refuses: ship,
			Says:    "regoin",
			Allows:  "omits left out; replace prod/mail regoin region; push; ship; live prod/mail v1 region=eu",
		}, {
			Name:    "it stands although the source is behind with another service",
			Given:   "var prod/mail regoin eu; release db v3; var dev/db size 2; push",
			Refuses: ship,
			Says:    "regoin",
			Allows:  "ship --service db; live prod/db v2",
		}, {
			Name:    "it stands if the service is named",
			Given:   newVariable,
			Refuses: ship + "--service mail,db",
			Says:    "mail.yaml…region",
			Allows:  "deploy dev; ship --service mail,db",
		}, {
			Name:    "it stands in a setting",
			Given:   "var prod/db size 2; " + newVariable,
			Refuses: settingsAll,
			Says:    "mail.yaml…region",
			Allows:  settingsAll + " --service db; live prod/db v1 size=2",
		}, {
			Name:    "it stands if no service remains",
			Given:   "remove prod/db prod/shop; " + newVariable,
			Refuses: ship,
			Says:    "mail.yaml…region",
			Allows:  "omits left out; deploy dev; ship",
		}},
	}.Run(t)
}

// dev runs a new value of mail, which prod's document reads and the last promotion lacks.
func TestPreviewBesideANewPromotedValue(t *testing.T) {
	hosttest.Long(t)
	const (
		worktree    = "plan -e prod --worktree"
		because     = "mail is left out: its documents can be planned only with a later promotion from dev"
		pullRequest = "checkout topic main; var prod/db size large; "
	)
	enginetest.Table{
		Worktree: true,
		Steps:    adviceSteps(),
		Given: `both unit db; both unit mail; var prod/mail input {fromReceipt: {unit: db, pointer: /outputs/release}}
			set prod spec.policy {promote: proven}; start; var dev/mail image i1; var prod/mail image {fromPromotion: {}}; deploy dev`,
		Rows: []enginetest.Row{{
			Name:      "the worktree",
			Given:     "var prod/db size large",
			LeavesOut: worktree,
			Prints:    because,
			Allows:    "prints db (1 to create; omits on hold",
		}, {
			Name:      "a pull request",
			Given:     pullRequest + "push",
			LeavesOut: "plan -e prod",
			Prints:    because,
			Allows:    "prints next-promotion:db (1 to create; omits cannot be planned",
		}, {
			Name:      "a merged commit",
			Given:     "var prod/db size large; push",
			LeavesOut: "plan -e prod",
			Prints:    because,
			Allows:    "prints next-promotion:db (1 to create",
		}, {
			Name:    "the service is named",
			Refuses: worktree + " --service mail",
			Says:    "image…cannot be resolved",
			Allows:  "ship; " + worktree + " --service mail",
		}, {
			Name:    "the service is edited",
			Given:   "var prod/mail size large",
			Refuses: worktree,
			Says:    "image…cannot be resolved",
			Allows:  "push; " + worktree,
		}, {
			Name:    "the promotion would fail too",
			Given:   "var prod/mail image {fromPromotion: {pointer: /terraform/variables/imag}}; push; var prod/db size large",
			Refuses: worktree,
			Says:    "imag…cannot be resolved",
			Allows:  "var prod/mail image {fromPromotion: {}}; push; " + worktree,
		}, {
			Name:    "a pull request breaks the document of a service that it does not edit",
			Given:   "ship; release mail v2; push; " + pullRequest + "set prod/db spec.terraform.observeOutputs [size]; push",
			Refuses: "plan -e prod",
			Says:    "mail.yaml",
			Allows:  "set prod/db spec.terraform.observeOutputs [release]; push; plan -e prod",
		}},
	}.Run(t)
}
