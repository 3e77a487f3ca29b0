package workflowfile

import (
	"slices"
	"strings"
	"testing"
)

func TestUpdateKeepsTheNameOfTheServiceField(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, exampleWorkflow(), "")
	earlier := edit(t, fresh, "      service:\n", "      stack:\n", "inputs.service", "inputs.stack", "          - release-lease\n", "",
		"      id:\n", "      ticket:\n")
	for name, c := range map[string]struct{ existing, want, unwanted, warning string }{
		"a new workflow":         {"", "service", "stack", ""},
		"an earlier release":     {earlier, "stack", "service", ""},
		"a field id of the team": {edit(t, earlier, "      ticket:\n", "      id:\n"), "stack", "service", "give your own field another name"},
		"too many fields":        {edit(t, earlier, "      ticket:\n", "      note: {type: string}\n      ticket:\n"), "stack", "service", "now has 11 fields"},
	} {
		text, warnings := updated(t, exampleWorkflow(), c.existing)
		form := formIn(parseNode(text))
		if field(form, c.want) == nil || field(form, c.unwanted) != nil || !strings.Contains(text, "inputs."+c.want+" ||") {
			t.Errorf("%s: want only the field %s, got %v", name, c.want, keys(form))
		}
		if field(form, "id") == nil || !slices.Contains(scalars(field(form, "operation", "options")), "release-lease") {
			t.Errorf("%s: the form lacks the recovery entries:\n%s", name, text)
		}
		if strings.Contains(warnings, "the form") != (c.warning != "") || !strings.Contains(warnings, c.warning) {
			t.Errorf("%s: want the warning %q, got %q", name, c.warning, warnings)
		}
	}
}
