package action

import (
	"slices"
	"strings"
	"testing"
)

// A selecting input that is misspelt would otherwise select everything.
func TestMisspeltInputsAreNotIgnored(t *testing.T) {
	t.Parallel()
	for entry, want := range map[string]string{
		"INPUT_UNTIS=web":              `did you mean "unit"`,
		"INPUT_PARTITON=core":          `did you mean "partition"`,
		"INPUT_ENVIRONMENTT=dev":       `did you mean "environment"`,
		"INPUT_ROLLBACK_REVISION=x":    `did you mean "rollback-revision"`,
		"INPUT_SERVICE=orders":         `did you mean "services"`,
		"INPUT_SERVICES=orders":        "",
		"INPUT_SERVICE_URL=x":          "",
		"INPUT_UNITS=web":              "",
		"INPUT_UNTIS=":                 "",
		"INPUT_GITHUB-TOKEN=x":         "",
		"INPUT_GITHUB-TOKN=x":          "",
		"INPUT_RELEASE_CANDIDATE_TAG=": "",
		"INPUT_BUILD_NUMBER=7":         "",
		"UNTIS=web":                    "",
	} {
		err := misspelt([]string{"PATH=/bin", entry}, nil, nil)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, got %v", entry, want, err)
		}
	}
}

func TestServicesAndStacksSelectTogether(t *testing.T) {
	t.Parallel()
	job, err := parse(map[string]string{"operation": "promote", "to-environment": "prod", "services": "a,b", "stacks": "c"}, Event{Name: "push"})
	if err != nil {
		t.Fatal(err)
	}
	call, ok := job.Requests[0].Call.(*promoteCall)
	if !ok {
		t.Fatalf("want a promotion, got %T", job.Requests[0].Call)
	}
	if got := call.Request.Stacks; !slices.Equal(got, []string{"a", "b", "c"}) {
		t.Errorf("want a, b and c, got %v", got)
	}
}
