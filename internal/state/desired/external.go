package desired

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Receipt implements expression.Lookup.
func (l unitLookup) Receipt(name string) (expression.Evidence, error) {
	if resource.IsExternal(name) {
		return l.external(name, (*observed.Evidence).Receipt)
	}
	return l.Evidence.Receipt(name)
}

// external calls read for the evidence of a producer in another environment. Whatever makes the consumer wait, the cause is
// NotDeployed. The cause is stored in the candidate, and a change gate verifies a candidate by building it again. That build knows
// only whether the producer was deployed, so it could not reproduce a more specific cause.
func (l unitLookup) external(name string, read func(*observed.Evidence, string) (expression.Evidence, error)) (expression.Evidence, error) {
	notDeployed := &expression.Unavailable{Cause: expression.NotDeployed, Producer: name}
	if receipt, err := l.State.DeployedReceipt(name); receipt == nil {
		return expression.Evidence{}, cmp.Or[error](err, notDeployed)
	}
	owner, unit := l.State.Locate(name)
	evidence, err := read(evidenceOf(owner, owner.Unit(unit)), unit)
	if wait, ok := errors.AsType[*expression.Unavailable](err); ok {
		notDeployed.Detail = wait.Detail
		notDeployed.Invalid = wait.Invalid
		return evidence, notDeployed
	}
	return evidence, err
}

// evidenceOf serves the Receipt and the artifacts of one published Unit.
func evidenceOf(state *observed.State, u *observed.Unit) *observed.Evidence {
	return &observed.Evidence{State: state, Candidate: func(string) (*resource.Unit, string, bool) { return u.Unit, u.Blob, true }}
}

// externalHint returns the remedy for a producer in another environment that is not deployed.
func externalHint(state *observed.State, name string) string {
	environment, _ := resource.SplitExternal(name)
	switch owner, unit := state.Locate(name); {
	case owner == nil || owner.Unit(unit) == nil:
		return fmt.Sprintf("environment %s has no desired Unit %q; converge it first, or correct the names", environment, unit)
	case owner.Unit(unit).Metadata.Deletion != nil:
		return fmt.Sprintf("Unit %q is being deleted", name)
	}
	return "converge environment " + environment + " first"
}

// ExternalProducers returns the Units of other environments that a document reads, in fallbacks too, sorted.
func ExternalProducers(u *resource.AuthoredUnit) []string {
	return slices.DeleteFunc(readsOf(u), func(name string) bool { return !resource.IsExternal(name) })
}
