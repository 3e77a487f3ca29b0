package plans

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestWarningEndsAtOtherOutput(t *testing.T) {
	t.Parallel()
	const warning = "Warning: Deprecated Parameter\n\nUse use_lockfile instead.\n"
	for line, ends := range map[string]bool{
		`aws_instance.web: Refreshing state... [id=1]`:              true,
		`module.a["x y"].data.aws_ami.b[0]: Reading...`:             true,
		`aws_instance.web (deposed object 1a): Destroying...`:       true,
		`terraform_data.a (local-exec): Executing: ["sh"]`:          true,
		`Acquiring state lock. This may take a few moments...`:      true,
		`Terraform used the selected providers to generate a plan`:  true,
		`No changes. Your infrastructure matches the configuration`: true,
		`Note: the argument will be removed.`:                       false,
		`See https://example.test/a.b: it has the steps.`:           false,
		`  on main.tf line 3, in terraform:`:                        false,
	} {
		var o Output
		for text := range strings.Lines(warning + line + "\nmore\n") {
			_, _ = o.Write([]byte(text))
		}
		want := "Deprecated Parameter:\nUse use_lockfile instead."
		if !ends {
			want += "\n" + line + "\nmore"
		}
		if diff := cmp.Diff([]string{want}, o.Warnings()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", line, diff)
		}
	}
}
