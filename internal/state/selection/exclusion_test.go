package selection

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestExclusionsWith(t *testing.T) {
	api := Service{Name: "api", Units: names("api/app api/image")}
	jobs := Service{Name: "jobs", Units: names("jobs/app")}
	direct := Service{Name: "api", Units: names("api net")}
	held, failed := Obstacle{Cause: Held}, Obstacle{Cause: NotPassed}
	for _, test := range []struct {
		name             string
		have, more, want Exclusions
	}{
		{"services are sorted", held.Exclude(jobs), failed.Exclude(api), Exclusions{{api, failed}, {jobs, held}}},
		{"a service keeps its first obstacle", held.Exclude(api), failed.Exclude(api), held.Exclude(api)},
		{"a Stack and a direct Unit may share a name", held.Exclude(api), held.Exclude(direct), held.Exclude(api, direct)},
		{"a service without Units is ignored", nil, held.Exclude(Service{Name: "gone"}), nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, test.have.With(test.more)); diff != "" {
				t.Errorf("With (-want +got):\n%s", diff)
			}
		})
	}
}

func TestExclusionsCoverWholeStacks(t *testing.T) {
	excluded := Unreviewed(names("api/app net"), "not planned")
	for unit, want := range map[string]bool{"api/app": true, "api/new": true, "net": true, "api": false, "net/app": false, "dns": false} {
		if has, inSet := excluded.Has(unit), excluded.Set().Has(unit); has != want || inSet != want {
			t.Errorf("%s: want %t, got %t from Has and %t from Set", unit, want, has, inSet)
		}
	}
}
