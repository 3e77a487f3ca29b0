package markdown

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func TestProposalBody(t *testing.T) {
	t.Parallel()
	got := ProposalBody(report.Proposal{
		Lead:  "This promotes dev to staging.",
		Facts: []report.Fact{{Name: "Source desired revision", Value: reporttest.RevA}},
		Units: []report.ProposedUnit{
			{Unit: "app", Change: "changed", Reason: reason.Parse("unit specification changed"), Diff: "--- units/app.yaml\n+++ units/app.yaml\n@@ -1 +1 @@\n-a\n+b\n"},
			{Unit: "web", Change: "waits", Reason: reason.Parse("receipt does not exist: app")},
		},
		Next: "Converge staging after the merge.",
	})
	want := "This promotes dev to staging.\n\n- Source desired revision: `" + reporttest.RevA + "`\n" +
		"\n### What changes\n\n| Unit | Change | Why |\n| --- | --- | --- |\n" +
		"| app | changed | unit specification changed |\n| web | waits | receipt does not exist: app |\n" +
		"\n" + folded("app", fenced("--- units/app.yaml\n+++ units/app.yaml\n@@ -1 +1 @@\n-a\n+b\n", "diff")) +
		"\nConverge staging after the merge.\n"
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("body (-want +got):\n%s", diff)
	}
}

// TestProposalBodyFitsAndIsInert feeds hostile and large texts: the body stays in its limit, names what it leaves out, keeps
// the remark at the end, and lets no markup through.
func TestProposalBodyFitsAndIsInert(t *testing.T) {
	t.Parallel()
	p := report.Proposal{Lead: "@team <script>alert(1)</script> [x](y)", Facts: []report.Fact{{Name: "Reason", Value: "`; drop `"}}, Next: "Converge after the merge."}
	for i := range 400 {
		p.Units = append(p.Units, report.ProposedUnit{Unit: fmt.Sprintf("unit-%d", i), Change: "changed", Reason: reason.Parse("a | b\n| c"), Diff: strings.Repeat("+ line ``` </details>\n", 100)})
	}
	got := ProposalBody(p)
	if len(got) > proposalLimit {
		t.Errorf("the body has %d bytes, want at most %d", len(got), proposalLimit)
	}
	for _, want := range []string{"| unit-0 | changed |", "| unit-399 | changed |", "Converge after the merge.", "_Omitted to fit the size limit", "- Reason: `'; drop '`\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("the body does not contain %q", want)
		}
	}
	if strings.Contains(got, "<script>") || strings.Contains(got, "[x](y)") {
		t.Errorf("markup came through: %.200q", got)
	}
}

func TestPromotionSummary(t *testing.T) {
	t.Parallel()
	const start, end = "## Promote dev to staging\n\n<details><summary>The commits and images of this promotion</summary>\n\n", "\n</details>\n\n"
	record := report.PromotionRecord{From: "dev", To: "staging", SourceDesired: reporttest.RevA, Specification: reporttest.RevB, PublishedRef: "gitopsctr/desired/staging", PublishedRevision: reporttest.RevB}
	want := start + "- Source desired: `" + reporttest.RevA + "`\n- Source observed: `None`\n- Specification: `" + reporttest.RevB + "`\n" +
		"- Published: `gitopsctr/desired/staging` (`" + reporttest.RevB + "`)\n" + end
	if diff := cmp.Diff(want, PromotionSummary(record)); diff != "" {
		t.Errorf("published (-want +got):\n%s", diff)
	}
	record.SourceObserved, record.CandidateRef, record.CandidateRevision = reporttest.RevB, "gitopsctr/candidates/staging/1", reporttest.RevA
	record.Images = []string{"r.test/a@sha256:1"}
	want = start + "- Source desired: `" + reporttest.RevA + "`\n- Source observed: `" + reporttest.RevB + "`\n- Specification: `" + reporttest.RevB + "`\n" +
		"- Candidate: `gitopsctr/candidates/staging/1` (`" + reporttest.RevA + "`)\n\nArtifacts:\n- `r.test/a@sha256:1`\n" + end
	if diff := cmp.Diff(want, PromotionSummary(record)); diff != "" {
		t.Errorf("proposed (-want +got):\n%s", diff)
	}
}
