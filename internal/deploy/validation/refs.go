package validation

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A refChecker checks the names of the branches on which environments keep their state.
type refChecker struct {
	repository *environment.Repository
	tree       *authored.Tree
	project    environment.Project

	// configured are the branches of all environments, nil until they are read.
	configured []environment.RoleRef
}

// check checks that an environment's branches are well formed, have one purpose each and are not source branches.
func (c *refChecker) check(ctx context.Context, env *resource.Environment) error {
	refs, err := c.project.Refs(env, resource.RefOverrides{})
	if err != nil {
		return &document.Error{File: env.File, Pointer: "/spec/refs", Message: err.Error()}
	}
	if c.configured == nil {
		names, err := environment.Names(c.tree, c.project)
		if err != nil {
			return err
		}
		c.configured = append(environment.ConfiguredRefs(c.tree, c.project, names),
			environment.NeighbourRefs(c.tree)...)
	}
	own := []environment.RoleRef{{Environment: env.Name, Role: resource.DesiredRole, Ref: refs.Desired},
		{Environment: env.Name, Role: resource.ObservedRole, Ref: refs.Observed}}
	lease, err := c.project.LeaseRef(env.Name)
	if err != nil {
		return &document.Error{File: c.project.File, Pointer: "/spec/effectLease/store/branch/ref", Message: err.Error()}
	}
	if lease != "" {
		own = append(own, environment.RoleRef{Environment: env.Name, Role: resource.LeaseRole, Ref: lease})
	}
	if ref, fixed := environment.FixedCandidate(c.project, env, ""); fixed {
		own = append(own, environment.RoleRef{Environment: env.Name, Role: resource.CandidateRole, Ref: ref})
	}
	return environment.Placed(c.repository.CheckRefs(ctx, own, c.configured), c.project, env)
}
