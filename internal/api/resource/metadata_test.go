package resource

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestLabels(t *testing.T) {
	t.Parallel()
	m := Metadata{Name: "a", UID: "u", Labels: []Label{{PartitionLabel, "red"}, {"team", "core"}}}
	for _, tt := range []struct {
		name, want string
		metadata   Metadata
	}{
		{"an existing label keeps its place", `{"name":"a","uid":"u","labels":{"gitopsctr.io/partition":"blue","team":"core"}}`, m.WithLabel(PartitionLabel, "blue")},
		{"a new label comes last", `{"name":"a","uid":"u","labels":{"gitopsctr.io/partition":"red","team":"core","x":"y"}}`, m.WithLabel("x", "y")},
		{"empty labels stay", `{"name":"a","uid":"u","labels":{}}`, Metadata{Name: "a", UID: "u", Labels: []Label{}}},
		{"the original is untouched", `{"name":"a","uid":"u","labels":{"gitopsctr.io/partition":"red","team":"core"}}`, m},
	} {
		if diff := cmp.Diff(tt.want, inOrder(tt.metadata.Node())); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tt.name, diff)
		}
	}
	if got := m.Partition(); got != "red" {
		t.Errorf("partition: want red, got %s", got)
	}
}
