package schemacache

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// newLargeModule returns a module without resources, whose provider counts as large.
func newLargeModule(t *testing.T, variant string) Module {
	t.Helper()
	m := newModule(t, variant)
	m.Encrypted = false
	writeFile(t, filepath.Join(m.Dir, "main.tf"), "# empty")
	must(os.Truncate(installedProviders(m)[0].executable, largeExecutable))
	return m
}

// The provider returns its schema only after the pull has printed the state.
func TestTheStateIsPulledWhileALargeSchemaLoads(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ pull, wantOmitted []string }{
		"the type in the state is kept": {[]string{"touch " + proceedFile}, []string{"cloud_net"}},
		"a failed pull omits no type":   {[]string{"touch " + proceedFile, "fail no permission"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newLargeModule(t, "slow schema")
			session := newCache(t).Open(t.Context(), m)
			tool := release{pull: test.pull, saved: map[string]string{"tfconfig/m-/main.tf": "# empty"}}
			if native, err := tool.plan(t, session, m); native || err != nil {
				t.Fatalf("want a cached plan, got native = %t and %v", native, err)
			}
			if diff := cmp.Diff(test.wantOmitted, slices.Sorted(maps.Keys(session.reduction.omitted))); diff != "" {
				t.Errorf("omitted types (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOnlyTheFirstPlanPullsTheStateForALargeProviderThatIsNotServed(t *testing.T) {
	t.Parallel()
	m, cache := newLargeModule(t, "needs schema call"), newCache(t)
	for unit, want := range []bool{true, false} {
		pulled := filepath.Join(t.TempDir(), "pulled")
		native, err := release{pull: []string{"touch " + pulled}}.plan(t, cache.Open(t.Context(), m), m)
		if _, missing := os.Stat(pulled); !native || err != nil || (missing == nil) != want {
			t.Errorf("Unit %d: want a native plan and a pull: %t, got %t, %v and %v", unit, want, native, err, missing)
		}
	}
}
