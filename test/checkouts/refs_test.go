package checkouts

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The default branch is develop, and a job deploys from main.
func TestDeployedBranchMayDifferInItsRefs(t *testing.T) {
	t.Setenv("PATH", "")
	const (
		rename = "set dev spec.refs {desired: live, observed: seen}; push; "
		copied = "branch live desired/dev; branch seen observed/dev; "
	)
	base := enginetest.New(t)
	base.Do("unit dev/app; deploy dev; branch develop main")
	base.Remote.SetDefaultBranch("develop")
	for _, test := range []struct{ name, given, input string }{
		{"it has renamed them", rename + copied, ""},
		{"the new branch is not in use yet", "checkout develop; " + rename, ""},
		{"it is named", "checkout develop; " + rename + copied, "source-branch=main"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			w := base.Fork(t)
			w.Do(test.given + "checkout main; release app v2; push")
			w.Job(strings.Fields("environment=dev " + test.input)...)
			w.Do("live dev/app v2")
		})
	}
}
