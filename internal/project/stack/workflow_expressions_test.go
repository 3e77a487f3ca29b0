package stack

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestWorkflowExpressions(t *testing.T) {
	t.Parallel()
	// The wanted value is a part of the remedy, or "" for no warning.
	for spec, want := range map[string]string{
		`inputs: {A: "shop:${{ github.sha }}"}`:                    "fromArtifact",
		`values: {a: ["${{secrets.TOKEN}}"]}`:                      "secretEnv",
		`env: {A: "${{ github.token }}"}`:                          "secretEnv",
		`parameters: {a: "${{ vars.REGION || secrets.REGION }}"}`:  "fromReceipt",
		`overrides: {a: "${{ fromJSON(needs.build.outputs.a) }}"}`: "fromReceipt",
		`inputs: {A: "$${{ github.sha }}"}`:                        "",
		`inputs: {A: "${{ parameters.env.a }} github.com"}`:        "",
		`inputs: {A: "{{ inputs.parameters.a }}"}`:                 "",
		`inputs: {A: "jobs:\n  a: {name: ${{ github.sha }}}"}`:     "",
		`interpolate: true, a: "${{ github.sha }}"`:                "",
		`interpolate: "yes"`:                                       "",
	} {
		n, err := document.Decode("a.yaml", []byte("spec: {"+spec+"}"))
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, warning := range WorkflowExpressions("a.yaml", n) {
			got += warning.Fix
		}
		if !strings.Contains(got, want) || (want == "") != (got == "") {
			t.Errorf("%s: want a remedy with %q, got %q", spec, want, got)
		}
	}
}
