package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// TestKindsAndBases makes each kind of promotion on each basis that it allows. The kind decides what prod runs afterwards, and the basis
// must not change that.
func TestKindsAndBases(t *testing.T) {
	// Prod runs v1. Dev has run v2 and runs v3, the branch fix has a hotfix of v1, and main has a new setting for prod.
	const given = `unit dev/app; unit prod/app; set prod spec.policy.promote proven; tag v1; deploy dev; roll-out
		release app v2; tag v2; deploy dev; release app v3; deploy dev
		checkout fix v1; release app fixed; push; checkout main; var prod/app size 2; push`
	const (
		deploy  = "converge -e prod --yes"
		approve = "! converge -e prod --yes; approve"
		// moveOn shows that a plan and a candidate keep their commits.
		moveOn = "release app v4; deploy dev"
	)
	kinds := []struct{ name, flags, deploy, live string }{
		{"the head", "", deploy, "v3 size=2"},
		{"a named release", " --release v2", deploy, "v2 size=2"},
		{"a hotfix", " --hotfix fix", approve, "fixed"},
		{"a setting", " --settings", deploy, "v1 size=2"},
	}
	rows := []enginetest.Row{{
		Name:     "the head, preview", // a preview takes no options, so it has no other kind
		Succeeds: "status -e prod -o json",
		Then:     `stdout "promotion": {…"changes": [ { "unit": "app"; live prod/app v1`,
	}}
	for _, kind := range kinds {
		deployed := kind.deploy + "; live prod/app " + kind.live
		rows = append(rows, enginetest.Row{
			Name:     kind.name + ", live",
			Succeeds: "promote -e prod" + kind.flags,
			Then:     deployed,
		}, enginetest.Row{
			Name:     kind.name + ", reviewed",
			Given:    "plan-promotion" + kind.flags + "; " + moveOn,
			Succeeds: "promote -e prod --reviewed plan.json",
			Then:     deployed,
		}, enginetest.Row{
			Name:     kind.name + ", replay",
			Given:    "set prod spec.changeGate pullRequest; push; promote -e prod" + kind.flags + "; " + moveOn + "; checkout candidate",
			Succeeds: "check-candidate --head ${HEAD} --base ${desired/prod}",
			Then:     "prints the promotion of dev to prod; checkout main; merge prod; " + deployed,
		})
	}
	enginetest.Table{Steps: releaseSteps, Given: given, Rows: rows}.Run(t)
}
