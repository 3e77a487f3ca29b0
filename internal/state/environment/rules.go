package environment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Rules are the policy, change gate, allowed sources, minimum evidence, refs and leases that apply to a run. The default branch and the
// source branch have a say in them, so that no checkout can loosen them. Scope.Configuration keeps the run's own values, because documents
// read and store those.
//
// Rules never change. Each View has them, and the code that writes a branch or locks a Unit takes a View and enforces them itself.
type Rules struct {
	// own is the scope of the run, with the leases in force.
	own *Scope
	// declared has the environment on the default branch and on the source branch.
	declared []declaration
	// naming are those of them that may name the refs.
	naming []declaration
	policy *Policy
	// gateBranch is the first of these branches that has a change gate, or "".
	gateBranch string
	// failure is the reason why the branches could not be read, or nil. The rules are then those of the run's own document.
	failure error
	// consulted is set if the run has tried to read the branches.
	consulted bool
}

// ReadRules returns the rules of a scope. After the run's first fetch, it needs the network only for a head of the default branch or the
// source branch that the clone lacks, and for a lease branch that the scope does not name.
//
// It returns no error, so that status and hold work during an incident. Policy and CheckWritable report a branch that could not be read.
func (r *Repository) ReadRules(ctx context.Context, s *Scope) Rules {
	rules, err := r.readRules(ctx, s)
	if err != nil {
		rules = ownRules(s)
		rules.failure = fmt.Errorf("read the policy of %s: %w", s.Environment, err)
	}
	rules.consulted = true
	return rules
}

func (r *Repository) readRules(ctx context.Context, s *Scope) (rules Rules, err error) {
	var branches []declaration
	if !r.Offline { // an offline run deploys nothing
		if branches, err = r.readBranches(ctx, s.Environment); err != nil {
			return rules, err
		}
	}
	rules.declared = withScope(branches)
	if rules.own, err = r.withLeasesInForce(ctx, s, rules.declared); err != nil {
		return rules, err
	}
	for _, d := range rules.declared {
		if d.scope.ownGate() && d.branch != s.PullRequestBase {
			rules.gateBranch = cmp.Or(rules.gateBranch, d.branch)
		}
	}
	if rules.naming, err = r.withCurrentRefs(ctx, rules); err != nil {
		return rules, err
	}
	if rules.policy, err = r.combinedPolicy(ctx, s, rules.declared); err != nil {
		return rules, err
	}
	for _, d := range branches {
		r.reportInvalid(s.Environment, d)
		rules.policy.Policy = rules.policy.TightenDestroy(r.skippedDestroy(s, d.skipped))
	}
	return rules, nil
}

// ownRules returns the rules of a scope's own document, if it has one. They allow no write.
func ownRules(s *Scope) Rules {
	rules := Rules{own: s, policy: &Policy{Policy: resource.DefaultPolicy()}}
	if s.Configuration != nil {
		rules.policy.Policy = s.Configuration.Policy
	}
	return rules
}

// Policy returns the policy in force, or an error if a branch could not be read.
func (r Rules) Policy() (*Policy, error) {
	if r.failure != nil {
		return nil, r.failure
	}
	return r.policy, nil
}

// Gated reports whether a change gate protects the desired branch.
func (r Rules) Gated() bool { return r.own.ownGate() || r.gateBranch != "" }

func (s *Scope) ownGate() bool { return s.Configuration.ChangeGate == resource.PullRequestGate }

// GateBranch returns the branch that adds a change gate to a configuration without one, or "".
func (r Rules) GateBranch() string {
	if r.own.ownGate() {
		return ""
	}
	return r.gateBranch
}

// CheckGate refuses a misplaced gate, a candidate ref without a gate, and a candidate ref that is a deployment ref.
// Operations that publish call it before any work.
func (r Rules) CheckGate(operation string) error {
	if err := r.own.Configuration.CheckPlacement(); err != nil {
		return err
	}
	if r.Gated() {
		_, err := r.own.ProposalRef(operation, "000000000000")
		return err
	}
	if r.own.CandidateRef == "" {
		return nil
	}
	return cmp.Or(r.checkFetched(), fmt.Errorf("--candidate-ref is given, but environment %s has no change gate, so nothing is proposed there; "+
		"leave it out, or set spec.changeGate: pullRequest", r.own.Environment))
}

// A SourceList is the promotion.allowedSources of one branch. Branch is "" for the run's own document.
type SourceList struct {
	Branch  string
	Sources []string
}

// SourceLists returns the lists that must all have the source of a promotion: that of the default branch, and then that of a named source
// branch. If neither has the environment, it returns the run's own.
func (r Rules) SourceLists() (lists []SourceList) {
	for _, d := range r.declared {
		if d.authoritative {
			lists = append(lists, SourceList{d.branch, d.scope.Configuration.AllowedSources})
		}
	}
	if lists == nil {
		return []SourceList{{Sources: r.own.Configuration.AllowedSources}}
	}
	return lists
}

// AllowedSources returns the environments that may be promoted from.
func (r Rules) AllowedSources() []string {
	lists := r.SourceLists()
	allowed := slices.Clone(lists[0].Sources)
	for _, list := range lists[1:] {
		allowed = slices.DeleteFunc(allowed, func(name string) bool { return !slices.Contains(list.Sources, name) })
	}
	return allowed
}

// EvidenceBranch returns the first branch on which the environment has the minimumEvidence reconciled, or "".
func (r Rules) EvidenceBranch() string {
	for _, d := range r.declared {
		if d.scope.Configuration.MinimumEvidence == resource.ReconciledEvidence {
			return d.branch
		}
	}
	return ""
}

// CheckWritable returns an error if the branches with the rules could not be fetched, or name other refs than the run does. Writers
// enforce it. An operation calls it only to fail before it reports on the wrong branch or asks a question.
func (r Rules) CheckWritable() error { return cmp.Or(r.checkFetched(), r.CheckRefNames()) }

// checkFetched returns the failure, except for a branch that has long been invalid, which has no rules to apply.
func (r Rules) checkFetched() error {
	if errors.As(r.failure, new(*noValidVersionError)) {
		return nil
	}
	return r.failure
}

// CheckRefNames refuses a desired or observed ref that the run's documents name, but neither the default nor the source branch does. A run
// that wrote it would bypass the environment's holds, and keep a second record of the same resources. It is the part of CheckWritable
// that applies to holds.
func (r Rules) CheckRefNames() error {
	if !r.consulted {
		return errors.New("nothing can be written, because the rules of the environment have not been read")
	}
	if len(r.naming) == 0 {
		return nil
	}
	s := r.own
	for _, ref := range []struct {
		role     resource.Role
		override string
		in       func(*Scope) string
	}{
		{resource.DesiredRole, s.DesiredRef, func(s *Scope) string { return s.Refs.Desired }},
		{resource.ObservedRole, s.ObservedRef, func(s *Scope) string { return s.Refs.Observed }},
	} {
		agrees := func(d declaration) bool { return ref.in(d.scope) == ref.in(s) }
		if ref.override != "" || slices.ContainsFunc(r.naming, agrees) {
			continue
		}
		first := r.naming[0]
		problem := refField(s.Project, s.Configuration, ref.role)
		problem.Message = fmt.Sprintf("the %s ref of %s is %q, but %s names %q", ref.role, s.Environment, ref.in(s), first.branch, ref.in(first.scope))
		problem.Fix = fmt.Sprintf("if this commit is old, run from %[1]s or copy its refs; to rename the branch, merge the new name into %[1]s first",
			first.branch)
		return problem
	}
	return nil
}
