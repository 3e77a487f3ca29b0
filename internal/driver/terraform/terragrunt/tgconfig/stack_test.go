package tgconfig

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
		"a count of zero":        {stack: strings.Replace(block("unit", "git::x", "a"), "}", "expansion { count = 0 }\n}", 1), complete: true},
		"nothing to iterate":     {stack: strings.Replace(block("unit", "git::x", "a"), "}", "expansion { for_each = {} }\n}", 1), complete: true},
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

func TestIgnoredAutoinclude(t *testing.T) {
	t.Parallel()
	block := func(kind, name, more string) string {
		return kind + " \"" + name + "\" {\nsource = \"git::x\"\npath = \"" + name + "\"\n" + more + "\n}\n"
	}
	const (
		inputs = "autoinclude {\ninputs = { size = dependency.db.outputs.size }\n}"
		unit   = "dev/.terragrunt-stack/app"
		nested = "dev/.terragrunt-stack/s"
		inner  = nested + "/.terragrunt-stack/app"
	)
	units := "autoinclude {\n" + block("unit", "more", "") + "}"
	for name, c := range map[string]struct{ stack, nested, written, dir, want string }{
		"a unit":                    {stack: block("unit", "app", inputs), dir: unit, want: `dev/terragrunt.stack.hcl (unit "app")`},
		"a unit with its file":      {stack: block("unit", "app", inputs), dir: unit, written: unit + "/terragrunt.autoinclude.hcl"},
		"an empty block":            {stack: block("unit", "app", "autoinclude {}"), dir: unit},
		"the block of another unit": {stack: block("unit", "app", "") + block("unit", "ap", inputs), dir: unit},
		"a stack":                   {stack: block("stack", "s", units), dir: inner, want: `dev/terragrunt.stack.hcl (stack "s")`},
		"a stack with its file":     {stack: block("stack", "s", units), dir: inner, written: nested + "/terragrunt.autoinclude.stack.hcl"},
		"a unit of a remote stack": {stack: block("stack", "s", ""), nested: block("unit", "app", inputs), dir: inner,
			want: nested + `/terragrunt.stack.hcl (unit "app")`},
	} {
		tree := files{"dev/" + StackFile: c.stack, nested + "/" + StackFile: c.nested}
		if c.written != "" {
			tree[c.written] = ""
		}
		if got, _ := readerOf(tree).IgnoredBlock("dev", c.dir, nil, nil); got.Place != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got.Place)
		}
	}
}
