package terraform

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/planerrors"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

// resolveDependencies decides which outputs Terragrunt gets for the unit's dependency blocks. If a dependency was planned earlier in
// this run, those are its planned outputs.
//
// Where the real value of an output is not known, a substitute stands in for it: a mock output, the old value or a placeholder. A
// deployment or drift check that would use a substitute fails. A plan fails if that is certain, and otherwise warns if a substitute
// makes it inexact.
//
// The function also warns if the Unit's spec does not reference a dependency.
func (s *session) resolveDependencies(ctx context.Context, op operation, unit *tgrun.Unit, rendered tgrun.Config) error {
	resolution, err := unit.Resolve(ctx, rendered, op.command[0], plannedOutputs(s.unit))
	if err != nil {
		return err
	}
	s.resolution = resolution
	if !op.purpose.ignoresDependencies() {
		s.warned.add(rendered.MissingLinks(s.unit.Spec)...)
	}
	for _, substitute := range resolution.Substitutes {
		switch used := substitute.String(); {
		case op.purpose == deploying:
			return substitute.Refusal(op.command[0])
		case op.purpose.ignoresDependencies():
			s.cli.note("Terragrunt uses " + used + ".")
		case unitGaps(s.unit).KnowsProducers() && unit.NeedsAtApply(ctx, substitute):
			return planerrors.Final(&driver.Error{Op: "terragrunt plan",
				Detail: "it uses " + used + ", which are neither in its state nor in its plan",
				Fix:    "correct the names, or give " + substitute.Dependency + " these outputs and a Unit; mock outputs are never applied"})
		case substitute.IsMock(), substitute.Kind == tgrun.Old && !s.showsSubstitutesAsUnknown():
			s.warned.add("The plan uses " + used + ". The apply uses the real values, and may do more than the plan shows.")
		}
	}
	return nil
}

// plannedOutputs returns the output changes of the Terragrunt units among a Unit's producers.
func plannedOutputs(u driver.Unit) tgrun.Planned {
	planned := tgrun.Planned{}
	for _, p := range plannedStates(u) {
		if p.terragruntDir != "" {
			planned[p.terragruntDir] = p.State.Changes
		}
	}
	return planned
}

// showsSubstitutesAsUnknown reports whether the plan will show the values that depend on substitutes as "known after apply". The caller
// of the plan must have asked for unknown values, and the substitutes must affect only inputs, because only variables can be made
// unknown.
func (s *session) showsSubstitutesAsUnknown() bool {
	return (s.unit.Upstream.ShowUnknown || len(s.unit.Unknown) > 0) && !s.resolution.BeyondInputs
}

// substitutesInexactness returns the reason why substitutes make a plan inexact, or "".
func (s *session) substitutesInexactness() string {
	if len(s.resolution.Substitutes) == 0 || s.showsSubstitutesAsUnknown() {
		return ""
	}
	return "it uses " + s.resolution.Substitutes[0].String()
}

// unknownInputs returns the declared variables whose Terragrunt inputs have unknown parts, unless the Unit overrides them.
func (s *session) unknownInputs() (variables []config.PlannedVariable) {
	for _, input := range s.resolution.Inputs {
		_, fromJob := driver.Lookup(s.unit.Env.Apply(s.driver.options.Env), "TF_VAR_"+input.Name)
		v, declared := s.cli.module.Variable(input.Name)
		if !declared || fromJob || s.spec.Terraform.Variables.Has(input.Name) {
			continue
		}
		if v.Type == "" || v.Type == "string" { // Terragrunt passes a mapping or a list as JSON, which such a variable does not decode
			input.Value = document.NewString(expression.Placeholder)
			if len(expression.Placeholders(input.Given)) > 0 {
				input.Given = input.Value
			}
		}
		variables = append(variables, config.PlannedVariable{Variable: v, Value: input.Value, Given: input.Given})
	}
	return variables
}
