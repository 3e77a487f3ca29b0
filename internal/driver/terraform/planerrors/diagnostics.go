package planerrors

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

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

// evaluationErrors are the summaries of the errors that an unknown value never causes: an expression with such an operand is unknown too.
var evaluationErrors = []string{
	"Attempt to get attribute from null value", "Attempt to index null value", "Duplicate object key", "Error in function call",
	"Incorrect attribute value type", "Invalid function argument", "Invalid index", "Invalid operand", "Invalid template interpolation value",
	"Invalid value for input variable", "Invalid value for variable", "Iteration over non-iterable value", "Iteration over null value",
	"Missing map element", "Module output value precondition failed", "Resource precondition failed", "Unsupported attribute",
}

// AboutValues returns the evaluation errors and the refused losses among some diagnostics.
func AboutValues(diagnostics []plans.Diagnostic) []plans.Diagnostic {
	return slices.DeleteFunc(slices.Clone(diagnostics), func(d plans.Diagnostic) bool {
		return !slices.Contains(evaluationErrors, d.Summary) && !protectedResource.MatchString(d.Detail)
	})
}

// ProtectedResources returns the addresses of the resources whose prevent_destroy has refused a plan.
func ProtectedResources(diagnostics []plans.Diagnostic) (addresses []string) {
	for _, d := range diagnostics {
		if match := protectedResource.FindStringSubmatch(d.Detail); match != nil {
			addresses = append(addresses, match[1])
		}
	}
	return addresses
}

// Contains reports whether one of the diagnostics has the kind and the line of another.
func Contains(diagnostics []plans.Diagnostic, other plans.Diagnostic) bool {
	return slices.ContainsFunc(diagnostics, func(d plans.Diagnostic) bool { return identity(d) == identity(other) })
}

// identity returns the kind and the line of a diagnostic. The rest may differ between commands, like the order of the objects in a cycle.
func identity(d plans.Diagnostic) string {
	kind, _, _ := strings.Cut(d.Summary, ":")
	return kind + strings.Join(sourceLine.FindStringSubmatch(d.Detail), "")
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
