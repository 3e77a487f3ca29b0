package converge

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/observed/observedtest"
)

// A reapply repeats a deployment. It must not start the first one of a document whose values are outdated.
func TestReapplySkipsAWaitingUnitThatIsNotDeployed(t *testing.T) {
	t.Parallel()
	named := reapplied{all: []string{"app"}, requested: []string{"app"}}
	waiting := observed.Status{Unit: "app", Condition: observed.Wait, Outdated: true}
	if why := named.reason(observedtest.State(t, "app"), waiting); why != nil {
		t.Errorf("want no run, got one because %s", why)
	}
}
