package environment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// A StateRefError refuses a state branch that has another use, because a run would overwrite it.
type StateRefError struct {
	Environment string
	Role        resource.Role
	Ref         string
	// What describes the other use.
	What string
	// danger describes the consequence. The default depends on the role.
	danger string
}

func (e *StateRefError) Error() string {
	danger := "a run would replace its files"
	example := fmt.Sprintf("gitopsctr/%s/%s", e.Role, e.Environment)
	switch e.Role {
	case resource.LeaseRole:
		danger = "leases would be written among its files"
		example = "gitopsctr/leases"
	case resource.CandidateRole:
		danger = "a proposal needs a branch of its own"
		example = "gitopsctr/candidates/" + e.Environment + "/mine"
	}
	danger = cmp.Or(e.danger, danger)
	return fmt.Sprintf("the %s ref of %s is %q, %s: %s; name a branch that only gitopsctr writes, for example %s",
		e.Role, e.Environment, e.Ref, e.What, danger, example)
}

// A RoleRef is a branch with its environment and role.
type RoleRef struct {
	Environment string
	Role        resource.Role
	Ref         string
}

// ConfiguredRefs returns the branches of the named environments. It skips those with unreadable documents.
func ConfiguredRefs(tree *authored.Tree, p Project, names []string) []RoleRef {
	var out []RoleRef
	for _, name := range names {
		env, _, err := Load(tree, p, name)
		if err != nil {
			continue
		}
		if refs, err := p.Refs(env, resource.RefOverrides{}); err == nil {
			out = append(out, RoleRef{name, resource.DesiredRole, refs.Desired}, RoleRef{name, resource.ObservedRole, refs.Observed})
		}
		if lease, err := p.LeaseRef(name); err == nil && lease != "" {
			out = append(out, RoleRef{name, resource.LeaseRole, lease})
		}
		if ref, fixed := FixedCandidate(p, env, ""); fixed {
			out = append(out, RoleRef{name, resource.CandidateRole, ref})
		}
	}
	return out
}

// FixedCandidate returns the candidate ref of an environment, and whether it is the same for all proposals. It finds out by
// expanding the ref's template for two different proposals.
func FixedCandidate(p Project, env *resource.Environment, override string) (string, bool) {
	ref, err := p.CandidateRef(env, resource.RefOverrides{Candidate: override}, "apply", strings.Repeat("0", 12))
	if err != nil {
		return "", false
	}
	other, err := p.CandidateRef(env, resource.RefOverrides{Candidate: override}, "delete", strings.Repeat("1", 12))
	return ref, err == nil && ref == other
}

// stateRefs returns the branches that a run may write.
func (s *Scope) stateRefs(gated bool) []RoleRef {
	out := []RoleRef{{s.Environment, resource.DesiredRole, s.Refs.Desired}, {s.Environment, resource.ObservedRole, s.Refs.Observed}}
	if s.Leases != nil {
		out = append(out, RoleRef{s.Environment, resource.LeaseRole, s.Leases.Ref()})
	}
	if gated {
		if ref, fixed := FixedCandidate(s.Project, s.Configuration, s.CandidateRef); fixed {
			out = append(out, RoleRef{s.Environment, resource.CandidateRole, ref})
		}
	}
	return out
}

// CheckScope returns an error if a state branch of the scope is also used for something else, by the clone or by any environment
// of any Project.
func (r *Repository) CheckScope(ctx context.Context, s *Scope) error {
	return r.checkScope(ctx, s, s.ownGate())
}

// checkScope is CheckScope with or without the branch for candidates.
func (r *Repository) checkScope(ctx context.Context, s *Scope, gated bool) error {
	tree := s.Project.tree
	names, err := Names(tree, s.Project)
	if err != nil {
		return err
	}
	if problem := checkRoleTemplates(s); problem != nil {
		return problem
	}
	return r.CheckRefs(ctx, s.stateRefs(gated), slices.Concat(ConfiguredRefs(tree, s.Project, names), NeighbourRefs(tree)))
}

// checkRoleTemplates refuses a desired ref that is named like an observed ref, such as gitopsctr/observed/qa, and vice versa,
// because a future environment may need that branch. It skips the check if the Project's templates overlap, so that the default ref
// is named like the other role too.
func checkRoleTemplates(s *Scope) error {
	usual, err := s.Project.Refs(&resource.Environment{Name: s.Environment}, resource.RefOverrides{})
	if err != nil {
		return nil //nolint:nilerr // the Scope has refs of its own
	}
	for _, own := range []struct {
		role       resource.Role
		ref, usual string
		other      resource.Role
		template   string
	}{
		{resource.DesiredRole, s.Refs.Desired, usual.Desired, resource.ObservedRole, s.Project.ObservedTemplate},
		{resource.ObservedRole, s.Refs.Observed, usual.Observed, resource.DesiredRole, s.Project.DesiredTemplate},
	} {
		if name := environmentIn(own.template, own.ref); name != "" && environmentIn(own.template, own.usual) == "" {
			return &StateRefError{Environment: s.Environment, Role: own.role, Ref: own.ref,
				What: fmt.Sprintf("the %s ref of %s", own.other, name)}
		}
	}
	return nil
}

// environmentIn returns the environment for which a template yields ref, or "".
func environmentIn(template, ref string) string {
	before, after, templated := strings.Cut(template, "{environment}")
	rest, begins := strings.CutPrefix(ref, before)
	name, ends := strings.CutSuffix(rest, after)
	matches := templated && begins && ends
	if !matches || resource.CheckName(name) != nil {
		return ""
	}
	return name
}

// aliasedBranch returns the branch to which Git resolves a name such as "heads/main" or "origin/main", or "".
func (r *Repository) aliasedBranch(ctx context.Context, ref string) string {
	for _, prefix := range []string{"heads/", "remotes/" + r.Remote + "/", r.Remote + "/"} {
		branch, ok := strings.CutPrefix(ref, prefix)
		if !ok {
			continue
		}
		for _, known := range []string{"refs/heads/" + branch, "refs/remotes/" + r.Remote + "/" + branch} {
			if _, ok := r.Store.KnownBranch(ctx, known); ok {
				return branch
			}
		}
	}
	return ""
}

// CheckRefs returns a *StateRefError if one of refs is also used for something else: by one of the configured refs, or as a
// source branch of the clone. CheckHeads checks the remote.
func (r *Repository) CheckRefs(ctx context.Context, refs, configured []RoleRef) error {
	for i, own := range refs {
		problem := &StateRefError{Environment: own.Environment, Role: own.Role, Ref: own.Ref}
		for _, other := range slices.Concat(refs[:i], configured) {
			shared := own.Role == resource.LeaseRole && other.Role == resource.LeaseRole // one branch may serve several environments
			sameUse := other.Environment == own.Environment && other.Role == own.Role
			if other.Ref == own.Ref && !shared && !sameUse {
				problem.What = fmt.Sprintf("the %s ref of %s", other.Role, other.Environment)
				return problem
			}
			if strings.HasPrefix(own.Ref, other.Ref+"/") || strings.HasPrefix(other.Ref, own.Ref+"/") {
				problem.What = fmt.Sprintf("and the %s ref of %s is %q", other.Role, other.Environment, other.Ref)
				problem.danger = "a branch and a directory of branches cannot have the same name"
				return problem
			}
		}
		if branch := r.aliasedBranch(ctx, own.Ref); branch != "" {
			problem.What = fmt.Sprintf("which is another spelling of the branch %q", branch)
			problem.danger = "a second branch would be created"
			return problem
		}
		switch own.Ref {
		case r.Store.Clone.CurrentBranch():
			problem.What = "the branch that the worktree is on, with the source"
			return problem
		case r.Store.Clone.KnownDefaultBranch(r.Remote):
			problem.What = "the default branch of the remote"
			return problem
		}
		for _, known := range []string{"refs/heads/" + own.Ref, "refs/remotes/" + r.Remote + "/" + own.Ref} {
			if head, ok := r.Store.KnownBranch(ctx, known); ok {
				if problem.What = describeProject(head); problem.What != "" {
					return problem
				}
			}
		}
	}
	return nil
}

// refField returns an error without a message, at the field that configures the ref of a role.
func refField(p Project, env *resource.Environment, role resource.Role) *document.Error {
	problem := &document.Error{File: env.File, Pointer: "/spec/refs/" + string(role)}
	root := env.Document
	if !root.Path("spec", "refs").Has(string(role)) {
		problem.File = p.File
		problem.Pointer = "/spec/environmentDefaults/refs/" + string(role)
		root = p.Document
	}
	if role == resource.LeaseRole {
		problem.File = p.File
		problem.Pointer = "/spec/effectLease/store/branch/ref"
		root = p.Document
	}
	problem.Line, problem.Column = root.Locate(problem.Pointer)
	return problem
}

// Placed adds to a *StateRefError the position of the field that configures the ref. It returns other errors unchanged, and also
// the error for a ref that a flag or input named.
func (s *Scope) Placed(err error) error {
	var problem *StateRefError
	if !errors.As(err, &problem) {
		return err
	}
	override := map[resource.Role]string{resource.DesiredRole: s.DesiredRef, resource.ObservedRole: s.ObservedRef,
		resource.CandidateRole: s.CandidateRef}
	if override[problem.Role] != "" {
		return err
	}
	return Placed(err, s.Project, s.Configuration)
}

// Placed adds the position to a *StateRefError. Other errors are unchanged.
func Placed(err error, p Project, env *resource.Environment) error {
	var problem *StateRefError
	if !errors.As(err, &problem) {
		return err
	}
	placed := refField(p, env, problem.Role)
	placed.Message = problem.Error()
	return placed
}
