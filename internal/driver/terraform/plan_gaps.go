package terraform

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// planGaps describes the things that a Unit's deployment has and its plan lacks, because its producers are not applied yet. An error of
// the plan is excused only if one of them can explain it. Any other error fails the check of a pull request, as it would fail the merge.
type planGaps struct {
	// variables names the variables that lack their real values, and settings is set if a secret or another setting does.
	variables []string
	settings  bool
	// code is set if Terragrunt or spec.prepare may have generated files of the module from values that are not the real ones.
	code bool
	// inexact is set if a producer has no exact plan, or if the module cannot read the planned values everywhere.
	inexact bool
	// unknown has the JSON Pointers of the unknown parts of planned outputs, and of the sensitive outputs, which are planned as unknown.
	unknown []string
	// sensitive is set if a sensitive output changes. The plan marks it as sensitive, whereas a real remote state does not.
	sensitive bool
	// newState is set if a producer creates its state.
	newState bool
	// resources is set if a producer creates, updates or replaces resources.
	resources bool
	// lookups is set if the Unit may read those resources, and provisional if a producer may read those of its own producers.
	lookups, provisional bool
	// standIns is set if a value that the plan lacks is not planned as unknown, but with a last value or an empty variable of the job.
	standIns bool
	// madeUp is set if a value has no last value, so that the last attempt to plan uses a mock, a dryFallback or a placeholder.
	madeUp bool
	// lostIDs are the IDs of the resources that the producers are certain to destroy or replace.
	lostIDs []string
	// removed has the producer of each output that an exact plan removes.
	removed map[string]string
	// added holds the names of the outputs, and of the keys in outputs, that a plan adds.
	added []string
}

const remoteStatePrefix = "data.terraform_remote_state."

var (
	// shownValue matches a reference whose value a diagnostic shows below its snippet.
	shownValue = regexp.MustCompile(`│ (\S+) (?:is|has) `)
	// missingKey matches the name in an error about a missing attribute, or in the snippet of one about a missing index.
	missingKey = regexp.MustCompile(`(?:an attribute named|no attribute|find key|with the key) "([^"]+)"|\["([^"]+)"\].* does not identify an element`)
	// literalIndex matches an index in a snippet.
	literalIndex = regexp.MustCompile(`\["([^"]+)"\]`)
	// shownOutputs matches the description of all outputs of a remote state, or of a mapping in them, and captures the path to that.
	shownOutputs = regexp.MustCompile(`│ data\.terraform_remote_state\.\S+\.outputs((?:\.[\w-]+)*) is (?:object|map of \w+) with `)
)

// gaps returns the gaps of the session's plan, apart from lookups. With Terragrunt, it needs the resolved dependencies.
func (s *session) gaps() planGaps {
	g := unitGaps(s.unit)
	generatesFiles := s.spec.Prepare != nil || s.spec.Terraform.Terragrunt != nil
	g.code = s.resolution.BeyondInputs || (generatesFiles && g.settings)
	for _, input := range s.resolution.Inputs {
		g.variables = append(g.variables, input.Name)
	}
	for _, substitute := range s.resolution.Substitutes {
		g.madeUp = g.madeUp || substitute.Kind != tgrun.Old
	}
	for _, v := range s.cli.module.Variables { // a secret that the job of a pull request does not get is empty
		value, set := driver.Lookup(s.cli.options.Env, "TF_VAR_"+v.Name)
		g.standIns = g.standIns || (set && value == "")
	}
	return g
}

// looksUp reports whether the initialized Unit may read a resource of a producer in another way than through its outputs.
func (s *session) looksUp() bool {
	mayLookUp := func(m *config.Module) bool { return m.LooksUp || !m.Complete }
	if s.spec.Prepare != nil || s.hookPrepares || mayLookUp(s.cli.module) {
		return true
	}
	return slices.ContainsFunc(s.cli.installedModules(), func(dir string) bool {
		return mayLookUp(config.ReadModule(os.DirFS(platform.Absolute(s.cli.dir, dir)), ".", s.cli.tool.Product == tools.OpenTofu))
	})
}

// unitGaps returns the gaps that do not depend on the Unit's files.
func unitGaps(u driver.Unit) planGaps {
	g := planGaps{inexact: u.Upstream.Inexact, resources: u.Upstream.WritesResources, provisional: u.Upstream.Provisional,
		standIns: !u.Upstream.ShowUnknown, removed: map[string]string{}}
	for _, pointer := range slices.Concat(u.Unknown, u.Guessed) {
		if below, inVariable := strings.CutPrefix(pointer, "/terraform/variables/"); inVariable {
			name, _, _ := strings.Cut(below, "/")
			g.variables = append(g.variables, name)
			g.standIns = g.standIns || !slices.Contains(u.Unknown, pointer)
		} else if !isInput(pointer) {
			g.settings = true
		}
	}
	g.madeUp = slices.ContainsFunc(u.MadeUp, func(pointer string) bool { return !isInput(pointer) })
	for _, secret := range u.Secrets {
		g.settings = g.settings || secret.Unknown
	}
	for _, planned := range plannedStates(u) {
		g.newState = g.newState || planned.state.New
		g.lostIDs = append(g.lostIDs, planned.lostIDs...)
		for _, output := range planned.state.Changes {
			if !output.After.IsNull() {
				g.sensitive = g.sensitive || output.Sensitive
				g.unknown = append(g.unknown, unknownParts(output)...)
				g.added = append(g.added, addedNames(output.Name, output.Before, output.After)...)
			} else if planned.exact {
				g.removed[output.Name] = planned.producer
			}
		}
	}
	return g
}

// isInput reports whether a pointer leads into spec.inputs, which the tool does not get.
func isInput(pointer string) bool { return strings.HasPrefix(pointer+"/", "/inputs/") }

// knowsProducers reports whether the known parts of all planned outputs are those that the deployment will get.
func (g planGaps) knowsProducers() bool { return !g.inexact && !g.provisional && !g.standIns }

// onlyUnknown reports whether the first attempt to plan has the same code and values as the deployment, except those that are unknown.
func (g planGaps) onlyUnknown() bool { return g.knowsProducers() && g.onlyValues() && !g.lookups }

// onlyValues reports whether the plan has the same code, secrets and settings as the deployment.
func (g planGaps) onlyValues() bool { return !g.settings && !g.code }

// unknownParts returns the entries of planGaps.unknown for an output.
func unknownParts(output config.OutputChange) []string {
	if output.Sensitive {
		return []string{"/" + output.Name}
	}
	return expression.Placeholders(document.NewMap(document.NewField(output.Name, output.After)))
}

// addedNames returns the name of a value if it is new, and the new keys in it at any depth.
func addedNames(name string, before, after *document.Node) (names []string) {
	if before.IsNull() && name != "" {
		names = append(names, name)
	}
	for _, f := range after.Fields() {
		names = append(names, addedNames(f.Key, before.Get(f.Key), f.Value)...)
	}
	old := slices.Concat(before.Items(), make([]*document.Node, len(after.Items())))
	for i, item := range after.Items() {
		names = append(names, addedNames("", old[i], item)...)
	}
	return names
}

// lacksInputs reports whether the module may get other values than it is planned with, apart from the unknown parts of planned outputs.
func (g planGaps) lacksInputs() bool { return len(g.variables) > 0 || g.settings || g.inexact }

// excuse reports whether the gaps can explain all errors of a failed plan.
func (g planGaps) excuse(diagnostics []plans.Diagnostic) bool {
	anyGap := g.lacksInputs() || len(g.unknown) > 0 || g.resources
	return anyGap && !slices.ContainsFunc(diagnostics, g.contradicts)
}

// excuseWithAddedNames is like excuse, but also accepts the errors for which awaitsName holds.
func (g planGaps) excuseWithAddedNames(diagnostics []plans.Diagnostic) bool {
	others := slices.DeleteFunc(slices.Clone(diagnostics), g.awaitsName)
	onlyAdded := len(diagnostics) > 0 && len(others) == 0
	return onlyAdded || g.excuse(others)
}

// contradicts reports whether an error is about a part of the planned outputs that is known.
func (g planGaps) contradicts(d plans.Diagnostic) bool {
	detail := withUserNames(d.Detail)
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
func (g planGaps) knowsKeys(detail string) bool {
	match := shownOutputs.FindStringSubmatch(detail)
	return match != nil && !slices.ContainsFunc(g.unknown, func(part string) bool {
		return strings.HasPrefix(strings.ReplaceAll(match[1], ".", "/")+"/", part+"/")
	})
}

// awaitsName reports whether a diagnostic misses an output or a key that a producer adds. The module may read that producer's state in a
// way that config.Rewrite does not see, as with tfe_outputs.
func (g planGaps) awaitsName(d plans.Diagnostic) bool {
	isAdded := func(index []string) bool { return slices.Contains(g.added, index[1]) }
	if d.Summary == "Invalid index" && slices.ContainsFunc(literalIndex.FindAllStringSubmatch(d.Detail, -1), isAdded) {
		return true // the tool does not say which index is missing
	}
	return slices.Contains(g.added, missingName(d))
}

// explain adds a remedy to the error of a plan that reads a removed output.
func (g planGaps) explain(err error, diagnostics []plans.Diagnostic) error {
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
