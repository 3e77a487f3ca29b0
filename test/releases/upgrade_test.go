package releases

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// An upgrade alone runs no driver, moves no branch and reports no drift. In each state of dev, Unit b consumes an output of a.
func TestReleasesNeedNoDeployment(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	for state, environment := range map[string]string{
		"converged": "dev", "json": "dev", "stack": "dev", "rolledback": "dev", "gatedrollback": "dev", "recovered": "dev", "promoted": "prod",
	} {
		for _, r := range selectedNamed(t, state) {
			t.Run(r.String(), func(t *testing.T) {
				t.Parallel()
				restore(t, r.snapshot(t)).wantSettled(environment)
			})
		}
	}
}

// A promotion of any release can be followed by another one, and then restored.
func TestReleasesPromoteAndRollBack(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	for _, r := range selectedNamed(t, "promoted") {
		t.Run(r.release, func(t *testing.T) {
			t.Parallel()
			restore(t, r.snapshot(t)).play(`
				mark one
				edit deployment/environments/dev/units/a.yaml 'v: one' 'v: two'
				push
				converge dev
				ran 'apply dev-a two' 'apply dev-b two'
				promote
				converge prod
				ran 'apply prod-a two'
				roll_back prod one
				deploy_published prod
				ran 'apply prod-a one'
				roll_back dev one
				deploy_published dev
				ran 'apply dev-a one' 'apply dev-b one'
				settled dev prod`)
		})
	}
}

// The work that a release has left in one of these states can be finished.
func TestReleasesLeaveWork(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	for state, script := range map[string]string{
		"pushed":  `converge dev; ran 'apply dev-a two' 'apply dev-b two'`,
		"lifted":  `converge dev; ran 'apply dev-a two' 'apply dev-b two'`,
		"planned": `if passes 'not reviewed' converge dev --reviewed ../plan.json; then ran 'apply dev-b two'; fi`,
		"gated":   `if merges_saved_candidate prod; then converge prod; ran 'apply prod-a one'; fi`,
	} {
		for _, r := range selectedNamed(t, state) {
			t.Run(r.String(), func(t *testing.T) {
				t.Parallel()
				restore(t, r.snapshot(t)).play(script, "RECORDED_BY="+r.release)
			})
		}
	}
}

// wantSettled checks that the current program finds nothing to do.
func (l *lab) wantSettled(environment string) {
	l.t.Helper()
	writeFile(l.t, l.path("commands"), "")
	for _, command := range []string{"status --exit-code", "converge --yes", "verify"} {
		facts := l.facts(current, command+" --output json --environment "+environment)
		ran := command != "verify" && (readFile(l.t, l.path("commands")) != "" ||
			slices.ContainsFunc(facts, func(fact string) bool { return strings.HasPrefix(fact, "json .driversRan[]") }))
		if ran || !slices.Contains(facts, "exit 0") || !slices.Contains(facts, "moved []") {
			l.t.Errorf("%s: want exit 0, no driver run and no moved branch, got %s", command, strings.Join(facts, " | "))
		}
	}
}
