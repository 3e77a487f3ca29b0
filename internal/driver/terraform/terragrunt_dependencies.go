package terraform

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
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
		needed := rendered.Dependencies()
		if len(resource.DependencyNames(s.unit.Spec)) > 0 { // they may order the others, which validation checks
			needed = rendered.ReadDependencies()
		}
		s.warned.add(missingLinks(s.unit.Spec.Get("inputs"), s.unitsAt(needed))...)
	}
	for _, substitute := range resolution.Substitutes {
		isMadeUp := substitute.Kind == tgrun.Mock || substitute.Kind == tgrun.Absent
		switch used := substitute.String(); {
		case op.purpose == deploying:
			return &driver.Error{Op: "terragrunt " + op.command[0], Detail: strings.TrimSpace("it would use " + used + ", and mock outputs are never applied\n" + substitute.Cause),
				Fix: "deploy " + substitute.Dependency + " first, or give it these outputs and remove skip_outputs; nothing was applied"}
		case op.purpose.ignoresDependencies():
			s.cli.note("Terragrunt uses " + used + ".")
		case unitGaps(s.unit).knowsProducers() && unit.NeedsAtApply(ctx, substitute):
			return finalError{&driver.Error{Op: "terragrunt plan", Detail: "it uses " + used + ", which are neither in its state nor in its plan",
				Fix: "correct the names, or give " + substitute.Dependency + " these outputs and a Unit; mock outputs are never applied"}}
		case isMadeUp, substitute.Kind == tgrun.Old && !s.showsSubstitutesAsUnknown():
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
			planned[p.terragruntDir] = p.state.Changes
		}
	}
	return planned
}

// unitsAt replaces each stack among the dependencies by its units.
func (s *session) unitsAt(dependencies []string) (dirs []string) {
	reader := tgconfig.NewReader(checkoutTree{os.DirFS(s.unit.Checkout.Dir)}, &config.Reader{})
	for _, dir := range dependencies {
		dirs = append(dirs, reader.UnitsAt(dir, driver.Variables(s.cli.env))...)
	}
	return dirs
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

// missingLinks returns a warning for each Terragrunt dependency that the Unit does not reference in spec.inputs.
//
// gitopsctr orders Units by their references, not by Terragrunt's dependency blocks. A Unit therefore needs a fromReceipt reference to
// /applied/path of each dependency's Unit. That reference resolves to the dependency's directory, which is the value that this function
// looks for.
func missingLinks(inputs *document.Node, dependencies []string) (warnings []string) {
	for _, dir := range dependencies {
		if slices.ContainsFunc(inputs.Fields(), func(f document.Field) bool { return f.Value.Str() != "" && path.Clean(f.Value.Str()) == dir }) {
			continue
		}
		warnings = append(warnings, fmt.Sprintf("The Unit lacks its Terragrunt dependency %s, so it may run too early and does not follow its outputs:\n"+
			"Add to spec.inputs, with the name of that directory's Unit: %s: {fromReceipt: {unit: NAME, pointer: /applied/path, dryFallback: %[1]s}}",
			dir, cmp.Or(strings.Trim(path.Base(dir), "./"), "root")))
	}
	return warnings
}
