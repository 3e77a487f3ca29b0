package markdown

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func plannedUnit(name string, c driver.Changes, text string) report.UnitResult {
	return report.UnitResult{
		Unit: name, Kind: "Terraform", Outcome: report.Planned, State: report.Ready, Action: report.Plan, Changes: c, PlanText: text,
		Reason: reason.Parse("source inputs changed"), Forecast: &report.Forecast{Certainty: report.Exact, Changed: true, Diff: "--- units/a.yaml\n+++ units/a.yaml\n@@ -1 +1 @@\n-a: 1\n+a: 2\n"},
	}
}

func cleanUnit(name string) report.UnitResult {
	return report.UnitResult{Unit: name, Kind: "Terraform", Outcome: report.Unchanged, State: report.Clean, Forecast: &report.Forecast{Certainty: report.Exact}}
}

func planRun(units ...report.UnitResult) report.Run {
	run := report.Run{Operation: "plan", Environment: "dev", Result: report.RunPlanned, DesiredRef: "gitopsctr/desired/dev", DesiredRevision: reporttest.RevA, SourceRevision: reporttest.RevB, Units: units}
	return run
}

// A plan of 2 MiB is cut, and says so.
func TestCommentOfALargePlan(t *testing.T) {
	t.Parallel()
	run := planRun(plannedUnit("app", driver.Changes{Destroy: 1, Resources: []driver.ResourceChange{{Address: "disk.data", Action: "destroy"}}}, strings.Repeat("  + x 😀\n", 200_000)), plannedUnit("b", driver.Changes{Create: 1}, "+ b"))
	got := Comment(run, Options{})
	checkPage(t, run, got, CommentLimit)
	for _, want := range []string{"`app` destroys `disk.data`.", " lines left out …\n+   x", "_Shortened to fit the size limit. ", "+ b"} {
		if !strings.Contains(got, want) {
			t.Errorf("the page does not contain %q", want)
		}
	}
	if len(got) < CommentLimit*9/10 {
		t.Errorf("the page has %d bytes only", len(got))
	}
}

// No input makes a page that is too long, hides a destroy or lets foreign text out of its place.
func TestCommentProperties(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		run := randomPlan(random)
		limit := []int{5_000, 20_000, CommentLimit, SummaryLimit}[random.IntN(4)]
		checkPage(t, run, Comment(run, Options{Limit: limit, ServerURL: "https://forge.test", Repository: "a/b"}), limit)
		checkPage(t, run, summaryOf(run, Options{Limit: limit}), limit)
		if t.Failed() {
			t.Fatalf("%d units, limit %d", len(run.Units), limit)
		}
	}
}

func randomPlan(random *rand.Rand) report.Run {
	text := func(most int) string {
		pieces := []string{hostile, "@canary", "#4711", "`", "```", "\n", "<!-- gitopsctr:", "</details>", "| |", "😀", "é", "plain words ", "\x00", "\xff", "  - gone\n", "https://evil.test/issues/4711 "}
		var b strings.Builder
		for range random.IntN(most + 1) {
			b.WriteString(pieces[random.IntN(len(pieces))])
		}
		return b.String()
	}
	run := planRun()
	run.Environment = "dev" + text(2)
	for i := range random.IntN([]int{3, 30, 400}[random.IntN(3)]) {
		u := plannedUnit(fmt.Sprintf("u%d%s", i, text(3)), driver.Changes{}, text([]int{5, 5000}[random.IntN(20)/19]))
		u.Outcome = []report.Outcome{report.Planned, report.Planned, report.Planned, report.Waiting, report.Failed, report.Unchanged}[random.IntN(6)]
		u.Kind = []string{"Terraform", "HelmRelease", "Command"}[i%3]
		u.Err, u.Reason = text(20), reason.Text(text(10))
		u.Forecast.Diff = text(30)
		u.Forecast.Teardown = random.IntN(20) == 0
		u.Forecast.Awaited = append(u.Forecast.Awaited, report.Awaited{Value: text(2), At: text(2), Cause: reason.Parse(text(2))})
		for range random.IntN(4) {
			if u.Outcome != report.Planned {
				break
			}
			u.Changes.Destroy++
			u.Changes.Resources = append(u.Changes.Resources, driver.ResourceChange{Address: "gone" + text(3), Action: "destroy"})
		}
		run.Units = append(run.Units, u)
	}
	run.Problems = append(run.Problems, report.Problem{Severity: report.Error, Message: text(10)})
	return run
}

func checkPage(t *testing.T, run report.Run, page string, limit int) {
	t.Helper()
	if units := len(utf16.Encode([]rune(page))); len(page) > limit || units > limit {
		t.Errorf("%d bytes and %d UTF-16 units, want at most %d", len(page), units, limit)
	}
	if strings.ContainsAny(page, "\x00\x1b\u202E") {
		t.Error("control characters in the page")
	}
	checkForeign(t, page)
	losing := 0
	for _, u := range run.Units {
		if phrase.IsDestructive(u) {
			losing++
		}
	}
	if want := "### " + Headline(run) + "\n"; !strings.HasPrefix(page, want) {
		t.Errorf("the page does not start with %q", want)
	}
	if losing > 0 {
		if named := namedLosses(page); named != losing {
			t.Errorf("%d units lose something, the page names or counts %d:\n%s", losing, named, page)
		}
	}
}

// ownLink matches the address of a link to a file of the repository.
var ownLink = regexp.MustCompile(`\]\(https://(git\.example|forge\.test)/[^\s()<>]+\)`)

// checkForeign finds what of the hostile text got out of its place.
func checkForeign(t *testing.T, page string) {
	t.Helper()
	outside := ownLink.ReplaceAllString(outsideCode(page), "")
	for _, bad := range []string{"@canary", "#4711", "GH-4711", "<script", "</details><details", "<!-- gitopsctr:end", "://evil.test"} {
		if strings.Contains(outside, bad) {
			at := strings.Index(outside, bad)
			t.Errorf("%q stands outside of code:\n%s", bad, outside[max(0, at-200):at+len(bad)])
		}
	}
}

var more = regexp.MustCompile(`^> (?:- )?Not listed: (\d+) more Units?\.$`)

// namedLosses counts the Units in the warning at the top.
func namedLosses(page string) int {
	n := 0
	_, warning, _ := strings.Cut(page, "> [!CAUTION]\n")
	warning, _, _ = strings.Cut(warning, "\n\n")
	for line := range strings.Lines(warning) {
		var count int
		line = strings.TrimSuffix(line, "\n")
		switch m := more.FindStringSubmatch(line); {
		case m != nil:
			_, _ = fmt.Sscan(m[1], &count) // digits
			n += count
		case strings.HasPrefix(line, "> "):
			n++
		}
	}
	return n
}

var htmlCode = regexp.MustCompile(`<code>[^<]*</code>`)

// outsideCode is a page without its fenced blocks, code spans and HTML code, by CommonMark's rules.
func outsideCode(page string) string {
	var out bytes.Buffer
	fence := ""
	for line := range strings.Lines(page) {
		line = strings.TrimSuffix(line, "\n")
		ticks := len(line) - len(strings.TrimLeft(line, "`"))
		switch {
		case fence != "" && ticks >= len(fence) && strings.Trim(line, "`") == "":
			fence = ""
		case fence == "" && ticks >= 3 && !strings.Contains(line[ticks:], "`"):
			fence = line[:ticks]
		case fence == "":
			out.WriteString(htmlCode.ReplaceAllString(withoutSpans(line), "") + "\n")
		}
	}
	return out.String()
}

func withoutSpans(line string) string {
	var out strings.Builder
	for line != "" {
		start := strings.IndexByte(line, '`')
		if start < 0 {
			break
		}
		ticks := len(line[start:]) - len(strings.TrimLeft(line[start:], "`"))
		end := closing(line[start+ticks:], ticks)
		out.WriteString(line[:start])
		if end < 0 {
			out.WriteString(line[start : start+ticks])
			line = line[start+ticks:]
			continue
		}
		line = line[start+ticks+end+ticks:]
	}
	return out.String() + line
}

// closing finds the run of exactly n backticks.
func closing(s string, n int) int {
	for i := 0; i < len(s); {
		if s[i] != '`' {
			i++
			continue
		}
		run := len(s[i:]) - len(strings.TrimLeft(s[i:], "`"))
		if run == n {
			return i
		}
		i += run
	}
	return -1
}

func TestPlanCount(t *testing.T) {
	t.Parallel()
	for want, run := range map[string]report.Run{
		"no units": planRun(),
		"2 to change, 1 waits, 2 unchanged; 1 resource will be destroyed": planRun(
			plannedUnit("a", driver.Changes{Create: 1}, ""), plannedUnit("b", driver.Changes{Destroy: 1}, ""), report.UnitResult{Unit: "c", Outcome: report.Waiting}, cleanUnit("d"), cleanUnit("e")),
		"1 failed, 1 to change, 1 to run without changes; 2 resources will be replaced": planRun(
			plannedUnit("a", driver.Changes{Replace: 2}, ""), plannedUnit("b", driver.Changes{}, ""), report.UnitResult{Unit: "c", Outcome: report.Failed}),
		"1 to change; 1 unit will be deleted with all that it manages": planRun(report.UnitResult{Unit: "a", Outcome: report.Waiting, Forecast: &report.Forecast{Teardown: true}}),
	} {
		if got := report.CountPlan(run).String(); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
