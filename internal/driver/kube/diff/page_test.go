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
