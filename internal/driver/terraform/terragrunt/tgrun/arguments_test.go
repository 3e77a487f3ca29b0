package tgrun

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func TestArgumentsAreSortedByStep(t *testing.T) {
	t.Parallel()
	got := ParseArguments(strings.Fields(
		"-auto-approve -var a=b --var-file=x.tfvars -lock-timeout 20m -target=m.a -refresh=false -backup=- -input=false -out tfplan " +
			"-suppress-forget-errors -invoke action.a.b saved.tfplan"))
	want := Arguments{Variables: []string{"-var=a=b", "-var-file=x.tfvars"},
		Plan:  []string{"-lock-timeout=20m", "-target=m.a", "-refresh=false", "-invoke=action.a.b"},
		Apply: []string{"-lock-timeout=20m", "-backup=-", "-suppress-forget-errors"}, Out: "tfplan"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestTheNearestExactVersionIsThePin(t *testing.T) {
	t.Parallel()
	tree := fstest.MapFS{
		".tool-versions":             {Data: []byte("terraform 1.9.0\nterragrunt 0.67.16 # old\n")},
		"new/.terragrunt-version":    {Data: []byte("v1.0.6\r\n")},
		"latest/.terragrunt-version": {Data: []byte("latest\n")},
	}
	for dir, want := range map[string]Pin{
		"new/app": {"1.0.6", "new/.terragrunt-version"}, "old/app": {"0.67.16", ".tool-versions"}, "latest": {"0.67.16", ".tool-versions"},
	} {
		if got := FindPin(tree, dir); got != want {
			t.Errorf("%s: want %v, got %v", dir, want, got)
		}
	}
}
