package document

import (
	"strings"
	"testing"
)

// A syntax error is placed in the line that goes wrong, not where the mapping around it begins.
func TestFaultsAreInTheLineThatGoesWrong(t *testing.T) {
	t.Parallel()
	long := "a:\n  b:\n    c: 1\n    d: 2\n    e: 3\n     f: 4\n    g: 5\nh: 6\n"
	for name, tt := range map[string]struct{ text, want string }{
		"too far in":          {"a:\n  b: 1\n  c:\n    d: 2\n     e: 3\n  f: 4\n", "u.yaml:5: not valid YAML: mapping values are not allowed in this context"},
		"too far out":         {"a:\n    b: 1\n    c: 2\n  d: 3\n    e: 4\n", "u.yaml:4: not valid YAML: did not find expected key: this line does not continue the mapping above it; correct its indentation"},
		"in a long one":       {long, "u.yaml:6: not valid YAML: "},
		"a list":              {"a:\n  - 1\n  - 2\n  b: 3\nc: 4\n", "u.yaml:4: not valid YAML: did not find expected '-' indicator: this line does not continue the list above it; correct its indentation"},
		"a tab":               {"a:\n  b: 1\n\tc: 2\n", "u.yaml:3:1: not valid YAML: a tab in the indentation; use spaces"},
		"a Markdown fence":    {"```yaml\na: 1\n```\n", "u.yaml:1:1: not valid YAML: a Markdown fence; remove the lines with ```"},
		"a closing fence":     {"a: |\n  ```\nb: 1\n```\n", "u.yaml:4:1: not valid YAML: a Markdown fence"},
		"a format":            {"a:\n  b: 1\n  format: {}:5432\n  c: 2\n", "u.yaml:3:11: not valid YAML: a string cannot start with { unless it is quoted; put the whole value in quotes"},
		"in the first line":   {"format: {} ms\nb: 1\n", "u.yaml:1:9: not valid YAML: a string cannot start with {"},
		"in a flow mapping":   {"a: 1\nb: {c: 1, format: {}:5432}\nd: 2\n", "u.yaml:2:19: not valid YAML: a string cannot start with {"},
		"a square bracket":    {"a:\n  b: 1\n  apply: [db]:5432\n", "u.yaml:3:10: not valid YAML: a string cannot start with ["},
		"quoted, too far out": {"a:\n    b: 1\n  d: 'e: {}:5432'\n", "u.yaml:3: not valid YAML: did not find expected key: this line does not continue"},
		"a tab after two":     {"a:\n  b:\n  \tc: 2\n", "u.yaml:3:3: not valid YAML: a tab in the indentation; use spaces"},
	} {
		_, err := Decode("u.yaml", []byte(tt.text))
		if err == nil || !strings.HasPrefix(err.Error(), tt.want) {
			t.Errorf("%s: want %q, got %v", name, tt.want, err)
		}
	}
}
