package markdown

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func TestSummaryGraphSizes(t *testing.T) {
	t.Parallel()
	for nodes, want := range map[int]bool{largestGraph: true, largestGraph + 1: false} {
		if got := strings.Contains(summaryOf(reporttest.CleanRun(nodes), Options{Graph: "graph LR"}), "```mermaid"); got != want {
			t.Errorf("%d Units: want graph %v, got %v", nodes, want, got)
		}
	}
}

func TestSummaryEscapesForeignText(t *testing.T) {
	t.Parallel()
	for _, operation := range []report.Operation{"converge", "verify", "status", "validate", hostile} {
		run := hostileConverge()
		run.Operation = operation
		run.Units[0].SourceDir, run.Units[0].Position.File, run.Units[0].Tool = hostile, hostile, hostile
		run.Units[1].DeleteWith, run.Units[1].LastFailure = new(remedy.Parse(hostile)), &report.FailedAttempt{Step: hostile, RunURL: hostile}
		run.Problems[0].Fix = "run gitopsctr status -e " + hostile
		checkForeign(t, summaryOf(run, Options{ServerURL: "https://git.example", Repository: "a)b/c|d", Checkout: reporttest.RevA}))
	}
}

func TestSummarySaysWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	run := report.Run{Operation: "converge", Environment: "dev"}
	for i := range 100 {
		run.Units = append(run.Units, report.UnitResult{Unit: fmt.Sprintf("a%d", i), Outcome: report.Waiting, Reason: reason.Parse("r")})
	}
	run.Units = append(run.Units, report.UnitResult{Unit: "gone", Outcome: report.Destroyed, Action: report.Destroy},
		report.UnitResult{Unit: "z", Outcome: report.Failed, Err: "cause\n" + strings.Repeat("x", 5000)})
	got := summaryOf(run, Options{Limit: 2500})
	for _, want := range []string{"| `z` | **failed** | cause |\n| `gone` | **deleted** |", "xxx", "Fix the cause", "_Omitted to fit the size limit: "} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}

func TestSummaryWithoutLinks(t *testing.T) {
	t.Parallel()
	for _, server := range []string{"", "javascript:alert(1)", "https://user:secret@git.example", "://", "git.example"} {
		got := summaryOf(reporttest.ConvergeRun(), Options{ServerURL: server, Repository: "acme/shop"})
		if strings.Contains(got, "](") || strings.Contains(got, "secret") {
			t.Errorf("server %q makes links:\n%s", server, got)
		}
	}
}

// The property: whatever a run holds, the summary keeps to its limit and names every failed Unit.
func TestSummaryKeepsToItsLimit(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	outcomes := []report.Outcome{report.Failed, report.Applied, report.Planned, report.Waiting, report.Unchanged, report.Destroyed, report.Drifted}
	text := func(limit int) string { return strings.Repeat("é`<\n", random.IntN(limit)) }
	for range hosttest.Sized(t, 8, 8, 30) {
		run := report.Run{Operation: "converge", Environment: "dev"}
		for i := range random.IntN(300) {
			outcome := outcomes[random.IntN(len(outcomes))]
			run.Units = append(run.Units, report.UnitResult{
				Unit: fmt.Sprintf("unit-%03d", i), Outcome: outcome, Action: report.Apply, Reason: reason.Parse(text(300)), Err: text(2_000), PlanText: text(2_000),
				Receipt: "units/u/receipt.yaml", ReceiptRevision: reporttest.RevA,
			})
			run.Problems = append(run.Problems, report.Problem{Severity: report.Error, Message: text(200)})
		}
		limit := 60_000 + random.IntN(300_000)
		got := summaryOf(run, Options{ServerURL: "https://git.example", Repository: "a/b", Graph: text(1000), Limit: limit})
		if len(got) > limit {
			t.Errorf("%d bytes, limit %d", len(got), limit)
		}
		if !utf8.ValidString(got) {
			t.Error("not UTF-8")
		}
		for _, name := range report.Named(run, report.Failed) {
			if !strings.Contains(got, name) {
				t.Errorf("limit %d: failed %s of %d units is not named", limit, name, len(run.Units))
			}
		}
	}
}

func TestFencedCannotBeLeft(t *testing.T) {
	t.Parallel()
	got := fenced("a\n`````\nb\r\n\r\n", "x")
	want := "``````x\na\n`````\nb\n``````\n"
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("fenced (-want +got):\n%s", diff)
	}
}

func TestShorten(t *testing.T) {
	t.Parallel()
	for limit := range 80 {
		s := strings.Repeat("é", 50)
		got := shorten(s, limit)
		if len(got) > limit || !utf8.ValidString(got) {
			t.Errorf("shorten to %d: %d bytes, %q", limit, len(got), got)
		}
	}
	if got := shorten(strings.Repeat("a", 50)+strings.Repeat("b", 50), 40); got != "aaaaaaa\n… left out …\nbbbbbbbbbbbbbbb" {
		t.Errorf("got %q", got)
	}
}

// TestLineageIsReported shows it in the job summary and in the JSON of a run.
func TestLineageIsReported(t *testing.T) {
	t.Parallel()
	run := report.Run{Operation: "converge", Environment: "staging", Result: report.RunClean, Lineage: &report.Lineage{Environment: "staging", Source: "dev",
		SourceRevision: reporttest.RevA, SpecificationRevision: reporttest.RevB, SourceHead: reporttest.RevB, Behind: 3}}
	const part = "<details><summary>The last promotion, from <code>dev</code></summary>\n\n" +
		"staging was promoted from dev at aaaaaaaaaaaa (documents of bbbbbbbbbbbb); dev is 3 commits ahead of that\n"
	if got, want := summaryOf(run, Options{}), part; !strings.Contains(strings.ReplaceAll(got, `\`, ""), want) {
		t.Errorf("the summary does not contain %q:\n%s", want, got)
	}
	var out bytes.Buffer
	if err := export.WriteJSON(&out, run); err != nil {
		t.Fatal(err)
	}
	want := `  "lineage": {
    "source": "dev",
    "sourceRevision": "` + reporttest.RevA + `",
    "specificationRevision": "` + reporttest.RevB + `",
    "sourceHead": "` + reporttest.RevB + `",
    "behind": 3,
    "atLeast": false
  },
`
	if !strings.Contains(out.String(), want) {
		t.Errorf("the JSON does not contain\n%s\nbut is\n%s", want, out.String())
	}
}

func summaryOf(run report.Run, o Options) string { return JobSummary(o, Result(run, o)) }
