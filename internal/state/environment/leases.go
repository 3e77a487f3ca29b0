package environment

import "context"

// withLeasesInForce returns a scope with the lease branch of the default branch, or else that of the source branch, or else its own.
// Leases exclude each other only on one branch, so the default branch comes first: it is the one that every run knows.
//
// An unusable lease branch is skipped, so that a typo prevents neither its own fix nor a rollback.
func (r *Repository) withLeasesInForce(ctx context.Context, own *Scope, declared []declaration) (*Scope, error) {
	for _, d := range declared {
		leases, err := r.OpenLeases(d.scope.Project, own.Environment, own.Refs)
		if err != nil || leases == nil {
			continue
		}
		if leases.Ref() == own.LeaseRef() {
			break
		}
		heads, err := r.Heads(ctx, leases.Ref())
		if err != nil {
			return nil, err
		}
		theirs := *d.scope
		theirs.Leases = leases
		if r.CheckScope(ctx, &theirs) == nil && r.CheckHeads(theirs.stateRefs(false), heads) == nil {
			s := *own
			s.Leases = leases
			return &s, nil
		}
	}
	return own, nil
}

// WithLeasesInForce returns a scope with the leases that its View would have. It is for commands that read or release leases without one.
func (r *Repository) WithLeasesInForce(ctx context.Context, s *Scope) *Scope {
	return r.ReadRules(ctx, s).own
}
