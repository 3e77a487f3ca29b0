package difference

import (
	"strings"
	"testing"
)

func TestLackingKeys(t *testing.T) {
	t.Parallel()
	const reference = "{fromReceipt: {unit: db, pointer: /outputs/all}}"
	for _, c := range []struct{ name, earlier, source, target, want string }{
		{"a variable", "", "terraform: {variables: {a: 1}}", "", "terraform.variables.a"},
		{"other tables", "", "inputs: {a: 1}, env: {B: b}, secretEnv: {C: C}, parameters: {d: 1}", "", "inputs.a env.B secretEnv.C parameters.d"},
		{"an old difference", "env: {DEBUG: a}", "env: {DEBUG: b}", "", ""},
		{"a removed key", "env: {A: a}", "", "env: {A: a}", ""},
		{"the target has another value", "", "env: {A: a}", "env: {A: b}", ""},
		{"the target has it as a secret", "", "env: {A: a}", "secretEnv: {A: A}", ""},
		{"the source has made it a secret", "env: {A: a}", "secretEnv: {A: A}", "env: {A: a}", ""},
		{"a key inside a variable", "inputs: {a: {b: 1}}", "inputs: {a: {b: 1, c: 1}}", "inputs: {a: {b: 1}}", ""},
		{"a field that is no table", "", "timeout: 5m", "", ""},
		{"nested Helm values", "values: {a: {b: 1}}", "values: {a: {b: 1, c: 1}, d: {e: 1}}", "", "values.a.c values.d"},
		{"half of a new block", "", "materialize: {values: {a: {b: 1, c: 1}}}", "materialize: {values: {a: {b: 2}}}", "materialize.values.a.c"},
		{"a new reference", "", "values: {a: " + reference + "}", "", "values.a"},
		{"a reference in place of its value", "values: {a: {b: 1}}", "values: {a: " + reference + "}", "values: {a: {b: 1}}", ""},
		{"the target reads the whole block", "values: {a: {b: 1}}", "values: {a: {b: 1, c: 1}}", "values: {a: {fromPromotion: {}}}", ""},
	} {
		keys := LackingKeys(decode(t, "{"+c.earlier+"}"), decode(t, "{"+c.source+"}"), decode(t, "{"+c.target+"}"))
		if got := strings.Join(keys, " "); got != c.want {
			t.Errorf("%s: want %q, got %q", c.name, c.want, got)
		}
	}
}
