package markdown

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// A generatedPlan has a Unit, and a unique word from each of its changes.
type generatedPlan struct {
	unit                       report.UnitResult
	losses, distinct, repeated []string
}

func generatePlan(random *rand.Rand, name string) generatedPlan {
	kind := []string{"Terraform", "HelmRelease"}[random.IntN(2)]
	var p generatedPlan
	var blocks []string
	for i := range 1 + random.IntN([]int{3, 40}[random.IntN(2)]) {
		word := fmt.Sprintf("<%s-%d>", name, i)
		lines := []string{word + strings.Repeat("x", random.IntN([]int{10, 10, 3000}[random.IntN(3)]))}
		lines = append(lines, slices.Repeat([]string{"  - item"}, random.IntN(20))...)
		copies, isLoss := 1, false
		switch random.IntN(5) {
		case 0:
			p.losses, isLoss = append(p.losses, word), true
		case 1:
			p.repeated, copies = append(p.repeated, word), 2+random.IntN(15)
		default:
			p.distinct = append(p.distinct, word)
		}
		for range copies {
			blocks = append(blocks, blockText(kind, fmt.Sprint("r", len(blocks)), isLoss, lines))
		}
	}
	random.Shuffle(len(blocks), func(i, j int) { blocks[i], blocks[j] = blocks[j], blocks[i] })
	p.unit = plannedUnit(name, driver.Changes{Replace: len(p.losses), Update: len(blocks) - len(p.losses)}, strings.Join(blocks, ""))
	p.unit.Kind = kind
	return p
}

// blockText prints the update or replacement of a resource that adds lines to a text.
func blockText(kind, name string, isLoss bool, lines []string) string {
	action, words := "update", "will be updated in-place\n  ~"
	if isLoss {
		action, words = "replace", "must be replaced\n-/+"
	}
	if kind != "Terraform" {
		return fmt.Sprintf("# ConfigMap %s: %s\n@@ -1 +1 @@ data.text\n - %[1]s\n+%[3]s\n", name, action, strings.Join(lines, "\n+"))
	}
	return fmt.Sprintf("  # a.%s %s resource \"a\" %[1]q {\n      ~ text = <<-EOT\n            - %[1]s\n          + %[3]s\n        EOT\n    }\n\n",
		name, words, strings.Join(lines, "\n          + "))
}

func generateRun(random *rand.Rand) (report.Run, []generatedPlan) {
	run := planRun()
	var plans []generatedPlan
	for i := range 1 + random.IntN(6) {
		plans = append(plans, generatePlan(random, fmt.Sprint("unit", i)))
		run.Units = append(run.Units, plans[i].unit)
	}
	return run, plans
}

func occurrences(page string, words []string) (n int) {
	for _, word := range words {
		n += strings.Count(page, word)
	}
	return n
}

func TestCommentHasAllChangesOfASummaryThatFits(t *testing.T) {
	t.Parallel()
	for seed := range uint64(30) {
		run, plans := generateRun(rand.New(rand.NewPCG(seed, 0)))
		summary := summaryOf(run, Options{})
		comment := Comment(run, Options{Limit: len(summary)})
		if !slices.Equal(reporttest.MarkedLines(summary), reporttest.MarkedLines(comment)) {
			t.Fatalf("seed %d: the comment has %d of %d bytes, and other changes", seed, len(comment), len(summary))
		}
		for _, p := range plans {
			words := slices.Concat(p.losses, p.distinct, p.repeated)
			if got := occurrences(comment, words); got != len(words) {
				t.Fatalf("seed %d: want each of %d changes once, got %d", seed, len(words), got)
			}
		}
	}
}

func TestRepeatedChangesAreLeftOutFirstAndLossesLast(t *testing.T) {
	t.Parallel()
	cut := 0
	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 1))
		run, plans := generateRun(random)
		limit := 4000*len(plans) + random.IntN(8000)
		page := Comment(run, Options{Limit: limit})
		checkPage(t, run, page, limit)
		for _, p := range plans {
			_, body, _ := strings.Cut(page, codeHTML(p.unit.Unit)+": the plan")
			body, _, _ = strings.Cut(body, "</details>")
			losses, distinct, repeated := occurrences(body, p.losses), occurrences(body, p.distinct), occurrences(body, p.repeated)
			isWhole := losses+distinct+repeated == len(p.losses)+len(p.distinct)+len(p.repeated)
			switch {
			case distinct < len(p.distinct) && repeated > 0:
				t.Fatalf("seed %d: a repeated change displaces a distinct one:\n%s", seed, body)
			case losses < len(p.losses) && distinct+repeated > 0:
				t.Fatalf("seed %d: an update displaces a loss:\n%s", seed, body)
			case isWhole == strings.Contains(body, "Left out:"):
				t.Fatalf("seed %d: the note is wrong:\n%s", seed, body)
			case !isWhole:
				cut++
			}
		}
	}
	if cut < 20 {
		t.Errorf("only %d plans were cut", cut)
	}
}

func TestCutPlans(t *testing.T) {
	t.Parallel()
	object := func(name string, isLoss bool, lines int) string {
		return blockText("HelmRelease", name, isLoss, slices.Repeat([]string{"new in " + name}, lines))
	}
	long, unchanged := strings.Repeat("x", 20_000), strings.Repeat("            - same\n", 1000)
	small := plannedUnit("small", driver.Changes{Update: 1}, strings.Repeat("a line of the smaller plan\n", 100))
	for name, c := range map[string]struct {
		kind, plan string
		want       []string
	}{
		"an oversized loss displaces nothing": {"HelmRelease", object("a", false, 1) + object("b", true, 5000),
			[]string{"```diff\n# ConfigMap b: replace\n", " lines left out …\n+new in b", "+new in a"}},
		"the largest block is left out by name": {"HelmRelease", object("a", false, 250) + object("b", false, 220) + object("c", false, 210),
			[]string{"Left out:\n\n- update `ConfigMap a`\n", "+new in b", "+new in c"}},
		"a long line keeps its difference": {"HelmRelease", "# ConfigMap a: update\n@@ -1 +1 @@\n-a: " + long + "é" + long + "\n+a: " + long + "è" + long,
			[]string{"\n-a: x", "xéx", "\n+a: x", "xèx"}},
		"a long attribute keeps its difference": {"Terraform",
			fmt.Sprintf("  # a.b must be replaced\n      ~ a = %q -> %q # forces replacement", long+"1"+long, long+"2"+long),
			[]string{"x1x", "x2x", `x" # forces replacement`}},
		"a long heredoc keeps its difference": {"Terraform",
			"  # a.b will be updated in-place\n      ~ a = <<-EOT\n" + unchanged + "          + - new\n" + unchanged + "        EOT\n",
			[]string{"… 994 unchanged lines …", "\n+           - new\n"}},
		"a script keeps its start and its end": {"Command", "first\n" + unchanged + "last\n", []string{"```text\nfirst\n", "\nlast\n```"}},
	} {
		large := plannedUnit("large", driver.Changes{Update: 1}, c.plan)
		large.Kind = c.kind
		page := Comment(planRun(large, small), Options{Limit: 9000})
		for _, want := range append(c.want, small.PlanText, "_Shortened to fit the size limit. See the job log._") {
			if !strings.Contains(page, want) {
				t.Errorf("%s: want %.100q in:\n%s", name, want, page)
			}
		}
	}
}

func TestOtherTextsAreWholeIfTheyFit(t *testing.T) {
	t.Parallel()
	text := strings.Repeat("a line\n", 7000)
	checked, unplanned, removed := resized("a"), plannedUnit("a", driver.Changes{Update: 1}, ""), cleanUnit("a")
	checked.CheckOutput = text
	unplanned.Forecast.Diff = text
	removed.DeleteWith, removed.PlanText = &remedy.Remedy{Operation: remedy.Delete}, text
	promoted := planRun(resized("a"))
	promoted.NextPromotion = []report.UnitResult{plannedUnit("b", driver.Changes{Update: 1}, text)}
	for name, page := range map[string]string{
		"a plan check":       Comment(planRun(checked), Options{}),
		"a document's diff":  Comment(planRun(unplanned), Options{}),
		"a deletion plan":    Comment(planRun(removed), Options{}),
		"the next promotion": Comment(promoted, Options{}),
		"a candidate":        ProposalBody(report.Proposal{Units: []report.ProposedUnit{{Unit: "a", Diff: text}}}),
	} {
		if !strings.Contains(page, text) {
			t.Errorf("%s is cut, in a page of %d bytes", name, len(page))
		}
	}
}
