package scenarios

import (
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestAdviceAroundAPromotion(t *testing.T) {
	const ship = "promote -e prod --converge --yes"
	enginetest.Table{
		Given: `unit dev/app; unit dev/web; unit prod/app; unit prod/web
			set prod spec.policy {promote: proven, changesBy: promotion}; deploy dev; mark released main`,
		Rows: []enginetest.Row{{
			Name:     "a target without a promotion has no drift",
			Succeeds: "verify -e prod",
			Prints:   "nothing is deployed to prod yet",
		}, {
			Name:    "a target that has lost its desired branch fails its check",
			Given:   ship + "; mark kept desired/prod; branch desired/prod",
			Refuses: "verify -e prod",
			Says:    "gitopsctr/desired/prod",
			Allows:  "branch desired/prod kept; verify -e prod",
		}, {
			Name:    "a hotfix without the Project names the commit to branch from",
			Given:   ship + "; checkout old released; remove project; release app fixed; push; checkout main",
			Refuses: "promote -e prod --service app --hotfix old --plan",
			Says:    "start its branch from commit…from which prod runs app",
			Then:    "! promote -e prod --unit web --hotfix old --plan; stderr from which prod runs web",
			Allows:  "checkout fix released; release app fixed; push; checkout main; promote -e prod --service app --hotfix fix --plan",
		}, {
			Name:    "also for a declared service",
			Given:   "set prod spec.policy.serviceUnits {site: [web]}; push; " + ship + "; checkout old released; remove project; push; checkout main",
			Refuses: "promote -e prod --service site --hotfix old --plan",
			Says:    "from which prod runs web",
			Allows:  "checkout fix main; release web fixed; push; checkout main; promote -e prod --service site --hotfix fix --plan",
		}, {
			Name:     "a lift advises the promotion of its own service",
			Given:    ship + "; hold -e prod --service app --reason freeze; release app v2; release web v2; deploy dev",
			Succeeds: "lift-hold -e prod",
			Says:     "gitopsctr promote --environment prod --unit app --converge",
			Then:     "promote --environment prod --unit app --converge --yes; live prod/app v2; live prod/web v1",
		}, {
			Name:     "and none if only another service has changed",
			Given:    ship + "; hold -e prod --service app --reason freeze; release web v2; deploy dev",
			Succeeds: "lift-hold -e prod",
			Then:     "omits gitopsctr promote",
		}, {
			Name:     "every view says that a rollback is not deployed",
			Given:    ship + "; release app bad; deploy dev; " + ship,
			Succeeds: "rollback -e prod --service app --to previous --reason errors --yes",
			Says:     "the rollback is not deployed yet…gitopsctr converge -e prod --authored=false",
			Then: `status -e prod; prints the rollback of app is not deployed yet; status; prints the rollback of app is not deployed yet
				describe unit app -e prod; prints the rollback of app is not deployed yet
				converge -e prod --yes; live prod/app v1; status -e prod; omits not deployed yet`,
		}},
	}.Run(t)
}

func TestCancelledPromotionOffersItsRollback(t *testing.T) {
	t.Parallel()
	w := enginetest.New(t)
	w.Do(`unit dev/app; unit prod/app; set prod spec.policy {promote: proven, changesBy: promotion}; deploy dev
		promote -e prod --converge --yes; release app v2; deploy dev; interrupt prod/app`)
	form := map[string]string{"operation": "promote", "environment": "prod"}
	w.FormJob(form, "operation=deliver", "plan=true")
	if exit := w.FormJob(form, "operation=deliver", "environment=prod"); exit != 1 {
		t.Fatalf("want the exit code 1, got %d:\n%s", exit, w.Stdout)
	}
	offer := regexp.MustCompile("(?s)run the job again.*To restore the previous release, run `gitopsctr (rollback [^`]+)`").FindStringSubmatch(w.Summary())
	if offer == nil {
		t.Fatalf("want a rollback after the step that finishes the promotion:\n%s", w.Summary())
	}
	w.Do("mend prod/app; " + strings.Replace(offer[1], "'failed promotion'", "failed", 1) + " --yes; live prod/app v1")
}

func TestFixOfAFailedHotfixIsAHotfix(t *testing.T) {
	t.Parallel()
	w := enginetest.New(t)
	w.Do(`unit dev/app; unit dev/web; unit prod/app; unit prod/web
		set prod spec.policy {promote: proven, changesBy: promotion}; deploy dev; mark released main
		promote -e prod --converge --yes; release app v2; release web v2; deploy dev
		checkout fix released; release app tried; push; checkout main; break prod/app`)
	form := map[string]string{"operation": "promote", "environment": "prod", "service": "app", "revision": "fix"}
	w.FormJob(form, "operation=deliver", "plan=true")
	form["approve"] = regexp.MustCompile(`app:[0-9a-f]{16}`).FindString(w.Summary())
	w.FormJob(form, "operation=deliver", "plan=true")
	w.FormJob(form, "operation=deliver", "environment=prod")
	step := regexp.MustCompile("If the hotfix needs another commit.*`gitopsctr (promote [^`]+)`").FindStringSubmatch(w.Summary())
	if step == nil {
		t.Fatalf("want the promotion of another hotfix:\n%s", w.Summary())
	}
	w.Do("mend prod/app; checkout fix; release app fixed; push; checkout main")
	w.Do("! " + strings.Replace(step[1], "BRANCH", "fix", 1) + " --yes; converge -e prod --yes --approve ${code}")
	w.Do("live prod/app fixed; live prod/web v1")
}
