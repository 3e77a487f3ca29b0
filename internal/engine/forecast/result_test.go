package forecast

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

func TestRefusedDocumentOverridesThePlanOfItsUnit(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		refusal error
		want    report.Outcome
		wantErr string
	}{
		"built":   {want: report.Planned},
		"refused": {refusal: errors.New("the chart is invalid"), want: report.Failed, wantErr: "the chart is invalid"},
	} {
		empty := &observed.State{}
		candidate := &desired.Candidate{Decisions: []desired.Decision{{Unit: "web", Err: test.refusal}}}
		s := &summary{known: &knowledge{view: &environment.View{State: empty}, next: empty, candidate: candidate}}
		r := report.UnitResult{Unit: "web", Outcome: report.Planned}
		r = s.known.withBuildError(r)
		s.complete(t.Context(), &r, report.DocumentOnly)
		if r.Outcome != test.want || r.Err != test.wantErr {
			t.Errorf("%s: want %v with the error %q, got %v with %q", name, test.want, test.wantErr, r.Outcome, r.Err)
		}
	}
}
