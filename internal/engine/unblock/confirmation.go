package unblock

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
)

// checkToken refuses a confirmation that was given for another lease. While a job waits for its approver, a later run may lock the Unit.
func (r RecoverLeasesRequest) checkToken(selected []leases.Lease) error {
	for _, l := range selected {
		if r.Token != "" && l.Token != r.Token {
			return fmt.Errorf("Unit %s is locked by %s, and %q is not the token of that lock; run recover to see what it needs",
				l.QualifiedName, l.Owner, r.Token)
		}
	}
	return nil
}

// risks tells an approver what the request's confirmations are taken to mean.
func (r RecoverLeasesRequest) risks() (risks []string) {
	if r.Stopped {
		risks = append(risks, "Nothing checks that the run with the lock has stopped. If it has not, two runs will change the Unit at once.")
	}
	if r.StateRecovered {
		risks = append(risks, "Nothing checks that the state was stored. The next deployment creates the resources that it lacks again.")
	}
	return risks
}
