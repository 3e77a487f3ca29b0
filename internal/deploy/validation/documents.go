package validation

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/placeholder"
)

// checkFile checks one document that the user named.
func (v *validation) checkFile(file string) error {
	data, err := v.tree.ReadFile(file)
	var placed *document.Error
	if err != nil && !errors.As(err, &placed) {
		return &document.Error{File: file, Message: "cannot be read", Fix: "name a file of the repository, relative to the working directory"}
	}
	n, err := v.documents.read(file)
	if err != nil {
		return err
	}
	switch kind := n.Get("kind").Str(); {
	case kind == "Project":
		_, err := resource.DecodeProject(file, data)
		return err
	case kind == "Environment":
		env, err := resource.DecodeEnvironment(file, data, path.Base(path.Dir(file)))
		if err != nil {
			return err
		}
		return errors.Join(env.CheckPlacement(), v.checkListedStacks(env))
	case n.Get("apiVersion").Str() == resource.UnitAPI:
		if _, err := v.checkUnit(file, n); err != nil {
			return err
		}
		return v.checkKind(file, n)
	case kind == "Stack":
		return v.checkStackFile(file, n)
	case kind == "StackTemplate":
		template, err := resource.AuthoredRootFromNode("StackTemplate", file, n)
		if err != nil {
			return err
		}
		return v.templates.check(template)
	default:
		return &document.Error{File: file, Pointer: "/kind",
			Message: fmt.Sprintf("documents of kind %q are not validated on their own", kind),
			Fix:     cmp.Or(SuggestKind(kind), "name Project, Environment, Unit, Stack or StackTemplate files")}
	}
}

// SuggestKind returns the remedy for a misspelling of the kind Stack or StackTemplate, and "" for any other kind.
func SuggestKind(kind string) string {
	return wording.Suggestion(wording.Nearest(kind, []string{"Stack", "StackTemplate"}))
}

// checkUnit checks the document of a direct Unit, without looking at other Units.
func (v *validation) checkUnit(file string, n *document.Node) (*resource.AuthoredUnit, error) {
	u, err := resource.AuthoredUnitFromNode(file, n)
	if err != nil {
		return nil, err
	}
	if !v.mode.skipSchemas {
		if err := resource.CheckSchema(file, n, resource.Authored); err != nil {
			return nil, err
		}
	}
	if name, ok := authored.Stem(file); ok && name != u.Name {
		line, column := n.Locate("/metadata/name")
		return nil, &document.Error{File: file, Line: line, Column: column, Pointer: "/metadata/name",
			Message: fmt.Sprintf("the name is %q, but the file is named %q", u.Name, name), Fix: "make them equal"}
	}
	u.Spec = resource.AsWritten(u.Kind, u.Spec, nil)
	v.numbers.add(u.Spec)
	return u, errors.Join(u.CheckDirect(), v.checkDeployable(u))
}

// checkDeployable checks a Unit against its driver and its source.
func (v *validation) checkDeployable(u *resource.AuthoredUnit) error {
	v.checkPlaceholders(u)
	return errors.Join(CheckDriver(v.drivers, u), v.analyzer.check(u), v.sources.check(u))
}

// CheckDriver returns an error for a value of a spec that would otherwise fail only when the driver runs.
func CheckDriver(drivers driver.Registry, u *resource.AuthoredUnit) error {
	err := driver.CheckOverrides(resource.SettingsOf(u.Spec))
	if err == nil {
		err = drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).Invalid
	}
	var problem *driver.Error
	if !errors.As(err, &problem) {
		return err
	}
	return u.ErrorAt(problem.Pointer, problem.Detail, problem.Fix)
}

// checkPlaceholders warns about the example values that create unit wrote, and that the user has not replaced yet.
func (v *validation) checkPlaceholders(u *resource.AuthoredUnit) {
	for _, p := range placeholder.Find(u) {
		v.problems.warn(u.ErrorAt(p.Pointer, fmt.Sprintf("%q is a placeholder from gitopsctr create", p.Text), "replace it with "+p.Meaning))
	}
}
