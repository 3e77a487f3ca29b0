package neighbors

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed/observedtest"
)

// An adopter is a driver whose Units may declare any object but "foreign".
type adopter struct {
	drivertest.Stub
	driver.Adopter
}

func (adopter) MayDeclare(_ *document.Node, id string) bool { return id != "foreign" }
func (adopter) Login(*document.Node) *document.Node         { return nil }

// subjectOf returns the plan of the Unit "self" among those of observedtest.State. The Units of waiting wait for a reference.
func subjectOf(t *testing.T, units string, waiting ...string) Subject {
	t.Helper()
	state := observedtest.State(t, "self=tf:self "+units)
	state.Blocks = map[string]string{}
	for _, name := range waiting {
		state.Blocks[name] = "it waits"
	}
	view := &environment.View{Scope: &environment.Scope{}, State: state, Observed: gitstate.EmptySnapshot()}
	return Subject{View: view, Unit: state.Unit("self"), Action: report.Plan, IsPreview: true, DocumentsRevision: "abc",
		Declarations: []desired.Declaration{*declaration(t, "new=tf:new")}}
}

func declaration(t *testing.T, word string) *desired.Declaration {
	t.Helper()
	u := observedtest.Unit(t, word)
	return &desired.Declaration{Unit: &resource.AuthoredUnit{Kind: u.Kind, Name: u.Metadata.Name, Spec: u.Spec}}
}

// directoryOf returns a Directory in which only Terraform Units are adopters.
func directoryOf(s Subject, inGit UnpublishedDocuments, ask Asker) *Directory {
	find := func(context.Context, *environment.View, string) UnpublishedDocuments { return inGit }
	return NewDirectory(s.View, nil, driver.NewRegistry(adopter{}), find, ask)
}

// states holds the state of each neighbor by name.
type states map[string]driver.NeighborState

func statesOf(all []driver.Neighbor) states {
	found := states{}
	for _, n := range all {
		found[n.Name] = n.State
	}
	return found
}

func TestNeighborsAndPeers(t *testing.T) {
	t.Parallel()
	const pending, waits, isDesired = driver.NeighborPending, driver.NeighborWaiting, driver.NeighborDesired
	for name, c := range map[string]struct {
		units            string
		waiting          []string
		action           report.Action
		neighbors, peers states
	}{
		"alone":                        {neighbors: states{}, peers: states{}},
		"another adopter":              {units: "db=tf:db", neighbors: states{"db": pending}, peers: states{"db": isDesired}},
		"another kind":                 {units: "script", neighbors: states{}, peers: states{}},
		"a marked Unit is only a peer": {units: "db=tf:db!", neighbors: states{}, peers: states{"db": isDesired}},
		"a Unit that waits":            {units: "new=tf:old", waiting: []string{"new"}, neighbors: states{"new": waits}, peers: states{"new": waits}},
		"a new Unit that waits":        {waiting: []string{"new"}, neighbors: states{"new": waits}, peers: states{"new": waits}},
		"a drift check has only peers": {units: "db=tf:db", action: report.Verify, neighbors: states{}, peers: states{"db": isDesired}},
	} {
		s := subjectOf(t, c.units, c.waiting...)
		if c.action != "" {
			s.Action = c.action
		}
		around := directoryOf(s, UnpublishedDocuments{}, nil).Around(t.Context(), s)
		all, known := around.Neighbors()
		ownership, err := around.Ownership(t.Context())
		if err != nil || known == (c.action == report.Verify) {
			t.Errorf("%s: got known %t and the error %v", name, known, err)
		}
		if diff := cmp.Diff([]states{c.neighbors, c.peers}, []states{statesOf(all), statesOf(ownership.Peers)}); diff != "" {
			t.Errorf("%s: neighbors and peers (-want +got):\n%s", name, diff)
		}
	}
}

func TestADriverIsAskedOnlyOnce(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		id      string
		failure error
		want    int
	}{
		"an answer serves all runs":         {id: "own", want: 1},
		"a failure serves only its own run": {id: "own", failure: errors.New("timeout"), want: 2},
		"an object that it cannot declare":  {id: "foreign"},
	} {
		s, got := subjectOf(t, "db=tf:db"), 0
		d := directoryOf(s, UnpublishedDocuments{}, func(context.Context, *environment.View, driver.Adopter, Document) (driver.Inventory, error) {
			got++
			return driver.Inventory{}, c.failure
		})
		for range 2 { // runs
			all, _ := d.Around(t.Context(), s).Neighbors()
			for range 2 { // objects
				if _, err := all[0].Declares(t.Context(), c.id); !errors.Is(err, c.failure) {
					t.Errorf("%s: want the error %v, got %v", name, c.failure, err)
				}
			}
		}
		if got != c.want {
			t.Errorf("%s: want %d calls, got %d", name, c.want, got)
		}
	}
}

func TestUnpublishedDocuments(t *testing.T) {
	t.Parallel()
	withLogin := declaration(t, "db=tf:db")
	withLogin.Unit.Spec = withLogin.Unit.Spec.With("env", document.NewMap().With("KUBECONFIG", document.NewString("other")))
	for name, c := range map[string]struct {
		units    string
		document *desired.Declaration
		// want says for each neighbor whether its driver is asked.
		want map[string]bool
	}{
		"a new Unit":                  {document: declaration(t, "db=tf:db"), want: map[string]bool{"db": true}},
		"a new login is not used":     {document: withLogin, want: map[string]bool{"db": false}},
		"the Unit's own document":     {document: declaration(t, "self=tf:next"), want: map[string]bool{}},
		"no adopter":                  {document: declaration(t, "script"), want: map[string]bool{}},
		"a Unit that is deleted":      {units: "db=tf:db!", document: declaration(t, "db=tf:db"), want: map[string]bool{}},
		"a successor of another kind": {units: "db!", document: declaration(t, "db=tf:db"), want: map[string]bool{"db": true}},
	} {
		s := subjectOf(t, c.units)
		answer := func(context.Context, *environment.View, driver.Adopter, Document) (driver.Inventory, error) {
			return driver.Inventory{}, nil
		}
		got := map[string]bool{}
		for _, n := range directoryOf(s, UnpublishedDocuments{Units: []*desired.Declaration{c.document}}, answer).Around(t.Context(), s).Unpublished() {
			_, err := n.Declares(t.Context(), "own")
			got[n.Name] = err == nil
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
