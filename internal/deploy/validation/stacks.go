package validation

import (
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// checkStacks checks the Stacks of an environment, expands their templates into Units, and adds those Units to the graph g.
func (v *validation) checkStacks(environment string, g *unitGraph) {
	env := v.configuration(environment)
	dir := authored.StacksOf(v.project.EnvironmentsPath, environment)
	listing := v.documents.list(dir)
	invalid := v.documents.eachFile(dir, listing, func(file string, n *document.Node) error {
		s, err := resource.AuthoredRootFromNode("Stack", file, n)
		if err != nil {
			return err
		}
		v.addStack(g, env, v.templates.templateOf(environment, s), s)
		return checkStem(file, s.Name)
	})
	for _, listed := range listing.Stacks {
		if _, hasDocument := invalid[listed.Name]; hasDocument { // the listing has reported it
			continue
		}
		s, err := listed.Decode()
		if err != nil {
			v.problems.fail(err)
			continue
		}
		v.addStack(g, env, v.templates.listedTemplate(environment, s), s)
	}
	for name, isInvalid := range invalid {
		g.unexpanded[name] = g.unexpanded[name] || isInvalid
	}
	// An invalid document in the directory of Units may be a misplaced Stack, whose Units are then unknown too.
	for name, isInvalid := range g.invalid {
		g.unexpanded[name] = g.unexpanded[name] || isInvalid
	}
}

// addStack expands a Stack, and adds its Units to the graph g. template is nil if its text is unknown.
func (v *validation) addStack(g *unitGraph, env *resource.Environment, template *stack.Template, s *resource.AuthoredRoot) {
	g.stacks = append(g.stacks, s.Name)
	g.templates = append(g.templates, template)
	units, err := v.expand(env, template, s)
	v.problems.failOnce(s.Name, err)
	g.unexpanded[s.Name] = template == nil || err != nil
	for _, entry := range s.Spec.Get("artifactImports").Items() {
		g.imported[s.Name+"/"+entry.Get("unit").Str()] = true
	}
	for _, u := range units {
		name := s.Name + "/" + u.unit.Name
		g.units[name] = u.unit
		g.dependsOn[name] = u.dependsOn
	}
}

// checkListedStacks checks the Stacks that an Environment lists, whose file the user named, and passes their Units to Request.Expanded.
func (v *validation) checkListedStacks(env *resource.Environment) error {
	if len(env.Stacks) == 0 {
		return nil
	}
	listing, err := authored.List(v.tree, authored.StacksBeside(env.File))
	errs := []error{err}
	for _, listed := range listing.Stacks {
		s, err := listed.Decode()
		if err == nil {
			err = v.checkNamedStack(env, v.templates.listedTemplate(env.Name, s), s)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// checkStackFile checks a Stack that the user named, and passes its Units to Request.Expanded.
func (v *validation) checkStackFile(file string, n *document.Node) error {
	s, err := resource.AuthoredRootFromNode("Stack", file, n)
	if err != nil {
		return err
	}
	// The Stack belongs to the environment in whose directory it lies. A file elsewhere belongs to the selected environment, if only one is.
	environment, _, _ := strings.Cut(strings.TrimPrefix(file, v.project.EnvironmentsPath+"/"), "/")
	if len(v.request.Environments) == 1 && !strings.HasPrefix(file, v.project.EnvironmentsPath+"/") {
		environment = v.request.Environments[0]
	}
	return v.checkNamedStack(v.configuration(environment), v.templates.templateOf(environment, s), s)
}

// checkNamedStack expands a Stack from a file that the user named, and passes its Units to Request.Expanded.
func (v *validation) checkNamedStack(env *resource.Environment, template *stack.Template, s *resource.AuthoredRoot) error {
	units, err := v.expand(env, template, s)
	if v.request.Expanded != nil {
		for _, u := range units {
			v.request.Expanded(s.Name+"/"+u.unit.Name, u.node)
		}
	}
	return err
}

// configuration loads an Environment. If that fails, which is reported elsewhere, it returns one that has only the name.
func (v *validation) configuration(name string) *resource.Environment {
	env, _, err := environment.Load(v.tree, v.project, name)
	if err != nil {
		return &resource.Environment{Name: name}
	}
	return env
}

// expand returns the Units of a Stack and checks each, with errors located in the template. It returns nothing if the template is nil.
func (v *validation) expand(env *resource.Environment, template *stack.Template, s *resource.AuthoredRoot) ([]stackUnit, error) {
	if template == nil {
		return nil, nil
	}
	expansion := template.For(env, s.File, s.Name, s.Spec)
	units, warnings, err := expansion.Check()
	if err != nil {
		return nil, err
	}
	v.problems.warn(warnings...)
	v.checkArtifactImports(env.Name, s, units)
	var out []stackUnit
	var errs []error
	for _, u := range units {
		v.numbers.add(u.Spec)
		made := stackUnit{}
		for _, d := range u.DependsOn {
			made.dependsOn = append(made.dependsOn, s.Name+"/"+d)
		}
		if made.unit, made.node, err = expansion.Authored(u, units); err != nil {
			errs = append(errs, err)
			continue
		}
		out = append(out, made)
		if err := v.checkDeployable(made.unit); err != nil {
			errs = append(errs, made.unit.LocateErrors(err))
		} else if v.request.Portable { // a parameter may supply an added field
			v.problems.failOnce(s.Name, (&resource.AuthoredUnit{At: made.unit.At}).LocateErrors(resource.CheckPortable(template.File, made.node)))
		}
	}
	return out, errors.Join(errs...)
}

// A stackUnit is a Unit of an expanded Stack. dependsOn has the qualified names of the Units that its template orders before it.
type stackUnit struct {
	unit      *resource.AuthoredUnit
	node      *document.Node
	dependsOn []string
}

// checkStem returns an error if a document's name differs from the name of its file.
func checkStem(file, name string) error {
	stem, _ := authored.Stem(file)
	return resource.CheckPath(file, stem, name)
}

// countDocuments returns Result.Documents: the valid files, and the Stacks and StackTemplates that were read with them. Every run reads
// the Project, which counts only if it was selected.
func (v *validation) countDocuments() int {
	files := maps.Clone(v.documents.linted)
	delete(files, v.project.File)
	maps.Copy(files, v.valid)
	return len(files)
}

// checkArtifactImports warns about a Stack's imports that are unused, or that name a Unit of the environment.
func (v *validation) checkArtifactImports(environment string, s *resource.AuthoredRoot, units []stack.Unit) {
	entries := s.Spec.Get("artifactImports")
	if entries.IsNull() {
		return
	}
	read := map[string]bool{} // the Artifacts that the Stack's Units read, by key
	made := map[string]bool{} // the Stack's own Units
	key := func(unit, name, apiVersion, kind string) string {
		return unit + "/" + name + " " + apiVersion + " " + kind
	}
	for _, u := range units {
		made[u.Name] = true
		_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // reported when the Unit is checked
			if r.Kind == expression.FromArtifact {
				read[key(r.Unit, r.Name, r.APIVersion, r.ArtifactKind)] = true
			}
			return nil
		})
	}
	for i, entry := range entries.Items() {
		text := func(field string) string { return entry.Get(field).Str() }
		warn := func(message, fix string) {
			v.problems.warn(&document.Error{File: s.File, Line: entry.Line, Column: entry.Column,
				Pointer: fmt.Sprintf("/spec/artifactImports/%d", i), Message: message, Fix: fix})
		}
		switch {
		case made[text("unit")]:
			warn(fmt.Sprintf("the Stack makes the Unit %s itself, so that nothing is imported", text("unit")),
				"take the Unit out of spec.units, or remove the import")
		case v.units[environment][text("unit")] != nil:
			warn(fmt.Sprintf("the environment has a Unit %s of its own, whose artifact is read instead", text("unit")),
				"rename one of them, or remove the import")
		case !read[key(text("unit"), text("name"), text("apiVersion"), text("kind"))]:
			warn("no Unit of the Stack reads this artifact", "correct unit, name, apiVersion and kind, or remove the import")
		}
	}
}
