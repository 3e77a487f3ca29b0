package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/command"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestJobPasswordIsRecordedOnlyIfItsCommitHasIt(t *testing.T) {
	withPassword := func(w *enginetest.World, _ string) {
		w.Configure = func(c *engine.Config) {
			c.Env = append(c.Env, "PGPASSWORD=postgres")
			c.Drivers["Command"] = command.New(command.Options{Env: c.Env})
		}
	}
	unit := func(source string) string {
		return "password; write deployment/environments/dev/units/db.yaml {apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: db}, spec: {" +
			source + `observeOutputs: [url], commands: {apply: 'echo "{\"url\": \"$PGPASSWORD://db\"}" | tee copy > $GITOPSCTR_OUTPUTS'}}}`
	}
	const (
		refusal  = `the output "url" contains the value of PGPASSWORD`
		unstored = "files observed/dev; omits ¶units/db.yaml¶"
		recorded = "; deploy dev; show observed/dev:units/db.yaml; stdout url: postgres://db"
		workflow = "write .github/workflows/test.yml PGPASSWORD: postgres; "
	)
	enginetest.Table{Steps: map[string]enginetest.Step{"password": withPassword}, Rows: []enginetest.Row{{
		Name:   "a file that the script writes does not count",
		Given:  "write db/release v1; " + unit("source: {path: db}, ") + "; push",
		Blocks: "converge -e dev --yes",
		Says:   refusal,
		Then:   unstored,
		Allows: workflow + "write db/release v2" + recorded,
	}, {
		Name:   "a Unit without a source has the job's commit",
		Given:  unit("") + "; push",
		Blocks: "converge -e dev --yes",
		Says:   refusal,
		Then:   unstored,
		Allows: workflow + "set dev/db spec.env {RUN: again}" + recorded,
	}, {
		Name:   "the advice for a public value",
		Given:  unit("") + "; push",
		Blocks: "converge -e dev --yes",
		Says:   "if the value is public, set it in the Unit's env",
		Allows: "set dev/db spec.env {PGPASSWORD: postgres}" + recorded,
	}}}.Run(t)
}
