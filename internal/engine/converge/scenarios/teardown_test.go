package scenarios

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The Unit db has two resources.
func TestOutputCountsTheResourcesOfATeardown(t *testing.T) {
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	start.Do("unit dev/db; var dev/db size 1; unit dev/app; deploy dev; delete unit db -e dev --yes")
	for name, test := range map[string]struct {
		given, live     string
		destroy, create int
	}{
		"a deleted Unit":               {given: "remove dev/db; push", live: "none", destroy: 2},
		"a Unit that is created again": {live: "v1 size=1", destroy: 2, create: 2},
		"a failed teardown":            {given: "remove dev/db; push; break dev/db", live: "v1 size=1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := start.Fork(t)
			w.Do(test.given)
			w.Job("environment=dev", "operation=converge")
			w.Do("live dev/db " + test.live)
			var got driver.Changes
			w.Check(json.NewDecoder(strings.NewReader(w.JobOutput("changes"))).Decode(&got))
			if got.Destroy != test.destroy || got.Create != test.create {
				t.Errorf("want %d to destroy and %d to create, got %s", test.destroy, test.create, got)
			}
		})
	}
}

// The report lists the Units by name, and the result must depend neither on that order nor on the Units that are gone.
func TestTeardownHidesNoUnfinishedUnit(t *testing.T) {
	t.Setenv("PATH", "")
	for _, deleted := range []string{"api", "web"} {
		for trouble, want := range map[string]string{"break": "failed", "lock": "waiting"} {
			t.Run(deleted+", "+trouble, func(t *testing.T) {
				t.Parallel()
				w := enginetest.New(t)
				w.Do("unit dev/db; unit dev/unselected; unit dev/" + deleted + "; deploy dev; delete unit " + deleted + " -e dev --yes")
				w.Do("remove dev/" + deleted + "; " + trouble + " dev/db; release db v2; push")
				w.Job("environment=dev", "operation=converge", "units=db,"+deleted)
				w.Do("live dev/" + deleted + " none; live dev/db v1")
				if got := w.JobOutput("result"); got != want {
					t.Errorf("want the result %s, got %s", want, got)
				}
			})
		}
	}
}
