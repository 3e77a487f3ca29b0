package action

import (
	"errors"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestFailedPlanOfDependabotNamesItsSecrets(t *testing.T) {
	t.Parallel()
	failed := planOf("dev", "a")
	failed.Result = report.RunFailed
	failed.Units[0] = failed.Units[0].WithErrorText("no valid credential sources found")
	for name, c := range map[string]struct {
		env  map[string]string
		run  report.Run
		err  error
		want bool
	}{
		"its plan fails":           {env: map[string]string{"GITHUB_ACTOR": "dependabot[bot]"}, run: failed, want: true},
		"its plan cannot start":    {env: map[string]string{"GITHUB_ACTOR": "dependabot[bot]"}, err: errors.New("access denied"), want: true},
		"its plan passes":          {env: map[string]string{"GITHUB_ACTOR": "dependabot[bot]"}, run: planOf("dev", "a")},
		"no driver has run":        {env: map[string]string{"GITHUB_ACTOR": "dependabot[bot]", "INPUT_DOCUMENTS-ONLY": "true"}, run: failed},
		"the plan of a user fails": {run: failed},
	} {
		j := newPullRequestJob(t, forgetest.New(t), "dev", 10, c.env)
		j.run(c.run, c.err)
		if page := read(t, j.summary); strings.Contains(page, "Dependabot") != c.want {
			t.Errorf("%s: want a notice: %t, got:\n%s", name, c.want, page)
		}
	}
}
