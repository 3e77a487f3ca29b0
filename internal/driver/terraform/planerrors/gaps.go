package planerrors

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

// Gaps describes the things that a Unit's deployment has and its plan lacks, because its producers are not applied yet.
type Gaps struct {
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

// A Producer is a Unit that has been planned but not applied, and whose outputs a later plan may read.
type Producer struct {
	Name  string
	State config.PlannedState
	// Exact reports that its apply does no more than its plan shows.
	Exact bool
	// LostIDs are the IDs of the resources that it is certain to destroy or replace.
	LostIDs []string
}

// GapsOf returns the gaps that do not depend on the Unit's files.
func GapsOf(u driver.Unit, producers []Producer) Gaps {
	g := Gaps{inexact: u.Upstream.Inexact, resources: u.Upstream.WritesResources, provisional: u.Upstream.Provisional,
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
	for _, producer := range producers {
		g.newState = g.newState || producer.State.New
		g.lostIDs = append(g.lostIDs, producer.LostIDs...)
		for _, output := range producer.State.Changes {
			if !output.After.IsNull() {
				g.sensitive = g.sensitive || output.Sensitive
				g.unknown = append(g.unknown, unknownParts(output)...)
				g.added = append(g.added, addedNames(output.Name, output.Before, output.After)...)
			} else if producer.Exact {
				g.removed[output.Name] = producer.Name
			}
		}
	}
	return g
}

// A Module describes how the files and variables of a root module were prepared.
type Module struct {
	// Generated is set if Terragrunt or spec.prepare may have written its files.
	Generated bool
	// Resolution has the substitutes for the outputs of Terragrunt dependencies.
	Resolution tgrun.Resolution
	// HasEmptyVariable is set if the job gives a variable an empty value, as it does for a secret that a pull request does not get.
	HasEmptyVariable bool
}

// WithModule returns g with the gaps of the root module, apart from lookups.
func (g Gaps) WithModule(m Module) Gaps {
	g.code = m.Resolution.BeyondInputs || (m.Generated && g.settings)
	g.standIns = g.standIns || m.HasEmptyVariable
	g.variables = slices.Clip(g.variables)
	for _, input := range m.Resolution.Inputs {
		g.variables = append(g.variables, input.Name)
	}
	for _, substitute := range m.Resolution.Substitutes {
		g.madeUp = g.madeUp || substitute.Kind != tgrun.Old
	}
	return g
}

// WithLookups returns g with the gap of a module that reads the resources of a producer in another way than through its outputs. looksUp
// reports whether the module may do so, and is called only if a producer writes resources.
func (g Gaps) WithLookups(looksUp func() bool) Gaps {
	g.lookups = g.resources && looksUp()
	return g
}

// WithRewrite returns g with the gap of a rewritten module that cannot read the planned values everywhere.
func (g Gaps) WithRewrite(module config.Rewritten) Gaps {
	g.inexact = g.inexact || module.Inexact != ""
	return g
}

// HasLookups reports whether the module may read resources that a producer has yet to write.
func (g Gaps) HasLookups() bool { return g.lookups }

// HasRealCode reports whether the module has the same files as in the deployment.
func (g Gaps) HasRealCode() bool { return !g.code }

// HasRealSettings reports whether all secrets and settings, apart from variables, have their real values.
func (g Gaps) HasRealSettings() bool { return !g.settings }

// LostIDs returns the IDs of the resources that the producers are certain to destroy or replace.
func (g Gaps) LostIDs() []string { return g.lostIDs }

// KnowsProducers reports whether the known parts of all planned outputs are those that the deployment will get.
func (g Gaps) KnowsProducers() bool { return !g.inexact && !g.provisional && !g.standIns }

// OnlyUnknown reports whether the first attempt to plan has the same code and values as the deployment, except those that are unknown.
func (g Gaps) OnlyUnknown() bool { return g.KnowsProducers() && g.onlyValues() && !g.lookups }

// onlyValues reports whether the plan has the same code, secrets and settings as the deployment.
func (g Gaps) onlyValues() bool { return !g.settings && !g.code }

// lacksInputs reports whether the module may get other values than it is planned with, apart from the unknown parts of planned outputs.
func (g Gaps) lacksInputs() bool { return len(g.variables) > 0 || g.settings || g.inexact }

// isInput reports whether a pointer leads into spec.inputs, which the tool does not get.
func isInput(pointer string) bool { return strings.HasPrefix(pointer+"/", "/inputs/") }

// unknownParts returns the entries of Gaps.unknown for an output.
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
