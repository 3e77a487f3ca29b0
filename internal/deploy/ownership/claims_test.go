package ownership

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

func TestConflictNeedsAnotherUnitWithTheSameClaim(t *testing.T) {
	t.Parallel()
	errLost := errors.New("the revision is lost")
	confirms := func(claim *driver.Claim, err error) func(context.Context) (*driver.Claim, error) {
		return func(context.Context) (*driver.Claim, error) { return claim, err }
	}
	for _, tt := range []struct {
		name    string
		other   Claimant
		want    bool
		wantErr error
	}{
		{"another Unit", Claimant{Environment: "dev", Unit: "app"}, true, nil},
		{"the same name in another environment", Claimant{Environment: "prod", Unit: "db"}, true, nil},
		{"another version of the Unit", Claimant{Environment: "dev", Unit: "db"}, false, nil},
		{"a claim that its own revision confirms", Claimant{Unit: "app", Confirm: confirms(&driver.Claim{Key: "state"}, nil)}, true, nil},
		{"another claim at its own revision", Claimant{Unit: "app", Confirm: confirms(&driver.Claim{Key: "other"}, nil)}, false, nil},
		{"no claim at its own revision", Claimant{Unit: "app", Confirm: confirms(nil, nil)}, false, nil},
		{"a revision that cannot be read", Claimant{Unit: "app", Confirm: confirms(nil, errLost)}, false, errLost},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			db := &Claimant{Environment: "dev", Unit: "db", Claim: driver.Claim{Key: "state"}}
			got, err := Conflict(t.Context(), db, []*Claimant{db, &tt.other})
			if (got == &tt.other) != tt.want || got == db || !errors.Is(err, tt.wantErr) {
				t.Errorf("want a conflict: %t, with the error %v; got %v, %v", tt.want, tt.wantErr, got, err)
			}
		})
	}
}

func TestRemedyForASharedClaim(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, unit string
		other      Claimant
		want       string
	}{
		{"a document of the same environment", "data", Claimant{Environment: "dev", Unit: "db"}, "give Unit data one of its own"},
		{"a document of another environment", "db", Claimant{Environment: "prod", Unit: "db"}, "give Unit db one of its own: a copied document"},
		{"a desired Unit", "data", Claimant{Environment: "dev", Unit: "db", Desired: true, UID: "1"},
			"if db was renamed, add movedFrom: db to the spec of data;"},
		{"a Unit that is marked for deletion", "data", Claimant{Environment: "dev", Unit: "db", Desired: true, UID: "1", Deleting: true,
			cancel: []remedy.Remedy{remedy.Remedy{Operation: remedy.CancelDelete}.About("dev", "db", "1")}},
			"if db was renamed, add movedFrom: db to the spec of data, and remove its deletion mark with gitopsctr delete unit"},
		{"a Stack that is partly destroyed", "data", Claimant{Environment: "dev", Unit: "shop/db", Desired: true, UID: "1", Deleting: true},
			"if shop/db was renamed, stop managing it, which destroys nothing more, and run this again: gitopsctr delete stack"},
		{"a Unit of another Stack", "store/db", Claimant{Environment: "dev", Unit: "shop/db", Desired: true, UID: "1"},
			"if shop/db was renamed, add movedFrom: shop to the spec of the Stack store;"},
		{"a Stack of another environment", "shop/db", Claimant{Environment: "prod", Unit: "shop/db", Desired: true, UID: "1"},
			"if shop/db was moved from prod to dev, stop managing it there, which destroys nothing, and run this again: " +
				"gitopsctr delete stack --environment prod --name shop --keep-resources;"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			if got := adviceFor(&Claimant{Environment: "dev", Unit: tt.unit}, &tt.other).text; !strings.HasPrefix(got, tt.want) {
				t.Errorf("want %q, got %q", tt.want, got)
			}
		})
	}
}
