package cli

import (
	"strings"
	"testing"
)

func TestRepeatedFlags(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"verify -e prod -eqa --environment=dev":      `--environment takes one value; using "dev" and ignoring "prod", "qa"`,
		"promote --environment a --to-environment b": `--to-environment takes one value; using "b" and ignoring "a"`,
		"-o json status -o yaml":                     `--output takes one value; using "yaml" and ignoring "json"`,
		"converge --dry --dry-run=false":             `--dry-run takes one value; using "false" and ignoring "true"`,
		"verify -e dev -e dev -vv":                   "",
		"validate -e prod -e dev":                    "",
		"plan --unit a --unit b":                     "",
		"get units -l a=1 -l b=2":                    "",
		"exec -e dev -- grep -e text":                "",
	} {
		args := strings.Fields(line)
		c, rest, err := rootCommand().Find(args)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.ParseFlags(rest); err != nil {
			t.Fatal(err)
		}
		warnings, err := repeatedFlags(c, args)
		if got := strings.Join(warnings, "\n"); got != want || err != nil {
			t.Errorf("%s: want %q, got %q, %v", line, want, got, err)
		}
	}
}
