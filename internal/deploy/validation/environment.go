package validation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// checkEnvironment checks an Environment's documents, one by one and against each other.
func (v *validation) checkEnvironment(env *resource.Environment) {
	v.documents.lint(env.File, env.Document)
	v.problems.fail(env.CheckPlacement())
	v.checkAllowedSources(env)
	own := v.readUnits(env.Name)
	v.graphs[env.Name] = own
	v.checkReferences(env, own.units)
	v.checkParameters(env, own)
	v.checkServices(env, own)
	v.checkGrouping(env, own)
	v.checkDisposable(env)
	v.numbers.addReferences(env, own)
	v.checkPromotions(env, v.units[env.Name])
	v.checkCycles(own)
	v.checkExternalProducers(own)
	v.checkExternalCycles(env.Name)
	if v.mode.analyzeFiles { // it reads the other environments too
		v.checkBaseImages(env.Name, own)
	}
}

// readUnits checks an environment's documents one by one, and returns the graph of its valid Units.
func (v *validation) readUnits(environment string) *unitGraph {
	direct := map[string]*resource.AuthoredUnit{}
	v.units[environment] = direct
	invalid := v.documents.eachDocument(authored.UnitsOf(v.project.EnvironmentsPath, environment), func(file string, n *document.Node) error {
		u, err := v.checkUnit(file, n)
		if err != nil {
			return err
		}
		direct[u.Name] = u
		v.record(file, v.checkKind(file, n))
		return nil
	})
	v.templates.checkDirectory(v.layout.templateDirs(environment)[0])
	for _, u := range direct {
		u.Spec = resource.LocalizeOutputs(u.Kind, expression.Localize(u.Spec, environment), environment)
	}
	g := &unitGraph{units: maps.Clone(direct), dependsOn: map[string][]string{}, invalid: invalid,
		unexpanded: map[string]bool{}, imported: map[string]bool{}}
	v.checkStacks(environment, g)
	return g
}

// checkReferences reports references that can never resolve. units are keyed by qualified name.
func (v *validation) checkReferences(env *resource.Environment, units map[string]*resource.AuthoredUnit) {
	known := func(name string) *resource.AuthoredUnit {
		from, unit := resource.SplitExternal(name)
		return v.graphOf(cmp.Or(from, env.Name)).units[unit]
	}
	for _, name := range slices.Sorted(maps.Keys(units)) {
		u := units[name]
		owner := resource.StackOf(name)
		v.problems.failOnce(owner, u.LocateErrors(desired.CheckReferences(u, known, true)))
		v.problems.failOnce(owner, v.checkOutputs(env.Name, u))
		v.checkInterpolations(name, units)
		for _, err := range desired.CheckEnvironmentReferences(u, env) {
			v.problems.failOnce(owner, u.LocateErrors(err))
		}
	}
}

// checkParameters warns about the parameters of an Environment that no template of its Stacks declares and no Unit reads. It
// skips an environment with an unknown template, and one without authored Stacks, such as a preview environment that gets its Stacks
// from elsewhere.
func (v *validation) checkParameters(env *resource.Environment, g *unitGraph) {
	if len(g.templates) == 0 || slices.Contains(g.templates, nil) {
		return
	}
	for _, f := range env.Parameters().Fields() {
		pointer := "/parameters/" + document.PointerToken(f.Key)
		if slices.ContainsFunc(g.templates, func(t *stack.Template) bool { return t.Declares(f.Key) }) || g.readsEnvironment(pointer) {
			continue
		}
		v.problems.warn(&document.Error{File: env.File, Line: f.Line, Column: f.Column, Pointer: "/spec" + pointer,
			Message: fmt.Sprintf("no template of this environment's Stacks declares the parameter %q", f.Key), Fix: "correct the name, or remove it"})
	}
}
