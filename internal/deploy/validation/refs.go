package validation

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// refs checks the branches of an environment: well formed, each for one purpose, and none that people work on, as far as the
// clone and the documents tell.
func (v *validation) refs(env *resource.Environment, file string) error {
	refs, err := v.project.Refs(env, resource.RefOverrides{})
	if err != nil {
		return &document.Error{File: file, Pointer: "/spec/refs", Message: err.Error()}
	}
	if v.configured == nil {
		names, err := environment.Names(v.Repository.Work, v.project)
		if err != nil {
			return err
		}
		v.configured = append(environment.ConfiguredRefs(v.Repository.Work, v.project, names),
			environment.NeighbourRefs(v.Repository.Work)...)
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
	return environment.Placed(v.Repository.CheckRefs(v.ctx, own, v.configured), v.project, env)
}
