package action

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/report/remedy"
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

// Pages advise these entries, so the form must accept them.
func TestFormAcceptsRemedies(t *testing.T) {
	t.Parallel()
	for _, op := range []remedy.Operation{remedy.LiftHold, remedy.Converge, remedy.Promote, remedy.Delete, remedy.StopManaging, remedy.Recover} {
		r := remedy.Remedy{Operation: op, Holds: []string{"1a"}, Units: []string{"a"}, Covered: []string{"a"}, Kind: "stack", Name: "a"}
		f := form{"environment": "dev"}
		for _, entry := range r.Form() {
			f[entry.Field] = entry.Value
		}
		if err := f.check(); err != nil {
			t.Errorf("%s: %v", r.Command(), err)
		}
	}
}
