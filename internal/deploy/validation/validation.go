// Package validation checks authored documents of a checkout: each against its contract, its schema and its driver, and all against
// each other: references, cycles, claims, branches (chapter A, section 9).
//
// It looks at the checkout as it is, asks no remote and runs nothing. What it finds are problems with their places; what to do about
// them, and how they are shown, is for others.
package validation

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Request selects what to check; the zero value is the Project and every Environment.
type Request struct {
	// Files are paths relative to the repository root.
	Files        []string
	Environments []string
	FailFast     bool
}

// A Validator checks the documents of one checkout.
type Validator struct {
	// Repository holds the documents, and what the clone knows of branches.
	Repository *environment.Repository
	// Root is the absolute directory of the checkout.
	Root string
	// Drivers are those that Units may be of.
	Drivers driver.Registry
	// Sources lists the checkout as a source tree. It is called at most once, when the first Unit has a source.
	Sources func(ctx context.Context) (source.Tree, error)
}

// A Result is what a validation found.
type Result struct {
	// Problems are in the order in which they were found; those of severity Error are the faults.
	Problems []report.Problem
	Faults   int
	// Documents and Environments count what is valid and what was looked at.
	Documents, Environments int
}

// Validate checks documents (chapter A, section 9). It asks no remote.
func (v Validator) Validate(ctx context.Context, r Request) Result {
	run := &validation{Validator: v, ctx: ctx, valid: map[string]bool{}, told: map[string]bool{}, request: r}
	run.check()
	return Result{Problems: run.problems, Faults: run.errors, Documents: len(run.valid), Environments: run.environments}
}

type validation struct {
	Validator
	ctx          context.Context //nolint:containedctx // lives as long as its one call
	request      Request
	project      environment.Project
	valid        map[string]bool       // files
	configured   []environment.RoleRef // of all environments, nil before they are read
	environments int
	// units are the Units of each environment that was validated as a whole; surveyedUnits tells that one was surveyed.
	units         map[string]map[string]*resource.AuthoredUnit
	surveyedUnits bool
	problems      []report.Problem
	sourceCheck   sourceCheck
	told          map[string]bool // the faults that were noted, by place and message
	errors        int
}

var errStop = errors.New("stop at the first fault")

// fault notes an error; with FailFast it ends the validation.
func (v *validation) fault(err error) error {
	if err == nil {
		return nil
	}
	for _, p := range report.Problems(err) {
		if err := v.note(p); err != nil {
			return err
		}
	}
	return nil
}

// faultOnce notes the faults of a Stack's Units that were not noted before: one of a template comes from every Stack of it.
func (v *validation) faultOnce(stack string, err error) error {
	if err == nil {
		return nil
	}
	for _, p := range report.Problems(err) {
		same := fmt.Sprint(p.Position, strings.ReplaceAll(p.Message, stack+"/", ""))
		if stack != "" && v.told[same] || v.told[fmt.Sprint(p.Position, p.Message)] {
			continue
		}
		v.told[same] = true
		if err := v.note(p); err != nil {
			return err
		}
	}
	return nil
}

func (v *validation) note(p report.Problem) error {
	p.Severity = report.Error
	v.problems = append(v.problems, p)
	v.told[fmt.Sprint(p.Position, p.Message)] = true
	v.errors++
	if v.request.FailFast {
		return errStop
	}
	return nil
}

// warn notes what is right but may not be what its author meant.
func (v *validation) warn(e *document.Error) {
	for _, p := range report.Problems(e) {
		p.Severity = report.Warning
		v.problems = append(v.problems, p)
	}
}

func (v *validation) check() {
	p, err := environment.LoadProject(v.Repository.Work)
	whole := len(v.request.Files) == 0 && len(v.request.Environments) == 0
	if err != nil {
		_ = v.fault(err) // nothing else can be found without the Project
		return
	}
	v.project = p
	if err := resource.CheckSchema(p.File, p.Document, resource.NoProfile); err != nil {
		_ = v.fault(err)
		return
	}
	if whole {
		v.valid[p.File] = true
		if v.stackTemplates(p.StackTemplatesPath) != nil {
			return
		}
	}
	for _, file := range v.request.Files {
		if v.file(path.Clean(file)) != nil {
			return
		}
	}
	names := v.request.Environments
	if whole {
		if names, err = environment.Names(v.Repository.Work, p); err != nil {
			_ = v.fault(err)
			return
		}
		v.unread(names)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		v.environments++
		if v.environment(name) != nil {
			return
		}
	}
	_ = v.claims() // the last thing that is looked at
}

// file checks one named file: a Project, an Environment or a Unit.
func (v *validation) file(file string) error {
	data, err := v.Repository.Work.ReadFile(file)
	var fault *document.Error
	if err != nil && !errors.As(err, &fault) {
		err = &document.Error{File: file, Message: "cannot be read",
			Fix: "name a file of the repository, relative to the working directory"}
	}
	if err != nil {
		return v.fault(err)
	}
	n, err := document.Decode(file, data)
	if err != nil {
		return v.fault(err)
	}
	switch kind := n.Get("kind").Str(); {
	case kind == "Project":
		_, err = resource.DecodeProject(file, data)
	case kind == "Environment":
		_, err = resource.DecodeEnvironment(file, data, path.Base(path.Dir(file)))
	case n.Get("apiVersion").Str() == resource.UnitAPI:
		if _, err = v.unit(file, data); err == nil {
			err = v.carriedOut(file, data)
		}
	case kind == "Stack":
		var s *resource.AuthoredStack
		if s, err = resource.DecodeAuthoredStack(file, data); err == nil {
			_, err = v.expand(s)
		}
	case kind == "StackTemplate":
		var t *resource.AuthoredStackTemplate
		if t, err = resource.DecodeAuthoredStackTemplate(file, data); err == nil {
			err = checkTemplate(t)
		}
	default:
		err = &document.Error{File: file, Pointer: "/kind",
			Message: fmt.Sprintf("documents of kind %q are not validated on their own", kind),
			Fix:     "name Project, Environment, Unit, Stack or StackTemplate files"}
	}
	if err != nil {
		return v.fault(err)
	}
	v.valid[file] = true
	return nil
}

func (v *validation) unit(file string, data []byte) (*resource.AuthoredUnit, error) {
	n, surprises, err := document.DecodeAuthored(file, data)
	if err != nil {
		return nil, err
	}
	for _, s := range append(surprises, resource.Ignored(file, n)...) {
		v.warn(s)
	}
	u, err := resource.AuthoredUnitFromNode(file, n)
	if err != nil {
		return nil, err
	}
	if err := resource.CheckSchema(file, n, resource.Authored); err != nil {
		return nil, err
	}
	if name, ok := authored.Stem(file); ok && name != u.Name {
		line, column := n.Locate("/metadata/name")
		return nil, &document.Error{File: file, Line: line, Column: column, Pointer: "/metadata/name",
			Message: fmt.Sprintf("the name is %q, but the file is named %q", u.Name, name), Fix: "make them equal"}
	}
	return u, errors.Join(u.CheckDirect(), CheckDriver(v.Drivers, file, u), v.survey(file, u), v.sources(u))
}

// environment checks an Environment and its Units, one by one and against each other.
func (v *validation) environment(name string) error {
	env, file, err := environment.Load(v.Repository.Work, v.project, name)
	if err != nil {
		return v.fault(err)
	}
	if err := resource.CheckSchema(file, env.Document, resource.NoProfile); err != nil {
		return v.fault(err)
	}
	v.valid[file] = true
	for _, f := range resource.Ignored(file, env.Document) {
		v.warn(f)
	}
	if err := v.fault(v.refs(env, file)); err != nil {
		return err
	}
	v.allowedSources(env, file)
	units := map[string]*resource.AuthoredUnit{}
	files := map[string]string{}
	dir := authored.UnitsOf(v.project.EnvironmentsPath, name)
	listed, err := v.list(dir)
	if err != nil {
		return err
	}
	broken := map[string]bool{}
	for _, file := range listed {
		stem, _ := authored.Stem(file)
		if other := files[stem]; other != "" {
			if err := v.fault(twice(other, file)); err != nil {
				return err
			}
			continue
		}
		files[stem] = file
		var u *resource.AuthoredUnit
		data, err := v.Repository.Work.ReadFile(file)
		if err == nil {
			u, err = v.unit(file, data)
		}
		if err != nil {
			broken[stem] = true
			if err := v.fault(err); err != nil {
				return err
			}
			continue
		}
		units[u.Name] = u
		if err := v.carriedOut(file, data); err != nil {
			if err := v.fault(err); err != nil {
				return err
			}
			continue
		}
		v.valid[file] = true
	}
	if v.units == nil {
		v.units = map[string]map[string]*resource.AuthoredUnit{}
	}
	v.units[name] = units
	if err := v.stackTemplates(authored.TemplatesOf(v.project.EnvironmentsPath, name, "")[0]); err != nil {
		return err
	}
	dependsOn := map[string][]string{}
	owned, err := v.stacks(name, dependsOn)
	if err != nil {
		return err
	}
	return v.references(env, units, owned, dependsOn, broken)
}

// references checks each Unit against the others: producers that never have evidence, artifacts that nobody makes, values
// that cannot be where they are read. owned are the Units of Stacks by their qualified names, with what each depends on; broken are
// the names of documents whose own faults were told.
func (v *validation) references(env *resource.Environment, direct, owned map[string]*resource.AuthoredUnit,
	dependsOn map[string][]string, broken map[string]bool) error {
	units := maps.Clone(direct)
	maps.Copy(units, owned)
	known := func(name string) (string, *document.Node, bool) {
		if u := units[name]; u != nil {
			return u.Kind, u.Spec, true
		}
		return "", nil, false
	}
	for _, name := range slices.Sorted(maps.Keys(units)) {
		if err := v.faultOnce(resource.StackOf(name),
			desired.Below(units[name].At, desired.CheckReferences(units[name], known, true))); err != nil {
			return err
		}
		for _, fault := range desired.CheckEnvironmentReferences(units[name], env) {
			if err := v.faultOnce(resource.StackOf(name), desired.Below(units[name].At, fault)); err != nil {
				return err
			}
		}
	}
	if err := v.promotions(env, direct); err != nil {
		return err
	}
	return v.cycles(units, dependsOn, broken)
}
