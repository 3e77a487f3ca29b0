package environment

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// The default branch and the source branch also decide on an environment's gate, sources and refs, so that an old checkout cannot loosen
// them (docs/spec/policy.md, "Gates, sources and branches"). Scope.Configuration keeps the run's own values, because documents read and
// store them. The methods in this file know only those values until Repository.Policy has been read, which reading a view includes.

// Gated reports whether a change gate protects the desired branch.
func (s *Scope) Gated() bool { return s.ownGate() || s.GateBranch() != "" }

func (s *Scope) ownGate() bool { return s.Configuration.ChangeGate == resource.PullRequestGate }

// GateBranch returns the branch that adds a change gate to a configuration without one, or "".
func (s *Scope) GateBranch() string {
	if s.ownGate() {
		return ""
	}
	return s.policyInForce().gateBranch
}

// AllowedSources returns the environments that may be promoted from. branch is the default branch if that decides, and otherwise "".
func (s *Scope) AllowedSources() (sources []string, branch string) {
	for _, d := range s.policyInForce().declared {
		if d.isDefault {
			return d.scope.Configuration.AllowedSources, d.branch
		}
	}
	return s.Configuration.AllowedSources, ""
}

// CheckWritable is the first check of a run that writes. It returns an error if the branches with the rules cannot be fetched, and
// that of CheckRefNames.
func (r *Repository) CheckWritable(ctx context.Context, s *Scope) error {
	if err := r.requireRules(ctx, s); err != nil {
		return err
	}
	return s.CheckRefNames()
}

// requireRules reads the policy. It accepts a branch that has long been invalid, which has no rules to apply.
func (r *Repository) requireRules(ctx context.Context, s *Scope) error {
	if _, err := r.Policy(ctx, s); !errors.As(err, new(*noValidVersionError)) {
		return err
	}
	return nil
}

// CheckRefNames refuses a desired or observed ref that the scope's documents name, but neither the default nor the source branch does. A run
// that wrote it would bypass the environment's holds, and keep a second record of the same resources.
func (s *Scope) CheckRefNames() error {
	declared := s.policyInForce().declared
	if len(declared) == 0 {
		return nil
	}
	for _, ref := range []struct {
		role     resource.Role
		override string
		in       func(*Scope) string
	}{
		{resource.DesiredRole, s.DesiredRef, func(s *Scope) string { return s.Refs.Desired }},
		{resource.ObservedRole, s.ObservedRef, func(s *Scope) string { return s.Refs.Observed }},
	} {
		agrees := func(d declaration) bool { return ref.in(d.scope) == ref.in(s) }
		if ref.override != "" || slices.ContainsFunc(declared, agrees) {
			continue
		}
		first := declared[0]
		problem := refField(s.Project, s.Configuration, ref.role)
		problem.Message = fmt.Sprintf("the %s ref of %s is %q, but %s names %q", ref.role, s.Environment, ref.in(s), first.branch, ref.in(first.scope))
		problem.Fix = fmt.Sprintf("if this commit is old, run from %[1]s or copy its refs; to rename the branch, merge the new name into %[1]s first",
			first.branch)
		return problem
	}
	return nil
}
