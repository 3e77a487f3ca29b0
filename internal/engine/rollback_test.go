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

func TestRollbackReasonIsOneLine(t *testing.T) {
	t.Parallel()
	tests := []struct{ name, reason, want, err string }{
		{name: "trimmed", reason: "  incident 7\n", want: "incident 7"},
		{name: "folded", reason: "bad\r\nRequested-Units: none\n\nx", want: "bad Requested-Units: none x"},
		{name: "line separators of Unicode", reason: "a\u2028b\u2029c", want: "a b c"},
		{name: "control characters", reason: "a\x1b[31mb\x00", want: "a [31mb"},
		{name: "not ASCII", reason: "café „x“", want: "café „x“"},
		{name: "blank", reason: " \n\t", err: "the reason is blank"},
		{name: "not UTF-8", reason: "\xff", err: "not valid UTF-8"},
		{name: "too long", reason: strings.Repeat("é", maxReason+1), err: "has 1001 characters"},
		{name: "as long as it may be", reason: strings.Repeat("é", maxReason), want: strings.Repeat("é", maxReason)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got, err := rollbackReason(tt.reason)
			if tt.err != "" {
				if err == nil || !strings.Contains(err.Error(), tt.err) {
					t.Fatalf("got the error %v, want one with %q", err, tt.err)
				}
				return
			}
			if err != nil || got != tt.want {
				t.Errorf("got %q and %v, want %q", got, err, tt.want)
			}
		})
	}
}
