package workflowfile

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestUpdateRenamesTheFieldStack(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, exampleWorkflow(), "")
	const job = "\n  announce:\n    runs-on: big\n    steps:\n      - run: echo ${{ github.event.inputs.service }} ${{ inputs['service'] }} ${{ inputs.stack-owner }}\n"
	want := edit(t, fresh, "the Stack\n        type: string\n", "the Stack\n        type: string\n        default: orders\n") + job
	named := strings.NewReplacer("      service:\n", "      stack:\n", "inputs.service", "inputs.stack", "['service']", "['stack']").Replace(want)
	for name, existing := range map[string]string{
		"alone":                      named,
		"beside a generated service": edit(t, named, "      stack:\n", "      service: {description: only this service}\n      stack:\n"),
	} {
		got, warnings := updated(t, exampleWorkflow(), existing)
		if diff := cmp.Diff(want, got); diff != "" || !strings.Contains(warnings, "stack is now named service") {
			t.Errorf("%s: got the warnings %q (-want +got):\n%s", name, warnings, diff)
		}
	}

	own := edit(t, named, "      stack:\n", "      service: {description: The service to announce}\n      stack:\n")
	if _, _, err := exampleWorkflow().Update([]byte(own)); err == nil || !strings.Contains(err.Error(), "give yours another name") {
		t.Errorf("want a refusal to select by the team's own field, got %v", err)
	}
}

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
