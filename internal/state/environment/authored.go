package environment

import (
	"cmp"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An AuthoredReader finds the Units that the documents of a tree define, including those of Stacks. Unlike a build, it acquires no
// template, and continues after an invalid document.
type AuthoredReader struct {
	Tree    *authored.Tree
	Project Project
	// Acquired has the specs of the StackTemplates that the caller has read, by name. They replace those of the tree.
	Acquired map[string]*document.Node
	// Stored, if set, returns the desired copies of the templates whose text is not in the tree.
	Stored func() (observed.RootIndex, error)
}

// Authored has the valid documents of one environment.
type Authored struct {
	Units  []AuthoredUnit
	Stacks []*resource.AuthoredRoot
	// Unexpanded has the error of each Stack whose Units are not all known, by name.
	Unexpanded map[string]error
	// Invalid is the first error of a Unit or Stack document, or nil.
	Invalid error
}

// An AuthoredUnit is a direct Unit, or one of a Stack.
type AuthoredUnit struct {
	*resource.AuthoredUnit
	// Stack is nil for a direct Unit. Siblings are the local names of the Units that it depends on in its template.
	Stack    *resource.AuthoredRoot
	Siblings []string
}

// QualifiedName returns the name of the Unit in its environment.
func (u AuthoredUnit) QualifiedName() string {
	if u.Stack == nil {
		return u.Name
	}
	return u.Stack.Name + "/" + u.Name
}

// DeclaredIn returns the file of the direct Unit, or that which has or lists its Stack.
func (u AuthoredUnit) DeclaredIn() string {
	if u.Stack == nil {
		return u.File
	}
	return u.Stack.File
}

// Read returns the Units and Stacks of an environment.
func (r AuthoredReader) Read(env *resource.Environment) Authored {
	units, unitErr := authored.Decode(r.Tree, authored.UnitsOf(r.Project.EnvironmentsPath, env.Name), resource.DecodeAuthoredUnit)
	stacks, stackErr := authored.DecodeStacks(r.Tree, authored.StacksOf(r.Project.EnvironmentsPath, env.Name))
	a := Authored{Stacks: stacks, Unexpanded: map[string]error{}, Invalid: cmp.Or(unitErr, stackErr)}
	for _, u := range units {
		a.Units = append(a.Units, AuthoredUnit{AuthoredUnit: u})
	}
	templates := map[string]parsedTemplate{}
	for _, s := range stacks {
		members, err := r.expand(env, s, templates)
		if err != nil {
			a.Unexpanded[s.Name] = err
		}
		a.Units = append(a.Units, members...)
	}
	return a
}

// A parsedTemplate is a valid template, with the source commit that its stored copy names, or "".
type parsedTemplate struct {
	*stack.Template
	revision string
}

// parseTemplate returns the template of a Stack. cache has those of the environment's earlier Stacks, by name.
func (r AuthoredReader) parseTemplate(env string, s *resource.AuthoredRoot, cache map[string]parsedTemplate) (parsedTemplate, error) {
	name := s.TemplateName()
	if known, ok := cache[name]; ok {
		return known, nil
	}
	file, spec, err := r.template(env, s)
	if err != nil {
		return parsedTemplate{}, err
	}
	template, err := stack.NewTemplate(file, name, spec)
	if err != nil {
		return parsedTemplate{}, err
	}
	cache[name] = parsedTemplate{template, spec.Path("sourceContext", "revision").Str()}
	return cache[name], nil
}

// expand returns the valid Units of a Stack, and the first error. Those of a stored template have its commit in their source.
func (r AuthoredReader) expand(env *resource.Environment, s *resource.AuthoredRoot, cache map[string]parsedTemplate) (units []AuthoredUnit, _ error) {
	template, err := r.parseTemplate(env.Name, s, cache)
	if err != nil {
		return nil, err
	}
	expansion := template.For(env, s.File, s.Name, s.Spec)
	expansion.Revision = template.revision
	all, err := expansion.Expand()
	for _, declared := range all {
		u, _, invalid := expansion.Authored(declared, all)
		if invalid == nil {
			units = append(units, AuthoredUnit{AuthoredUnit: u, Stack: s, Siblings: declared.DependsOn})
		}
		err = cmp.Or(err, invalid)
	}
	return units, err
}

// template returns the newest known text of a Stack's template.
func (r AuthoredReader) template(env string, s *resource.AuthoredRoot) (file string, spec *document.Node, _ error) {
	name := s.TemplateName()
	if len(r.Acquired[name].Get("unitTemplates").Fields()) > 0 {
		return "", r.Acquired[name], nil
	}
	own, err := LoadTemplate(r.Tree, r.Project, env, name)
	if err == nil && own != nil && !own.Spec.Has("source") {
		return own.File, own.Spec, nil
	}
	if r.Stored != nil {
		if roots, err := r.Stored(); err == nil && roots.Template(name) != nil {
			return "", roots.Template(name).Spec, nil
		}
	}
	return "", nil, cmp.Or(err, fmt.Errorf(
		"the units of stack %s are not known from the source: its template %s comes from another place; use --from desired", s.Name, name))
}
