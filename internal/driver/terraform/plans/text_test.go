package plans

import (
	"strings"
	"testing"
)

func TestRemoteRunFindsResources(t *testing.T) {
	const (
		imported = "a.zone: Preparing import... [id=z]\na.zone: Refreshing state... [id=z]\n"
		stored   = "a.db: Refreshing state... [id=d]\n"
		updated  = "  # a.zone will be updated in-place\n  # (imported from \"z\")\nPlan: 1 to import, 1 to add, 1 to change, 0 to destroy.\n"
	)
	for _, c := range []struct {
		name, log string
		want      bool
	}{
		{"a refresh", stored, true},
		{"an update without a refresh", "Plan: 0 to add, 1 to change, 0 to destroy.\n", true},
		{"an import", imported + "  # a.zone will be imported\n", false},
		{"an import with an update", imported + updated, false},
		{"an import into a state with resources", stored + imported + updated, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			output := &Output{Remote: true, Parsed: New()}
			for line := range strings.Lines(c.log) {
				if _, err := output.Write([]byte(line)); err != nil {
					t.Fatal(err)
				}
			}
			if got := output.FoundResources(); got != c.want {
				t.Errorf("want %v, got %v", c.want, got)
			}
		})
	}
}
