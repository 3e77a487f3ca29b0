package enginetest

import "testing"

func TestTextPatterns(t *testing.T) {
	t.Parallel()
	const text = "DONE   app: 1 created\nRESULT CLEAN:\n  2/2 Units\n"
	for pattern, want := range map[string]bool{
		"DONE app":              true,
		"CLEAN: 2/2":            true,
		"app…CLEAN":             true,
		"CLEAN…app":             false,
		"¶DONE app: 1 created¶": true,
		"¶2/2…Units¶":           true,
		"¶app":                  false,
		"DONE app¶":             false,
		"¶DONE…CLEAN":           false,
	} {
		if got := contains(text, pattern); got != want {
			t.Errorf("%q: want %t, got %t", pattern, want, got)
		}
	}
}

func TestRowMustAssertSomething(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name string
		row  Row
		want string // empty for an error
	}{
		{"a success with a result", Row{Succeeds: "status", Then: "ran none"}, "status"},
		{"a success without a result", Row{Succeeds: "status"}, ""},
		{"a success with an exit code", Row{Succeeds: "status", Exit: 3, Prints: "dev"}, ""},
		{"a refusal", Row{Refuses: "apply", Says: "no", Allows: "plan"}, "exits 1 apply"},
		{"a usage error", Row{Refuses: "apply", Exit: 2, Says: "no", Allows: "plan"}, "exits 2 apply"},
		{"a refusal without its message", Row{Refuses: "apply", Then: "ran none", Allows: "plan"}, ""},
		{"a refusal without a legitimate use", Row{Refuses: "apply", Says: "no"}, ""},
		{"two commands", Row{Refuses: "apply", Skips: "plan", Says: "no", Allows: "plan"}, ""},
	} {
		if got, err := test.row.command(); got != test.want || (err != nil) != (test.want == "") {
			t.Errorf("%s: want %q, got %q, %v", test.name, test.want, got, err)
		}
	}
}
