package engine

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
)

// TestRollbackMessageIsTheRecordedOne compares the bytes of the message: a rerun finds its candidate by them.
func TestRollbackMessageIsTheRecordedOne(t *testing.T) {
	t.Parallel()
	_, want, _ := strings.Cut(string(readVector(t, "rollback-commit.txt")), "\n\n")
	got := publish.Rollback{
		Environment: "dev", From: "eee266faa83436d42543a42e0864a3efd0f095bd", Target: "6857e31c5145cb6e4ff978ce71a4f9d61ee7fad9",
		Proof: "36e092346ce9a2206a5e241a781c92cc339afcde", Requested: []string{"lone"}, Materialized: []string{"lone"}, Reason: "incident 7",
	}.String()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("message (-want +got):\n%s", diff)
	}
	all := publish.Rollback{Environment: "dev", From: "f", Target: "t", Materialized: []string{"a", "b"}, Reason: "r"}.String()
	if want := "Rollback dev to t\n\nFrom-Desired-Revision: f\nTarget-Desired-Revision: t\nTarget-Observed-Revision: None\nRequested-Units: all\nMaterialized-Units: a, b\nReason: r\n"; all != want {
		t.Errorf("message of a full rollback\n got %q\nwant %q", all, want)
	}
}
