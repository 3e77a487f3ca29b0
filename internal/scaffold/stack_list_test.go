package scaffold

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestEditsOfTheListKeepTheLayout(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		file, without, with string
		// onlyAdds and onlyRemoves are set if the reverse edit gives another text.
		onlyAdds, onlyRemoves bool
	}{
		"brackets":        {without: "spec:\n  stacks: [a, b] # ours\n", with: "spec:\n  stacks: [a, b, web] # ours\n"},
		"empty brackets":  {without: "spec: {parameters: {city: Köln}, stacks: []}\n", with: "spec: {parameters: {city: Köln}, stacks: [web]}\n"},
		"dashes":          {without: "spec:\n  stacks:\n  - a # first\n  name: dev\n", with: "spec:\n  stacks:\n  - a # first\n  - web\n  name: dev\n"},
		"CRLF":            {without: "spec:\r\n  stacks:\r\n    - a\r\n", with: "spec:\r\n  stacks:\r\n    - a\r\n    - web\r\n"},
		"JSON":            {file: "e.json", without: `{"spec": {"stacks": ["a"]}}`, with: `{"spec": {"stacks": ["a", "web"]}}`},
		"no list":         {onlyAdds: true, without: "spec:\n  # why\n  name: dev\n", with: "spec:\n  stacks: [web]\n  # why\n  name: dev\n"},
		"an empty spec":   {onlyAdds: true, without: "spec: {}\n", with: "spec: {stacks: [web]}\n"},
		"the first name":  {onlyRemoves: true, without: "spec:\n  stacks: [web-2]\n", with: "spec:\n  stacks: ['web', web-2]\n"},
		"the only dash":   {onlyRemoves: true, without: "spec:\n  stacks: []\n", with: "spec:\n  stacks:\n    - web # ours\n"},
		"a line per name": {onlyRemoves: true, without: "spec:\n  stacks: [\n    a,\n  ]\n", with: "spec:\n  stacks: [\n    web,\n    a,\n  ]\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if tc.file == "" {
				tc.file = "e.yaml"
			}
			if got, err := WithListedStack(tc.file, []byte(tc.without), "web"); !tc.onlyRemoves && string(got) != tc.with {
				t.Errorf("adding: want %q, got %q, %v", tc.with, got, err)
			}
			if got, err := WithoutListedStack(tc.file, []byte(tc.with), "web"); !tc.onlyAdds && string(got) != tc.without {
				t.Errorf("removing: want %q, got %q, %v", tc.without, got, err)
			}
		})
	}
}

func TestFirstParametersKeepTheLayout(t *testing.T) {
	t.Parallel()
	parameters := document.NewMap(document.NewField("kube-context", document.NewString("west")))
	for _, tc := range []struct{ file, before, want string }{
		{"e.yaml", "spec:\r\n  stacks: [a] # ours\r\n", "spec:\r\n  parameters: {kube-context: west}\r\n  stacks: [a] # ours\r\n"},
		{"e.json", `{"spec": {}}`, `{"spec": {"parameters": {"kube-context":"west"}}}`},
	} {
		if got, err := WithParameters(tc.file, []byte(tc.before), parameters); string(got) != tc.want {
			t.Errorf("want %q, got %q, %v", tc.want, got, err)
		}
	}
}

func TestListThatAnotherFieldSharesIsNotEdited(t *testing.T) {
	t.Parallel()
	_, err := WithListedStack("e.yaml", []byte("spec:\n  stacks: &all [a]\n  parameters: {all: *all}\n"), "web")
	if err == nil || !strings.Contains(err.Error(), "e.yaml:2:3: /spec/stacks: cannot be edited") {
		t.Errorf("want an error at the list, got %v", err)
	}
}
