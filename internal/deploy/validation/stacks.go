package validation

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// stacks checks the Stacks of an environment: each against its contract, its file name, and the template that it names
// (chapter H 13, 9). They do not count as documents in the VALID line, as the recorded runs have it. It returns their Units, and puts
// into dependsOn what each depends on.
func (v *validation) stacks(environment string, dependsOn map[string][]string) (map[string]*resource.AuthoredUnit, error) {
	owned := map[string]*resource.AuthoredUnit{}
	return owned, v.eachDocument(authored.StacksOf(v.project.EnvironmentsPath, environment), func(file string, data []byte) error {
		s, err := resource.DecodeAuthoredStack(file, data)
		if err != nil {
			return err
		}
		made, fault := v.expand(s)
		if err := v.faultOnce(s.Name, fault); err != nil {
			return err
		}
		for name, u := range made {
			owned[name], dependsOn[name] = u.unit, u.dependsOn
		}
		_, surprises, err := document.DecodeAuthored(file, data)
		if err != nil {
			return err
		}
		for _, surprise := range surprises {
			v.warn(surprise)
		}
		return checkStem(file, s.Name)
	})
}

// stackTemplates checks the StackTemplates of a directory.
func (v *validation) stackTemplates(dir string) error {
	return v.eachDocument(dir, func(file string, data []byte) error {
		template, err := resource.DecodeAuthoredStackTemplate(file, data)
		if err != nil {
			return err
		}
		if _, surprises, err := document.DecodeAuthored(file, data); err == nil {
			for _, s := range surprises {
				v.warn(s)
			}
		}
		if err := checkTemplate(template); err != nil {
			return err
		}
		return checkStem(file, template.Name)
	})
}

// list finds the documents of a collection, and warns of what else is there. Faults are noted.
func (v *validation) list(dir string) ([]string, error) {
	listing, err := authored.List(v.Repository.Work, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if text := Skipped(dir, listing.Skipped); text != "" {
		v.problems = append(v.problems, report.Problem{Severity: report.Warning, Position: report.Position{File: dir}, Message: text})
	}
	return listing.Documents, v.fault(err)
}

// twice is the fault of two files for one document.
func twice(a, b string) error {
	if path.Dir(a) == path.Dir(b) {
		return &resource.DuplicateRepresentationError{Paths: []string{a, b}}
	}
	return &document.Error{File: b, Message: "is named as " + a + " is, and names are of the environment, not of a directory", Fix: "rename one of them"}
}

// eachDocument checks the documents of a collection; two files for one document are a fault.
func (v *validation) eachDocument(dir string, check func(file string, data []byte) error) error {
	files, err := v.list(dir)
	if err != nil {
		return err
	}
	known := map[string]string{}
	for _, file := range files {
		stem, _ := authored.Stem(file)
		other := known[stem]
		known[stem] = file
		var fault error
		if other != "" {
			fault = twice(other, file)
		} else if data, err := v.Repository.Work.ReadFile(file); err != nil {
			fault = err
		} else {
			fault = check(file, data)
		}
		if err := v.fault(fault); err != nil {
			return err
		}
	}
	return nil
}

// expand makes the Units of a Stack from its template as far as the project has it, and checks each as a Unit that somebody wrote, at
// its place in the template (chapter E 14, 5). It returns them by their qualified names.
func (v *validation) expand(s *resource.AuthoredStack) (map[string]stackUnit, error) {
	name := s.Spec.Get("template")
	environment := path.Base(path.Dir(path.Dir(s.File)))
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
		return nil, nil // what it has is known once it is acquired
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
	var faults []error
	for _, u := range units {
		made := stackUnit{}
		for _, d := range u.DependsOn {
			made.dependsOn = append(made.dependsOn, s.Name+"/"+d)
		}
		made.unit, err = resource.AuthoredUnitFromNode(file, stack.Concrete(s.Name, u, units))
		if err == nil {
			made.unit.At = stack.UnitTemplate(u.Name)
			out[s.Name+"/"+u.Name] = made
			err = errors.Join(CheckDriver(v.Drivers, file, made.unit), v.survey(file, made.unit), v.sources(made.unit))
		}
		faults = append(faults, desired.Below(stack.UnitTemplate(u.Name), err))
	}
	return out, errors.Join(faults...)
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
	v.problems = append(v.problems, report.Problem{Severity: report.Warning, Position: position, Message: message, Fix: fix})
}

// checkTemplate checks what a StackTemplate says in itself. What it takes from elsewhere is read by plan and apply.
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

// template reads the StackTemplate that Stacks of an environment mean by a name: the file, "" when there is none, and nil when it cannot be read, which is
// reported where templates are.
func (v *validation) template(environment, name string) (string, *resource.AuthoredStackTemplate) {
	file, err := authored.FindTemplate(v.Repository.Work,
		authored.TemplatesOf(v.project.EnvironmentsPath, environment, v.project.StackTemplatesPath), name)
	if err != nil || file == "" {
		return file, nil
	}
	data, err := v.Repository.Work.ReadFile(file)
	if err != nil {
		return file, nil
	}
	template, err := resource.DecodeAuthoredStackTemplate(file, data)
	if err != nil {
		return file, nil
	}
	return file, template
}

func checkStem(file, name string) error {
	stem, _ := authored.Stem(file)
	return resource.CheckPath(file, stem, name)
}

// checkRepository refuses an address that is none of a repository, or that holds a password, which everybody who reads the document
// would know.
func checkRepository(file string, address *document.Node) error {
	fault := func(message, fix string) error {
		return &document.Error{File: file, Line: address.Line, Column: address.Column,
			Pointer: "/spec/source/fromGit/repository", Message: message, Fix: fix}
	}
	if _, err := gitstate.RepositoryIdentity(address.Str(), ".", ""); err != nil {
		return fault(err.Error(), "")
	}
	if u, err := url.Parse(address.Str()); err == nil && u.User != nil {
		if _, has := u.User.Password(); has || strings.HasPrefix(u.Scheme, "http") {
			return fault("holds a user name or password, which everybody who reads this repository would know",
				"take it out, revoke it, and give it as docs/stacks.md says")
		}
	}
	return nil
}
