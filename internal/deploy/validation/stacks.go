package validation

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// stacks checks the Stacks of an environment and returns their Units by qualified name. Stacks and templates do not count as
// documents in the VALID line.
func (v *validation) stacks(environment string) map[string]stackUnit {
	owned := map[string]stackUnit{}
	v.eachDocument(authored.StacksOf(v.project.EnvironmentsPath, environment), func(file string, n *document.Node) error {
		s, err := resource.AuthoredStackFromNode(file, n)
		if err != nil {
			return err
		}
		units, err := v.expand(environment, s)
		v.failOnce(s.Name, err)
		maps.Copy(owned, units)
		return checkStem(file, s.Name)
	})
	return owned
}

// stackTemplates checks the StackTemplates of a directory.
func (v *validation) stackTemplates(dir string) {
	v.eachDocument(dir, func(file string, n *document.Node) error {
		template, err := resource.AuthoredStackTemplateFromNode(file, n)
		if err != nil {
			return err
		}
		if err := checkTemplate(template); err != nil {
			return err
		}
		return checkStem(file, template.Name)
	})
}

// templateDirs returns the environment's own template directory and the Project's.
func (v *validation) templateDirs(environment string) []string {
	return authored.TemplatesOf(v.project.EnvironmentsPath, environment, v.project.StackTemplatesPath)
}

// expand checks each Unit of a Stack at its position in the template, and returns the Units by qualified name.
func (v *validation) expand(environment string, s *resource.AuthoredStack) (map[string]stackUnit, error) {
	name := s.Spec.Get("template")
	file, template := v.template(environment, name.Str())
	if template == nil {
		if file == "" {
			v.warnStack(s, "/spec/template", name,
				fmt.Sprintf("the StackTemplate %q is not in %s", name.Str(), v.project.StackTemplatesPath),
				"correct the name, or create it")
		}
		return nil, nil
	}
	if template.Spec.Has("source") {
		return nil, nil // its content is unknown until it is fetched
	}
	content, err := stack.NewTemplate(file, template.Name, template.Spec)
	if err != nil {
		return nil, nil //nolint:nilerr // reported where templates are
	}
	units, err := stack.Expansion{Template: content, File: s.File, Parameters: s.Spec.Get("parameters"),
		Units: s.Spec.Get("units")}.Expand()
	if err != nil {
		return nil, err
	}
	v.artifactImports(environment, s, units)
	out := map[string]stackUnit{}
	var errs []error
	for _, u := range units {
		made := stackUnit{}
		for _, d := range u.DependsOn {
			made.dependsOn = append(made.dependsOn, s.Name+"/"+d)
		}
		made.unit, err = resource.AuthoredUnitFromNode(file, stack.Concrete(s.Name, u, units))
		if err == nil {
			made.unit.Spec = stack.QualifyFallbacks(made.unit.Spec, s.Name, units)
			made.unit.At = stack.UnitTemplate(u.Name)
			out[s.Name+"/"+u.Name] = made
			err = v.deployable(made.unit)
		}
		if err == nil && v.request.Portable { // a parameter may supply an added field
			v.failOnce(s.Name, desired.Below(made.unit.At, resource.CheckPortable(file, stack.Concrete(s.Name, u, units))))
		}
		errs = append(errs, desired.Below(stack.UnitTemplate(u.Name), err))
	}
	return out, errors.Join(errs...)
}

// A stackUnit is a Unit that a Stack makes, with the qualified names of those that its template puts before it.
type stackUnit struct {
	unit      *resource.AuthoredUnit
	dependsOn []string
}

// warnStack warns of a place in a Stack.
func (v *validation) warnStack(s *resource.AuthoredStack, pointer string, at *document.Node, message, fix string) {
	position := report.Position{File: s.File, Pointer: pointer}
	if at != nil {
		position.Line, position.Column = int(at.Line), int(at.Column)
	}
	v.add(report.Problem{Severity: report.Warning, Position: position, Message: message, Fix: fix})
}

// checkTemplate checks a StackTemplate's own content. Plan and apply check external templates.
func checkTemplate(t *resource.AuthoredStackTemplate) error {
	if from := t.Spec.Path("source", "fromGit"); from != nil {
		return checkRepository(t.File, from.Get("repository"))
	}
	if t.Spec.Has("source") {
		return nil
	}
	content, err := stack.NewTemplate(t.File, t.Name, t.Spec)
	if err != nil {
		return err
	}
	return content.CheckUses()
}

// template finds a StackTemplate by name. The file is "" if there is none. The template is nil if it is invalid, which
// stackTemplates reports.
func (v *validation) template(environment, name string) (string, *resource.AuthoredStackTemplate) {
	file, err := authored.FindTemplate(v.tree, v.templateDirs(environment), name)
	if err != nil || file == "" {
		return file, nil
	}
	n, err := v.read(file)
	if err != nil {
		return file, nil
	}
	template, err := resource.AuthoredStackTemplateFromNode(file, n)
	if err != nil {
		return file, nil
	}
	return file, template
}

func checkStem(file, name string) error {
	stem, _ := authored.Stem(file)
	return resource.CheckPath(file, stem, name)
}

// checkRepository refuses an invalid repository URL, and one that contains a password.
func checkRepository(file string, address *document.Node) error {
	problem := func(message, fix string) error {
		return &document.Error{File: file, Line: address.Line, Column: address.Column,
			Pointer: "/spec/source/fromGit/repository", Message: message, Fix: fix}
	}
	if _, err := transport.RepositoryIdentity(address.Str(), ".", ""); err != nil {
		return problem(err.Error(), "")
	}
	if u, err := url.Parse(address.Str()); err == nil && u.User != nil {
		if _, has := u.User.Password(); has || strings.HasPrefix(u.Scheme, "http") {
			return problem("contains a user name or password, visible to every reader of this repository",
				"remove and revoke it, then pass credentials as described in docs/stacks.md")
		}
	}
	return nil
}
