package config

import (
	"strings"
	"testing"

	"github.com/hashicorp/hcl/v2"
)

func TestNestingIsLimited(t *testing.T) {
	t.Parallel()
	nested := func(open, end string, levels int) string {
		return strings.Repeat(open, levels) + "1" + strings.Repeat(end, levels)
	}
	for _, row := range []struct {
		name    string
		parse   func(string) hcl.Diagnostics
		text    string
		refused bool
	}{
		{"lists at the limit", diagnosticsOf(NativeFile), "x = " + nested("[", "]", 1000) + "\ny = []", false},
		{"lists", diagnosticsOf(NativeFile), "x = " + nested("[", "]", 1001), true},
		{"blocks that never end", diagnosticsOf(NativeFile), strings.Repeat("a {\n", 1001), true},
		{"after stray brackets", diagnosticsOf(NativeFile), "]]]\nx = " + nested("[", "]", 1001), true},
		{"many values", diagnosticsOf(NativeFile), "x = [" + strings.Repeat(`{a = f("${b}%{if c}%{endif}")},`, 2000) + "]", false},
		{"a string and a comment", diagnosticsOf(NativeFile), `x = "` + strings.Repeat("[", 2000) + `" # ` + strings.Repeat("(", 2000), false},
		{"calls", diagnosticsOf(nativeExpression), nested("list(", ")", 1001), true},
		{"interpolations", diagnosticsOf(Template), "${" + nested(`"${`, `}"`, 1000) + "}", true},
		{"the text of a template", diagnosticsOf(Template), strings.Repeat("{", 2000), false},
		{"JSON", diagnosticsOf(jsonFile), nested(`{"a":`, "}", 1001), true},
		{"a string in JSON", diagnosticsOf(jsonFile), `{"a": "\"` + strings.Repeat("[", 2000) + `"}`, false},
		{"a template in JSON", diagnosticsOf(JSONExpression), `"${` + nested("(", ")", 1000) + `}"`, true},
		{"a lock file", diagnosticsOf(editableFile), "x = " + nested("[", "]", 1001), true},
	} {
		got := row.parse(row.text)
		if got.HasErrors() != row.refused || (row.refused && got[0].Summary != nestingSummary) {
			t.Errorf("%s: want refused %t, got %v", row.name, row.refused, got)
		}
	}
}

func diagnosticsOf[T any](g Grammar[T]) func(string) hcl.Diagnostics {
	return func(text string) hcl.Diagnostics {
		_, diagnostics := g.Parse([]byte(text), "file", hcl.InitialPos)
		return diagnostics
	}
}
