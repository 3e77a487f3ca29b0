package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestCheckoutThatLacksPromotedDocuments(t *testing.T) {
	hosttest.Long(t)
	const (
		release = "promote -e prod --converge --yes"
		scale   = "var prod/app size 5; commit Scale; push; " + release + "; "
		feature = "checkout feature fork; write NOTES.md draft; push; "
		hotfix  = "checkout fix main; var prod/app size 7; commit Fix; push; " + release + " --hotfix HEAD; "
		stale   = `STALE …it lacks merged changes that app has now: … "Scale"`
	)
	// A proven promotion drops a hotfix only if it names the service.
	for policy, naming := range map[string]string{"{}": "", "{promote: proven}": " --service app"} {
		t.Run(policy, enginetest.Table{
			Given: "unit dev/app; unit prod/app; var prod/app size 1; set prod spec.policy " + policy + "; deploy dev; " + release + "; mark fork main",
			Rows: []enginetest.Row{
				{Name: "on purpose", Given: scale + feature, Skips: release, Says: stale,
					Allows: release + " --allow-older-source; prints OLDER; live prod/app v1 size=1"},
				{Name: "until main is merged", Given: scale + feature, Skips: "promote -e prod --plan", Prints: stale,
					Allows: "merge-commit main; var prod/app size 6; push; " + release + "; live prod/app v1 size=6"},
				{Name: "until the change is picked", Given: scale + feature, Skips: release, Says: stale,
					Allows: "var prod/app size 5; push; var prod/app size 6; push; " + release + "; omits DROPS; live prod/app v1 size=6"},
				{Name: "until main reverts it", Given: scale + feature, Skips: release, Says: stale,
					Allows: "checkout main; var prod/app size 1; push; checkout feature; " + release + "; live prod/app v1 size=1"},
				{Name: "behind a gate", Given: scale + "set prod spec.changeGate pullRequest; push; " + feature, Skips: "promote -e prod", Says: stale,
					Allows: "promote -e prod --allow-older-source; prints CANDIDATE"},
				{Name: "below an unmerged hotfix", Given: scale + hotfix + feature, Skips: release + naming, Says: stale,
					Allows: "checkout main; write README next; push; " + release + naming + `; prints DROPS … "Fix"; live prod/app v1 size=5`},
				{Name: "a squashed hotfix", Given: hotfix + "checkout main; var prod/app size 7; push; " + feature, Skips: release,
					Says:   `STALE … that app has now: … "Fix"`,
					Allows: "checkout main; var prod/app size 8; push; " + release + "; omits DROPS; live prod/app v1 size=8"},
				{Name: "a new member of a partition", Given: "unit prod/mail; commit Mail; push; " + release + " --authored --partition all; " + feature,
					Skips: "promote -e prod --authored --partition all", Says: `STALE … that mail has now: … "Mail"`,
					Allows: "checkout main; remove prod/mail; push; promote -e prod --authored --partition all; omits STALE"},
			},
		}.Run)
	}
}

func TestCheckoutMayLackChangesThatNoUnitReads(t *testing.T) {
	t.Parallel()
	enginetest.New(t).Do(`unit dev/app; unit prod/app; stack prod/shop; deploy dev; promote -e prod --converge --yes; mark fork main
		set prod spec.policy.equalInputs plan; unit prod/mail; push; promote -e prod --converge --yes
		checkout feature fork; var prod/app size 2; release shop v2; push; promote -e prod --converge --yes
		prints UNMERGED; omits DROPS; omits gitopsctr delete; live prod/app v1 size=2; live prod/shop/api v2
		checkout removal main; remove prod/mail; push; status -e prod; prints gitopsctr delete unit`)
}
