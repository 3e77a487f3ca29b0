package workflowfile

import (
	"strings"
	"testing"
)

func TestUpdateWarnsOfALongForm(t *testing.T) {
	t.Parallel()
	before := exampleWorkflow()
	before.Promoted = nil
	existing, _ := updated(t, before, "")
	_, warnings := updated(t, exampleWorkflow(), edit(t, existing, "      id:\n", "      note: {type: string}\n      ticket: {type: string}\n      id:\n"))
	if !strings.Contains(warnings, "now has 11 fields") {
		t.Errorf("want a warning about the form, got %q", warnings)
	}
}
