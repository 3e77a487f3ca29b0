package markdown

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

func TestPageOfALargeStageKeepsEveryLoss(t *testing.T) {
	t.Parallel()
	const loss = "destroys the database"
	for tenants, wantFolds := range map[int]int{3: 3, 35: 0} {
		run := StageRun{Operation: "promote", Name: "stage of tenant-0"}
		for i := range tenants {
			body := "\n" + loss + "\n\n" + folded("Details", strings.Repeat("- a line\n", 5000))
			run.Topics = append(run.Topics, EqualEffects([]MemberEffects{{fmt.Sprint("tenant-", i), PlannedEffects{Body: body}}})...)
		}
		page := JobSummary(Options{}, Stage(run, Options{}))
		if losses, folds := strings.Count(page, loss), strings.Count(page, "<details"); len(page) > SummaryLimit || losses != tenants || folds != wantFolds {
			t.Errorf("%d tenants: want %d folds and every loss, got %d folds and %d losses in %d bytes", tenants, wantFolds, folds, losses, len(page))
		}
	}
}

func TestPageOfAStageListsEachDistinctPlanOnce(t *testing.T) {
	t.Parallel()
	usual, resized, odd := Digests{"a", "1"}, Digests{"a", "2"}, Digests{"b", "3"}
	for name, c := range map[string]struct {
		digests []Digests
		want    string
	}{
		"equal plans":      {[]Digests{usual, usual, usual}, "^#### `t0`, `t1` and `t2`: same counts\ntable$"},
		"an odd plan":      {[]Digests{usual, odd, usual}, "^#### `t1`: .*differs from all others.*table\n#### `t0` and `t2`: same counts\ntable$"},
		"other values":     {[]Digests{usual, usual, resized}, "^#### `t0`, `t1` and `t2`: [^#]*only in values[^#]*\n- `t2`\n- `t0` and `t1`\ntable$"},
		"incomplete plans": {[]Digests{{}, {}}, "^#### `t0`: same counts\ntable\n#### `t1`: same counts\ntable$"},
		"a stage with one": {[]Digests{odd}, "^#### `t0`: same counts\ntable$"},
	} {
		var members []MemberEffects
		for i, d := range c.digests {
			members = append(members, MemberEffects{fmt.Sprint("t", i), PlannedEffects{Outcome: "same counts", Body: "table", Digests: d}})
		}
		if got := strings.TrimSpace(subtopics(EqualEffects(members), SummaryLimit)); !regexp.MustCompile("(?s)" + c.want).MatchString(got) {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
