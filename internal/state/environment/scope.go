package environment

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Target selects an environment and, optionally, other refs than the configured ones.
type Target struct {
	Environment             string
	DesiredRef, ObservedRef string
	CandidateRef            string
	// Revision is the commit that Project and Environment are read from, "" for the worktree.
	Revision string
	// PullRequestBase is the branch into which a planned pull request will be merged, or "". The plan shows the deployment after the
	// merge, so the pull request's change gate replaces that of this branch.
	PullRequestBase string
	// MergeTarget is that branch too, or that of a merge request. Its commits are not lost, although the planned commit may lack them.
	MergeTarget string
}

// In returns the Target of the same request for an environment, with the refs that its documents name.
func (t Target) In(environment string) Target {
	return Target{Environment: environment, Revision: t.Revision, PullRequestBase: t.PullRequestBase, MergeTarget: t.MergeTarget}
}

// A Scope is the resolved configuration of one environment, as the run's own documents have it. The Rules can be stricter.
type Scope struct {
	Target
	// Tree holds Project and Configuration; nil means the worktree.
	Tree          *authored.Tree
	Project       Project
	Configuration *resource.Environment
	Refs          resource.Refs
	// Leases is nil if leases are off. The Scope of a View has those in force, which the Project may not name.
	Leases *lease.Store
	// Reserved are further refs that a candidate must not use.
	Reserved []resource.RefRole
}

// WithReserved returns the scope with other Reserved refs.
func (s *Scope) WithReserved(refs []resource.RefRole) *Scope {
	next := *s
	next.Reserved = refs
	return &next
}

// LeaseRef returns the lease branch, or "" without leases.
func (s *Scope) LeaseRef() string {
	if s.Leases == nil {
		return ""
	}
	return s.Leases.Ref()
}

// LeasePins returns the branches that must not have moved when desired state is pushed: the lease branch, or none without leases.
// Otherwise the push could change the document of a Unit that another run has leased meanwhile.
func (s *Scope) LeasePins() []string {
	if s.Leases == nil {
		return nil
	}
	return []string{s.Leases.Ref()}
}

// RequireLiveDesired returns an error if --desired-ref names another branch than the environment's own. Deletions call it: a
// teardown from such a branch would still destroy the environment's real infrastructure.
func (s *Scope) RequireLiveDesired() error {
	live, err := s.Project.Refs(s.Configuration, resource.RefOverrides{})
	if err != nil {
		return err
	}
	if live.Desired != s.Refs.Desired {
		return fmt.Errorf("deletions progress only on the environment's own desired ref %s, not on %s; leave --desired-ref out", live.Desired, s.Refs.Desired)
	}
	return nil
}

// ProposalRef resolves the candidate ref and refuses one that is a deployment ref of the environment.
func (s *Scope) ProposalRef(operation, id string) (string, error) {
	ref, err := s.Project.CandidateRef(s.Configuration, resource.RefOverrides{Candidate: s.CandidateRef}, operation, id)
	if err != nil {
		return "", err
	}
	lease, err := s.Project.LeaseRef(s.Environment)
	if err != nil {
		return "", err
	}
	taken := append([]resource.RefRole{{Role: "desired", Ref: s.Refs.Desired}, {Role: "observed", Ref: s.Refs.Observed},
		{Role: "lease", Ref: cmp.Or(s.LeaseRef(), lease)}}, s.Reserved...)
	for _, role := range taken {
		if role.Ref == ref {
			return "", fmt.Errorf("the candidate ref of %s is %q, which is the %s ref: give the candidate a branch of its own", s.Environment, ref, role.Role)
		}
	}
	return ref, nil
}

// UnknownUnit returns the error for a Unit that is not among the known ones.
func (s *Scope) UnknownUnit(name string, known []string) error {
	return fmt.Errorf("environment %s has no Unit %q on %s; %sit has %s", s.Environment, name, s.Refs.Desired,
		DidYouMean(name, known), cmp.Or(wording.Some(known, maxListed), "none"))
}

// NoDesired returns the error for a missing desired branch.
func (s *Scope) NoDesired() error {
	if s.Configuration.Policy.ChangesBy == resource.ChangesByPromotion {
		return fmt.Errorf("environment %s has no desired state: the branch %s does not exist; promote to it first", s.Environment, s.Refs.Desired)
	}
	err := fmt.Errorf("environment %s has no desired state: the branch %s does not exist; apply its Units first (gitopsctr apply --environment %s --authored)",
		s.Environment, s.Refs.Desired, s.Environment)
	return remedy.Offer(err, remedy.Converging(s.Environment).To(remedy.Update))
}

// UnknownPartition returns the error for a partition without Units.
func (s *Scope) UnknownPartition(name string, state *observed.State) error {
	var known []string
	for _, unit := range state.Names() {
		if p := state.Roots.PartitionOf(state.Unit(unit)); p != "" {
			known = append(known, p)
		}
	}
	slices.Sort(known)
	known = slices.Compact(known)
	return fmt.Errorf("environment %s has no Unit in partition %q on %s; %sits partitions: %s", s.Environment, name,
		s.Refs.Desired, DidYouMean(name, known), cmp.Or(wording.Some(known, maxListed), "none"))
}
