package resource

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestResolvedInputs(t *testing.T) {
	t.Parallel()
	inputsOf := func(text string) ResolvedInputs {
		spec, err := document.Decode("spec.yaml", []byte("resolvedInputs: "+text))
		if err != nil {
			t.Fatal(err)
		}
		return ResolvedInputsOf(spec)
	}
	earlier := inputsOf("{receipts: {net: a, db: b}}")
	for _, tt := range []struct {
		name, inputs       string
		producers, changed []string
		db                 string
		recordsArtifacts   bool
	}{
		{name: "null has nothing", inputs: "null", changed: []string{"db", "net"}},
		{name: "a null table is not recorded", inputs: "{receipts: {db: b, net: a}, artifacts: null}", producers: []string{"db", "net"}, db: "b"},
		{name: "an empty table is recorded", inputs: "{receipts: {net: a, db: c}, artifacts: {}}",
			producers: []string{"net", "db"}, changed: []string{"db"}, db: "c", recordsArtifacts: true},
		{name: "the producer of an Artifact may be in a Stack", inputs: "{receipts: {net: a}, artifacts: {shop/image/containers: d}}",
			producers: []string{"net", "shop/image"}, changed: []string{"db"}, recordsArtifacts: true},
		{name: "promoted and imported values have no producer", inputs: "{promotions: {'db#/x': a}, importedArtifacts: {db/containers: d}}",
			changed: []string{"db", "net"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			inputs := inputsOf(tt.inputs)
			if diff := cmp.Diff(tt.producers, inputs.Producers()); diff != "" {
				t.Errorf("producers (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(tt.changed, earlier.Receipts().ChangedIn(inputs.Receipts())); diff != "" {
				t.Errorf("changed Receipts (-want +got):\n%s", diff)
			}
			if want, got := tt.db, inputs.Receipts().Get("db"); want != got || inputs.Reads("db") != (want != "") {
				t.Errorf("the Receipt of db: want %q, got %q, and Reads is %t", want, got, inputs.Reads("db"))
			}
			if want, got := tt.recordsArtifacts, inputs.Artifacts().Recorded(); want != got {
				t.Errorf("Artifacts are recorded: want %t, got %t", want, got)
			}
		})
	}
}
