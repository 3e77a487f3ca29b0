package report_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func TestLineage(t *testing.T) {
	t.Parallel()
	base := report.Lineage{Environment: "staging", Source: "dev", SourceRevision: reporttest.RevA, SpecificationRevision: reporttest.RevB, SourceHead: reporttest.RevB}
	const head = "staging was promoted from dev at aaaaaaaaaaaa (documents of bbbbbbbbbbbb)"
	tests := []struct {
		name   string
		change func(*report.Lineage)
		want   string
	}{
		{"up to date", func(*report.Lineage) {}, head + ", which is what dev has now"},
		{"one commit", func(l *report.Lineage) { l.Behind = 1 }, head + "; dev is 1 commit ahead of that"},
		{"several", func(l *report.Lineage) { l.Behind = 12 }, head + "; dev is 12 commits ahead of that"},
		{"many", func(l *report.Lineage) { l.Behind, l.AtLeast = 50, true }, head + "; dev is at least 50 commits ahead of that"},
		{"rewritten", func(l *report.Lineage) { l.Behind = -1 }, head + "; the desired branch of dev was rewritten since, so promote again"},
		{"gone", func(l *report.Lineage) { l.SourceHead = "" }, head + "; the desired branch of dev does not exist any more"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			l := base
			tt.change(&l)
			if got := l.String(); got != tt.want {
				t.Errorf("got  %q\nwant %q", got, tt.want)
			}
		})
	}
}
