package desired

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
)

const templateRevision = "0123456789abcdef0123456789abcdef01234567"

// owned is the declaration of a Unit that the Stack "shop" makes of its template, pinned to the template's revision.
func owned(t testing.TB, name, revision string) Declaration {
	t.Helper()
	text := strings.Replace(terraformUnit(name, "size: 1"), "{path: "+name+"}", "{path: "+name+", revision: "+revision+"}", 1)
	d := authoredDocument(t, "shop.yaml", text)
	d.Owner = &resource.OwnerReference{APIVersion: resource.CoreAPI, Kind: "Stack", Name: "shop", UID: "d1-" + strings.Repeat("3", 32)}
	return d
}

// ownedInput applies shop/api, whose template is at another revision than the run, beside a root Unit of the same local name.
func ownedInput(t testing.TB, desired plane, revision, apiAt string) Input {
	t.Helper()
	s := setting{authored: plane{"api.yaml": terraformUnit("api", "size: 1")}, source: plane{"api/main.tf": "# of the run"}, desired: desired, revision: revision}
	in := s.input(t)
	in.Declarations = append(in.Declarations, owned(t, "api", apiAt))
	in.Source.At = func(_ context.Context, asked string) (*source.Index, error) {
		return source.NewIndex(sources{plane{"api/main.tf": "# of " + asked}})
	}
	return in
}

func TestOwnedUnitHasItsOwnSourceRevision(t *testing.T) {
	t.Parallel()
	c, err := Resolve(t.Context(), ownedInput(t, nil, revision, templateRevision))
	check(t, err)
	root, unit := c.Unit("api"), c.Unit("shop/api")
	if root == nil || unit == nil {
		t.Fatalf("want both Units, got %v", slices.Sorted(maps.Keys(c.Files)))
	}
	if got := root.Source().Revision; got != revision {
		t.Errorf("root: want the revision of the run, got %s", got)
	}
	if got := unit.Source().Revision; got != templateRevision {
		t.Errorf("owned: want the revision of the template, got %s", got)
	}
	if root.Source().InputHash == unit.Source().InputHash {
		t.Error("the files of two revisions differ, but the input hashes are equal")
	}
	want := resource.Metadata{Name: "api", UID: resource.OwnedUID("api", "shop", "d1-"+strings.Repeat("3", 32)), Owner: owned(t, "api", templateRevision).Owner}
	if diff := cmp.Diff(want, unit.Metadata); diff != "" {
		t.Errorf("metadata (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"api", "shop/api"}, c.ChangedUnits()); diff != "" {
		t.Errorf("changed Units (-want +got):\n%s", diff)
	}
}

// TestOwnedUnitsMoveWithTheirTemplate: a root Unit keeps its revision while its inputs are the same; an owned one goes where its
// template goes, and nowhere else.
func TestOwnedUnitsMoveWithTheirTemplate(t *testing.T) {
	t.Parallel()
	in := ownedInput(t, nil, revision, templateRevision)
	first, err := Resolve(t.Context(), in)
	check(t, err)
	before := after(first, nil)

	later := strings.Repeat("b", 40)
	in = ownedInput(t, before, later, templateRevision)
	c, err := Resolve(t.Context(), in)
	check(t, err)
	if edits := c.Edits(); len(edits) != 0 {
		t.Errorf("the template stays where it is: want no edits, got %v", edits)
	}

	in = ownedInput(t, before, later, later)
	in.Source.At = func(context.Context, string) (*source.Index, error) {
		return source.NewIndex(sources{plane{"api/main.tf": "# of " + templateRevision}}) // the same files
	}
	c, err = Resolve(t.Context(), in)
	check(t, err)
	if diff := cmp.Diff([]string{"shop/api"}, c.ChangedUnits()); diff != "" {
		t.Errorf("the template moves: changed Units (-want +got):\n%s", diff)
	}
	d, _ := c.Decision("shop/api")
	if diff := cmp.Diff(difference.Causes{{Kind: reason.RevisionRefreshed}, {Kind: reason.ContentChanged}}[:len(d.Causes)], d.Causes); diff != "" || len(d.Causes) == 0 {
		t.Errorf("causes (-want +got):\n%s", diff)
	}
}

func TestRevisionOfAnOwnedUnitThatCannotBeRead(t *testing.T) {
	t.Parallel()
	in := ownedInput(t, nil, revision, templateRevision)
	in.Source.At = func(_ context.Context, asked string) (*source.Index, error) {
		return nil, errors.New(asked + " cannot be read")
	}
	_, err := Resolve(t.Context(), in)
	if err == nil || !strings.Contains(err.Error(), "Unit shop/api: "+templateRevision+" cannot be read") {
		t.Errorf("want an error that names the Unit and the revision, got %v", err)
	}
}
