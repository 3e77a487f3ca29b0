package holds

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestEachDesiredBranchHasItsOwnHoldBranch(t *testing.T) {
	t.Parallel()
	for desired, want := range map[string]string{
		"gitopsctr/desired/prod": "gitopsctr/holds/prod",
		"prod":                   "gitopsctr/holds/refs/prod",
		"deploy/prod":            "gitopsctr/holds/refs/deploy/prod",
	} {
		if got := Ref(desired); got != want {
			t.Errorf("%s: want %s, got %s", desired, want, got)
		}
	}
}

// Printed commands and plan records name holds by their IDs, so the formula must not change.
func TestIDsOfHolds(t *testing.T) {
	t.Parallel()
	noon := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	for _, tt := range []struct {
		name       string
		hold       Hold
		id, shared string
	}{
		{name: "a manual hold", hold: Hold{From: "b", Reason: "audit", By: "kim", At: noon, Nonce: "x"}, id: "6624c0ae2e13c114"},
		{name: "neither its Units nor the time zone count", id: "6624c0ae2e13c114",
			hold: Hold{From: "b", Reason: "audit", By: "kim", At: noon.In(time.FixedZone("", 3600)), Nonce: "x", Units: []string{"app"}}},
		{name: "a rollback", hold: Hold{From: "b", Target: "a", Reason: "bad", By: "kim", At: noon}, id: "a8db5ba89b26fc88"},
		{name: "a proposed rollback", hold: Hold{From: "b", Target: "a", Tree: "t", Reason: "bad", By: "kim", At: noon}, id: "db2ed23be47db330"},
		{name: "the same proposal of another user", hold: Hold{From: "b", Target: "a", Tree: "t", By: "lee", Nonce: "y"}, id: "db2ed23be47db330"},
		{name: "a hold of a stage", hold: Hold{At: noon, Nonce: "0123456789abcdef"}, id: "ba83700eaa75a243", shared: "0123456789abcdef"},
	} {
		if diff := cmp.Diff([]string{tt.id, tt.shared}, []string{tt.hold.ID(), tt.hold.SharedID()}); diff != "" {
			t.Errorf("%s: ID and shared ID (-want +got):\n%s", tt.name, diff)
		}
	}
}

func TestReinstatingUndoesOnlyTheLift(t *testing.T) {
	t.Parallel()
	first := Hold{Reason: "first", Units: []string{"api", "web"}, At: time.Unix(1, 0)}
	second := Hold{Reason: "second", Units: []string{"db"}, At: time.Unix(2, 0)}
	for _, tt := range []struct {
		name                   string
		current, earlier, want List
	}{
		{"a hold that has ended", nil, List{first}, List{first}},
		{"a hold that has lost a Unit", List{first}.After(Lift{IDs: []string{first.ID()}, Units: []string{"api"}}), List{first}, List{first}},
		{"a newer hold stays", List{second}, List{first}, List{first, second}},
		{"an older hold stays first", List{first}, List{second}, List{first, second}},
	} {
		if diff := cmp.Diff(tt.want, tt.current.reinstating(tt.earlier)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tt.name, diff)
		}
	}
}
