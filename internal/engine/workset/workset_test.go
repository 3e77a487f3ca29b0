package workset_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed/observedtest"
)

var dev = &environment.Scope{Target: environment.Target{Environment: "dev"}}

func TestSelection(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		selection workset.Selection
		// want are the covered Units, or a part of the error.
		want    string
		refused bool
	}{
		"the zero value covers all":        {workset.Selection{}, "app db", false},
		"a Unit leaves out the others":     {workset.Selection{Units: []string{"db"}}, "db", false},
		"a partition has no other's Units": {workset.Selection{Partition: "core"}, "", false},
		"an unknown Unit":                  {workset.Selection{Units: []string{"web"}}, `has no Unit "web"`, true},
		"an unknown Stack":                 {workset.Selection{Stacks: []string{"shop"}}, `no Stack "shop"`, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			set := workset.Set{Selection: test.selection, State: observedtest.State(t, "app db"), Documents: &builder.Documents{}}
			err := set.CheckUnits(dev)
			if test.refused {
				wantError(t, test.want, err)
			} else if got := strings.Join(set.Covered(), " "); err != nil || got != test.want {
				t.Errorf("want %q, got %q, %v", test.want, got, err)
			}
		})
	}
}

func TestNamedUnitsMustExist(t *testing.T) {
	t.Parallel()
	view := &environment.View{Scope: dev, State: observedtest.State(t, "app db")}
	_, err := workset.Named(view, []string{"web"}, nil)
	wantError(t, `has no Unit "web"`, err)
	_, err = workset.Named(view, nil, []string{"shop"})
	wantError(t, `has no Stack "shop" with Units`, err)
	if got, err := workset.Named(view, []string{"db"}, nil); err != nil || strings.Join(got, " ") != "db" {
		t.Errorf("want db, got %v, %v", got, err)
	}
}

func wantError(t *testing.T, want string, err error) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("want the error %q, got %v", want, err)
	}
}
