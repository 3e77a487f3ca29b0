package action

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFormPassesTheSelectionOfAHold(t *testing.T) {
	t.Parallel()
	for operation, c := range map[string]struct{ field, input, unused string }{
		"hold":      {"reason", "reason", "revision"},
		"lift-hold": {"revision", "hold", "reason"},
	} {
		f := form{"operation": operation, "environment": "prod", "unit": "dns", "stack": "orders", c.field: "value"}
		if err := f.check(); err != nil {
			t.Errorf("%s: %v", operation, err)
		}
		want := []preset{{"operation": operation, "environment": "prod", "units": "dns", "stacks": "orders", c.input: "value", "approve": ""}}
		if diff := cmp.Diff(want, f.deployment("prod")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", operation, diff)
		}
		if f[c.unused] = "abc"; f.check() == nil {
			t.Errorf("%s accepts a %s", operation, c.unused)
		}
	}
}
