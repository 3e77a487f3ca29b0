package records_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
)

func TestDeploymentTellsEmptyReadsFromUnknownOnes(t *testing.T) {
	t.Parallel()
	const earlier = `{"schema": 1, "kind": "UnitDeployment", "uid": "u", "outputGeneration": 0, "inputGenerations": {}, "state": "", "deferred": ""`
	for field, want := range map[string]records.Reads{"": nil, `, "reads": {}`: {}, `, "reads": {"a/b": "1"}`: {"a/b": "1"}} {
		decoded, err := records.DecodeDeployment("record.json", []byte(earlier+field+"}"))
		if err != nil {
			t.Fatal(err)
		}
		data, err := decoded.Encode()
		if err != nil {
			t.Fatal(err)
		}
		again, err := records.DecodeDeployment("record.json", data)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, again.Reads); diff != "" || again.Empty() != (want == nil) {
			t.Errorf("%q: empty: %t, reads (-want +got):\n%s", field, again.Empty(), diff)
		}
	}
}
