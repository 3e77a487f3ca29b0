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

// Each row makes the same edit in two places, which only the unchanged lines around it tell apart.
func TestEqualEditsInOtherPlacesAreDistinctPlans(t *testing.T) {
	t.Parallel()
	type fields = map[string]any
	args := func(items ...any) fields { return fields{"spec": fields{"args": items}} }
	rule := func(resource string, verbs ...any) fields {
		return fields{"rules": []any{fields{"resources": []any{resource}, "verbs": verbs}}}
	}
	data := func(text, version string) fields {
		return fields{"data": fields{"access.ini": text, "version": version}}
	}
	for name, c := range map[string]struct{ before, after, otherBefore, otherAfter fields }{
		"the value of an option": {args("--debug", "true"), args("--debug", "false"), args("--read-only", "true"), args("--read-only", "false")},
		"a new argument":         {args("--keep", "/a"), args("--keep", "/a", "/b"), args("--delete", "/a"), args("--delete", "/a", "/b")},
		"a verb of a rule":       {rule("configmaps", "get"), rule("configmaps", "get", "list"), rule("secrets", "get"), rule("secrets", "get", "list")},
		"the end of a text, and the next key": {data("[public]\nlogin = true\n", "1"), data("[public]\nlogin = false\n", "2"),
			data("[admin]\nlogin = true\n", "1"), data("[admin]\nlogin = false\n", "2")},
	} {
		one, other := digestsOfChange(c.before, c.after), digestsOfChange(c.otherBefore, c.otherAfter)
		if one.Changes != other.Changes || one.Values == other.Values {
			t.Errorf("%s: want plans that differ only in values, got %v and %v", name, one, other)
		}
	}
}

func digestsOfChange(before, after map[string]any) markdown.Digests {
	id := manifest.ID{APIVersion: "example.test/v1", Kind: "Widget", Name: "a"}
	plan := diff.Plan([]diff.Change{diff.Between(id, &unstructured.Unstructured{Object: before}, &unstructured.Unstructured{Object: after})})
	unit := report.UnitResult{Unit: "web", Kind: "KubernetesManifests", Outcome: report.Planned, Changes: plan.Changes, PlanText: plan.Text}
	return markdown.DigestsOf(report.Run{Operation: report.OpPlan, Environment: "dev", Units: []report.UnitResult{unit}})
}
