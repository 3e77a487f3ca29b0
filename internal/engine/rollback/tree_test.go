package rollback

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// TestRecreatedUnitHasTheRecordedUID is the UID of a Unit that comes back after it was finalized.
func TestRecreatedUnitHasTheRecordedUID(t *testing.T) {
	t.Parallel()
	u, err := resource.DecodeUnit("units/extra.yaml", []byte(`apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: extra, uid: d1-4ea381b1bd6d8b8ac0fab6993b942e23}
spec:
  source:
    path: net
    revision: 7a336c40dcba32ac06d0209540570b71ee3cda97
    driverVersion: 2
    inputHash: sha256:b821cffbc66c96e27e8c92ea70833fe9712029b5d6c8d22aca41361290d93f6e
    inputs: ["**/*.tf"]
  terraform: null
  inputs: null
  resolvedInputs: null
`))
	if err != nil {
		t.Fatal(err)
	}
	unit := &observed.Unit{Unit: u, Name: "extra"}
	if want, got := "d1-4ea381b1bd6d8b8ac0fab6993b942e23", recreatedUID(unit, nil); got != want {
		t.Errorf("the UID of the first incarnation is %s, want %s", got, want)
	}
	if want, got := "d1-af31bb90ba53c37de3a1979f38ac2404", recreatedUID(unit, []string{u.Metadata.UID}); got != want {
		t.Errorf("the UID of the second incarnation is %s, want %s", got, want)
	}
}
