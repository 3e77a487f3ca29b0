package terraform

import (
	"context"
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// A finalError is an error of a plan that the deployment will have too, whatever the Unit's producers bring. It sets
// driver.Plan.FailsAnyway. This file recognizes the errors that are final although the plan has gaps (docs/spec/review-rules.md, "Errors of
// a consumer's plan").
type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }

func isFinal(err error) bool { return errors.As(err, new(finalError)) }

// These match the detail of a diagnostic.
var (
	// sourceLine matches the line above a snippet, and mentionedLine one in the explanation.
	sourceLine    = lazyregexp.New(` on (\S+) line (\d+)[,:]`)
	mentionedLine = lazyregexp.New(` at \S+\.(tf|tofu)(\.json)?:\d`)
	// evaluatedByInit matches the things for which init uses values: the terraform block, module calls and variables.
	evaluatedByInit = lazyregexp.New(`, in terraform:| module "| for var\.| on -backend-config`)
	// missingOutsideFile matches the error of a function such as file for an absolute path. A producer may create that file.
	missingOutsideFile = lazyregexp.New(` no file exists at "?/`)
	// unusableVariable matches the name of a root variable that has no value, or one of a wrong type.
	unusableVariable = lazyregexp.New(` root module input variable "([^"]+)" is not set| value (?:is not suitable )?for var\.(\S+) `)
	// failedRule matches the line of a validation rule that is not met, or that cannot be evaluated.
	failedRule = lazyregexp.New(` validation rule at (\S+):(\d+),|^ on (\S+) line (\d+), in variable "`)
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
	return slices.ContainsFunc(pl.diagnostics, refusesRealValue) || pl.failsValidation(ctx, gaps)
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
// real values. Terragrunt, secrets and other settings may set any variable.
func (pl *planner) refusesRealValue(ctx context.Context, d plans.Diagnostic, gaps planGaps) bool {
	if gaps.settings || pl.settings.Terragrunt != nil {
		return false
	}
	isGuessed := func(name string) bool { return slices.Contains(gaps.variables, name) || pl.cli.leavesToJob(ctx, name) }
	if match := unusableVariable.FindStringSubmatch(d.Detail); match != nil {
		return !isGuessed(match[1] + match[2])
	}
	match := failedRule.FindStringSubmatch(d.Detail)
	if match == nil {
		return false
	}
	line, _ := strconv.Atoi(match[2] + match[4]) // it matched digits
	names, onlyVariables := config.RuleVariables(os.DirFS(pl.cli.dir), pl.cli.tool.Product == tools.OpenTofu, match[1]+match[3], line)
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
