package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestEqualInputs(t *testing.T) {
	enginetest.Table{
		// A comment changes the files of the first of three Units, and no value.
		Given: `unit dev/a; unit dev/b a; unit dev/c; var dev/c input {fromReceipt: {unit: b, pointer: /outputs/size}}
			var dev/b size {fromReceipt: {unit: a, pointer: /outputs/release}}; offer-size dev/b; deploy dev
			write modules/a/notes.tf # a comment; push`,
		Rows: []enginetest.Row{{
			Name:     "carry keeps the results of the consumers",
			Succeeds: "converge -e dev --yes --equal-inputs carry",
			Says:     "SAME 2 Units did not have to run, as the values are the same: b, c…RESULT CLEAN: 3/3 units",
			Then: `ran dev/a; unchanged deploy dev; stderr RESULT CLEAN: 3/3 units… no drivers ran; show observed/dev:units/c.yaml
				stdout release: v1`,
		}, {
			Name:     "plan asks their drivers first",
			Succeeds: "converge -e dev --yes --equal-inputs plan",
			Says:     "ACTION PLAN Terraform…SAME 2 Units did not have to run, as the values are the same: b, c",
			Then:     "ran dev/a",
		}, {
			Name:     "plan finds and repairs drift",
			Given:    "drift dev/b manual",
			Succeeds: "converge -e dev --yes --equal-inputs plan",
			Says:     "SAME 1 Unit did not have to run, as the values are the same: c",
			Then:     "ran dev/a dev/b; live dev/b v1 input=v1 size=v1",
		}, {
			Name:     "another value runs its readers",
			Given:    "release a v2; push",
			Succeeds: "converge -e dev --yes --equal-inputs carry",
			Then:     "omits SAME; ran dev/a dev/b dev/c",
		}, {
			Name:    "an unknown mode",
			Refuses: "converge -e dev --yes --equal-inputs maybe",
			Exit:    cli.ExitUsage,
			Says:    `equal-inputs is "maybe"… use run, plan or carry`,
			Allows:  "deploy dev --equal-inputs run; ran dev/a dev/b dev/c",
		}},
	}.Run(t)
}
