package stage

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/observed/observedtest"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// The changed Unit is the first of own. The suffix <P makes a Unit read the producer P.
func TestCounterparts(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ name, own, theirs, want string }{
		{"the name comes first", "db=sql", "a=sql db=other", "db"},
		{"then all with the kind and directory", "db=sql/", "a=tf:sql b=./sql c=sql d=other e", "b c"},
		{"but none that the job's environment has too", "db=sql b=sql", "b=sql c=sql", "c"},
		{"then the Terragrunt Units with the longest common ending", "db=tg:prod/eu/db", "a=tg:dev/us/db b=tg:dev/eu/db c=tf:eu/db", "b"},
		{"without a source, the same producers in other environments", "db<build:app", "a<build:app b<build:web c d=sql<build:app", "a"},
		{"without those, none", "db<net", "a<net b", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			own := releaseOf(t, tt.own)
			var names []string
			for _, u := range counterparts(change{releasedUnit: own.units[0]}, own, releaseOf(t, tt.theirs)) {
				names = append(names, u.name)
			}
			if got := strings.Join(names, " "); got != tt.want {
				t.Errorf("want %q, got %q", tt.want, got)
			}
		})
	}
}

func releaseOf(t *testing.T, units string) *release {
	t.Helper()
	r := &release{finder: observed.CounterpartFinder{Unrelated: func(_, _ observed.CounterpartKey) bool { return false }}}
	for word := range strings.FieldsSeq(units) {
		word, producer, _ := strings.Cut(word, "<")
		u := observedtest.Unit(t, word)
		r.units = append(r.units, releasedUnit{Version: history.VersionOf(u), name: u.Metadata.Name, current: u.Metadata.Name,
			references: references.Record{{Unit: producer}}})
	}
	return r
}
