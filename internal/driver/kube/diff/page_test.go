package diff_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// This test holds the writer of the format and its reader, report/plantext, together. Two objects have the same edit.
func TestPageMarksEachDifferenceOnce(t *testing.T) {
	t.Parallel()
	edited, word := regexp.MustCompile(`(added|removed)\d+`), regexp.MustCompile(`(added|removed|kept)\d+`)
	withSymbol := strings.NewReplacer("added", "+added", "removed", "-removed")
	object := func(spec any) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	}
	for seed := range uint64(100) {
		before, after := reporttest.EditedValue(seed)
		change := func(name string) diff.Change {
			return diff.Between(manifest.ID{APIVersion: "example.test/v1", Kind: "Widget", Name: name}, object(before), object(after))
		}
		plan := diff.Plan([]diff.Change{change("a"), change("system:b")})
		unit := report.UnitResult{Unit: "web", Kind: "KubernetesManifests", Outcome: report.Planned, Changes: plan.Changes, PlanText: plan.Text}
		page := markdown.Comment(report.Run{Operation: report.OpPlan, Units: []report.UnitResult{unit}}, markdown.Options{})

		var want, got []string
		for _, w := range edited.FindAllString(fmt.Sprint(before, after), -1) {
			want = append(want, withSymbol.Replace(w))
		}
		for _, line := range reporttest.MarkedLines(page) {
			got = append(got, line[:1]+word.FindString(line))
		}
		slices.Sort(want)
		slices.Sort(got)
		if difference := cmp.Diff(want, got); difference != "" {
			t.Fatalf("seed %d: marked lines (-want +got):\n%s\n%s", seed, difference, page)
		}
	}
}

// Two sections of a text can have equal lines, so the changed lines do not say whether two plans are equal.
func TestEditsOfTwoSectionsOfATextAreDistinctPlans(t *testing.T) {
	t.Parallel()
	const padding = "  a: 1\n  b: 1\n  c: 1\n"
	text := func(redis, nginx bool) string {
		return fmt.Sprintf("redis:\n%s  enabled: %t\n%[1]snginx:\n%[1]s  enabled: %[3]t\n%[1]s", padding, redis, nginx)
	}
	type fields = map[string]any
	for name, with := range map[string]func(text string) fields{
		"a file":            func(text string) fields { return fields{"data": fields{"app.yaml": text}} },
		"an annotation":     func(text string) fields { return fields{"metadata": fields{"annotations": fields{"checks": text}}} },
		"a custom field":    func(text string) fields { return fields{"spec": fields{"helm": fields{"values": text}}} },
		"an item of a list": func(text string) fields { return fields{"spec": fields{"args": []any{"-c", text}}} },
	} {
		digests := func(edited string, earlierFields ...string) markdown.Digests {
			before, after := with(text(false, false)), with(edited)
			for _, key := range earlierFields {
				before[key], after[key] = "same", "same"
			}
			return digestsOfChange(before, after)
		}
		redis, nginx := digests(text(true, false)), digests(text(false, true))
		if redis.Changes != nginx.Changes || redis.Values == nginx.Values {
			t.Errorf("%s: want that the edits of two sections differ only in values, got %v and %v", name, redis, nginx)
		}
		if longer := digests(text(true, false), "another"); longer != redis {
			t.Errorf("%s: want that an unchanged field before the text does not count, got %v and %v", name, redis, longer)
		}
	}
}

func TestEditsOfTwoOptionsAreDistinctPlans(t *testing.T) {
	t.Parallel()
	with := func(tenant, debug, readOnly string) map[string]any {
		return map[string]any{"spec": map[string]any{"args": []any{"--tenant=" + tenant, "--debug", debug, "--read-only", readOnly}}}
	}
	debug := digestsOfChange(with("a", "true", "true"), with("a", "false", "true"))
	readOnly := digestsOfChange(with("a", "true", "true"), with("a", "true", "false"))
	if debug.Changes != readOnly.Changes || debug.Values == readOnly.Values {
		t.Errorf("want that the edits of two options differ only in values, got %v and %v", debug, readOnly)
	}
	if other := digestsOfChange(with("b", "true", "false"), with("b", "false", "false")); other != debug {
		t.Errorf("want that unchanged options do not count, got %v and %v", debug, other)
	}
}

func TestOtherItemsBeforeAnEditDoNotSplitPlans(t *testing.T) {
	t.Parallel()
	digests := func(earlier ...any) markdown.Digests {
		with := func(last string) map[string]any {
			return map[string]any{"spec": map[string]any{"args": append(slices.Clone(earlier), last)}}
		}
		return digestsOfChange(with("old"), with("new"))
	}
	want := digests("--debug", "--tenant=a")
	for _, earlier := range [][]any{{"--quiet", "--tenant=a"}, {"--debug", "--tenant=b"}} {
		if got := digests(earlier...); got != want {
			t.Errorf("after %v: want %v, got %v", earlier, want, got)
		}
	}
}

func digestsOfChange(before, after map[string]any) markdown.Digests {
	id := manifest.ID{APIVersion: "example.test/v1", Kind: "Widget", Name: "a"}
	plan := diff.Plan([]diff.Change{diff.Between(id, &unstructured.Unstructured{Object: before}, &unstructured.Unstructured{Object: after})})
	unit := report.UnitResult{Unit: "web", Kind: "KubernetesManifests", Outcome: report.Planned, Changes: plan.Changes, PlanText: plan.Text}
	return markdown.DigestsOf(report.Run{Operation: report.OpPlan, Environment: "dev", Units: []report.UnitResult{unit}})
}
