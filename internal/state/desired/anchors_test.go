package desired

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestAnchorVectors builds the recorded Units that read one mapping of the Environment several times: the reference writes it once
// and aliases. Commits differ, so only what is below terraform counts.
func TestAnchorVectors(t *testing.T) {
	t.Parallel()
	for _, number := range []string{"1", "2"} {
		t.Run(number, func(t *testing.T) {
			t.Parallel()
			s := setting{
				environment: vector(t, "a-documents/anchors/environment.yaml"),
				authored:    plane{"u.yaml": vector(t, "a-documents/anchors/"+number+"-authored.yaml")},
				source:      plane{"m/main.tf": "x"},
			}
			want := vector(t, "a-documents/anchors/"+number+"-desired.yaml")
			c := s.build(t)
			got := after(c, nil)["units/u.yaml"]
			if diff := cmp.Diff(belowTerraform(t, want), belowTerraform(t, got)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}

			// What was written is read again, and nothing changes.
			s.desired = after(c, nil)
			if edits := s.build(t).Edits(); len(edits) != 0 {
				t.Errorf("the same again: want no edits, got %v", edits)
			}
			// Nor does it where the document has no anchors, as older versions of this program wrote it.
			if diff := cmp.Diff(true, strings.Contains(got, "&id001")); diff != "" {
				t.Error(got)
			}
			s.project = strings.Replace(projectText, "effectLease", "writeFormat: json, effectLease", 1)
			s.desired = nil
			if text := after(s.build(t), nil)["units/u.json"]; strings.Contains(text, "id001") || !strings.Contains(text, "allowedSources") {
				t.Errorf("JSON has no anchors: %s", text)
			}
		})
	}
}

func belowTerraform(t *testing.T, text string) string {
	t.Helper()
	_, below, ok := strings.Cut(text, "\n  terraform:\n")
	if !ok {
		t.Fatalf("no terraform in %s", text)
	}
	return below
}

// Two Units that read the same mapping once each have no anchors; values of authored aliases have none either.
func TestNoAnchorsElsewhere(t *testing.T) {
	t.Parallel()
	unit := func(name, variables string) string {
		return "apiVersion: unit.gitopsctr.io/v1\nkind: Terraform\nmetadata: {name: " + name + "}\nspec:\n  source: {path: m}\n" +
			"  terraform: {backend: {}, observeOutputs: [], variables: " + variables + "}\n"
	}
	s := setting{
		environment: vector(t, "a-documents/anchors/environment.yaml"), source: plane{"m/main.tf": "x"},
		authored: plane{
			"a.yaml": unit("a", "{x: {fromEnvironment: {pointer: /promotion}}}"),
			"b.yaml": unit("b", "{x: {fromEnvironment: {pointer: /promotion}}, y: &k {z: [1]}, w: *k}"),
		},
	}
	for path, text := range after(s.build(t), nil) {
		if strings.Contains(text, "id001") {
			t.Errorf("%s has anchors:\n%s", path, text)
		}
	}
}
