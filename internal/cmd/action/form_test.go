package action

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFormPassesTheSelectionOfAHold(t *testing.T) {
	t.Parallel()
	for operation, reason := range map[string]string{"hold": "freeze", "lift-hold": ""} {
		f := form{"operation": operation, "environment": "prod", "unit": "dns", "stack": "orders", "reason": reason}
		if err := f.check(); err != nil {
			t.Errorf("%s: %v", operation, err)
		}
		want := []preset{{"operation": operation, "environment": "prod", "units": "dns", "stacks": "orders", "reason": reason, "approve": ""}}
		if diff := cmp.Diff(want, f.deployment("prod")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", operation, diff)
		}
		if f["revision"] = "abc"; f.check() == nil {
			t.Errorf("%s accepts a revision", operation)
		}
	}
}
