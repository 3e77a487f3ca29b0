package action

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
)

// The engine must learn that documents are untrusted wherever it reads them, or it would fetch their templates and charts.
func TestUntrustedCodeIsRestrictedOrRefused(t *testing.T) {
	t.Parallel()
	enforce := func(c Call) error {
		return enforceTrust(t.Context(), nil, Request{Call: c, Trust: Trust{Untrusted: &driver.UntrustedSource{Reason: "a fork"}}})
	}
	plan, prepare, dry := &planCall{}, &prepareCall{}, &apply.Request{Dry: true}
	for c, r := range map[Call]*apply.Request{plan: &plan.ApplyRequest, prepare: &prepare.Request, &applyCall{Request: dry}: dry} {
		if err := enforce(c); err != nil || r.Untrusted == nil {
			t.Errorf("%T: want it restricted, got %+v, %v", c, r, err)
		}
	}
	for _, c := range []Call{&applyCall{Request: &apply.Request{}}, &convergeCall{Request: &converge.Request{}}, &promoteCall{Request: &promote.Request{Dry: true}}, &reconcileCall{Request: &reconcile.Request{Plan: true}}, &verifyCall{Request: &reconcile.VerifyRequest{}}} {
		if err := enforce(c); !errors.As(err, new(*params.InputError)) {
			t.Errorf("%T: want it refused, got %v", c, err)
		}
	}
}
