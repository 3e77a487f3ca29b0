package validation

import (
	"cmp"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// environment checks an Environment's documents, one by one and against each other.
func (v *validation) environment(env *resource.Environment) {
	v.lint(env.File, env.Document)
	v.fail(env.CheckPlacement())
	v.allowedSources(env)
	own := v.readUnits(env.Name)
	v.graphs[env.Name] = own
	v.references(env, own.units)
	v.environmentParameters(env, own)
	v.numbers.addReferences(env, own)
	v.promotions(env, v.units[env.Name])
	v.cycles(own)
	v.externalProducers(own)
	v.externalCycles(env.Name)
}

// A unitGraph holds the valid Units of an environment by qualified name, including those of Stacks.
type unitGraph struct {
	units map[string]*resource.AuthoredUnit
	// dependsOn is the order that templates declare. invalid is true for direct Units with errors.
	dependsOn map[string][]string
	invalid   map[string]bool
	// unexpanded is true for Stacks whose Units are not all known. imported is the set of STACK/UNIT for the Units that Stacks import from.
	unexpanded, imported map[string]bool
	// templates has the template of each Stack, or nil if its content is unknown.
	templates []*stack.Template
}

// readUnits checks an environment's documents one by one.
func (v *validation) readUnits(environment string) *unitGraph {
	direct := map[string]*resource.AuthoredUnit{}
	v.units[environment] = direct
	invalid := v.eachDocument(authored.UnitsOf(v.project.EnvironmentsPath, environment), func(file string, n *document.Node) error {
		u, err := v.unit(file, n)
		if err == nil {
			direct[u.Name] = u
			v.record(file, v.supported(file, n))
		}
		return err
	})
	v.stackTemplates(v.templateDirs(environment)[0])
	for _, u := range direct {
		u.Spec = resource.LocalizeOutputs(u.Kind, expression.Localize(u.Spec, environment), environment)
	}
	g := &unitGraph{units: maps.Clone(direct), dependsOn: map[string][]string{}, invalid: invalid,
		unexpanded: map[string]bool{}, imported: map[string]bool{}}
	v.stacks(environment, g)
	return g
}

// references reports references that can never resolve. units are keyed by qualified name.
func (v *validation) references(env *resource.Environment, units map[string]*resource.AuthoredUnit) {
	known := func(name string) (string, *document.Node, bool) {
		from, unit := resource.SplitExternal(name)
		if u := v.graphOf(cmp.Or(from, env.Name)).units[unit]; u != nil {
			return u.Kind, u.Spec, true
		}
		return "", nil, false
	}
	for _, name := range slices.Sorted(maps.Keys(units)) {
		u, owner := units[name], resource.StackOf(name)
		v.failOnce(owner, u.Placed(desired.CheckReferences(u, known, true)))
		v.failOnce(owner, v.undeclaredOutputs(env.Name, u))
		for _, err := range desired.CheckEnvironmentReferences(u, env) {
			v.failOnce(owner, u.Placed(err))
		}
	}
}
