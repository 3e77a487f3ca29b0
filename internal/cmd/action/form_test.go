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

func TestFormRewordsOnlyItsOwnOptions(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]string{
		`input "stacks" is "--unit"`:                                   `the field "stack" is "--unit"`,
		`input "max-parallel" is "x"`:                                  `input "max-parallel" is "x"`,
		`use --unit; or: gitopsctr hold --unit a`:                      `use the field "unit"; or: gitopsctr hold --unit a`,
		`name it with --from-environment (the input from-environment)`: `name it with the field "from"`,
	} {
		if got := (form{}).reword(message); got != want {
			t.Errorf("want %s, got %s", want, got)
		}
	}
}
