package unsavedstate

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestSweepFindsAnUnsavedStateInTerragruntsCache(t *testing.T) {
	t.Parallel()
	run, keep := t.TempDir(), t.TempDir()
	note, err := json.Marshal(effectNote{Unit: "app", Source: filepath.Join(run, "source"), Path: "live/app", Keep: keep})
	if err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{
		"unit-1/" + effectNoteName: note, "source/live/app/.terragrunt-cache/a/b/modules/app/" + unsavedState: []byte("{}"),
	} {
		path := filepath.Join(run, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	problems, err := Sweep(run, time.Now())
	if kept, _ := os.ReadDir(keep); err != nil || len(problems) != 1 || len(kept) != 1 {
		t.Errorf("want one warning and one saved state, got %v, %v and %v", problems, kept, err)
	}
}
