package planreview_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestShownStopsPlansThatDoMore(t *testing.T) {
	t.Parallel()
	sized := func(action changeset.Action, address string, size changeset.Value) changeset.Resource {
		return changeset.Resource{Address: address, Action: action, After: changeset.Object(map[string]changeset.Value{"size": size})}
	}
	plan := func(resources ...changeset.Resource) *driver.Proposal { return &driver.Proposal{Resources: resources} }
	remote := func(destroyed int) *driver.Proposal {
		return &driver.Proposal{Incomparable: "no saved plan", Changes: driver.Changes{Destroy: destroyed}}
	}
	small := sized(changeset.Update, "db", changeset.String("small"))
	large := sized(changeset.Update, "db", changeset.String("large"))
	unknown := sized(changeset.Update, "db", changeset.Unknown())
	replaced := sized(changeset.Replace, "db", changeset.String("small"))
	destroyed := changeset.Resource{Address: "disk", Action: changeset.Destroy}
	namespace := func(claims ...string) changeset.Resource {
		return changeset.Resource{Address: "shop", Action: changeset.Destroy, HoldsData: true, Contents: claims}
	}
	script := sized(changeset.Update, changeset.UnitAddress("Command", "app"), changeset.String("small"))
	from := func(size string, r changeset.Resource) changeset.Resource {
		r.Before = changeset.Object(map[string]changeset.Value{"size": changeset.String(size)})
		return r
	}
	const unconfirmed = "its plan is not confirmed"
	const more = "its plan does more than was shown: "
	for _, test := range []struct {
		name          string
		extent        planreview.ChangeFilter
		shown, actual *driver.Proposal
		want          string
	}{
		{"the same plan", planreview.AllChanges, plan(small, destroyed), plan(small, destroyed), ""},
		{"a smaller plan", planreview.AllChanges, plan(small, destroyed), plan(small), ""},
		{"a value that was unknown", planreview.AllChanges, plan(unknown), plan(large), ""},
		{"an empty plan that was not shown", planreview.AllChanges, nil, plan(), ""},
		{"a plan that was not shown", planreview.AllChanges, nil, plan(small), unconfirmed},
		{"another value", planreview.AllChanges, plan(small), plan(large), more + "update db"},
		{"the same old value", planreview.AllChanges, plan(from("tiny", unknown)), plan(from("tiny", small)), ""},
		{"another old value", planreview.AllChanges, plan(from("tiny", small)), plan(from("huge", small)), more + "update db, which has changed since"},
		{"another old value of a computed attribute", planreview.AllChanges, plan(from("tiny", unknown)), plan(from("huge", unknown)), ""},
		{"another old value of a lost resource", planreview.AllChanges, plan(from("tiny", destroyed)), plan(from("huge", destroyed)), ""},
		{"a script", planreview.AllChanges, plan(), plan(script), more + "the script of app will run"},
		{"a change after an empty plan", planreview.AllChanges, plan(), plan(destroyed), more + "destroy disk"},
		{"an update becomes a replacement", planreview.AllChanges, plan(small), plan(replaced), more + "replace db"},
		{"less data in a lost resource", planreview.AllChanges, plan(namespace("a", "b")), plan(namespace("a")), ""},
		{"more data in a lost resource", planreview.AllChanges, plan(namespace("a")), plan(namespace("a", "b")), more + "destroy b"},
		{"an announced remote run", planreview.AllChanges, remote(1), remote(1), ""},
		{"a remote run that destroys more", planreview.AllChanges, remote(1), remote(2), unconfirmed},
		{"an unannounced remote run", planreview.AllChanges, plan(), remote(0), unconfirmed},
		{"losses: an update", planreview.OnlyLosses, nil, plan(small), ""},
		{"losses: a replacement", planreview.OnlyLosses, nil, plan(replaced), unconfirmed},
		{"losses: a shown one", planreview.OnlyLosses, plan(destroyed), plan(large, destroyed), ""},
		{"losses: a harmless remote run", planreview.OnlyLosses, nil, remote(0), ""},
		{"losses: a destructive remote run", planreview.OnlyLosses, nil, remote(1), unconfirmed},
	} {
		shown := planreview.NewShown(test.extent, func(s string) string { return s })
		if test.shown != nil {
			shown.Add("app", *test.shown)
		}
		got := ""
		if err := shown.Check("app", *test.actual); err != nil {
			got = err.Error()
		}
		if got != test.want {
			t.Errorf("%s: want %q, got %q", test.name, test.want, got)
		}
	}
}

func TestShownPlanCountsOnceAndForOneUnit(t *testing.T) {
	t.Parallel()
	plan := driver.Proposal{Resources: []changeset.Resource{{Address: "db", Action: changeset.Replace}}}
	shown := planreview.NewShown(planreview.AllChanges, func(s string) string { return s })
	shown.Add("app", plan)
	if shown.Check("web", plan) == nil {
		t.Error("the plan of app allows a change of web")
	}
	shown.Forget("app")
	if shown.Check("app", plan) == nil {
		t.Error("the plan allows a second replacement")
	}
}
