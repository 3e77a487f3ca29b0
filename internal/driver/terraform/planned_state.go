package terraform

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/planerrors"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// A plannedState holds the changes that a plan would make to the outputs of a state. The controller passes it to the plans of later
// Units, which may read that state with terraform_remote_state or a Terragrunt dependency block.
type plannedState struct {
	planerrors.Producer
	// terragruntDir is the directory of a Terragrunt unit, by which dependency blocks name it, or "".
	terragruntDir string
}

// String implements driver.PlannedState.
func (plannedState) String() string { return "planned Terraform outputs" }

// plannedState returns the changes that p makes to the outputs of the Unit's state. It returns nil if there are none, or if p was not
// read from a JSON plan.
func (s *session) plannedState(p *plans.Plan, exact bool) driver.PlannedState {
	if p.Origin != plans.FromJSON || p.Changes.Outputs == 0 {
		return nil
	}
	producer := planerrors.Producer{Name: s.unit.QualifiedName, State: p.PlannedState(s.state.Addresses()), Exact: exact}
	planned := plannedState{Producer: producer}
	if exact {
		_, planned.LostIDs = p.CertainLosses(unitGaps(s.unit).LostIDs())
	}
	if s.spec.Terraform.Terragrunt != nil {
		planned.terragruntDir = path.Join(s.spec.Source.Path, s.spec.Terraform.Terragrunt.Unit)
	}
	return planned
}

// plannedStates returns the planned states of the Terraform Units among a Unit's producers.
func plannedStates(u driver.Unit) (states []plannedState) {
	for _, s := range u.Upstream.States {
		if planned, ok := s.(plannedState); ok {
			states = append(states, planned)
		}
	}
	return states
}
