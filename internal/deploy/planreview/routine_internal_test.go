package planreview

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestOnlyADisposableReplacementIsRoutine(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		resource        changeset.Resource
		forbidden, want bool
	}{
		"a replacement":    {resource: changeset.Resource{Type: "Job", Action: changeset.Replace}, want: true},
		"a removal":        {resource: changeset.Resource{Type: "Job", Action: changeset.Destroy}},
		"another type":     {resource: changeset.Resource{Type: "Service", Action: changeset.Replace}},
		"with data":        {resource: changeset.Resource{Type: "Job", Action: changeset.Replace, HoldsData: true}},
		"a server":         {resource: changeset.Resource{Type: "Job", Action: changeset.Replace, HoldsData: true, Server: true}, want: true},
		"stranded":         {resource: changeset.Resource{Type: "Job", Action: changeset.Replace, Stranded: "it was imported"}},
		"fail-on: destroy": {resource: changeset.Resource{Type: "Job", Action: changeset.Replace}, forbidden: true},
	} {
		c.resource.Address = "a"
		r := &Reviewer{policy: Policy{Disposable: []string{"Job"}, ForbidDestroy: c.forbidden}}
		changes := driver.Changes{Resources: []driver.ResourceChange{{Address: "a", Action: string(c.resource.Action)}}}
		if got := r.WithRoutine(driver.Proposal{Resources: []changeset.Resource{c.resource}}, changes).Resources[0].Routine; got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}
