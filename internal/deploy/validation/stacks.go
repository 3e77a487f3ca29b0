package validation

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// checkStacks checks the Stacks of an environment and adds their Units to its graph. Stacks and templates do not count as documents in the
// VALID line.
func (v *validation) checkStacks(environment string, g *unitGraph) {
	env := v.configuration(environment)
	invalid := v.eachDocument(authored.StacksOf(v.project.EnvironmentsPath, environment), func(file string, n *document.Node) error {
		s, err := resource.AuthoredRootFromNode("Stack", file, n)
		if err != nil {
			return err
		}
		template := v.templateOf(environment, s)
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
		return checkStem(file, s.Name)
	})
	for name, isInvalid := range invalid {
		g.unexpanded[name] = g.unexpanded[name] || isInvalid
	}
	for name, isInvalid := range g.invalid { // it may be a Stack among the Units
		g.unexpanded[name] = g.unexpanded[name] || isInvalid
	}
}

// checkStackFile checks a Stack that the user named, and passes its Units to Request.Expanded.
func (v *validation) checkStackFile(file string, n *document.Node) error {
	s, err := resource.AuthoredRootFromNode("Stack", file, n)
	if err != nil {
		return err
	}
	environment, _, _ := strings.Cut(strings.TrimPrefix(file, v.project.EnvironmentsPath+"/"), "/")
	if len(v.request.Environments) == 1 && !strings.HasPrefix(file, v.project.EnvironmentsPath+"/") {
		environment = v.request.Environments[0]
	}
	units, err := v.expand(v.configuration(environment), v.templateOf(environment, s), s)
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

// checkTemplates checks the StackTemplates of a directory.
func (v *validation) checkTemplates(dir string) {
	v.eachDocument(dir, func(file string, n *document.Node) error {
		template, err := resource.AuthoredRootFromNode("StackTemplate", file, n)
		if err != nil {
			return err
		}
		if err := v.checkTemplate(template); err != nil {
			return err
		}
		return checkStem(file, template.Name)
	})
}

// templateDirs returns the environment's own template directory and the Project's.
func (v *validation) templateDirs(environment string) []string {
	return authored.TemplatesOf(v.project.EnvironmentsPath, environment, v.project.StackTemplatesPath)
}

// templateOf returns the template of a Stack, or nil if it is missing, invalid or external.
func (v *validation) templateOf(environment string, s *resource.AuthoredRoot) *stack.Template {
	name := s.Spec.Get("template")
	file, err := authored.FindTemplate(v.tree, v.templateDirs(environment), name.Str())
	if file == "" {
		v.warnStack(s, "/spec/template", name, fmt.Sprintf("the StackTemplate %q is not in %s", name.Str(), v.project.StackTemplatesPath),
			v.missingTemplateFix(environment, name.Str()))
	}
	if err != nil || file == "" {
		return nil
	}
	if _, known := v.templates[file]; !known {
		v.templates[file] = v.readTemplate(file)
	}
	return v.templates[file]
}

// missingTemplateFix suggests a template of a similar name, or one in a directory that is not read.
func (v *validation) missingTemplateFix(environment, name string) string {
	var known []string
	for _, dir := range v.templateDirs(environment) {
		files, _ := authored.ByName(v.tree, dir) // checkTemplates reports the error
		known = slices.AppendSeq(known, maps.Keys(files))
	}
	if near := wording.Nearest(name, known); near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	}
	fix := "correct the name, or create it"
	if !v.analyzeFiles { // the search is too slow for deployments
		return fix
	}
	v.eachLikelyDocument(".", nil, func(file, kind string) {
		if stem, _ := authored.Stem(file); kind == "StackTemplate" && stem == name {
			fix = "there is one in " + path.Dir(file) + ": move it, or correct spec.stackTemplatesPath of the Project"
		}
	})
	return fix
}

// readTemplate returns the template in a file. It returns nil for an external template, and for an invalid one, which checkTemplates
// reports.
func (v *validation) readTemplate(file string) *stack.Template {
	n, err := v.read(file)
	if err != nil {
		return nil
	}
	template, err := resource.AuthoredRootFromNode("StackTemplate", file, n)
	if err != nil || template.Spec.Has("source") {
		return nil
	}
	content, _ := stack.NewTemplate(file, template.Name, template.Spec)
	return content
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

// warnStack reports a warning at a node of a Stack's document. The node may be nil.
func (v *validation) warnStack(s *resource.AuthoredRoot, pointer string, at *document.Node, message, fix string) {
	position := report.Position{File: s.File, Pointer: pointer}
	if at != nil {
		position.Line, position.Column = int(at.Line), int(at.Column)
	}
	v.problems.add(report.Problem{Severity: report.Warning, Position: position, Message: message, Fix: fix})
}

// checkTemplate checks a StackTemplate's own content. Plan and apply check external templates.
func (v *validation) checkTemplate(t *resource.AuthoredRoot) error {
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
	specs, warnings, err := content.Check()
	v.numbers.add(specs...)
	v.problems.warn(warnings...)
	return err
}

// checkStem returns an error if a document's name differs from the name of its file.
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
				"remove and revoke it, then pass credentials as described in docs/guides/stacks.md")
		}
	}
	return nil
}
