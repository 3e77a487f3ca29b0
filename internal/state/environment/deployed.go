package environment

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A LastDeployment is the last successful deployment of a Unit: the document that ran, and its Receipt.
type LastDeployment struct {
	// Unit is the document that ran, which may be older than the desired one.
	Unit    *resource.Unit
	Receipt *resource.Receipt
	// Version changes whenever a run may have changed the Unit's outputs.
	Version string
}

// Deployed fetches the last deployment of a Unit of any environment of the Project. It returns nil if there is none.
func (r *Repository) Deployed(ctx context.Context, s *Scope, environment, name string) (_ *LastDeployment, err error) {
	refs := s.Refs
	if environment != s.Environment {
		if refs, err = r.refsOf(s, environment); err != nil {
			return nil, err
		}
	}
	heads, err := r.Heads(ctx, refs.Desired, refs.Observed)
	if err != nil {
		return nil, err
	}
	documents := orEmpty(heads[refs.Desired])
	evidence := orEmpty(heads[refs.Observed])
	if !HasUnit(documents, name) { // a Unit that was removed without a teardown may leave its Receipt behind
		return nil, nil
	}
	receipt, err := ReceiptIn(evidence, name)
	if receipt == nil {
		return nil, err
	}
	unit := cmp.Or(r.UnitAt(ctx, receipt.DesiredRevision, name), observed.UnitIn(documents, name))
	if unit == nil {
		return nil, nil
	}
	return &LastDeployment{Unit: unit, Receipt: receipt,
		Version: evidence.BlobID(receipt.File) + " " + evidence.BlobID(records.DeploymentPath(name)) + " " + evidence.BlobID(records.AttemptPath(name))}, nil
}
