package config

import (
	"slices"
	"strings"
	"testing"
)

func TestModuleParts(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, code, declared, used string }{
		{"declarations", "variable \"a\" {}\n  output b {}", "variable a, output b", ""},
		{"arguments", "module \"m\" {\n  a = { b = 1 }\n}\nmodule \"n\" { a = 1 }", "", "variable a, variable a"},
		{"outputs", `locals { a = [module.m.a, "${module.m["k"].b}", module.m.0.c, module.m] }`, "", "output a, output b, output c"},
		{"computed indexes", `locals { a = module.m[var.keys[module.n.a]].b[count.index].c }`, "", "output a, output b"},
		{"splats", `locals { a = [module.m[*].a.b, module.m.*.c, module.m.d[*].e] }`, "", "output a, output c, output d"},
		{"text", "/*\nvariable \"a\" {}\n*/\nlocals { a = [\"module.m.a\", var.module.m.b] } # module.m.c", "", ""},
		{"a malformed file", "variable {}\nvariable \"a\" {}\nlocals { a = module.m.b }\nlocals {", "variable a", "output b"},
	} {
		declared, used := ModuleParts("main.tofu", []byte(c.code))
		slices.Sort(used)
		if strings.Join(declared, ", ") != c.declared || strings.Join(used, ", ") != c.used {
			t.Errorf("%s: want %q declared and %q used, got %q and %q", c.name, c.declared, c.used, declared, used)
		}
	}
}
