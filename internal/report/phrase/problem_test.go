package phrase

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestWarningOfAUnitIsShownOnce(t *testing.T) {
	t.Parallel()
	document := report.Position{File: "app.yaml", Line: 3}
	missed := report.Explain("this Unit read `common.sh`").Advising("add it")
	finding := func(file, message string) report.Problem {
		return report.Problem{Severity: report.Warning, Position: report.Position{File: file, Line: 7}, Message: message, Fix: "add it"}
	}
	for name, c := range map[string]struct {
		logged report.Problem
		own    *report.Explanation
		want   []string
	}{
		"logged by its run": {missed.UnitProblem(report.Warning, "app"), missed, []string{"app: app.yaml:3: this Unit read common.sh; add it"}},
		"logged for another Unit": {missed.UnitProblem(report.Warning, "web"), missed,
			[]string{"web: this Unit read common.sh; add it", "app: app.yaml:3: this Unit read common.sh; add it"}},
		"found in its document": {finding("app.yaml", "the Unit lacks net"), report.Quote("The Unit lacks net: add a reference"),
			[]string{"app.yaml:7: the Unit lacks net; add it"}},
		"found in another document": {finding("web.yaml", "the Unit lacks net"), report.Quote("The Unit lacks net"),
			[]string{"web.yaml:7: the Unit lacks net; add it", "app: app.yaml:3: The Unit lacks net"}},
		"another fact": {finding("app.yaml", "the Unit lacks db"), report.Quote("The Unit lacks net"),
			[]string{"app.yaml:7: the Unit lacks db; add it", "app: app.yaml:3: The Unit lacks net"}},
	} {
		run := report.Run{Problems: []report.Problem{c.logged},
			Units: []report.UnitResult{{Unit: "app", Position: document, Warnings: []*report.Explanation{c.own}}}}
		var got []string
		for _, p := range Problems(run) {
			got = append(got, p.String())
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
