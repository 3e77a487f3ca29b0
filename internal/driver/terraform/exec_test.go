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
