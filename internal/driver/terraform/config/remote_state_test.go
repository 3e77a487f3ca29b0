package config

import (
	"fmt"
	"testing"
	"testing/fstest"
)

type mapTree struct{ fstest.MapFS }

func (mapTree) ID(string) string { return "" }

func TestEnabledDecidesWhichStatesAreRead(t *testing.T) {
	t.Parallel()
	const (
		off  = "lifecycle { enabled = var.on }"
		on   = "lifecycle { enabled = !var.on }"
		read = "input = data.terraform_remote_state.net.outputs.id"
	)
	state := func(body string) string { return "data \"terraform_remote_state\" \"net\" {\n" + body + "\n}\n" }
	call := func(body string) string { return "module \"m\" {\nsource = \"./m\"\n" + body + "\n}\n" }
	reader := func(body string) string {
		return "resource \"terraform_data\" \"a\" {\n" + read + "\n" + body + "\n}\n"
	}
	for name, c := range map[string]struct{ file, source, want string }{
		"an enabled state":         {"main.tf", state(on), "net[]"},
		"a disabled state":         {"main.tf", state(off), ""},
		"an unknown condition":     {"main.tf", state("lifecycle { enabled = var.other }"), "net[]"},
		"JSON syntax":              {"main.tf.json", `{"data": {"terraform_remote_state": {"net": {"lifecycle": {"enabled": false}}}}}`, ""},
		"a disabled module":        {"main.tf", call(off), ""},
		"a variable named enabled": {"main.tf", call("enabled = false"), "net[]"},
		"an optional reader":       {"main.tf", state("") + reader(off), "net[]"},
		"another lifecycle":        {"main.tf", state("") + reader("lifecycle { prevent_destroy = true }"), "net[id]"},
	} {
		tree := mapTree{fstest.MapFS{c.file: {Data: []byte(c.source)}, "m/main.tf": {Data: []byte(state(""))},
			"variables.tf": {Data: []byte(`variable "on" { default = false }`)}}}
		got := ""
		for _, read := range NewEvaluator(tree, &Reader{}).StateReads(".", "default", nil) {
			got += fmt.Sprint(read.Name, read.Outputs)
		}
		if got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
