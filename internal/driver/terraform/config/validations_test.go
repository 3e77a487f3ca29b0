package config

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestRuleVariables(t *testing.T) {
	const locals = "locals {\nlimit = 10\nother = var.other\nlive = data.quota.main.limit\n}"
	for name, c := range map[string]struct {
		condition, file string
		line            int
		want            string // "" if the rule is not one of variables alone
	}{
		"its variable":      {"var.size < 10", "main.tf", 2, "size"},
		"a constant":        {"var.size < local.limit", "main.tf", 3, "size"},
		"another variable":  {"var.size < local.other", "main.tf", 2, "other size"},
		"a data source":     {"var.size < local.live", "main.tf", 2, ""},
		"a child's rule":    {"var.size < 10", "m/main.tf", 2, ""},
		"outside of a rule": {"var.size < 10", "main.tf", 1, ""},
	} {
		source := "variable \"size\" {\nvalidation {\ncondition = " + c.condition + "\n}\n}"
		tree := fstest.MapFS{"main.tf": {Data: []byte(source)}, "locals.tf": {Data: []byte(locals)}}
		names, ok := RuleVariables(tree, false, c.file, c.line)
		slices.Sort(names)
		if got := strings.Join(names, " "); got != c.want || ok != (c.want != "") {
			t.Errorf("%s: want %q, got %q and %t", name, c.want, got, ok)
		}
	}
}
