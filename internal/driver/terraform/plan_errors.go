package terraform

import (
	"context"
	"errors"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// A finalError is an error of a plan that the deployment will have too, whatever the Unit's producers bring. It sets
// driver.Plan.FailsAnyway. This file recognizes the errors that are final although the plan has gaps.
type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }

func isFinal(err error) bool { return errors.As(err, new(finalError)) }

// These match the detail of a diagnostic.
var (
	// sourceLine matches the line above a snippet, and mentionedLine one in the explanation.
	sourceLine    = regexp.MustCompile(` on (\S+) line (\d+)[,:]`)
	mentionedLine = regexp.MustCompile(` at \S+\.(tf|tofu)(\.json)?:\d`)
	// evaluatedByInit matches the things for which init uses values: the terraform block, module calls and variables.
	evaluatedByInit = regexp.MustCompile(`, in terraform:| module "| for var\.| on -backend-config`)
	// missingOutsideFile matches the error of a function such as file for an absolute path. A producer may create that file.
	missingOutsideFile = regexp.MustCompile(` no file exists at "?/`)
	// unusableVariable matches the name of a root variable that has no value, or one of a wrong type.
	unusableVariable = regexp.MustCompile(` root module input variable "([^"]+)" is not set| value (?:is not suitable )?for var\.(\S+) `)
	// protectedResource matches the address of a resource that the plan may not destroy.
	protectedResource = regexp.MustCompile(` Resource (?:instance )?(\S.*?) has (?:lifecycle\.)?prevent_destroy set`)
	// failedRule matches the line of a validation rule that is not met, or that cannot be evaluated.
	failedRule = regexp.MustCompile(` validation rule at (\S+):(\d+),|^ on (\S+) line (\d+), in variable "`)
)

// failsInitAnyway reports whether the output of a failed init names a line whose error no unknown value can explain.
func (c *cli) failsInitAnyway(output string, gaps planGaps) bool {
	readsVariables := c.tool.Product == tools.OpenTofu || c.module.Constants
	lacksValues := gaps.settings || (readsVariables && len(gaps.variables) > 0)
	return !gaps.code && slices.ContainsFunc(plans.ErrorsIn(output), func(d plans.Diagnostic) bool {
		namesLine := sourceLine.MatchString(d.Detail) || mentionedLine.MatchString(d.Detail)
		mayNeedValue := lacksValues && evaluatedByInit.MatchString(d.Detail)
		return namesLine && !mayNeedValue
	})
}

// failsAnyway reports whether the last plan has an error that no value of a producer can cure.
func (pl *planner) failsAnyway(ctx context.Context, gaps planGaps) bool {
	refusesRealValue := func(d plans.Diagnostic) bool { return pl.refusesRealValue(ctx, d, gaps) }
	refusesLastValues := len(protectedResources(pl.diagnostics)) > 0 && !gaps.madeUp && gaps.onlyValues()
	return refusesLastValues || slices.ContainsFunc(pl.diagnostics, refusesRealValue) || pl.failsValidation(ctx, gaps)
}

// evaluationErrors are the summaries of the errors that an unknown value never causes: an expression with such an operand is unknown too.
var evaluationErrors = []string{
	"Attempt to get attribute from null value", "Attempt to index null value", "Duplicate object key", "Error in function call",
	"Incorrect attribute value type", "Invalid function argument", "Invalid index", "Invalid operand", "Invalid template interpolation value",
	"Invalid value for input variable", "Invalid value for variable", "Iteration over non-iterable value", "Iteration over null value",
	"Missing map element", "Module output value precondition failed", "Resource precondition failed", "Unsupported attribute",
}

// hasFinalError reports whether the error of one attempt to plan is final, even if a later attempt would succeed. Only the first has no
// last or made-up value in place of an unknown one.
func (pl *planner) hasFinalError(ctx context.Context, gaps planGaps, first bool) bool {
	if first {
		return pl.failsEvaluation(ctx, gaps) || pl.losesProtected(ctx, gaps)
	}
	return !gaps.madeUp && pl.losesProtected(ctx, gaps)
}

// failsEvaluation reports whether a plan in which all missing values are unknown has failed on the known ones.
func (pl *planner) failsEvaluation(ctx context.Context, gaps planGaps) bool {
	return gaps.onlyUnknown() && slices.ContainsFunc(pl.diagnostics, func(d plans.Diagnostic) bool {
		switch d.Summary {
		case "Output refers to sensitive values":
			return !gaps.sensitive
		case "Unable to find remote state":
			return !gaps.newState
		}
		if !slices.Contains(evaluationErrors, d.Summary) || gaps.awaitsName(d) || missingOutsideFile.MatchString(d.Detail) {
			return false
		}
		// config.Rewrite leaves variable blocks as they are, so they read the last values of root variables, and the stored states.
		file, line, inRule := ruleOf(d)
		switch {
		case unusableVariable.MatchString(d.Detail), inRule && path.Dir(file) == ".":
			return pl.refusesRealValue(ctx, d, gaps)
		case inRule:
			module := os.DirFS(platform.Absolute(pl.cli.dir, path.Dir(file)))
			_, onlyVariables := config.RuleVariables(module, pl.cli.tool.Product == tools.OpenTofu, path.Base(file), line)
			return onlyVariables
		}
		return true
	})
}

// excuseDefaults makes the error of a plan no longer final if it may come from the default of a variable that only the deploying job sets.
// That is so if the Unit is unchanged, and its evaluation errors and refused losses remain with the stored states and the last values.
// Terragrunt's inputs always have the planned outputs, so they cannot be compared in this way.
func (pl *planner) excuseDefaults(ctx context.Context, err error, in config.PlannedInputs) error {
	final, found := errors.AsType[finalError](err)
	suspects := slices.DeleteFunc(slices.Clone(pl.diagnostics), func(d plans.Diagnostic) bool {
		return !slices.Contains(evaluationErrors, d.Summary) && !protectedResource.MatchString(d.Detail)
	})
	isComparable := found && len(suspects) > 0 && pl.settings.Terragrunt == nil
	if !isComparable || !pl.cli.leavesDefaultToJob(ctx) {
		return err
	}
	if len(in.Variables)+len(in.States) > 0 {
		stored, rewriteErr := pl.rewrite(config.PlannedInputs{Variables: in.Variables})
		if rewriteErr != nil {
			return err
		}
		if _, storedErr := pl.previewRewritten(ctx, stored); storedErr == nil {
			return err
		}
	}
	isNew := func(suspect plans.Diagnostic) bool {
		return !slices.ContainsFunc(pl.diagnostics, func(d plans.Diagnostic) bool { return identity(d) == identity(suspect) })
	}
	if slices.ContainsFunc(suspects, isNew) {
		return err
	}
	return final.error
}

// ruleOf returns the place of the validation rule that a diagnostic is about.
func ruleOf(d plans.Diagnostic) (file string, line int, found bool) {
	match := failedRule.FindStringSubmatch(d.Detail)
	if match == nil {
		return "", 0, false
	}
	line, _ = strconv.Atoi(match[2] + match[4]) // it matched digits
	return match[1] + match[3], line, true
}

// protectedResources returns the addresses of the resources whose prevent_destroy has refused a plan.
func protectedResources(diagnostics []plans.Diagnostic) (addresses []string) {
	for _, d := range diagnostics {
		if match := protectedResource.FindStringSubmatch(d.Detail); match != nil {
			addresses = append(addresses, match[1])
		}
	}
	return addresses
}

// losesProtected reports whether the last plan was refused for the loss of a protected resource, and that loss is certain. The tool saves
// such a plan despite its error.
func (pl *planner) losesProtected(ctx context.Context, gaps planGaps) bool {
	protected := protectedResources(pl.diagnostics)
	if _, err := os.Stat(pl.planFile); err != nil || len(protected) == 0 || !gaps.onlyValues() {
		return false
	}
	show := pl.showStep()
	show.planFile = pl.planFile
	p, err := pl.readPlan(ctx, show)
	if err != nil {
		return false // the error of the plan is reported
	}
	lost, _ := p.CertainLosses(gaps.lostIDs)
	return slices.ContainsFunc(protected, func(address string) bool { return slices.Contains(lost, address) })
}

// failsValidation reports whether the command validate, which uses no values and no state, finds an error of the last plan too.
func (pl *planner) failsValidation(ctx context.Context, gaps planGaps) bool {
	suspects := slices.DeleteFunc(slices.Clone(pl.diagnostics), func(d plans.Diagnostic) bool {
		return gaps.awaitsName(d) || missingOutsideFile.MatchString(d.Detail) // validate reads files
	})
	if gaps.code || len(suspects) == 0 {
		return false
	}
	done, err := pl.unit.Loading(ctx)
	if err != nil {
		return false
	}
	defer done()
	var output tailBuffer
	args := append([]string{"-no-color"}, pl.cli.variableFlags("validate")...)
	if _, err := pl.cli.run(ctx, step{name: "validate", args: args, quiet: true, progress: &output, ok: []int{1}}); err != nil {
		return false // the error of the plan is reported
	}
	return slices.ContainsFunc(plans.ErrorsIn(output.String()), func(found plans.Diagnostic) bool {
		return slices.ContainsFunc(suspects, func(d plans.Diagnostic) bool { return identity(d) == identity(found) })
	})
}

// identity returns the kind and the line of a diagnostic. The rest may differ between commands, like the order of the objects in a cycle.
func identity(d plans.Diagnostic) string {
	kind, _, _ := strings.Cut(d.Summary, ":")
	return kind + strings.Join(sourceLine.FindStringSubmatch(d.Detail), "")
}

// refusesRealValue reports whether a diagnostic is about a missing or invalid variable, and involves only root variables that have their
// real values. Secrets and other settings may set any variable, and so may Terragrunt's dependencies.
func (pl *planner) refusesRealValue(ctx context.Context, d plans.Diagnostic, gaps planGaps) bool {
	unsureOfInputs := pl.settings.Terragrunt != nil && (gaps.code || !gaps.knowsProducers())
	if gaps.settings || unsureOfInputs {
		return false
	}
	isGuessed := func(name string) bool { return slices.Contains(gaps.variables, name) || pl.cli.leavesToJob(ctx, name) }
	if match := unusableVariable.FindStringSubmatch(d.Detail); match != nil {
		return !isGuessed(match[1] + match[2])
	}
	file, line, inRule := ruleOf(d)
	if !inRule {
		return false
	}
	names, onlyVariables := config.RuleVariables(os.DirFS(pl.cli.dir), pl.cli.tool.Product == tools.OpenTofu, file, line)
	return onlyVariables && !slices.ContainsFunc(names, isGuessed)
}

// refusesAnyway reports whether checkPlan, which has refused a plan, will refuse that of the deployment too.
func (s *session) refusesAnyway(p *plans.Plan, exact bool) bool {
	gaps, upstream := s.gaps(), s.unit.Upstream
	if !gaps.code && s.observer.refusesDeclarations(p) {
		return true
	}
	return exact && upstream.ShowUnknown && !upstream.Inexact && !gaps.settings
}

// judgeTerragruntError makes an error of Terragrunt itself final if it ends a plan, and no unknown value can have caused it.
func (s *session) judgeTerragruntError(op operation, err error, standIns tgrun.StandIns) error {
	gaps := unitGaps(s.unit)
	mayHaveCause := gaps.lacksInputs() || gaps.provisional || standIns.MayCause(err)
	if op.purpose != previewing || mayHaveCause {
		return err
	}
	return finalError{err}
}
