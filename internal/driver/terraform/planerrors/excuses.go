package planerrors

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

const remoteStatePrefix = "data.terraform_remote_state."

var (
	// shownValue matches a reference whose value a diagnostic shows below its snippet.
	shownValue = regexp.MustCompile(`│ (\S+) (?:is|has) `)
	// missingKey matches the name in an error about a missing attribute, or in the snippet of one about a missing index.
	missingKey = regexp.MustCompile(`(?:an attribute named|no attribute|find key|with the key) "([^"]+)"` +
		`|\["([^"]+)"\].* does not identify an element`)
	// literalIndex matches an index in a snippet.
	literalIndex = regexp.MustCompile(`\["([^"]+)"\]`)
	// shownOutputs matches the description of all outputs of a remote state, or of a mapping in them, and captures the path to that.
	shownOutputs = regexp.MustCompile(`│ data\.terraform_remote_state\.\S+\.outputs((?:\.[\w-]+)*) is (?:object|map of \w+) with `)
)

// Excuse reports whether the gaps can explain all errors of a failed plan.
func (g Gaps) Excuse(diagnostics []plans.Diagnostic) bool {
	anyGap := g.lacksInputs() || len(g.unknown) > 0 || g.resources
	return anyGap && !slices.ContainsFunc(diagnostics, g.contradicts)
}

// ExcuseWithAddedNames is like Excuse, but also accepts the errors for which awaitsName holds.
func (g Gaps) ExcuseWithAddedNames(diagnostics []plans.Diagnostic) bool {
	others := slices.DeleteFunc(slices.Clone(diagnostics), g.awaitsName)
	onlyAdded := len(diagnostics) > 0 && len(others) == 0
	return onlyAdded || g.Excuse(others)
}

// ExcuseTerragrunt reports whether the gaps, or the values that stand in for the outputs of dependencies, can explain an error of
// Terragrunt itself.
func (g Gaps) ExcuseTerragrunt(err error, standIns tgrun.StandIns) bool {
	return g.lacksInputs() || g.provisional || standIns.MayCause(err)
}

// FailsInit reports whether the output of a failed init names a line whose error no unknown value can explain. readsVariables is set if
// init evaluates the module's variables.
func (g Gaps) FailsInit(output string, readsVariables bool) bool {
	lacksValues := g.settings || (readsVariables && len(g.variables) > 0)
	return !g.code && slices.ContainsFunc(plans.ErrorsIn(output), func(d plans.Diagnostic) bool {
		namesLine := sourceLine.MatchString(d.Detail) || mentionedLine.MatchString(d.Detail)
		mayNeedValue := lacksValues && evaluatedByInit.MatchString(d.Detail)
		return namesLine && !mayNeedValue
	})
}

// contradicts reports whether an error is about a part of the planned outputs that is known.
func (g Gaps) contradicts(d plans.Diagnostic) bool {
	detail := WithUserNames(d.Detail)
	switch {
	case g.removed[missingName(d)] != "":
		return true
	case g.lacksInputs():
		return false
	case missingName(d) != "" && g.knowsKeys(detail):
		return true
	}
	return len(g.unknown) == 0 && isAboutRemoteStates(detail)
}

// knowsKeys reports whether a diagnostic shows a mapping of a remote state whose keys are known, even if their values are not.
func (g Gaps) knowsKeys(detail string) bool {
	match := shownOutputs.FindStringSubmatch(detail)
	return match != nil && !slices.ContainsFunc(g.unknown, func(part string) bool {
		return strings.HasPrefix(strings.ReplaceAll(match[1], ".", "/")+"/", part+"/")
	})
}

// awaitsName reports whether a diagnostic misses an output or a key that a producer adds. The module may read that producer's state in a
// way that config.Rewrite does not see, as with tfe_outputs.
func (g Gaps) awaitsName(d plans.Diagnostic) bool {
	isAdded := func(index []string) bool { return slices.Contains(g.added, index[1]) }
	if d.Summary == "Invalid index" && slices.ContainsFunc(literalIndex.FindAllStringSubmatch(d.Detail, -1), isAdded) {
		return true // the tool does not say which index is missing
	}
	return slices.Contains(g.added, missingName(d))
}

// Explain adds a remedy to the error of a plan that reads a removed output.
func (g Gaps) Explain(err error, diagnostics []plans.Diagnostic) error {
	for _, d := range diagnostics {
		if name := missingName(d); g.removed[name] != "" {
			return fmt.Errorf("%w\nThe plan of %s removes the output %q: keep the output, or stop reading it", err, g.removed[name], name)
		}
	}
	return err
}

// missingName returns the attribute or key that a diagnostic reports as missing, or "".
func missingName(d plans.Diagnostic) string {
	if match := missingKey.FindStringSubmatch(d.Detail); match != nil {
		return match[1] + match[2]
	}
	return ""
}

// isAboutRemoteStates reports whether a diagnostic is about an expression that uses only values of remote states. The error of a provider,
// such as a failed lookup, shows no values.
func isAboutRemoteStates(detail string) bool {
	values := shownValue.FindAllStringSubmatch(detail, -1)
	isOther := func(value []string) bool { return !strings.HasPrefix(value[1], remoteStatePrefix) }
	return len(values) > 0 && !slices.ContainsFunc(values, isOther)
}
