package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The branch topic removes a resource with data. It has a valid configuration without a policy, and main gets one of a later release.
func TestDestroyPolicyOfAnInvalidEnvironment(t *testing.T) {
	const (
		fromTopic = "; push; checkout topic valid; unset dev/db spec.terraform.variables.disk; push"
		converge  = "converge -e dev --yes"
		warning   = "main has an invalid configuration for dev"
		approve   = converge + " --approve ${code}; live dev/db v1"
	)
	enginetest.Table{
		Steps: map[string]enginetest.Step{"warned-once": func(w *enginetest.World, _ string) {
			if count := strings.Count(w.Stderr, "invalid configuration"); count != 1 {
				w.T.Fatalf("want one warning, got %d in:\n%s", count, w.Stderr)
			}
		}},
		Given: "unit dev/db; var dev/db disk big; set dev spec.policy.destroy allow; deploy dev; tag valid",
		Rows: []enginetest.Row{{
			Name:   "beside an unknown field",
			Given:  "set dev spec.policy {destroy: data, later: true}" + fromTopic,
			Blocks: converge,
			Says:   warning + "…/spec/policy/later…upgrade gitopsctr…the plan deletes data",
			Allows: "warned-once; " + approve,
		}, {
			Name:   "with an unknown value",
			Given:  "set dev spec.policy.destroy never" + fromTopic + "; apply -e dev --authored",
			Blocks: "reconcile -e dev --unit db --yes",
			Says:   warning + "…(destroy: approve",
			Allows: approve,
		}, {
			Name:   "below an invalid Project",
			Given:  "set dev spec.policy.destroy approve; set project spec.later true" + fromTopic,
			Blocks: converge,
			Says:   warning + "…gitopsctr.yaml…(destroy: approve",
			Allows: approve,
		}, {
			Name:   "before a syntax error",
			Given:  "set dev spec.policy {destroy: approve, later: true}; commit; write dev {spec" + fromTopic,
			Blocks: converge,
			Says:   warning + "…(destroy: approve",
			Allows: approve,
		}, {
			Name:   "without any valid version",
			Given:  "set dev spec.policy {destroy: approve, later: true}; squash" + fromTopic,
			Blocks: converge,
			Says:   warning + "…(destroy: approve",
			Allows: approve,
		}, {
			Name:   "cannot loosen the last valid one",
			Given:  "set dev spec.policy.destroy approve; commit; set dev spec.policy {destroy: allow, later: true}" + fromTopic,
			Blocks: converge,
			Says:   warning + "…(destroy: approve",
			Allows: approve,
		}, {
			Name:   "has its default",
			Given:  "set dev spec.policy {later: true}" + fromTopic,
			Blocks: converge,
			Says:   warning + "…(destroy: data)",
			Allows: approve,
		}, {
			Name:     "is that of the newest version",
			Given:    "set dev spec.policy {destroy: approve, later: true}; commit; set dev spec.policy.destroy allow" + fromTopic,
			Succeeds: converge,
			Then:     "stderr " + warning + "; live dev/db v1",
		}, {
			Name:     "ends with its correction",
			Given:    "set dev spec.policy {destroy: approve, later: true}; commit; set dev spec.policy {destroy: allow}" + fromTopic,
			Succeeds: converge,
			Then:     "omits invalid; live dev/db v1",
		}},
	}.Run(t)
}
