package scenarios

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestLiftIsOnRecord(t *testing.T) {
	t.Setenv("PATH", "")
	base := enginetest.New(t)
	base.Do("unit dev/app; deploy dev; hold -e dev --reason year-end; release app v2; push")
	for _, test := range []struct{ name, lift, actor, want string }{
		{"command", "lift-hold -e dev", "developer", "developer"},
		{"flag", "converge -e dev --lift-hold --yes", "developer", "developer"},
		{"without an actor", "lift-hold -e dev", "", "Git User"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			w := base.Fork(t)
			gittest.Write(t, filepath.Join(w.Dir, ".git", "config"), "[user]\n\tname = Git User\n")
			w.Configure = func(c *engine.Config) { c.Controller.By = test.actor }
			w.Do(test.lift + "; deploy dev; live dev/app v2")
			lift, freeze := w.At("holds/dev"), w.At("holds/dev~")
			for want, got := range map[string]string{
				"\nRequested-By: " + test.want: lift.Message,
				`"holds": []`:                  lift.Files["hold.json"],
				`"reason": "year-end"`:         freeze.Files["hold.json"],
				`"by": "operator"`:             freeze.Files["hold.json"],
			} {
				if !strings.Contains(got, want) {
					t.Errorf("want %q in:\n%s", want, got)
				}
			}
		})
	}
}
