package inspect

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// authoredDependencies reads the dependencies of the authored Units and Stacks. An external template is an error only if the request needs
// one of its Units.
func authoredDependencies(tree *authored.Tree, r DependenciesRequest) (*graph.Graph, error) {
	p, err := environment.LoadProject(tree)
	if err != nil {
		return nil, err
	}
	if _, _, err := environment.Load(tree, p, r.Environment); err != nil {
		return nil, err
	}
	all := &graph.Graph{}
	err = authored.Each(tree, authored.UnitsOf(p.EnvironmentsPath, r.Environment), func(file string, data []byte, unread error) error {
		if unread != nil {
			return unread
		}
		u, err := resource.DecodeAuthoredUnit(file, data)
		if err == nil {
			addUnit(all, r.Environment, u.Name, append(desired.Producers(u), desired.ExternalProducers(u)...))
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	elsewhere := map[string]error{} // Stacks
	err = authored.Each(tree, authored.StacksOf(p.EnvironmentsPath, r.Environment), func(file string, data []byte, unread error) error {
		if unread != nil {
			return unread
		}
		stack, err := resource.DecodeAuthoredStack(file, data)
		if err != nil {
			return err
		}
		err = addStack(all, tree, p, r.Environment, stack)
		var external *externalTemplateError
		if errors.As(err, &external) {
			elsewhere[stack.Name] = err
			return nil
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return all, unreachable(all, r, elsewhere)
}

// unreachable returns an error if the request needs a Unit of a Stack with an external template.
func unreachable(all *graph.Graph, r DependenciesRequest, elsewhere map[string]error) error {
	for _, u := range r.Units {
		if err := elsewhere[resource.StackOf(u)]; err != nil {
			return err
		}
	}
	known := slices.DeleteFunc(slices.Clone(r.Units), func(u string) bool { return !all.Has(u) })
	scope, err := all.Closure(known, r.Depth)
	if err != nil {
		return err
	}
	if len(scope) == 0 {
		return nil
	}
	for _, missing := range all.Missing(scope...) {
		if err := elsewhere[resource.StackOf(missing.Producer)]; err != nil {
			return err
		}
	}
	return nil
}

// An externalTemplateError reports that a Stack's template is not in this repository's tree.
type externalTemplateError struct{ stack, template string }

func (e *externalTemplateError) Error() string {
	return fmt.Sprintf("the units of stack %s are not known from the source: its template %s comes from another place; use --from desired", e.stack, e.template)
}

// addStack adds the Units that a Stack makes.
func addStack(all *graph.Graph, tree *authored.Tree, p environment.Project, own string, stack *resource.AuthoredStack) error {
	name := stack.Spec.Get("template").Str()
	var template *resource.AuthoredStackTemplate
	file, err := authored.FindTemplate(tree, authored.TemplatesOf(p.EnvironmentsPath,
		path.Base(path.Dir(path.Dir(stack.File))), p.StackTemplatesPath), name)
	if err != nil {
		return err
	}
	if file != "" {
		data, err := tree.ReadFile(file)
		if err != nil {
			return err
		}
		if template, err = resource.DecodeAuthoredStackTemplate(file, data); err != nil {
			return err
		}
	}
	if template == nil || template.Spec.Has("source") {
		return &externalTemplateError{stack.Name, name}
	}
	units := template.Spec.Get("unitTemplates")
	chosen := stack.Spec.Get("units").Strs()
	for _, f := range units.Fields() {
		if chosen != nil && !slices.Contains(chosen, f.Key) {
			continue
		}
		addUnit(all, own, stack.Name+"/"+f.Key, templateProducers(stack.Name, units, f.Value))
	}
	return nil
}

// templateProducers are the producers of one Unit template: names of the template are those of the Stack's Units.
func templateProducers(stack string, units, template *document.Node) []string {
	within := func(name string) string {
		if units.Has(name) {
			return stack + "/" + name
		}
		return name
	}
	var out []string
	for _, name := range slices.Concat(template.Get("dependsOn").Strs(), template.Path("spec", "dependsOn").Strs(),
		resource.OutputProducers(template.Get("kind").Str(), template.Get("spec"))) {
		out = append(out, within(name))
	}
	_ = expression.Walk("", template.Get("spec"), func(r *expression.Reference) error { // validation reports errors
		if r.Kind == expression.FromReceipt || r.Kind == expression.FromArtifact {
			out = append(out, within(r.Unit))
		}
		return nil
	})
	return out
}
