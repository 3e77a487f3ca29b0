package prcheck

import (
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestDifferenceOfAnExistingUnit(t *testing.T) {
	t.Parallel()
	differs, onMerge := report.Explain("it differs"), report.Explain("the merge applies it")
	for name, row := range map[string]struct {
		emptyState, mergeApplies bool
		wantOutcome              report.Outcome
		wantWarnings             []*report.Explanation
	}{
		"an empty state fails the check":        {emptyState: true, mergeApplies: true, wantOutcome: report.Failed},
		"the merge applies a reviewed change":   {mergeApplies: true, wantOutcome: report.Planned, wantWarnings: []*report.Explanation{onMerge}},
		"a gate or a missing review follows it": {wantOutcome: report.Planned, wantWarnings: []*report.Explanation{differs}},
	} {
		r := report.UnitResult{Unit: "db", Outcome: report.Planned, Adoption: &report.AdoptionWarning{Warning: differs, OnMerge: onMerge, EmptyState: row.emptyState}}
		r.AddWarning(differs)
		r = judgeAdoption(r, row.mergeApplies)
		if r.Outcome != row.wantOutcome || !slices.EqualFunc(r.Warnings, row.wantWarnings, (*report.Explanation).Equal) {
			t.Errorf("%s: want %v with %v, got %v with %v", name, row.wantOutcome, row.wantWarnings, r.Outcome, r.Warnings)
		}
	}
}

func TestFailureOfAnotherServiceIsAWarning(t *testing.T) {
	t.Parallel()
	for outcome, want := range map[report.Outcome]report.Outcome{report.Failed: report.Skipped, report.Blocked: report.BlockedUnrelated} {
		r := report.UnitResult{Unit: "mail", Outcome: outcome, Err: "no such bucket"}
		r = tolerateFailure(r)
		if r.Outcome != want || r.Is(report.Failed) || r.Err != "" || len(r.Warnings) != 1 {
			t.Errorf("%v: want %v with one warning, got %+v", outcome, want, r)
		}
	}
}
