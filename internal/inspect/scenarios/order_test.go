package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestOrderOfEnvironments(t *testing.T) {
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"tenant": enginetest.Macro("copy dev deployment/environments/$1/environment.yaml; set $1 metadata.name $1; unit $1/app"),
			"stages": func(w *enginetest.World, stages string) {
				w.Write(".github/workflows/gitopsctr.yml", "# reapply, delete-removed\non: workflow_dispatch\nenv: {GITOPSCTR_STAGES: '"+stages+"'}\n")
			},
		},
		Given: "unit dev/app; unit prod/app; tenant acme; tenant qa; deploy dev",
		Rows: []enginetest.Row{
			{Name: "without a workflow", Succeeds: "status", Prints: "¶UNIT ACME DEV PROD QA¶"},
			{Name: "by stage", Given: "stages dev qa prod,acme", Succeeds: "status", Prints: "¶UNIT DEV QA PROD ACME¶"},
			{Name: "JSON keeps its order", Given: "stages dev qa prod,acme", Succeeds: "status -o json",
				Prints: `"environments": [ { "name": "acme"`},
			{Name: "an environment without a stage is last", Given: "stages qa dev prod", Succeeds: "status", Prints: "¶UNIT QA DEV PROD ACME¶"},
			{Name: "a source precedes its target", Given: "stages qa prod acme", Succeeds: "status", Prints: "¶UNIT QA DEV PROD ACME¶"},
		},
	}.Run(t)
}
