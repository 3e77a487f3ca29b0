package action

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
)

// Trust says whether the code of a request may run drivers and publish. It is decided in two steps. parser.trust judges the event, and
// enforceTrust later judges the commit that the request really reads. The zero value trusts everything.
type Trust struct {
	// Untrusted is set if the event shows that the code is untrusted.
	Untrusted *driver.UntrustedSource
	// TrustedCommits limits trust to these commits, their history and the repository's branches. Empty means no limit.
	TrustedCommits []string
}

// trust returns the Trust for an operation on this event. It records an error if the operation must not run on untrusted code.
func (p *parser) trust(op params.Operation) Trust {
	origin := p.event.Origin()
	if origin.Untrusted != nil {
		p.refuseUntrusted(op, origin)
	}
	anySource := p.boolean("allow-unknown-source")
	switch {
	case slices.Contains([]params.Operation{params.Status, params.Get, params.Validate, params.CheckCandidate}, op): // they run no driver
	case op == params.Plan && p.boolean("allow-fork-plans"): // the user accepts the risk
	case origin.Untrusted != nil && (origin.Fork || !anySource): // allow-unknown-source does not cover forks
		return Trust{Untrusted: origin.Untrusted}
	case !anySource:
		return Trust{TrustedCommits: origin.Commits}
	}
	return Trust{}
}

// enforceTrust checks whether the commit that a request reads is trusted. If not, it marks a read-only request as untrusted and
// refuses any other.
func enforceTrust(ctx context.Context, e *engine.Engine, req Request) error {
	var revision string
	var readOnly *apply.Request // set if the request changes nothing
	switch c := req.Call.(type) {
	case *planCall:
		revision = c.SourceRevision
		readOnly = &c.ApplyRequest
		if c.Candidate != "" {
			req.TrustedCommits = nil // the checkout of a candidate is not read
		}
	case *prepareCall:
		revision = c.SourceRevision
		readOnly = &c.Request
	case *applyCall:
		revision = c.Request.SourceRevision
		if c.Request.Dry {
			readOnly = c.Request
		}
	case *convergeCall:
		revision = c.Request.SourceRevision
	case *promoteCall:
		revision = c.Request.SpecificationRevision
	}
	if req.Untrusted == nil && len(req.TrustedCommits) > 0 {
		trusted, reason, err := e.Checkout.Trusts(ctx, req.TrustedCommits, revision)
		if trusted || err != nil {
			return err
		}
		req.Untrusted = &driver.UntrustedSource{Reason: reason}
	}
	switch {
	case req.Untrusted == nil:
	case readOnly != nil:
		readOnly.Untrusted = req.Untrusted
	default:
		return &params.InputError{Input: "operation",
			Problem: fmt.Sprintf("is %s, which cannot run on untrusted code: %s", req.Operation, req.Untrusted.Reason),
			Fix:     "check out the commit of the event, push the commit to a branch first, or set allow-unknown-source"}
	}
	return nil
}

// refuseUntrusted refuses operations that would publish untrusted code or run drivers with it.
func (p *parser) refuseUntrusted(op params.Operation, origin Origin) {
	harmless := []params.Operation{params.Prepare, params.Plan, params.Comment, params.CheckCandidate, params.Status, params.Get,
		params.Validate}
	if slices.Contains(harmless, op) || (op == params.Apply && p.boolean("dry")) {
		return
	}
	fix := "use plan, or run it when the pull request is merged"
	if !origin.Fork {
		if p.boolean("allow-unknown-source") {
			return
		}
		fix = "use plan, or set allow-unknown-source if you trust everyone who can start this workflow or supply its commit"
	}
	p.fail("operation", fmt.Sprintf("is %s, which cannot run on untrusted code: %s", op, origin.Untrusted.Reason), fix)
}
