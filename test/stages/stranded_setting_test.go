package stages

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// TestStrandedSettingShipsThroughTheForm follows the page of a refused setting: it pushes the branch, and starts the advised runs.
func TestStrandedSettingShipsThroughTheForm(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	c := newCompany(t, stackServices.withSharedRoots()).fork(t, 1)
	c.merge(sharedModule)
	c.Do("zone eu/orders v4; push")
	nothing := func(string, bool) ledger.Request { return ledger.Request{} }
	c.start(formOf("promote", "environment=eu", "service=orders", "from=dev@last"), nothing)
	plan := c.paste(c.Summary())
	if want := "git switch --create " + plan["revision"] + " " + c.Revision("v2")[:12]; !strings.Contains(c.Summary(), want) {
		t.Fatalf("want %q:\n%s", want, c.Summary())
	}
	c.Do("checkout " + plan["revision"] + " v2; zone eu/orders v4; push; checkout main")
	c.start(plan, nothing)
	_, topic, _ := strings.Cut(c.Summary(), "#### Release")
	release := c.paste(topic)
	if release["approve"] != "" {
		t.Errorf("want no approval code:\n%s", topic)
	}
	c.approveAll(c.start(release, func(string, bool) ledger.Request { return c.ledger.Merge(map[string]ledger.Version{"orders": 4}) }), noFault)
	c.Do("live eu/orders/web v2 input=v2 linked=v1 shared=v1 zone=v4")
}
