package inspect

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

func TestOptionsOfGet(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name             string
		refused, allowed Query
		want             string
	}{
		{"an unknown family", Query{Selector: "pods", Environment: "dev"}, Query{Selector: "units", Environment: "dev"},
			`there is nothing called "pods" to get`},
		{"a table as a list", Query{Selector: "units", Environment: "dev", AsList: true},
			Query{Selector: "units", Environment: "dev", AsList: true, Output: YAML}, "--as-list needs -o yaml or -o json"},
		{"names as a list", Query{Selector: "units", Environment: "dev", AsList: true, Output: Name},
			Query{Selector: "units", Environment: "dev", Output: Name}, "--as-list needs -o yaml or -o json"},
		{"the environments of an environment", Query{Selector: "environments", Environment: "dev"}, Query{Selector: "environments"},
			"environments are those of the working tree"},
		{"the environments of a revision", Query{Selector: "environments", DesiredRevision: "abc"}, Query{Selector: "environments"},
			"environments are those of the working tree"},
		{"no environment", Query{Selector: "units"}, Query{Selector: "units", AllEnvironments: true}, "specify an environment"},
		{"one environment and all", Query{Selector: "units", Environment: "dev", AllEnvironments: true},
			Query{Selector: "units", Environment: "dev"}, "--environment and --all-environments exclude each other"},
		{"one ref for all environments", Query{Selector: "units", AllEnvironments: true, DesiredRef: "state"},
			Query{Selector: "units", Environment: "dev", DesiredRef: "state"}, "refs and revisions belong to one environment"},
		{"an observed ref that is not read", Query{Selector: "promotions", Environment: "dev", ObservedRef: "receipts"},
			Query{Selector: "receipts", Environment: "dev", ObservedRef: "receipts"}, "does not depend on the observed ref"},
		{"the artifacts of all Receipts", Query{Selector: "receipts", Environment: "dev", Artifacts: true},
			Query{Selector: "receipts", Name: "img", Environment: "dev", Artifacts: true}, "belong to one Receipt"},
		{"the artifacts of a Unit", Query{Selector: "unit", Name: "img", Environment: "dev", Artifacts: true},
			Query{Selector: "receipt", Name: "img", Environment: "dev", Artifacts: true}, "belong to one Receipt"},
		{"one artifact and all", Query{Selector: "receipt", Name: "img", Environment: "dev", Artifact: "containers", Artifacts: true},
			Query{Selector: "receipt", Name: "img", Environment: "dev", Artifact: "containers"}, "--artifact and --artifacts exclude each other"},
		{"the producer of Units", Query{Selector: "units", Environment: "dev", Producer: "img"},
			Query{Selector: "artifacts", Environment: "dev", Producer: "img"}, "--producer belongs to artifacts"},
		{"an invalid producer", Query{Selector: "artifacts", Environment: "dev", Producer: "../img"},
			Query{Selector: "artifacts", Environment: "dev", Producer: "shop/img"}, "name"},
		{"a name in all families", Query{Selector: "all", Name: "app", Environment: "dev"}, Query{Selector: "all", Environment: "dev"},
			"all takes no name"},
		{"a qualified name of a Stack", Query{Selector: "stack", Name: "shop/api", Environment: "dev"},
			Query{Selector: "unit", Name: "shop/api", Environment: "dev"}, "name"},
		{"sorted documents", Query{Selector: "units", Environment: "dev", SortBy: "kind", Output: YAML},
			Query{Selector: "units", Environment: "dev", SortBy: "kind"}, "--sort-by orders rows"},
		{"an unknown column", Query{Selector: "units", Environment: "dev", SortBy: "kinds"},
			Query{Selector: "units", Environment: "dev", SortBy: "kind"}, `--sort-by: no column "kinds"`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			tt.refused.Output = cmp.Or(tt.refused.Output, Table)
			if err := tt.refused.Check(); !strings.Contains(fmt.Sprint(err), tt.want) {
				t.Errorf("want %q, got %v", tt.want, err)
			}
			tt.allowed.Output = cmp.Or(tt.allowed.Output, Table)
			if err := tt.allowed.Check(); err != nil {
				t.Errorf("the nearest valid query fails: %v", err)
			}
		})
	}
}
