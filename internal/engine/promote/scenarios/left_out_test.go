package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// In dev, billing has failed with v2 and a new text of the template. orders runs both.
func TestPromotionAroundAFailedStack(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: deliverySteps(),
		Given: stacksOnNet + `; deploy dev; mark good desired/dev; deliver; release orders v2; release billing v2; replace template t1 t2
			both stack search; push; break dev/billing/api; break dev/search/api; ! converge -e dev --yes`,
		Rows: []enginetest.Row{{
			Name:     "status names what it would bring and leave out",
			Succeeds: "status -e prod",
			Prints:   "Promoting dev to prod would bring: orders/api…billing is left out: billing/api failed in dev",
			Then:     "stdout ¶NEXT …gitopsctr promote; omits ¶billing/api:",
		}, {
			Name:      "the plan decides, although the Stack recovers before it is published",
			LeavesOut: "promote -e prod --plan --out plan.json",
			Prints:    "billing is left out: billing/api failed in dev",
			Then:      "omits HELD; stdout search is left out; omits ¶BRINGS …billing",
			Allows: `mend dev/billing/api; deploy dev --stack billing; ship --reviewed plan.json; live prod/orders/api v2 input=v1 size=t2
				live prod/billing/api v1 input=v1 size=t1; live prod/search/api none`,
		}, {
			Name:     "status advises no promotion once the source has rolled back the rest",
			Given:    "rollback -e dev --stack orders --to ${good} --reason totals --converge --yes",
			Succeeds: "status -e prod",
			Prints:   "orders is left out: dev has rolled back orders/api: totals",
			Then:     "omits ¶NEXT …gitopsctr promote",
		}, {
			Name:      "a lift keeps the hold of a service that is left out",
			Given:     "hold -e prod --stack billing --reason audit",
			LeavesOut: ship + "--lift-hold -o json",
			Prints:    `"reason": "billing/api failed in dev`,
			Allows:    "omits RESULT…RESULT; live prod/orders/api v2 input=v1 size=t2; status -e prod; stdout HELD billing/api",
		}, {
			Name:      "the candidate of a gate is verified without them",
			Given:     "set prod spec.changeGate pullRequest; unset prod spec.policy.reviewedPlan; push",
			LeavesOut: ship,
			Says:      "RESULT billing, search left out; the other services are proposed",
			Allows: `omits RETURNS; omits DIFFERS; check-proposal prod; merge prod; converge -e prod --yes
				live prod/orders/api v2 input=v1 size=t2; live prod/billing/api v1 input=v1 size=t1`,
		}},
	}.Run(t)
}

// prod has rolled back the Stack shop, and net with its consumer web, which takes a promoted image.
func TestRolledBackServicesReturnOnlyWithAFix(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: deliverySteps(),
		Given: `both unit net; both unit web net; var dev/web image i1; var prod/web image {fromPromotion: {}}; both stack shop; both unit cron
			copy modules/shop/main.tf modules/front/main.tf; release front v1; set template spec.unitTemplates.web.spec.source.path modules/front
			set prod spec.policy.promote proven; start; release shop v2; release front v2; write modules/net/note v2; var dev/web image i2
			deploy dev; ship; rollback -e prod --stack shop --unit net,web --to previous --reason errors --converge --yes`,
		Rows: []enginetest.Row{{
			Name:   "their hold is the first reason, and its lift warns",
			Skips:  "promote -e prod --dry",
			Says:   "shop is left out: it is on hold",
			Allows: "promote -e prod --lift-hold --dry; stderr ¶RETURNS for net, shop/api…web",
		}, {
			Name:      "a setting is no fix",
			Given:     "lift-hold -e prod; set prod/shop spec.overrides.api.terraform.variables.size 2; release cron v2; deploy dev",
			LeavesOut: ship,
			Says:      "shop is left out: it would get the release that prod rolled back on…UTC: errors to promote it anyway, select the service",
			Allows: `omits RETURNS; live prod/cron v2; live prod/shop/api v1; live prod/web v1 image=i1 input=v1
promote -e prod --lift-hold --dry; stderr ¶RETURNS for net, shop/api…web`,
		}, {
			Name:     "new files or a new value of one Unit bring the others back",
			Given:    "lift-hold -e prod; release shop v3; var dev/web image i3; deploy dev",
			Succeeds: ship,
			Says:     "RETURNS for net…shop/web, this",
			Then:     "live prod/shop/web v2 input=v3; live prod/web v1 image=i3 input=v1",
		}},
	}.Run(t)
}

// addOtherWork adds 250 commits to a branch. They change a file that no Unit reads, and repeat the trailers of its head.
func addOtherWork(w *enginetest.World, branch string) {
	commit, head := w.At(branch), w.Revision(branch)
	_, trailers, _ := strings.Cut(commit.Message, "\n\n")
	commit.Message = "Other work\n\n" + trailers
	for i := range 250 {
		commit.Parents, commit.Files["other-team"] = []string{head}, fmt.Sprint(i)
		next, err := w.Remote.Store(commit)
		w.Check(err)
		head = next
	}
	w.Remote.SetBranch("gitopsctr/"+branch, head)
}

// Every promotion warns of unmerged commits and of a release that was rolled back, whatever the policy.
func TestWarningsAboutARiskyRelease(t *testing.T) {
	hosttest.Long(t)
	const idea = "checkout idea main; var dev/web image i2; commit Try an image; deploy dev; checkout main"
	steps := deliverySteps()
	steps["other-work"] = addOtherWork
	enginetest.Table{
		Steps: steps,
		Given: `both unit web; var dev/web image i1; var prod/web image {fromPromotion: {}}; var prod/web size small
both stack shop; set prod spec.policy.changesBy promotion; start; omits UNMERGED; omits RETURNS; mark good desired/prod`,
		Rows: []enginetest.Row{{
			Name:     "a value from a branch, behind the commits of other teams",
			Given:    idea + "; other-work desired/dev",
			Succeeds: "deliver",
			Says:     `UNMERGED main lacks commits of web: …"Try an image"`,
		}, {
			Name: "a rollback outlasts its hold, the releases of other teams and another setting, but not a fix",
			Given: idea + `; ship; rollback -e prod --unit web --to ${good} --reason blank --converge --yes; lift-hold -e prod
				other-work desired/prod; var dev/web image i2; var prod/web size large; commit Squash the idea; push`,
			Succeeds: "promote -e prod --dry",
			Says:     "¶RETURNS for web, …: blank",
			Then:     "omits UNMERGED; var dev/web image i3; deploy dev; promote -e prod --dry; omits RETURNS",
		}, {
			Name: "the files and the template of a branch come from the source too, if the promotion is proven",
			Given: `set prod spec.policy {promote: proven}; push; checkout next main; release web v2; commit Try files
				set template spec.unitTemplates.api.spec.terraform.variables.size 2; commit Try a template; deploy dev; checkout main`,
			Succeeds: "promote -e prod --service shop,web --dry",
			Says:     `¶UNMERGED main lacks commits of web: …"Try files"`,
			Then:     `omits OMITS web; stderr ¶UNMERGED main lacks commits of shop/api…"Try a template"`,
		}, {
			Name: "a squash ends the warning and the wait",
			Given: "set prod spec.policy {promote: proven}; push; " + idea + `; promote -e prod --unit web --dry
				stderr UNMERGED main lacks commits of web: …"Try an image"; var dev/web image i2; commit Squash the idea; push`,
			Succeeds: ship,
			Then:     "omits UNMERGED; live prod/web v1 image=i2 size=small",
		}},
	}.Run(t)
}
