package plans

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
)

func TestInstancesOfARemoteRun(t *testing.T) {
	t.Parallel()
	const text = `Running plan in HCP Terraform.
  # t.drifted has changed
  # t.a has moved to t.b
  # t.d will be updated in-place
  # (moved from t.c)
  # t.e will be destroyed
  # (because t.e is not in configuration)
  # t.e (deposed object 1a2b) will be destroyed
  # t.f will be created
  # t.g will be imported
`
	output := &Output{Parsed: New()}
	for line := range strings.Lines(text) {
		_, _ = output.Write([]byte(line))
	}
	want := []Instance{{Address: "t.b", Stored: "t.a"}, {Address: "t.d", Stored: "t.c", Action: changeset.Update},
		{Address: "t.e", Stored: "t.e", Action: changeset.Destroy}, {Address: "t.f", Action: changeset.Create}, {Address: "t.g"}}
	if diff := cmp.Diff(want, output.Parsed.Instances); diff != "" {
		t.Error(diff)
	}
}
