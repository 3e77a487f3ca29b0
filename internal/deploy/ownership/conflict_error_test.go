package ownership

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestConflictIsReportedWithOrWithoutADocument(t *testing.T) {
	t.Parallel()
	other := &Claimant{Environment: "dev", Unit: "db", Where: "db.yaml"}
	claimant := &Claimant{Environment: "dev", Unit: "data", Claim: driver.Claim{Shown: "the state shop", Pointer: "/backend"}}

	const want = "Unit data of environment dev and Unit db of environment dev (db.yaml) both have the state shop, " +
		"and each would destroy the other's resources; give Unit data one of its own"
	err := ConflictError(claimant, other)
	if shared, ok := errors.AsType[*SharedError](err); !ok || shared.Error() != want {
		t.Errorf("without a document: want %q, got %v", want, err)
	}

	spec, err := document.Decode("data.yaml", []byte("source: {path: data}\nbackend: shop\n"))
	if err != nil {
		t.Fatal(err)
	}
	claimant.Authored = &resource.AuthoredUnit{}
	claimant.Authored.File, claimant.Authored.Spec = "data.yaml", spec
	err = ConflictError(claimant, other)
	if at, ok := errors.AsType[*document.Error](err); !ok || at.File != "data.yaml" || at.Line != 2 || at.Pointer != "/spec/backend" {
		t.Errorf("with a document: want an error at /spec/backend in data.yaml:2, got %v", err)
	}
}
