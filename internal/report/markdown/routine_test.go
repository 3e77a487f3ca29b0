package markdown

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func TestPagesOfOrdinaryReleases(t *testing.T) {
	t.Parallel()
	type list = []driver.ResourceChange
	task := driver.ResourceChange{Address: "task", Action: "replace", Routine: true}
	chunk := driver.ResourceChange{Address: "chunk", Action: "destroy", Routine: true}
	hook := driver.ResourceChange{Address: "Job migrate", Action: "create", Hook: true}
	for name, c := range map[string]struct {
		changes         driver.Changes
		will, did, lost string
	}{
		"a task definition": {driver.Changes{Replace: 1, Resources: list{task}}, "replace 1 resource", "replaced 1 resource", ""},
		"and a database": {driver.Changes{Replace: 2, Resources: list{task, {Address: "db", Action: "replace"}}},
			"replace 2 resources", "replaced 2 resources", "`db`"},
		"unlisted chunks": {driver.Changes{Destroy: 200, Superseded: 200, Resources: list{chunk}}, "destroy 200 resources", "destroyed 200 resources", ""},
		"and an upload": {driver.Changes{Destroy: 3, Superseded: 2, Resources: list{{Address: "photo", Action: "destroy"}, chunk}},
			"destroy 3 resources", "destroyed 3 resources", "`photo`"},
		"hooks":            {driver.Changes{Create: 2, Resources: list{hook, hook}}, "run 2 hooks", "ran 2 hooks", ""},
		"and a new object": {driver.Changes{Create: 2, Resources: list{hook}}, "create 1 resource, run 1 hook", "created 1 resource, ran 1 hook", ""},
		"a build":          {driver.Changes{Create: 2, Update: 1, Publication: driver.BuildImage}, "build 1 image", "built 1 image", ""},
		"a copy":           {driver.Changes{Create: 1, Publication: driver.CopyImage}, "copy 1 image", "copied 1 image", ""},
	} {
		deployment := report.Run{Operation: report.OpConverge, Units: []report.UnitResult{{Unit: "app", Outcome: report.Applied, Changes: c.changes}}}
		for want, run := range map[string]report.Run{c.will: planRun(plannedUnit("app", c.changes, "")), c.did: deployment} {
			run.Problems = []report.Problem{{Severity: report.Warning, Message: "tags are mutable", OfImageBuild: true}}
			page, err := reporttest.ReadPage(Comment(run, Options{}))
			if err != nil || page.Says["app"] != want {
				t.Errorf("%s: want %q, got %q: %v", name, want, page.Says["app"], err)
			}
			_, caution, _ := strings.Cut(page.Text, "> [!CAUTION]\n> `app` ")
			_, caution, _ = strings.Cut(caution, " ")
			if lost, _, _ := strings.Cut(caution, ".\n"); lost != c.lost || strings.Contains(page.Headline, "resource") != (c.lost != "") {
				t.Errorf("%s: want the loss %q, got:\n%s", name, c.lost, page.Text)
			}
			if strings.Contains(page.Text, "mutable") != (c.changes.Publication == driver.BuildImage) {
				t.Errorf("%s: want the warning about base images only with a build, got:\n%s", name, page.Text)
			}
		}
	}
}
