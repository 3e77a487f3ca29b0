package ledger

import (
	"errors"
	"testing"
)

var testServices = []string{"billing", "orders"}

// newAhead returns a ledger whose source runs the code 2 of both services, and prod the code 1 with the zone 1.
func newAhead(t *testing.T) *Ledger {
	t.Helper()
	l := New(Project{Source: "dev", Targets: []string{"eu", "prod"}, Units: map[string][]string{"billing": {"billing"}, "orders": {"orders"}},
		InitialSettings: map[string]Settings{"billing": {1}, "orders": {1}}}, map[string][]Number{"billing": {1}, "orders": {1}})
	carryOut(t, l, "dev", l.Merge(map[string]Number{"billing": 2, "orders": 2}))
	return l
}

// deploy judges a successful job that deploys some versions, and leaves the other services as they are.
func deploy(l *Ledger, environment string, r Request, versions map[string]Version) error {
	job := Job{Environment: environment, Published: map[string]Version{}, Succeeded: true}
	for _, service := range testServices {
		job.Published[service] = l.Version(environment, service)
	}
	for service, v := range versions {
		job.Published[service] = v
		job.Starts = append(job.Starts, Start{Unit: service, Version: v, Succeeded: true})
	}
	return l.Judge(r, job)
}

func carryOut(t *testing.T, l *Ledger, environment string, r Request) {
	t.Helper()
	if err := deploy(l, environment, r, r.versions); err != nil {
		t.Fatal(err)
	}
}

func TestJudge(t *testing.T) {
	t.Parallel()
	besideAHold := func(l *Ledger) Request {
		l.Hold("prod", "billing")
		return l.Promotion("prod", nil, testServices)
	}
	changedPlan := func(l *Ledger) Request {
		plan := l.Promotion("prod", nil, testServices)
		l.release(place{"prod", "billing"}, Version{2, Settings{1}})
		return l.AsRead("prod", plan)
	}
	setting := func(code map[string]Number) func(*Ledger) Request {
		return func(l *Ledger) Request {
			l.Merge(code, Edit{"prod", "orders", Zone, 3})
			return l.Settings("prod", "orders")
		}
	}
	settingAfter := func(cancelled bool) func(*Ledger) Request {
		return func(l *Ledger) Request {
			v := Version{2, Settings{1}}
			l.release(place{"prod", "orders"}, v)
			l.at("prod", "orders").record(Start{Unit: "orders", Version: v}, cancelled)
			return setting(nil)(l)
		}
	}
	afterRollbackInEU := func(names ...string) func(*Ledger) Request {
		return func(l *Ledger) Request {
			l.release(place{"eu", "orders"}, Version{2, Settings{1}})
			l.restore(place{"eu", "orders"}, Version{1, Settings{1}})
			return l.Promotion("prod", names, []string{"orders"})
		}
	}
	orders := func(code, zone Number) map[string]Version {
		return map[string]Version{"orders": {code, Settings{zone}}}
	}
	for _, tt := range []struct {
		name     string
		request  func(*Ledger) Request
		deployed map[string]Version
		want     error
	}{
		{"a hold excuses its service", besideAHold, orders(2, 1), nil},
		{"a hold excuses no other service", besideAHold, nil, ErrRefused},
		{"a changed plan is refused", changedPlan, nil, nil},
		{"a changed plan is released", changedPlan, orders(2, 1), ErrUnasked},
		{"a setting passes unreleased code", setting(nil), orders(1, 3), nil},
		{"a setting waits for unreleased code", setting(nil), nil, ErrRefused},
		{"a setting brings unreleased code", setting(nil), orders(2, 3), ErrUnasked},
		{"a setting comes without its code", setting(map[string]Number{"orders": 3}), orders(1, 3), ErrUnasked},
		{"a job succeeds without its setting", setting(map[string]Number{"orders": 3}), nil, ErrGreen},
		{"a setting completes a failed release", settingAfter(false), orders(2, 3), nil},
		{"a setting leaves a failed release", settingAfter(false), nil, ErrRefused},
		{"a setting completes a cancelled release", settingAfter(true), orders(2, 3), ErrUnasked},
		{"a setting deploys only the cancelled release", settingAfter(true), orders(2, 1), ErrSuspended},
		{"a target gets the release that another has rolled back", afterRollbackInEU(), orders(2, 1), ErrUnasked},
		{"it gets that release by name", afterRollbackInEU("orders"), orders(2, 1), nil},
	} {
		l := newAhead(t)
		if err := deploy(l, "prod", tt.request(l), tt.deployed); !errors.Is(err, tt.want) {
			t.Errorf("%s: want %v, got %v", tt.name, tt.want, err)
		}
	}
}
