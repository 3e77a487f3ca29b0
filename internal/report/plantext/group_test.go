package plantext

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

// order lists the groups of a plan. A block that is no resource has its first word.
func order(kind, plan string) string {
	var groups []string
	for _, g := range Read(kind, plan).Groups() {
		name := cmp.Or(g.Address, strings.Fields(g.Lines[0].Text)[0])
		groups = append(groups, strings.Join(append([]string{name}, g.Others...), "+"))
	}
	return strings.Join(groups, " ")
}

func TestGroupsOfObjects(t *testing.T) {
	t.Parallel()
	object := func(heading, path string) string {
		return fmt.Sprintf("# %s\n@@ -%d +1 @@ %s\n name: %[1]s\n-v: 1\n+v: 2\n", heading, len(heading), path)
	}
	update := func(name, path string) string { return object(name+": update", path) }
	for name, c := range map[string]struct{ plan, want string }{
		"the smallest group is first": {update("a", "x") + update("bb", "x") + update("c", "y") + update("d", "x") + update("e", "y") + update("f", "z"),
			"f c+e a+bb+d"},
		"losses are first and single": {update("a", "x") + object("b: replace", "x") + object("c: replace", "x") + "# d: forget (it stays)\n", "b c d a"},
		"creations are single":        {"# a: create\n@@ -0,0 +1 @@\n+v: 2\n# b: create\n@@ -0,0 +1 @@\n+v: 2\n", "a b"},
		"changed hooks":               {object("a: create (pre-upgrade hook; changed)", "x") + object("b: create (pre-upgrade hook; changed)", "x"), "a+b"},
		"a note differs":              {update("a", "x") + object("b: update (takes back: v)", "x"), "a b"},
		"a schema differs":            {"# a: update\n# schema v1: 1 field added\n# b: update\n# schema v1: 1 field removed\n", "a b"},
		"nothing to compare":          {"# a: update\n# b: update\n", "a b"},
		"a warning stays":             {update("a", "x") + update("b", "x") + "Warning: no secret\n", "Warning: a+b"},
	} {
		if got := order("HelmRelease", c.plan); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}

// Each row is the body of two updates, with the resource's name for NAME, and as many spaces for PAD.
func TestGroupsOfTerraform(t *testing.T) {
	t.Parallel()
	const grouped, apart = "r.a+r.bb", "r.a r.bb"
	for name, c := range map[string]struct{ body, want string }{
		"other context":      {"        id = \"NAME\"\n      ~ tags = {\n            \"Name\" = \"NAME\"\n          + \"Team\"PAD= \"x\"", grouped},
		"a heredoc's line":   {"      ~ a = <<-EOT\n            NAME\n          + x\n        EOT", grouped},
		"a value":            {"      + a = \"NAME\"", apart},
		"spaces in a value":  {"      + a = \"xPAD= 1\"", apart},
		"a path":             {"      ~ NAME {\n          + a = 1", apart},
		"an item's name":     {"      ~ container {\n            name = \"NAME\"\n          + a = 1", apart},
		"a new heredoc":      {"      + a = <<-EOT\n            NAME\n        EOT", apart},
		"a list's successor": {"      ~ a = [\n          - 1,\n        ] -> \"NAME\"", apart},
		"a move":             {"  # (moved from old.NAME)\n      + a = 1", apart},
		"after a blank line": {"      + a = 1\n\n      + NAME {}", apart},
	} {
		block := "  # r.NAME will be updated in-place\n  ~ resource \"r\" \"NAME\" {\n" + c.body + "\n    }\n\n"
		plan := strings.NewReplacer("NAME", "a", "PAD", " ").Replace(block) + strings.NewReplacer("NAME", "bb", "PAD", "  ").Replace(block)
		if got := order("Terraform", plan); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}

func TestLossesOfTerraformComeFirst(t *testing.T) {
	t.Parallel()
	plan := strings.Join([]string{
		"Note: Objects have changed outside of Terraform", "  # r.a has been deleted",
		"Terraform will perform the following actions:",
		`  # r.a[" will be destroyed"] will be created`,
		"  # r.b is tainted, so must be replaced",
		"  # r.c (deposed object 1a) will be destroyed\n  # (left over)",
		" # r.d will no longer be managed by Terraform",
		"  # r.e will be replaced, as requested",
		"Plan: 3 to add, 0 to change, 3 to destroy.", "Changes to Outputs:",
	}, "\n\n")
	if want, got := `r.b r.c r.d r.e Note: r.a[" will be destroyed"] Plan: Changes`, order("Terraform", plan); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}
