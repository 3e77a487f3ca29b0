package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// varFiles has the Unit app in dev and prod. Each names its own var file and common.tfvars. The commit of both has the tag v1.
const varFiles = `set prod spec.policy {promote: proven}; both unit app; share app; zone dev/app a; zone prod/app a
	write modules/app/common.tfvars # one
	set dev/app spec.terraform.varFiles [common.tfvars, dev.tfvars]; set prod/app spec.terraform.varFiles [common.tfvars, prod.tfvars]
	tag v1; deploy dev; promote -e prod --converge --yes`

func varFileSteps() map[string]enginetest.Step {
	steps := adviceSteps()
	steps["runs"] = func(w *enginetest.World, want string) {
		w.Do("live prod/app " + strings.Replace(want, " ", " linked=v1 shared=v1 zone=", 1))
	}
	return steps
}

func TestReturnBesideASetting(t *testing.T) {
	hosttest.Long(t)
	const (
		release  = "promote -e prod --converge --yes"
		withdraw = "deploy dev; " + release + "; rollback -e prod --service app --to previous --reason errors --converge --yes"
		lift     = "lift-hold -e prod"
	)
	enginetest.Table{
		Steps: varFileSteps(),
		Given: varFiles,
		Rows: []enginetest.Row{{
			Name:    "an edited setting is no fix",
			Given:   "release app bad; " + withdraw + "; " + lift + "; zone prod/app b; deploy dev",
			Refuses: release,
			Says:    "app is left out…errors",
			Allows:  "runs v1 a; release app fixed; deploy dev; " + release + "; omits RETURNS; runs fixed b",
		}, {
			Name:    "nor is a deployed one",
			Given:   "release app bad; " + withdraw + "; " + lift + "; zone prod/app b; deploy dev; " + release + " --settings",
			Refuses: release,
			Says:    "app is left out…errors",
			Allows:  "runs v1 b; " + release + " --service app; prints RETURNS; runs bad b",
		}, {
			Name:     "a var file that the source has tested may be the fix",
			Given:    "release app v2; " + withdraw + "; " + lift + "; write modules/app/common.tfvars # two; deploy dev",
			Succeeds: release,
			Then:     "omits RETURNS; runs v2 a",
		}, {
			Name:    "a release that was only a setting",
			Given:   "zone prod/app bad; " + withdraw + "; " + lift,
			Refuses: release,
			Says:    "app is left out…errors",
			Allows:  "runs v1 a; zone prod/app b; deploy dev; " + release + "; omits RETURNS; runs v1 b",
		}},
	}.Run(t)
}

func TestRestoredSetting(t *testing.T) {
	hosttest.Long(t)
	const (
		settings = "promote -e prod --settings --converge --yes"
		ahead    = "release app v2; deploy dev"
		hotfix   = "checkout fix v1; zone prod/app b; commit Fix; push; checkout main; promote -e prod --hotfix fix --converge --yes"
		restore  = "zone prod/app a; push"
	)
	enginetest.Table{
		Steps: varFileSteps(),
		Given: varFiles,
		Rows: []enginetest.Row{{
			Name:     "after a pick",
			Given:    ahead + "; zone prod/app b; push; " + settings + "; " + restore,
			Succeeds: settings,
			Then:     "omits DROPS; runs v1 a; " + settings + "; ran none; promote -e prod --converge --yes; omits DROPS; runs v2 a",
		}, {
			Name:     "after a hotfix",
			Given:    ahead + "; " + hotfix + "; zone prod/app b; push; " + restore,
			Succeeds: settings,
			Then:     "runs v1 a; promote -e prod --converge --yes; omits DROPS; runs v2 a",
		}, {
			Name:     "after a setting",
			Given:    "zone prod/app b; push; " + settings + "; " + ahead + "; " + restore,
			Succeeds: settings,
			Then:     "runs v1 a",
		}, {
			Name:     "the source is not ahead",
			Given:    hotfix + "; zone prod/app b; push; " + restore,
			Succeeds: settings,
			Then:     "omits DROPS; runs v1 a",
		}, {
			Name:     "an unmerged hotfix stays",
			Given:    hotfix + "; zone prod/app c; push; " + restore,
			Succeeds: settings,
			Then:     "runs v1 b",
		}, {
			Name:    "an earlier edit came with unreleased code",
			Given:   "zone prod/app c; " + ahead + "; zone prod/app b; push",
			Refuses: settings,
			Says:    "may depend on…modules/app/release…on a branch from commit…as a hotfix",
			Allows: "page operation=status environment=prod; prints as a hotfix; " + hotfix + "; runs v1 b; " +
				"promote -e prod --converge --yes; omits DROPS; runs v2 b",
		}},
	}.Run(t)
}

func TestReleaseKeepsItsSettingAfterALaterMerge(t *testing.T) {
	hosttest.Long(t)
	const (
		release = "promote -e prod --converge --yes"
		setting = "zone prod/app b; push"
		later   = "release app v3; push"
	)
	enginetest.Table{
		Steps: varFileSteps(),
		Given: varFiles + "; release app v2; deploy dev; mark tested HEAD",
		Rows: []enginetest.Row{{
			Name:     "one commit has both",
			Given:    setting + "; " + later,
			Succeeds: release,
			Then:     "runs v2 b; " + release + "; ran none",
		}, {
			Name:     "a pick has deployed the setting",
			Given:    setting + "; " + release + " --settings; " + later,
			Succeeds: release,
			Then:     "omits DROPS; runs v2 b",
		}, {
			Name:     "the target has the code, and the setting is restored",
			Given:    setting + "; " + release + "; zone prod/app a; push; " + later,
			Succeeds: release,
			Then:     "runs v2 a",
		}, {
			Name:     "a later edit has replaced the setting",
			Given:    setting + "; " + later + "; zone prod/app c; push",
			Succeeds: release,
			Then:     "runs v2 a",
		}, {
			Name:     "a later hotfix stays",
			Given:    setting + "; " + release + "; checkout fix HEAD; zone prod/app c; push; checkout main; " + release + " --hotfix fix; " + later,
			Succeeds: release + " --service app",
			Then:     "runs v2 c",
		}},
	}.Run(t)
}

// sandbox has a var file in the same directory too.
func TestVarFileOfTheTargetIsItsSetting(t *testing.T) {
	hosttest.Long(t)
	const (
		settings = ship + "--source-desired-revision last"
		others   = "zone dev/app c; zone sandbox/app c; "
	)
	enginetest.Table{
		Steps: varFileSteps(),
		Given: `copy dev deployment/environments/sandbox/environment.yaml; set sandbox metadata.name sandbox; unit sandbox/app
			zone sandbox/app a; set sandbox/app spec.terraform.varFiles [sandbox.tfvars]; ` + varFiles,
		Rows: []enginetest.Row{{
			Name:     "a setting ships it beside the files of other environments, without newer code",
			Given:    others + "zone prod/app b; push; release app v2; push",
			Succeeds: settings,
			Then:     "runs v1 b",
		}, {
			Name:     "the files of other environments are no setting",
			Given:    others + "commit Scale the others; push",
			Succeeds: settings,
			Then:     "omits BRINGS; omits ¶OMITS…Scale the others; runs v1 a",
		}, {
			Name:     "a release ships it while the branch has untested code",
			Given:    "release app v2; zone prod/app b; deploy dev; release app v3; push",
			Succeeds: ship,
			Then:     "runs v2 b",
		}, {
			Name:     "a release keeps a setting that is newer than the commit of the source",
			Given:    "release app v2; push; release app v1; zone prod/app b; push; " + settings + "; release app v3; push",
			Succeeds: ship,
			Then:     "runs v1 b",
		}, {
			Name:     "it follows a named release, which a rollback then finds",
			Given:    "release app v2; tag v2; deploy dev; zone prod/app b; zone sandbox/app c; push; promote -e prod --plan; omits OMITS",
			Succeeds: ship + "--release v2",
			Then:     "runs v2 b; ! rollback -e prod --to v2 --reason bad --dry-run; stderr prod already runs v2",
		}},
	}.Run(t)
}
