package cli

import (
	"strings"
	"testing"
)

func TestRepeatedFlags(t *testing.T) {
	t.Parallel()
	const refused = " takes one value in this command; run it once for each environment"
	for line, want := range map[string]string{
		"verify -e prod -eqa --environment=dev":      `--environment takes one value; using "dev" and ignoring "prod", "qa"`,
		"promote --environment a --to-environment b": "--to-environment" + refused,
		"hold -e acme -e bank":                       "--environment" + refused,
		"delete unit -e acme -e bank":                "--environment" + refused,
		"hold -e acme -e acme":                       "",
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
		got := strings.Join(warnings, "\n")
		if err != nil {
			got, _, _ = strings.Cut(err.Error(), "\n")
		}
		if got != want {
			t.Errorf("%s: want %q, got %q", line, want, got)
		}
	}
}
