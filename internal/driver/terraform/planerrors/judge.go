// Package planerrors decides whether the error of a plan is final, which means that the deployment will have it too. It starts no tool.
//
// The plan of a pull request may lack values, because the Unit's producers are not applied yet. Gaps describes what is lacking. An error
// is excused only if a gap can explain it. Any other error fails the check of the pull request, as it would fail the merge.
package planerrors

import (
	"context"
	"os"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// A Judge recognizes the errors of a plan that are final although the plan has gaps.
type Judge struct {
	Gaps Gaps
	// Dir is the directory of the root module.
	Dir string
	// Tofu is set if OpenTofu plans the module, and Terragrunt if that has prepared it.
	Tofu, Terragrunt bool
	// LeavesToJob reports whether only the deploying job may set a variable.
	LeavesToJob func(ctx context.Context, variable string) bool
	// Validate returns the errors that the command validate finds.
	Validate func(ctx context.Context) []plans.Diagnostic
	// CertainLosses returns the addresses that the failed plan is certain to destroy, given Gaps.LostIDs.
	CertainLosses func(ctx context.Context, lostIDs []string) []string
}

// FailsAnyway reports whether the last attempt to plan has an error that no value of a producer can cure.
func (j Judge) FailsAnyway(ctx context.Context, diagnostics []plans.Diagnostic) bool {
	refusesRealValue := func(d plans.Diagnostic) bool { return j.refusesRealValue(ctx, d) }
	refusesLastValues := len(ProtectedResources(diagnostics)) > 0 && !j.Gaps.madeUp && j.Gaps.onlyValues()
	return refusesLastValues || slices.ContainsFunc(diagnostics, refusesRealValue) || j.failsValidation(ctx, diagnostics)
}

// HasFinalError reports whether the error of one attempt to plan is final, even if a later attempt would succeed. Only the first has no
// last or made-up value in place of an unknown one.
func (j Judge) HasFinalError(ctx context.Context, diagnostics []plans.Diagnostic, first bool) bool {
	if first {
		return j.FailsEvaluation(ctx, diagnostics) || j.losesProtected(ctx, diagnostics)
	}
	return !j.Gaps.madeUp && j.losesProtected(ctx, diagnostics)
}

// FailsEvaluation reports whether a plan in which all missing values are unknown has failed on the known ones.
func (j Judge) FailsEvaluation(ctx context.Context, diagnostics []plans.Diagnostic) bool {
	return j.Gaps.OnlyUnknown() && slices.ContainsFunc(diagnostics, func(d plans.Diagnostic) bool {
		switch d.Summary {
		case "Output refers to sensitive values":
			return !j.Gaps.sensitive
		case "Unable to find remote state":
			return !j.Gaps.newState
		}
		if !slices.Contains(evaluationErrors, d.Summary) || j.Gaps.awaitsName(d) || missingOutsideFile.MatchString(d.Detail) {
			return false
		}
		// config.Rewrite leaves variable blocks as they are, so they read the last values of root variables, and the stored states.
		file, line, inRule := ruleOf(d)
		switch {
		case unusableVariable.MatchString(d.Detail), inRule && path.Dir(file) == ".":
			return j.refusesRealValue(ctx, d)
		case inRule:
			module := os.DirFS(platform.Absolute(j.Dir, path.Dir(file)))
			_, onlyVariables := config.RuleVariables(module, j.Tofu, path.Base(file), line)
			return onlyVariables
		}
		return true
	})
}

// losesProtected reports whether a plan was refused for the loss of a protected resource, and that loss is certain.
func (j Judge) losesProtected(ctx context.Context, diagnostics []plans.Diagnostic) bool {
	protected := ProtectedResources(diagnostics)
	if len(protected) == 0 || !j.Gaps.onlyValues() {
		return false
	}
	lost := j.CertainLosses(ctx, j.Gaps.lostIDs)
	return slices.ContainsFunc(protected, func(address string) bool { return slices.Contains(lost, address) })
}

// failsValidation reports whether the command validate, which uses no values and no state, finds an error of the plan too.
func (j Judge) failsValidation(ctx context.Context, diagnostics []plans.Diagnostic) bool {
	suspects := slices.DeleteFunc(slices.Clone(diagnostics), func(d plans.Diagnostic) bool {
		return j.Gaps.awaitsName(d) || missingOutsideFile.MatchString(d.Detail) // validate reads files
	})
	if j.Gaps.code || len(suspects) == 0 {
		return false
	}
	return slices.ContainsFunc(j.Validate(ctx), func(found plans.Diagnostic) bool { return Contains(suspects, found) })
}

// refusesRealValue reports whether a diagnostic is about a missing or invalid variable, and involves only root variables that have their
// real values. Secrets and other settings may set any variable, and so may Terragrunt's dependencies.
func (j Judge) refusesRealValue(ctx context.Context, d plans.Diagnostic) bool {
	unsureOfInputs := j.Terragrunt && (j.Gaps.code || !j.Gaps.KnowsProducers())
	if j.Gaps.settings || unsureOfInputs {
		return false
	}
	isGuessed := func(name string) bool { return slices.Contains(j.Gaps.variables, name) || j.LeavesToJob(ctx, name) }
	if match := unusableVariable.FindStringSubmatch(d.Detail); match != nil {
		return !isGuessed(match[1] + match[2])
	}
	file, line, inRule := ruleOf(d)
	if !inRule {
		return false
	}
	names, onlyVariables := config.RuleVariables(os.DirFS(j.Dir), j.Tofu, file, line)
	return onlyVariables && !slices.ContainsFunc(names, isGuessed)
}
