package terragrunt

import (
	"strings"
	"testing"
)

// A Unit is refused if its stack certainly lacks it, so a list that depends on anything outside the repository must not be complete.
func TestGeneratedUnits(t *testing.T) {
	t.Parallel()
	block := func(kind, source, dir string) string {
		return kind + " \"a\" {\nsource = \"" + source + "\"\npath = \"" + dir + "\"\n}\n"
	}
	for name, c := range map[string]struct {
		stack    string
		env      map[string]string
		want     string
		complete bool
	}{
		"a remote unit":          {stack: block("unit", "git::x", "a"), want: "a", complete: true},
		"a local stack":          {stack: block("stack", "../stacks/s", "s"), want: "s/.terragrunt-stack/inner", complete: true},
		"a disabled unit":        {stack: strings.Replace(block("unit", "git::x", "a"), "}", "enabled = false\n}", 1), complete: true},
		"a variable of the Unit": {stack: block("unit", "git::x", `${get_env("NAME", "a")}`), env: map[string]string{"NAME": "b"}, want: "b", complete: true},
		"a variable of the job":  {stack: block("unit", "git::x", `${get_env("NAME", "a")}`)},
		"a remote stack":         {stack: block("stack", "git::x", "s")},
		"an earlier copy of one": {stack: block("stack", "git::x", "old"), want: "old/.terragrunt-stack/inner"},
		"a syntax error":         {stack: "unit {"},
		"an included file":       {stack: `include "s" { path = "../stacks/s/` + StackFile + `" }`, want: "inner", complete: true},
		"a stack with more units": {want: "s/.terragrunt-stack/inner",
			stack: strings.Replace(block("stack", "../stacks/s", "s"), "}", "autoinclude {\n"+block("unit", "git::x", "more")+"}\n}", 1)},
	} {
		inner := block("unit", "git::x", "inner")
		units, complete := readerOf(files{"dev/" + StackFile: c.stack, "stacks/s/" + StackFile: inner,
			"dev/.terragrunt-stack/old/" + StackFile: inner}).GeneratedUnits("dev", c.env)
		if got := strings.TrimPrefix(strings.Join(units, " "), "dev/.terragrunt-stack/"); got != c.want || complete != c.complete {
			t.Errorf("%s: want %q and %t, got %q and %t", name, c.want, c.complete, got, complete)
		}
	}
}
