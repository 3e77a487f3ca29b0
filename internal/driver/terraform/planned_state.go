package terraform

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// A plannedState holds the changes that a plan would make to the outputs of a state. The controller passes it to the plans of later
// Units, which may read that state with terraform_remote_state or a Terragrunt dependency block.
type plannedState struct {
	state config.PlannedState
	// terragruntDir is the directory of a Terragrunt unit, by which dependency blocks name it, or "".
	terragruntDir string
}

// String implements driver.PlannedState.
func (plannedState) String() string { return "planned Terraform outputs" }

// plannedStateOf returns the changes that p makes to the outputs of the state st. It returns nil if there are none, or if p was not
// read from a JSON plan.
func plannedStateOf(p *plans.Plan, st backend.State, unit spec) driver.PlannedState {
	if p.Origin != plans.FromJSON || p.Changes.Outputs == 0 {
		return nil
	}
	planned := p.PlannedState(st.Addresses())
	if unit.Terraform.Terragrunt != nil {
		return plannedState{planned, path.Join(unit.Source.Path, unit.Terraform.Terragrunt.Unit)}
	}
	return plannedState{state: planned}
}
