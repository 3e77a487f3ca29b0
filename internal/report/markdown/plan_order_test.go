package markdown

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func consumerOf(producer, name string, c driver.Changes) report.UnitResult {
	u := plannedUnit(name, c, "plan of "+name)
	u.Producers = []string{producer}
	return u
}

func TestCommentStartsWithTheEditedUnits(t *testing.T) {
	t.Parallel()
	approximate := consumerOf("db", "dns", driver.Changes{})
	approximate.Forecast.Certainty = report.Approximate
	page := Comment(planRun(
		cleanUnit("account"),
		consumerOf("relay", "app", driver.Changes{Update: 1}),
		consumerOf("net", "db", driver.Changes{Replace: 1}),
		approximate,
		consumerOf("account", "net", driver.Changes{Update: 1}),
		consumerOf("db", "relay", driver.Changes{Outputs: 1}),
		consumerOf("account", "zone", driver.Changes{Outputs: 1}),
	), CommentOptions{})
	var rows []string
	for _, match := range regexp.MustCompile("(?m)^\\| `(\\w+)`").FindAllStringSubmatch(page, -1) {
		rows = append(rows, match[1])
	}
	if diff := cmp.Diff([]string{"net", "zone", "db", "app"}, rows); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
	_, fold, _ := strings.Cut(page, "<details><summary>2 consumers without planned resource changes: <code>dns</code> (may change), <code>relay</code></summary>")
	if !strings.Contains(fold, "plan of relay") {
		t.Errorf("want one line for the consumers, which expands to their output changes:\n%s", page)
	}
}

func TestDocumentDiffIsTheLastResort(t *testing.T) {
	t.Parallel()
	unplanned := plannedUnit("unplanned", driver.Changes{}, "")
	unplanned.Forecast.Certainty = report.DocumentOnly
	failed := plannedUnit("failed", driver.Changes{}, "")
	failed.Outcome, failed.Err = report.Failed, "no credentials"
	for _, u := range []report.UnitResult{unplanned, failed, plannedUnit("planned", driver.Changes{Update: 1}, "~ a")} {
		if got := strings.Contains(Comment(planRun(u), CommentOptions{}), "+a: 2"); got != (u.Unit == "unplanned") {
			t.Errorf("%s: diff shown = %v", u.Unit, got)
		}
	}
}

func TestFailedRowShowsTheMessage(t *testing.T) {
	t.Parallel()
	for want, u := range map[string]report.UnitResult{
		"blocked by plan-check: public bucket 1 failure": {Blocked: true, Err: "blocked by plan-check: exit status 1:\n1 failure", CheckOutput: "public bucket\n\n1 failure\n"},
		"blocked by plan-check: exit status 1":           {Blocked: true, Err: "blocked by plan-check: exit status 1"},
		"prepare: no such file":                          {Err: "prepare: exit status 2:\nbuilding\nno such file\n"},
		"blocked: not reviewed":                          {Blocked: true, Err: "blocked: not reviewed", CheckOutput: "passed"},
	} {
		if u.Outcome = report.Failed; why(u) != want {
			t.Errorf("want %q, got %q", want, why(u))
		}
	}
}
