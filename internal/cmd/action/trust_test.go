package action

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
)

// The engine must learn that documents are untrusted wherever it reads them, or it would fetch their templates and charts.
func TestUntrustedCodeIsRestrictedOrRefused(t *testing.T) {
	t.Parallel()
	enforce := func(c Call) error {
		return enforceTrust(t.Context(), nil, Request{Call: c, Trust: Trust{Untrusted: &driver.Distrust{Reason: "a fork"}}})
	}
	plan, prepare, dry := &planCall{}, &prepareCall{}, &engine.ApplyRequest{Dry: true}
	for c, r := range map[Call]*engine.ApplyRequest{plan: &plan.ApplyRequest, prepare: &prepare.ApplyRequest, callOf(nil, dry): dry} {
		if err := enforce(c); err != nil || r.Untrusted == nil {
			t.Errorf("%T: want it restricted, got %+v, %v", c, r, err)
		}
	}
	for _, c := range []Call{callOf(nil, &engine.ApplyRequest{}), callOf(nil, &engine.ConvergeRequest{}), callOf(nil, &engine.PromoteRequest{Dry: true}), callOf(nil, &engine.ReconcileRequest{Plan: true}), callOf(nil, &engine.VerifyRequest{})} {
		if err := enforce(c); !errors.As(err, new(*InputError)) {
			t.Errorf("%T: want it refused, got %v", c, err)
		}
	}
}
