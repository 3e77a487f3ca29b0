package ledger

import "testing"

func TestSettingsOfRequests(t *testing.T) {
	t.Parallel()
	type step func(*Ledger)
	alone := func(line Line, value Number) step {
		return func(l *Ledger) { l.Merge(nil, Edit{"prod", "orders", line, value}) }
	}
	withCode := func(line Line, value Number) step {
		return func(l *Ledger) {
			carryOut(t, l, "dev", l.Merge(map[string]Number{"orders": value}, Edit{"prod", "orders", line, value}))
		}
	}
	settings := func(l *Ledger) Request { return l.Settings("prod", "orders") }
	release := func(l *Ledger) Request { return l.Release("prod", "orders", 2) }
	settle := func(l *Ledger) { carryOut(t, l, "prod", settings(l)) }
	hotfix := func(l *Ledger) { carryOut(t, l, "prod", l.Hotfix("prod", "orders", 3)) }
	for _, tt := range []struct {
		name    string
		history []step
		request func(*Ledger) Request
		// want is Deleted for a request that must fail.
		want Version
	}{
		{"a new line of unreleased code is left out", []step{withCode(Backlog, 3), alone(Zone, 4)}, settings, Version{1, Settings{4}}},
		{"nothing else is left", []step{withCode(Backlog, 3)}, settings, Deleted},
		{"that line is edited", []step{withCode(Backlog, 3), alone(Backlog, 4)}, settings, Deleted},
		{"a changed line waits for its code", []step{withCode(Zone, 3), alone(Backlog, 4)}, settings, Deleted},
		{"a revert is a setting", []step{alone(Zone, 3), settle, alone(Zone, 1)}, settings, Version{1, Settings{1}}},
		{"an unmerged hotfix stays", []step{hotfix, alone(Zone, 4)}, settings, Deleted},
		{"a merged hotfix is edited", []step{hotfix, alone(Zone, 3), alone(Zone, 4)}, settings, Version{1, Settings{4}}},
		{"the code of main brings its settings", []step{alone(Zone, 3)}, release, Version{2, Settings{3}}},
		{"older code brings an edit that was made for it", []step{alone(Zone, 3), withCode(Backlog, 4)}, release, Version{2, Settings{3}}},
		{"older code brings no later edit", []step{withCode(Backlog, 3), alone(Zone, 4)}, release, Version{2, Settings{1}}},
		{"older code keeps an edit", []step{withCode(Backlog, 3), alone(Zone, 4), settle, alone(Zone, 5)}, release, Version{2, Settings{4}}},
		{"older code drops a reverted edit", []step{withCode(Backlog, 3), alone(Zone, 4), settle, alone(Zone, 1)}, release, Version{2, Settings{1}}},
	} {
		l := newAhead(t)
		for _, take := range tt.history {
			take(l)
		}
		r := tt.request(l)
		got := r.versions["orders"]
		if r.mustFail {
			got = Deleted
		}
		if got != tt.want {
			t.Errorf("%s: want %v, got %v", tt.name, tt.want, got)
		}
	}
}
