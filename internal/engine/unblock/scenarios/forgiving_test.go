package scenarios

import (
	"regexp"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestFormTakesAService(t *testing.T) {
	enginetest.Table{
		Steps: formSteps,
		Given: "unit dev/app; stack dev/shop; deploy dev; release app v2; release shop v2; push",
		Rows: []enginetest.Row{{
			Name:     "converge deploys only a Stack",
			Given:    "preview operation=converge service=shop; prints shop/api; omits `app`",
			Succeeds: "job operation=converge service=shop reason=routine",
			Then:     "live dev/shop/api v2; live dev/app v1",
		}, {
			Name:     "converge deploys only a direct Unit",
			Given:    "preview operation=converge service=app; prints `app`; omits shop/api",
			Succeeds: "job operation=converge service=app",
			Then:     "live dev/shop/api v1; live dev/app v2",
		}, {
			Name:   "converge refuses an unknown service",
			Skips:  "failing operation=converge service=shpo",
			Prints: `did you mean "shop"`,
			Allows: "job operation=converge service=shop",
		}, {
			Name:     "status reports only the service",
			Succeeds: "preview operation=status service=shop",
			Prints:   "shop/api",
			Then:     "omits `app`",
		}, {
			Name:     "reapply runs the only Unit",
			Given:    "drift dev/app edited",
			Succeeds: "job operation=reapply service=app",
			Then:     "live dev/app v1",
		}, {
			Name:   "reapply takes Units or a service",
			Skips:  "misentered operation=reapply service=shop unit=app",
			Prints: "set exactly one of them",
			Allows: "job operation=reapply service=shop; ran dev/shop/api dev/shop/web",
		}, {
			Name:    "the log lists releases, not the messages of their commits",
			Given:   "deploy dev",
			Refuses: "rollback -e dev --reason errors",
			Exit:    2,
			Says:    `"Edit" (deployed)`,
			Then:    "omits Pass new values",
			Allows:  "rollback -e dev --to previous --reason errors --converge --yes; live dev/shop/web v1 input=v1",
		}, {
			Name:     "a rollback without a revision gives all entries",
			Given:    "deploy dev; failing-preview operation=rollback service=app reason=errors",
			Succeeds: "follow rollback",
			Then:     "live dev/app v1; live dev/shop/api v2",
		}},
	}.Run(t)
}

func TestRollbackThatIsOnlyPublishedSaysSo(t *testing.T) {
	t.Parallel()
	w := enginetest.New(t)
	w.Do("unit dev/app; deploy dev; release app bad; deploy dev")
	w.Job("operation=rollback", "environment=dev", "rollback-revision=previous", "reason=errors", "converge=false")
	step := regexp.MustCompile("The rollback is not deployed yet.*`gitopsctr (converge [^`]+)`").FindStringSubmatch(w.Summary())
	if step == nil {
		t.Fatalf("want the step that deploys the rollback:\n%s", w.Summary())
	}
	w.Do(step[1] + " --yes; live dev/app v1")
}

func TestRecoveryOfANameThatIsUnknown(t *testing.T) {
	const effectLease = "recover effect-lease -e dev --uid d1-1 --token lease-1 --confirm-stopped --unit "
	enginetest.Table{
		Steps: stateSteps(),
		Given: "set project spec.effectLease {store: {branch: {ref: gitopsctr/leases}}}; unit dev/app; unit dev/old; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "a mistyped Unit",
			Given:   "kill app",
			Refuses: endedRuns + " --confirm-stopped --unit ap",
			Says:    `did you mean "app"`,
			Allows:  endedRuns + " --confirm-stopped --unit app; " + free,
		}, {
			Name:   "in the form",
			Skips:  "failing operation=recover unit=ap",
			Prints: `did you mean "app"`,
			Allows: "job operation=recover unit=app; prints is not locked",
		}, {
			Name:    "with a token",
			Refuses: effectLease + "ap",
			Says:    `did you mean "app"`,
			Allows:  effectLease + "app",
		}, {
			Name:     "a deleted Unit is known",
			Given:    "remove dev/old; push; delete unit old -e dev --yes; deploy dev",
			Succeeds: endedRuns + " --unit old",
			Then:     effectLease + "old",
		}, {
			Name:     "a killed run may have left its state locked and incomplete",
			Given:    "kill app",
			Succeeds: "holder over job operation=recover unit=app",
			Prints:   "may still be locked, and may lack resources…the ID of that lock…`import` block",
		}},
	}.Run(t)
}
