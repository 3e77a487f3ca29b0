package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestHabitsFromOtherToolsGetTheirRemedy(t *testing.T) {
	var rows []enginetest.Row
	for _, c := range []struct{ name, edit, command, says string }{
		{"a path as the source", "spec.source ./site", "! validate", `must be a mapping, not a string write {path: "./site"}`},
		{"an address as the path", `spec.source.path "git::https://example.test/site.git//root?ref=v1"`, "validate",
			"source.path names a directory of this repository…module block"},
		{"a switch in the spec", "spec.enabled false", "! validate", `unknown field "enabled"…gitopsctr hold`},
		{"a switch beside the spec", "enabled false", "validate", "means nothing here…gitopsctr hold"},
		{"a kind in capitals", "kind TERRAFORM", "! validate", `did you mean "Terraform"`},
		{"a Stack in capitals", "kind STACK", "! validate",
			"write kind: Stack and apiVersion: gitopsctr.io/v1, and move the file to the environment's directory stacks"},
	} {
		rows = append(rows, enginetest.Row{Name: c.name, Given: "set dev/site " + c.edit, Succeeds: c.command, Says: c.says})
	}
	enginetest.Table{Given: "unit dev/site", Rows: rows}.Run(t)
}
