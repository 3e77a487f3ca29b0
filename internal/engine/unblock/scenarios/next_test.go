package scenarios

import (
	"maps"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The promotion of billing was cancelled, and that of orders is unfinished.
func TestNextStepFinishesNoOtherRelease(t *testing.T) {
	hosttest.Long(t)
	const onlyOrders = "live prod/orders/web v2 input=v2; live prod/billing v1"
	all := maps.Clone(steps)
	maps.Copy(all, formSteps)
	all["follow-in-prod"] = func(w *enginetest.World, operation string) { w.Do("prod-job " + advisedFields(w, operation)) }
	all["run-next"] = func(w *enginetest.World, _ string) {
		_, rest, _ := strings.Cut(w.Stderr, "NEXT     gitopsctr ")
		command, _, _ := strings.Cut(rest, "\n")
		w.Do(command + " --yes")
	}
	enginetest.Table{
		Steps: all,
		Given: `set project spec.effectLease {store: {branch: {ref: gitopsctr/leases}}}; set prod spec.policy {promote: proven}
			stack dev/orders; stack prod/orders; unit dev/billing; unit prod/billing; deploy dev; promote -e prod --converge --yes
			release orders v2; release billing v2; deploy dev; promote -e prod --service billing --yes; promote -e prod --service orders --yes`,
		Rows: []enginetest.Row{{
			Name:     "after a recovery",
			Given:    "failure killed; failing-prod operation=converge unit=orders/api; run-is over; prod-job operation=recover",
			Succeeds: "follow-in-prod converge",
			Then:     onlyOrders,
		}, {
			Name:     "after a lift",
			Given:    "hold -e prod --service orders --reason audit",
			Succeeds: "lift-hold -e prod --service orders",
			Then:     "run-next; " + onlyOrders,
		}, {
			Name:     "after a lift that leaves nothing to promote",
			Given:    "break prod/orders/web; ! converge -e prod --service orders --yes; mend prod/orders/web; hold -e prod --service orders --reason audit",
			Succeeds: "lift-hold -e prod --service orders",
			Then:     "prints NEXT gitopsctr converge; run-next; " + onlyOrders,
		}, {
			Name:     "after the lift of a finished service",
			Given:    "converge -e prod --service orders --yes; hold -e prod --service orders --reason audit",
			Succeeds: "lift-hold -e prod --service orders",
			Then:     "omits NEXT",
		}},
	}.Run(t)
}
