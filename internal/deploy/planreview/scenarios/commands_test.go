package scenarios

import (
	"fmt"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A Command is reviewed by the inputs and files that differ from its last deployment. The source of app includes its own document.
func TestReviewOfACommand(t *testing.T) {
	const (
		converge = "converge -e dev --yes --reviewed "
		deployed = "; stderr drivers ran for app"
	)
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"many-files": func(w *enginetest.World, _ string) {
				for i := 1; i <= 101; i++ {
					w.Write(fmt.Sprintf("scripts/%d.sql", i), fmt.Sprint(i))
				}
			},
			"links": func(w *enginetest.World, _ string) {
				w.Write("app/deploy.sh", gittest.LinkTo+"../scripts/deploy.sh")
				w.Write("app/lib", gittest.LinkTo+"../lib")
			},
		},
		Given: `write deployment/environments/dev/units/app.yaml apiVersion: unit.gitopsctr.io/v1\nkind: Command\nmetadata: {name: app}
			set dev/app spec {source: {path: .}, inputs: {RELEASE: one, REGION: north, TIER: web, REPLICAS: two}}
			set dev/app spec.commands.apply echo deploys $RELEASE $REPLICAS $(cat scripts/*.txt)
			write scripts/a.txt a1; write scripts/b.txt b1; deploy dev`,
		Rows: []enginetest.Row{{
			Name: "two plans cover two changes only together",
			Given: `checkout second main; set dev/app spec.inputs.REPLICAS five; write scripts/b.txt b2; push; plan -e dev --out second.json
				checkout main; set dev/app spec.inputs.RELEASE two; write scripts/a.txt a2; push; plan -e dev --out first.json
				set dev/app spec.inputs.REPLICAS five; write scripts/b.txt b2; push`,
			Blocks: converge + "first.json",
			Says:   "the script of app will run: unreviewed value for (files)/scripts~1b.txt, inputs/REPLICAS",
			Then:   "omits deploys two",
			Allows: converge + "first.json --reviewed second.json" + deployed + "; stderr deploys two five a2 b2",
		}, {
			Name:   "a file that is added or removed after the plan",
			Given:  "write scripts/a.txt a2; push; plan -e dev --out plan.json; write scripts/c.txt c1; remove scripts/b.txt; push",
			Blocks: converge + "plan.json",
			Says:   "unreviewed value for (files)/scripts~1b.txt, (files)/scripts~1c.txt",
			Then:   "omits deploys one",
			Allows: "plan -e dev --out plan.json; " + converge + "plan.json" + deployed + "; stderr deploys one two a2 c1",
		}, {
			Name:   "many files are compared as one value",
			Given:  "many-files; push; plan -e dev --out plan.json; cat plan.json; omits 101.sql; replace scripts/101.sql 101 102; push",
			Blocks: converge + "plan.json",
			Says:   "¶…unreviewed value for (files)¶",
			Allows: "replace scripts/101.sql 102 101; push; " + converge + "plan.json" + deployed,
		}, {
			Name:   "the file that a link leads to",
			Given:  linkedScript + "write scripts/deploy.sh : second; push; plan -e dev --out plan.json; write scripts/deploy.sh : third; push",
			Blocks: converge + "plan.json",
			Says:   "¶…unreviewed value for …deploy.sh",
			Allows: "plan -e dev --out plan.json; " + converge + "plan.json" + deployed,
		}, {
			Name:   "a file in a linked directory that no run has read",
			Given:  linkedScript + "write scripts/deploy.sh : second; push; plan -e dev --out plan.json; write lib/unused.sh two; push",
			Blocks: converge + "plan.json",
			Says:   "¶…unreviewed value for …unused.sh",
			Allows: "plan -e dev --out plan.json; " + converge + "plan.json" + deployed,
		}},
	}.Run(t)
}

// linkedScript deploys app from a directory with links to a script and to the directory lib.
const linkedScript = `write app/notes none; write scripts/deploy.sh : first; write lib/unused.sh one; links
	set dev/app spec {source: {path: app}, commands: {apply: sh deploy.sh}}; deploy dev; set dev spec.policy.reviewedPlan require; `
