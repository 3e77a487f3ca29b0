package diff

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// Whether a plan moves or forgets an object depends on whether its new Unit has run yet.
func TestReviewOfAnObjectThatStays(t *testing.T) {
	live := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap",
		"metadata": map[string]any{"name": "settings", "namespace": "shop"}, "data": map[string]any{"colour": "blue"}}}
	unredacted := func(text string) string { return text }
	planOf := func(action Action) []changeset.Resource {
		proposal, err := Proposal([]Change{{ID: manifest.IDOf(live), Action: action, Before: live}})
		if err != nil {
			t.Fatal(err)
		}
		return proposal.Resources
	}
	for _, row := range []struct {
		reviewed, planned Action
		want              bool
	}{
		{Move, Forget, true},
		{Forget, Move, true},
		{Move, Destroy, false},
		{Forget, Destroy, false},
		{Destroy, Forget, false},
	} {
		reviewed := []changeset.Change{planOf(row.reviewed)[0].Change(unredacted)}
		differences := changeset.Compare(planOf(row.planned), reviewed, unredacted)
		if got := len(differences) == 0; got != row.want {
			t.Errorf("%s after the review of %s: want allowed %t, got the differences %v", row.planned, row.reviewed, row.want, differences)
		}
	}
}
