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
	if _, err := c.project.Refs(env, resource.RefOverrides{}); err != nil {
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
	if _, err := c.project.LeaseRef(env.Name); err != nil {
		return &document.Error{File: c.project.File, Pointer: "/spec/effectLease/store/branch/ref", Message: err.Error()}
	}
	own := environment.ConfiguredRefs(c.tree, c.project, []string{env.Name})
	return environment.Placed(c.repository.CheckRefs(ctx, own, c.configured), c.project, env)
}
