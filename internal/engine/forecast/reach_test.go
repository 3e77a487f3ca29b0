package forecast

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
)

func TestReach(t *testing.T) {
	var (
		readme    = plannedUnit{edit: inputs.OwnEdit}
		resized   = plannedUnit{edit: inputs.OwnEdit, changes: true}
		newOutput = plannedUnit{edit: inputs.OwnEdit, changes: true, changesState: true}
		foreign   = plannedUnit{edit: inputs.IncidentalEdit, changes: true}
		changing  = plannedUnit{changes: true}
	)
	// app reads db, which reads net and shared:dns.
	for _, c := range []struct {
		name          string
		net, db       plannedUnit
		dns           impact
		pending, want string
	}{
		{name: "no edit", db: changing},
		{name: "consumers without pending work", net: readme, want: "net db app"},
		{name: "pending work and its consequences", net: readme, db: changing, pending: "db", want: "net"},
		{name: "past pending work that changes nothing", net: readme, pending: "db", want: "net app"},
		{name: "an own edit", db: resized, pending: "db", want: "db app"},
		{name: "a producer that changes", net: resized, db: changing, pending: "db app", want: "net db app"},
		{name: "an indirect producer's resources", net: resized, pending: "app", want: "net db"},
		{name: "an indirect producer's state", net: newOutput, pending: "app", want: "net db app"},
		{name: "a foreign setting", db: foreign, want: "db app"},
		{name: "a foreign setting and pending work", db: foreign, pending: "db"},
		{name: "a foreign setting and a pending producer", net: changing, db: foreign, pending: "net"},
		{name: "an empty plan in another environment", dns: impact{downstream: true, reached: true}, db: changing, pending: "db"},
		{name: "a change in another environment", dns: impact{downstream: true, reached: true, changes: true}, pending: "db", want: "db app"},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.db.producers = []string{"net", "shared:dns"}
			units := map[string]plannedUnit{"net": c.net, "db": c.db, "app": {producers: []string{"db"}}}
			r := Reach{
				unit:    func(name string) plannedUnit { return units[name] },
				pending: func(name string) bool { return strings.Contains(c.pending, name) },
				impacts: map[string]impact{"shared:dns": c.dns},
			}
			reached := slices.DeleteFunc([]string{"net", "db", "app"}, func(name string) bool { return !r.Includes(name) })
			if got := strings.Join(reached, " "); got != c.want {
				t.Errorf("want %q, got %q", c.want, got)
			}
		})
	}
}
