package history

import (
	"fmt"
	"strings"
	"testing"
)

func TestOutcomes(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		// want has the step that started each release, its changed Units and its state.
		name, steps, scope, want string
	}{
		{"a failure in between", "a1 a2! a3", "", "2 a live, 1 a incomplete, 0 a deployed"},
		{"nothing is live after a failure", "a1 a2!", "", "1 a incomplete, 0 a deployed"},
		{"the levels of a deployment", "a1+t1 a2+t? t2", "", "1 a+t live, 0 a+t deployed"},
		{"a test that has not run", "a1+t1 a2+t?", "", "1 a incomplete, 0 a+t deployed"},
		{"each service has a live release", "a1 b1 a2", "", "2 a live, 1 b live, 0 a deployed"},
		{"one service", "b1 a1 b2 a2", "a", "3 a live, 1 a deployed"},
		{"another service's failure", "a1+b1 b2! a2 a3", "", "3 a live, 2 a deployed, 1 b incomplete, 0 a+b deployed"},
		{"another service's rollback", "a1+b1 b2 a2 b1@0", "", "3 b live rollback, 2 a live, 1 b rolled back, 0 a+b deployed"},
		{"a failed rollback", "a1 a2 a1!@0", "", "2 a incomplete rollback, 1 a rolled back, 0 a deployed"},
		{"a fix after a failed rollback", "a1 a2 a1!@0 a3", "", "3 a live, 2 a incomplete rollback, 1 a rolled back, 0 a deployed"},
		{"a fix after a rollback", "a1 a2 a1@0 a3", "", "3 a live, 2 a deployed rollback, 1 a rolled back, 0 a deployed"},
		{"a second rollback succeeds", "a1 a2 a1!@0 a3 a1@0", "", "4 a live rollback, 3 a rolled back, 2 a incomplete rollback, 1 a rolled back, 0 a deployed"},
		{"a rollback that need not run", "a1 a2! a1!@0", "", "2 a live rollback, 1 a rolled back, 0 a deployed"},
		{"a failed revert", "a1 a2 a1!", "", "2 a incomplete, 1 a reverted, 0 a deployed"},
		{"two rollbacks", "a1+b1 b2 a2 a1@0 b1@0", "", "4 b live rollback, 3 a live rollback, 2 a rolled back, 1 b rolled back, 0 a+b deployed"},
		{"another service's revert", "a1+b1 b2 a2 b1", "", "3 b live, 2 a live, 1 b reverted, 0 a+b deployed"},
		{"a deleted Unit", "a1 b1 b-", "b", "2 b live, 1 b deployed"},
		{"a deletion beside a failure", "b1 a1! b-", "", "2 b live, 1 a incomplete, 0 b deployed"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			f := play(t, tt.steps)
			var rows []string
			for o, err := range f.walk(tt.scope).Outcomes(t.Context()) {
				f.check(err)
				row := fmt.Sprintf("%d %s %s", f.stepOf(o.Start.Revision()), strings.Join(o.UnitNames(), "+"), o.State)
				if o.Restoring != nil {
					row += " rollback"
				}
				rows = append(rows, row)
			}
			if got := strings.Join(rows, ", "); got != tt.want {
				t.Errorf("want %s, got %s", tt.want, got)
			}
		})
	}
}

func TestOutcomesByService(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		// want has the state of step 1, and then those of its services.
		name, steps, want string
	}{
		{"both are live", "a1+b1 a2+b2", "live: a live, b live"},
		{"one is rolled back", "a1+b1 a2+b2 b1@0", "rolled back: a live, b rolled back"},
		{"one is reverted", "a1+b1 a2+b2 b1", "reverted: a live, b reverted"},
		{"one has failed", "a1+b1 a2+b2!", "incomplete: a live, b incomplete"},
		{"one has a later release", "a1+b1 a2+b2 a3", "deployed: a deployed, b live"},
		{"one is deleted", "a1+b1 a2!+b-", "incomplete: a incomplete, b live"},
		{"a test belongs to its service", "a1+t1+b1 a2+t2!+b2", "incomplete: a+t incomplete, b live"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			f := play(t, tt.steps)
			var got string
			for o, err := range f.walk("").Outcomes(t.Context()) {
				f.check(err)
				if f.stepOf(o.Start.Revision()) != 1 {
					continue
				}
				var parts []string
				for _, part := range o.ByService {
					parts = append(parts, fmt.Sprintf("%s %s", strings.Join(part.UnitNames(), "+"), part.State))
				}
				got = fmt.Sprintf("%s: %s", o.State, strings.Join(parts, ", "))
			}
			if got != tt.want {
				t.Errorf("want %s, got %s", tt.want, got)
			}
		})
	}
}
