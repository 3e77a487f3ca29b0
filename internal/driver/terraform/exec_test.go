package terraform

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestExecWarnsOfALostLockFile(t *testing.T) {
	t.Parallel()
	direct := document.NewMap()
	terragrunt := direct.With("terraform", document.NewMap().With("terragrunt", document.NewMap()))
	for _, row := range []struct {
		args string
		spec *document.Node
		want string
	}{
		{"init", direct, "tofu init -backend=false"},
		{"init -upgrade=false", direct, "tofu init -backend=false"},
		{"init -backend-config=password=secret --upgrade", direct, "tofu init -backend=false -upgrade"},
		{"providers lock -platform=linux_arm64", direct, "tofu providers lock"},
		{"providers lock", terragrunt, "terragrunt run -- providers lock"},
		{"providers", direct, ""},
		{"providers mirror lock", direct, ""},
		{"output init", direct, ""},
	} {
		_, got, _ := strings.Cut(lockFileWarning(strings.Fields(row.args), "tofu", row.spec), "commit the file: ")
		if got != row.want {
			t.Errorf("%s: want the advice %q, got %q", row.args, row.want, got)
		}
	}
}

func TestExecRevealsOnlyOneNamedOutput(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]bool{
		"output -raw password":                  true,
		"output --json -no-color password":      true,
		"output -json=true -state old password": true,
		"output -raw state":                     true,
		"output":                                false,
		"output password":                       false,
		"output json password":                  false,
		"output -json":                          false,
		"output -json ":                         false,
		"output -json -no-color":                false,
		"output -json -state old":               false,
		"output -json -var-file a.tfvars":       false,
		"output -raw=false password":            false,
		"show -json plan":                       false,
	} {
		if got := printsOneOutput(strings.Split(args, " ")); got != want {
			t.Errorf("%q: want %t, got %t", args, want, got)
		}
	}
}
