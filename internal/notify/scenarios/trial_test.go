package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
)

// Another program has deployed db and its consumers, a direct Unit and a Stack. The step "in ENVIRONMENT" selects the environment of the
// jobs, and "open [INPUT...]" plans a new pull request. "promises-nothing" asserts that its comment, summary and log are those of a trial.
func TestTrial(t *testing.T) {
	const (
		plan     = "open operation=plan; "
		trial    = plan + "promises-nothing; "
		edit     = "var dev/db size 2; "
		workflow = "create workflow; "
		differs  = "differs from what runs"
	)
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	start.Do(`write .github/CODEOWNERS *; unit dev/db; unit dev/app db; stack dev/shop; unit prod/db
		set dev/db spec.existing true; set dev/app spec.existing true; set prod/db spec.existing true
		set template spec.unitTemplates.api.spec.existing true; var dev/db disk 1
		set dev spec.policy {reviewedPlan: deletions, destroy: data, adoption: review}
		set prod spec.policy {reviewedPlan: deletions, promote: proven, destroy: approve}; push
		drift dev/db v1 disk=1; drift dev/app v1 input=v1; drift dev/shop/api v1; drift dev/shop/web v1 input=v1; drift prod/db v1`)
	for name, story := range map[string]string{
		"an edit":                edit + trial + "says 1 1 Unit changes; shows 1 its files or settings changed; omits " + differs,
		"a consumer of the edit": "release db v2; " + trial + "says 1 2 Units change; shows 1 a Unit that it depends on changed; omits " + differs,
		"a Stack":                "release shop v2; " + trial + "says 1 2 Units change; omits " + differs,
		"a loss of data":         "unset dev/db spec.terraform.variables.disk; " + trial + "shows 1 CAUTION",
		"a change gate":          "set dev spec.changeGate pullRequest; push; " + edit + trial + "says 1 1 Unit changes",
		"a promotion target":     "in prod; release db v2; " + trial + "says 1 Plan for `prod`: 1 Unit changes; hides 1 it is new; hides 1 " + differs,
		"only documents": "set dev spec.policy.reviewedPlan require; push; " + edit +
			"open operation=plan documents-only=true; promises-nothing; says 1 not planned",

		"another Unit differs":  "drift dev/shop/api v0; " + edit + trial + "says 1 other Units: 1 Unit changes; stdout " + differs,
		"a new Unit differs":    "unit dev/dns; set dev/dns spec.existing true; drift dev/dns v0; " + trial + "shows 1 " + differs,
		"a target's new Unit":   "in prod; unit prod/dns; set prod/dns spec.existing true; drift prod/dns v0; " + trial + "shows 1 " + differs,
		"an empty state fails":  "unit dev/dns; set dev/dns spec.existing true; " + plan + "says 1 failed; shows 1 remove spec.existing",
		"a step that deploys":   edit + "open; shows 1 Merge to deploy; shows 1 merging deploys the differences",
		"a generated workflow":  workflow + edit + plan + "shows 1 Merge to deploy; hides 1 has not deployed",
		"an earlier deployment": "deploy dev; " + edit + plan + "shows 1 Merge to deploy; hides 1 has not deployed",

		"the switch does not apply a trial's plan": edit + trial + "accept; " + workflow + plan +
			"accept; job; live dev/db v1 disk=1; stdout #1 does not count",
		"the switch applies its own plan":     workflow + edit + plan + "accept; job; live dev/db v1 disk=1 size=2",
		"a merge deploys no promotion target": "in prod; release db v2; " + trial + "accept; job; live prod/db v1; hides 1 Deployment to",
		"another job of the team's deploys":   edit + trial + "accept; job; live dev/db v1 disk=1 size=2",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := &repository{World: start.Fork(t), forge: forgetest.New(t), runOf: map[int]int{}, environment: "dev"}
			for step := range strings.SplitSeq(story, "; ") {
				switch verb, argument, _ := strings.Cut(step, " "); verb {
				case "in":
					r.environment = argument
				case "open":
					r.do("propose unplanned")
					r.pulls--
					r.plan("main", "topic", r.Revision("HEAD"), strings.Fields(argument))
				case "promises-nothing":
					r.promisesNothing()
				default:
					r.do(step)
				}
			}
		})
	}
}

func (r *repository) promisesNothing() {
	r.do("shows 1 gitopsctr has not deployed to `" + r.environment + "` yet")
	r.do("stdout gitopsctr has not deployed to " + r.environment + " yet")
	all := strings.ToLower(r.forge.Comments(1)[0].Body + r.Summary() + r.Stdout)
	for _, promise := range []string{"merge to", "merging", "after the merge", "next deployment", "next promot", "pending", "blocked",
		"approval", "spec.existing"} {
		if strings.Contains(all, promise) {
			r.T.Fatalf("want no %q, got:\n%s", promise, all)
		}
	}
}
