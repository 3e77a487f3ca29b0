package ledger

import (
	"errors"
	"testing"
)

func TestJudge(t *testing.T) {
	t.Parallel()
	services := []string{"billing", "orders"}
	// deploy judges a job that deploys some versions, and leaves the other services as they are.
	deploy := func(l *Ledger, environment string, r Request, versions map[string]Version) error {
		job := Job{Environment: environment, Published: map[string]Version{}, Succeeded: true}
		for _, service := range services {
			job.Published[service] = l.Version(environment, service)
		}
		for service, v := range versions {
			job.Published[service] = v
			job.Starts = append(job.Starts, Start{Unit: service, Version: v, Succeeded: true})
		}
		return l.Judge(r, job)
	}
	besideAHold := func(l *Ledger) Request {
		l.Hold("prod", "billing")
		return l.Promotion("prod", nil, services)
	}
	changedPlan := func(l *Ledger) Request {
		plan := l.Promotion("prod", nil, services)
		l.release(place{"prod", "billing"}, 2)
		return l.AsRead("prod", plan)
	}
	strandedSetting := func(l *Ledger) Request {
		l.EditSetting("prod", "orders", 3)
		return l.Settings("prod", "orders")
	}
	for _, tt := range []struct {
		name     string
		request  func(*Ledger) Request
		deployed map[string]Version
		want     error
	}{
		{"a hold excuses its service", besideAHold, map[string]Version{"orders": 2}, nil},
		{"a hold excuses no other service", besideAHold, nil, ErrRefused},
		{"a changed plan is refused", changedPlan, nil, nil},
		{"a changed plan is released", changedPlan, map[string]Version{"orders": 2}, ErrUnasked},
		{"a stranded setting is refused", strandedSetting, nil, nil},
		{"a setting brings shared files", strandedSetting, map[string]Version{"orders": 3}, ErrUnasked},
	} {
		project := Project{Source: "dev", Targets: []string{"prod"}, Units: map[string][]string{"billing": {"billing"}, "orders": {"orders"}}}
		l, merged := New(project, map[string][]Version{"billing": {1}, "orders": {1}}), map[string]Version{"billing": 2, "orders": 2}
		if err := deploy(l, "dev", l.Merge(merged), merged); err != nil {
			t.Fatal(err)
		}
		if err := deploy(l, "prod", tt.request(l), tt.deployed); !errors.Is(err, tt.want) {
			t.Errorf("%s: want %v, got %v", tt.name, tt.want, err)
		}
	}
}
