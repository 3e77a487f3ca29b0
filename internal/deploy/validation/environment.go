package validation

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// environment checks an Environment's documents, one by one and against each other.
func (v *validation) environment(env *resource.Environment) {
	v.lint(env.File, env.Document)
	v.fail(env.CheckGatePlacement())
	v.allowedSources(env)
	direct := map[string]*resource.AuthoredUnit{}
	v.units[env.Name] = direct
	invalid := v.eachDocument(authored.UnitsOf(v.project.EnvironmentsPath, env.Name), func(file string, n *document.Node) error {
		u, err := v.unit(file, n)
		if err == nil {
			direct[u.Name] = u
			v.record(file, v.supported(file, n))
		}
		return err
	})
	v.stackTemplates(v.templateDirs(env.Name)[0])
	units, dependsOn := maps.Clone(direct), map[string][]string{}
	for name, owned := range v.stacks(env.Name) {
		units[name], dependsOn[name] = owned.unit, owned.dependsOn
	}
	v.references(env, units)
	v.promotions(env, direct)
	v.cycles(units, dependsOn, invalid)
}

// references reports references that can never resolve. units are keyed by qualified name.
func (v *validation) references(env *resource.Environment, units map[string]*resource.AuthoredUnit) {
	known := func(name string) (string, *document.Node, bool) {
		if u := units[name]; u != nil {
			return u.Kind, u.Spec, true
		}
		return "", nil, false
	}
	for _, name := range slices.Sorted(maps.Keys(units)) {
		u, stack := units[name], resource.StackOf(name)
		v.failOnce(stack, desired.Below(u.At, desired.CheckReferences(u, known, true)))
		for _, err := range desired.CheckEnvironmentReferences(u, env) {
			v.failOnce(stack, desired.Below(u.At, err))
		}
	}
}
