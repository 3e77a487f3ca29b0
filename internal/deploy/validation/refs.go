package validation

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// checkRefs checks that an environment's branches are well formed, have one purpose each and are not source branches.
func (v *validation) checkRefs(ctx context.Context, repository *environment.Repository, env *resource.Environment) error {
	refs, err := v.project.Refs(env, resource.RefOverrides{})
	if err != nil {
		return &document.Error{File: env.File, Pointer: "/spec/refs", Message: err.Error()}
	}
	if v.configured == nil {
		names, err := environment.Names(v.tree, v.project)
		if err != nil {
			return err
		}
		v.configured = append(environment.ConfiguredRefs(v.tree, v.project, names),
			environment.NeighbourRefs(v.tree)...)
	}
	own := []environment.RoleRef{{Environment: env.Name, Role: resource.DesiredRole, Ref: refs.Desired},
		{Environment: env.Name, Role: resource.ObservedRole, Ref: refs.Observed}}
	lease, err := v.project.LeaseRef(env.Name)
	if err != nil {
		return &document.Error{File: v.project.File, Pointer: "/spec/effectLease/store/branch/ref", Message: err.Error()}
	}
	if lease != "" {
		own = append(own, environment.RoleRef{Environment: env.Name, Role: resource.LeaseRole, Ref: lease})
	}
	if ref, fixed := environment.FixedCandidate(v.project, env, ""); fixed {
		own = append(own, environment.RoleRef{Environment: env.Name, Role: resource.CandidateRole, Ref: ref})
	}
	return environment.Placed(repository.CheckRefs(ctx, own, v.configured), v.project, env)
}
