package apply

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestEditedUnits(t *testing.T) {
	t.Parallel()
	var edits []gitstate.Edit
	for _, path := range []string{
		"units/net.yaml", "units/core/db.json", ".gitopsctr/cleanup/units/old.yml", "materialized/app/a.yaml",
		".gitopsctr/transition-blocks.json", "units/net.json", "stacks/core.yaml",
	} {
		edits = append(edits, gitstate.Edit{Path: path})
	}
	if diff := cmp.Diff([]string{"core/db", "net", "old"}, editedUnits(edits)); diff != "" {
		t.Errorf("Units (-want +got):\n%s", diff)
	}
}

func TestLocksRename(t *testing.T) {
	t.Parallel()
	moves := map[string]string{"old": "new"}
	for locked, want := range map[string]bool{"old": true, "new": true, "other": false} {
		if got := (lockSet{locked: {Outcome: report.Locked}}).locksRename(moves); got != want {
			t.Errorf("with a lock on %s: want %t, got %t", locked, want, got)
		}
	}
}
