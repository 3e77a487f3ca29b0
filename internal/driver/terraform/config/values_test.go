package config

import (
	"strings"
	"testing"
)

func TestIsStringAt(t *testing.T) {
	t.Parallel()
	const accounts = "list(object({\n id = optional(string, \"0\")\n mode = number\n}))"
	for _, test := range []struct {
		constraint, keys string
		want             bool
	}{
		{"string", "", true}, {"number", "", false}, {"any", "", false}, {"", "", false},
		{"string", "fromReceipt dryFallback", false}, {"map(string)", "a", true},
		{accounts, "0 id", true}, {accounts, "0 mode", false}, {accounts, "0 other", false},
		{"tuple([bool, string])", "1", true}, {"tuple([bool, string])", "0", false}, {"tuple([bool, string])", "2", false},
	} {
		if got := (Variable{Type: test.constraint}).IsStringAt(strings.Fields(test.keys)); got != test.want {
			t.Errorf("%q at %q: want %t, got %t", test.constraint, test.keys, test.want, got)
		}
	}
}
