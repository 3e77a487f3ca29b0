package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// endingPromotion returns the step that gives a Unit a fault during one promotion, which must exit with a code.
func endingPromotion(fault string, exit int) enginetest.Step {
	return func(w *enginetest.World, args string) {
		unit, flags, _ := strings.Cut(args, " ")
		w.Do(fmt.Sprintf("%s %s; exits %d %s; mend %[2]s", fault, unit, exit, ship+flags))
	}
}

// dev runs v2 of app and of the Stack shop, and prod runs v1. The promotion of one of them has ended early.
func TestSettingAfterAnUnfinishedPromotion(t *testing.T) {
	hosttest.Long(t)
	const (
		resize    = "; var prod/app size 2; push"
		cancelled = "cancel prod/app --service app"
		because   = "the setting would also deploy its unfinished promotion"
		rewrite   = `¶BRINGS app:…"Rewrite"`
	)
	steps := adviceSteps()
	// cancel and fail run a promotion that ends in a Unit. Their further arguments are its flags.
	steps["cancel"] = endingPromotion("interrupt", cli.ExitInterrupted)
	steps["fail"] = endingPromotion("break", cli.ExitFailure)
	enginetest.Table{
		Steps: steps,
		Given: `both unit app; both unit cron; both stack shop; var dev/cron image 1.0; var prod/cron image {fromPromotion: {}}
			set prod spec.policy {promote: proven}; start; release app v2; release shop v2; var dev/cron image 2.0; commit Rewrite; deploy dev`,
		Rows: []enginetest.Row{{
			Name:    "the only service with a setting",
			Given:   cancelled + resize,
			Refuses: settingsAll,
			Says:    "app is left out: " + because,
			Allows:  "live prod/app v1; follow to release both, once the source runs them; live prod/app v2 size=2; live prod/shop/api v1",
		}, {
			Name:    "it is named, with or without an edit",
			Given:   cancelled,
			Refuses: settingsAll + " --service app",
			Says:    "app cannot be promoted: " + because,
			Allows:  "converge -e prod --service app --yes" + resize + "; " + settingsAll + " --service app; live prod/app v2 size=2",
		}, {
			Name:      "another service gets its setting",
			Given:     cancelled + "; var prod/cron size 3" + resize,
			LeavesOut: settingsAll,
			Says:      "app is left out: " + because,
			Allows:    "ran prod/cron; live prod/cron v1 image=1.0 size=3; ! " + settingsAll + "; live prod/app v1",
		}, {
			Name:    "another Unit of its Stack has the setting",
			Given:   "cancel prod/shop/web --service shop; set prod/shop spec.overrides.api.terraform.variables.size 2; push",
			Refuses: settingsAll,
			Says:    "shop is left out: " + because,
			Allows:  "live prod/shop/web v1 input=v1; ship --service shop; live prod/shop/api v2 size=2",
		}, {
			Name:    "behind a gate",
			Given:   "gate prod; promote -e prod --service app; accept prod; interrupt prod/app; exits 130 converge -e prod --yes; mend prod/app" + resize,
			Refuses: "promote -e prod --settings",
			Says:    because,
			Allows:  "converge -e prod --yes; promote -e prod --settings; accept prod; converge -e prod --yes; live prod/app v2 size=2",
		}, {
			Name:     "it completes a failed release, and names it",
			Given:    "fail prod/app --service app" + resize + "; promote -e prod --settings --plan; prints " + rewrite,
			Succeeds: settingsAll,
			Then:     "live prod/app v2 size=2",
		}, {
			Name:     "it names a promoted value of a failed release",
			Given:    "fail prod/cron --service cron; var prod/cron size 2; push",
			Succeeds: settingsAll,
			Says:     "¶BRINGS cron:…1.0…2.0",
			Then:     "live prod/cron v1 image=2.0 size=2",
		}, {
			Name:     "it completes a Unit that waits for the failed one",
			Given:    "fail prod/shop/api --service shop; set prod/shop spec.overrides.api.terraform.variables.size 2; push",
			Succeeds: settingsAll,
			Says:     `¶BRINGS shop/api:…"Rewrite"`,
			Then:     "live prod/shop/web v2 input=v2",
		}, {
			Name:     "it names a release that was only published",
			Given:    "promote -e prod --service app" + resize,
			Succeeds: settingsAll,
			Says:     rewrite,
			Then:     "live prod/app v2 size=2",
		}, {
			Name:     "it corrects a cancelled setting",
			Given:    "var prod/app size 9; push; cancel prod/app --settings" + resize,
			Succeeds: settingsAll,
			Then:     "omits BRINGS; live prod/app v1 size=2",
		}, {
			Name:     "it corrects a cancelled setting that had no plan",
			Given:    "var prod/app size 9; push; promote -e prod --settings; interrupt prod/app; exits 130 converge -e prod --yes; mend prod/app" + resize,
			Succeeds: settingsAll,
			Then:     "live prod/app v1 size=2",
		}, {
			Name:    "the setting of another service does not hide the release",
			Given:   cancelled + "; var prod/cron size 3; push; promote -e prod --settings" + resize,
			Refuses: settingsAll + " --service app",
			Says:    because,
			Allows:  settingsAll + " --service cron; live prod/app v1",
		}},
	}.Run(t)
}
