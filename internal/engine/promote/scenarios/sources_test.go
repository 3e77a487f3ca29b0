package scenarios

import (
	"errors"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// prod runs api and web from dev, with a promoted image. The tag v1 is that commit, and the branch add-staging has a new source for prod.
func TestDefaultBranchDecidesTheSources(t *testing.T) {
	hosttest.Long(t)
	const merged = "checkout main add-staging; both-images dev only-in-dev; deploy dev; "
	steps := deliverySteps()
	steps["both-images"] = func(w *enginetest.World, args string) {
		environment, image, _ := strings.Cut(args, " ")
		w.Do("var " + environment + "/api image " + image + "; var " + environment + "/web image " + image)
	}
	steps["job-of-old"] = func(w *enginetest.World, _ string) {
		if w.Job("operation=promote", "to-environment=prod", "from-environment=dev", "specification-revision=old",
			"source-desired-revision=gitopsctr/desired/dev") == 0 {
			w.Check(errors.New("the job has succeeded"))
		}
	}
	enginetest.Table{
		Steps: steps,
		Given: `both unit api; both unit web; both-images dev i1; both-images prod {fromPromotion: {}}; set prod spec.policy.promote proven; start
			branch old main; checkout add-staging main; add-staging; set staging spec {}; unit staging/api; unit staging/web
			both-images staging i2; deploy staging`,
		Rows: []enginetest.Row{{
			Name:    "a new one can be previewed before its merge",
			Refuses: ship + "--from-environment staging",
			Says:    "prod may not be promoted from staging allowed on main: dev",
			Allows:  "omits PLAN; promote -e prod --from-environment staging --plan; stdout ¶WARN …prod may not be promoted from staging",
		}, {
			Name:    "a setting keeps the source of the last promotion",
			Given:   merged + "var prod/web size medium; push",
			Refuses: "promote -e prod --from-environment staging --settings --yes",
			Says:    "were last promoted from dev",
			Allows: `ship --settings; live prod/web v1 image=i1 size=medium; ship --unit api; live prod/api v1 image=i2
				var prod/web size large; push; ship --settings; live prod/web v1 image=i1 size=large; live prod/api v1 image=i2`,
		}, {
			Name:    "an old branch cannot skip the new one, and does not advise destroying it",
			Given:   merged + "checkout old",
			Refuses: "promote -e prod --from-environment dev --unit api --yes",
			Says:    "prod may not be promoted from dev allowed on main: staging",
			Then: `unchanged job-of-old; stdout ¶::error …prod may not be promoted from dev; ! status -e staging
				stderr environment "staging" has no document in this checkout, but main has it; omits destroy; omits delete; omits create`,
			Allows: "status; omits staging",
		}, {
			Name:     "a hotfix keeps a source that its commit does not know, also behind a gate",
			Given:    merged + "ship --unit api; set prod spec.changeGate pullRequest; push; checkout old; release api fixed; push",
			Succeeds: "promote -e prod --unit api --hotfix old --yes",
			Then:     "show candidate:units/api.yaml; stdout image: i2; check-proposal prod; stderr the promotion of staging to prod",
		}},
	}.Run(t)
}

func TestEnvironmentThatChangesByPromotion(t *testing.T) {
	const merged = "promote -e prod --authored; merge prod; "
	enginetest.Table{
		Steps: deliverySteps(),
		Given: `unit dev/cache; unit prod/db; unit prod/app db; set prod spec.changeGate pullRequest
			set prod spec.policy {changesBy: promotion, gateCovers: chain}; deploy dev; mark promoted HEAD`,
		Rows: []enginetest.Row{{
			Name:   "deploys nothing before the first one",
			Skips:  "converge -e prod --yes",
			Says:   "prod changes by promotion",
			Allows: merged + "converge -e prod --yes; live prod/app v1 input=v1",
		}, {
			Name:     "a job and a plan use the promoted commit, and the default of an input yields to the policy",
			Given:    merged + "set prod/app kind Typo; push",
			Succeeds: "page operation=converge environment=prod gate-covers=step",
			Then:     "live prod/app v1 input=v1; plan -e prod --exit-code",
		}, {
			Name:    "only the promoted commit may be named",
			Given:   merged + "converge -e prod --yes; var prod/db size large; push",
			Refuses: "converge -e prod --authored --yes",
			Says:    "no promotion has released them",
			Allows:  "converge -e prod --source-revision ${promoted} --yes; live prod/db v1",
		}, {
			Name:     "an explicit flag tightens the policy",
			Succeeds: "promote -e prod --authored --gate-covers step",
			Then:     "files candidate; omits approval; promote -e prod --authored; files candidate; stdout approval",
		}},
	}.Run(t)
}
