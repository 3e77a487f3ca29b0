package reporttest

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func code(text string) string { return strings.ReplaceAll(text, "'", "`") }

func TestSteps(t *testing.T) {
	t.Parallel()
	page := Page{Headline: code("Preview of 'delete'"), Text: code(`### Preview of 'delete'
To deploy the blocked changes of 'db', [start a manual run](url) for 'prod' with the operation 'converge' and 'approve' set to 'db:12'.
Run the workflow with the operation 'rollback', the environment 'dev', the stack 'web' and a reason. Then choose 'converge' for 'all stages'.
- dev: 'gitopsctr converge -e dev'
<sub>gitopsctr · commit</sub>`)}
	want := []Step{
		{Operation: "converge", Environment: "prod", Fields: []string{"approve=db:12"}},
		{Operation: "rollback", Environment: "dev", Fields: []string{"stack=web"}},
		{Operation: "converge", Environment: "all stages"},
		{Operation: "converge", Command: "gitopsctr converge -e dev"},
	}
	if diff := cmp.Diff(want, page.Steps("dev", "prod")); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestRowsOfLaterJobs(t *testing.T) {
	t.Parallel()
	page := Page{Text: code(`### Deployment
| Unit | Result |
| --- | --- |
| 'dns' | ran |

#### Next: deployment
| Unit | Action | Because |
| --- | --- | --- |
| ['db'](url) 'infra' | **destroy** | it is marked |
| 'api' | deploy ⚠️ **untested** | it is new |

#### Next promotion
| Unit | Will |
| --- | --- |
| 'web/app' | run the script |
`)}
	if diff := cmp.Diff(map[string]string{"db": "destroy", "api": "deploy", "web/app": "run the script"}, page.NextJob().Says); diff != "" {
		t.Errorf("next job (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"web/app"}, page.NextPromotion().Units(WillDeploy)); diff != "" {
		t.Errorf("next promotion (-want +got):\n%s", diff)
	}
}
