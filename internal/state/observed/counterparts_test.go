package observed_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/observed/observedtest"
)

func TestCounterpart(t *testing.T) {
	t.Parallel()
	finder := observed.CounterpartFinder{Unrelated: func(_, theirs observed.CounterpartKey) bool {
		return theirs.Spec.Path("source", "path").Str() == "unrelated/eu/db"
	}}
	for _, tt := range []struct{ name, ours, theirs, want string }{
		{"the name comes first", "db=sql", "a=sql db=other", "db"},
		{"then the first with the kind and directory", "db=sql/", "a=tf:sql b=./sql c=sql", "b"},
		{"a Unit that is being deleted does not count", "db=sql", "a=sql! db=sql!", ""},
		{"then the Terragrunt Unit with the longest common ending", "db=tg:prod/eu/db", "a=tg:dev/us/db b=tg:dev/eu/db/ c=tg:qa/eu/db", "b"},
		{"unless it is unrelated", "db=tg:prod/eu/db", "a=tg:unrelated/eu/db b=tg:dev/us/db", "b"},
		{"an ending is at least a whole directory", "db=tg:prod/db", "a=tg:prod/mydb b=tg:prod/db/users", ""},
		{"and both run Terragrunt", "db=tg:prod/db", "a=tf:dev/db", ""},
		{"plain Terraform has no such rule", "db=tf:prod/db", "a=tf:dev/db b=tg:dev/db", ""},
		{"without a source, only the name counts", "db", "a", ""},
		{"another directory does not", "db=sql", "a=other b", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got := ""
			if u := finder.Counterpart(observedtest.State(t, tt.theirs), observedtest.State(t, tt.ours).Unit("db").CounterpartKey()); u != nil {
				got = u.Name
			}
			if got != tt.want {
				t.Errorf("want %q, got %q", tt.want, got)
			}
		})
	}
}
