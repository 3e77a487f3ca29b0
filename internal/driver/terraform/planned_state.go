package terraform

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// plannedState carries a producer's planned outputs to the plans that read its state.
type plannedState struct {
	state config.PlannedState
	// terragruntDir is the directory of a Terragrunt unit, by which dependency blocks name it, or "".
	terragruntDir string
}

// String implements driver.PlannedState.
func (plannedState) String() string { return "planned Terraform outputs" }

// plannedStateOf returns the changes to the outputs of a state, or nil if there are none.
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
