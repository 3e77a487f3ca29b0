package reason_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func TestEveryReasonHasTheVocabularyOfPages(t *testing.T) {
	t.Parallel()
	for _, why := range reason.Samples() {
		effects := report.Effects{Units: []report.Effect{{Unit: "app", Action: report.EffectNone, Reason: why}}}
		page := markdown.JobSummary(markdown.Options{}, markdown.Effects("hold", "dev", effects, nil, markdown.Options{}))
		if err := reporttest.CheckVocabulary(page); err != nil {
			t.Error(err)
		}
	}
}
