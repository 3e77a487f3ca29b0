package holds

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestLift(t *testing.T) {
	t.Parallel()
	orders := Hold{Target: "1", Reason: "orders", Units: []string{"api", "web"}, Unchanged: []string{"db"}}
	freeze := Hold{Reason: "freeze", Units: []string{"api", "db"}, All: true}
	list := List{orders, freeze}
	with := func(h Hold, units, except []string) Hold {
		h.Units, h.Except = units, except
		return h
	}
	tests := []struct {
		name string
		lift Lift
		want List
	}{
		{"nothing", Lift{}, list},
		{"everything", Lift{IDs: list.IDs()}, nil},
		{"only the holds that it names", Lift{IDs: []string{orders.ID()}}, List{freeze}},
		{"one Unit of each hold", Lift{IDs: list.IDs(), Units: []string{"api"}},
			List{with(orders, []string{"web"}, nil), with(freeze, []string{"db"}, []string{"api"})}},
		{"the last Units end a rollback's hold, but no freeze", Lift{IDs: list.IDs(), Units: []string{"api", "db", "web"}},
			List{with(freeze, nil, []string{"api", "db", "web"})}},
		{"an empty selection", Lift{IDs: list.IDs(), Units: []string{}}, list},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(tt.want, list.After(tt.lift), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestLiftFreesAddedProducers(t *testing.T) {
	t.Parallel()
	list := List{
		{Target: "1", Units: []string{"api", "base", "image", "test"}, AddedProducers: map[string][]string{"api": {"image"}, "image": {"base"}}},
		{Reason: "freeze", Units: []string{"image"}},
	}
	for unit, want := range map[string][]string{"api": {"test"}, "base": {"api", "image", "test"}, "test": {"api", "base", "image"}} {
		got := list.After(Lift{IDs: list.IDs(), Units: []string{unit}})
		if diff := cmp.Diff(want, got[0].Units); diff != "" {
			t.Errorf("lift of %s (-want +got):\n%s", unit, diff)
		}
		if diff := cmp.Diff(list[1:], got[1:]); diff != "" {
			t.Errorf("the lift of %s changed another hold (-want +got):\n%s", unit, diff)
		}
	}
}

func TestLiftCommandWith(t *testing.T) {
	t.Parallel()
	second := Hold{Environment: "prod", Target: "1", Units: []string{"app"}}
	rollback := func(units ...string) Hold { return Hold{Environment: "prod", Target: "2", Units: units} }
	for _, tt := range []struct {
		name    string
		earlier Hold
		lifted  bool
		flags   string
	}{
		{name: "the same Unit", earlier: rollback("app"), lifted: true},
		{name: "another Unit of the service", earlier: rollback("worker"), lifted: true},
		{name: "another service too", earlier: rollback("web", "worker"), lifted: true, flags: " --unit app,worker"},
		{name: "only another service", earlier: rollback("web")},
		{name: "a manual hold", earlier: Hold{Environment: "prod", Units: []string{"app"}}},
		{name: "an earlier attempt of the same rollback", earlier: second},
	} {
		want := second.LiftCommand()
		if tt.lifted {
			want = List{tt.earlier, second}.LiftCommand() + tt.flags
		}
		if got := (List{tt.earlier}).LiftCommandWith(second, []string{"app", "test", "worker"}); got != want {
			t.Errorf("%s: want %q, got %q", tt.name, want, got)
		}
	}
}
