package unblock

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
)

// reasonToRelease returns why a lease can be released, or "". It takes the request's word for the facts that nothing can check.
func (op *Operation) reasonToRelease(ctx context.Context, l leases.Lease, r RecoverLeasesRequest) string {
	switch {
	case l.IsKept() && r.StateRecovered:
		return "its state was recovered"
	case l.IsKept(): // its run has kept it on purpose, because the tool could not save the state
		return ""
	}
	switch holder, _ := op.Runner.Leases.HolderOf(ctx, l.EffectLease); {
	case holder == leases.HolderRunning:
		return ""
	case l.Ended:
		return "its effect had ended"
	case holder == leases.HolderEnded:
		return "its run is over"
	case r.Stopped:
		return "its run has stopped, as confirmed" + byName(op.Runner.Controller.By)
	}
	return ""
}
