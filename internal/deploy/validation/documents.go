package validation

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// checkFile checks one document that the user named.
func (v *validation) checkFile(file string) error {
	data, err := v.tree.ReadFile(file)
	var placed *document.Error
	if err != nil && !errors.As(err, &placed) {
		return &document.Error{File: file, Message: "cannot be read", Fix: "name a file of the repository, relative to the working directory"}
	}
	n, err := v.read(file)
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
		return env.CheckPlacement()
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
		return v.checkTemplate(template)
	default:
		return &document.Error{File: file, Pointer: "/kind",
			Message: fmt.Sprintf("documents of kind %q are not validated on their own", kind),
			Fix:     "name Project, Environment, Unit, Stack or StackTemplate files"}
	}
}

// read returns the decoded document of a file. It decodes and lints each file only once.
func (v *validation) read(file string) (*document.Node, error) {
	if v.decoded[file] == nil {
		data, err := v.tree.ReadFile(file)
		if err != nil {
			return nil, err
		}
		if v.decoded[file], err = document.DecodeAuthored(file, data); err != nil {
			return nil, err
		}
	}
	if !v.linted[file] {
		v.lint(file, v.decoded[file])
	}
	return v.decoded[file], nil
}

// lint makes the checks that apply to documents of every kind.
func (v *validation) lint(file string, n *document.Node) {
	v.linted[file] = true
	warnings := slices.Concat(document.Surprises(file, n), document.NoBreakSpaces(file, n), resource.Ignored(file, n), stack.Unexpanded(file, n))
	v.problems.warn(warnings...)
	if v.request.Portable {
		v.problems.failOnce("", resource.CheckPortable(file, n))
	}
}

// checkUnit checks a direct Unit by itself.
func (v *validation) checkUnit(file string, n *document.Node) (*resource.AuthoredUnit, error) {
	u, err := resource.AuthoredUnitFromNode(file, n)
	if err != nil {
		return nil, err
	}
	if !v.skipSchemas {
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
	return errors.Join(CheckDriver(v.drivers, u.File, u), v.analyze(u), v.checkSource(u))
}

// eachDocument calls check for each document in a directory of Units, Stacks or StackTemplates, and reports the errors. The result
// maps the name of each document to whether it has an error.
func (v *validation) eachDocument(dir string, check func(file string, n *document.Node) error) (invalid map[string]bool) {
	listing, err := authored.List(v.tree, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if text := Skipped(dir, listing.Skipped); text != "" {
		v.problems.warn(&document.Error{File: dir, Message: text})
	}
	v.problems.fail(err)
	files := map[string]string{} // by document name
	invalid = map[string]bool{}
	checkOne := func(file string) error {
		n, err := v.read(file)
		if err != nil {
			return err
		}
		if err := v.checkCollection(dir, file, n); err != nil {
			return err
		}
		return check(file, n)
	}
	for _, file := range listing.Documents {
		if authored.Hidden(dir, file) {
			v.problems.warn(&document.Error{File: file, Line: 1, Column: 1, Message: "is in a hidden folder or file, but is deployed like any other document",
				Fix: "remove the leading dot, or move it out of " + dir})
		}
		name, _ := authored.Stem(file)
		if other := files[name]; other != "" {
			v.problems.fail(duplicate(other, file))
			continue
		}
		files[name] = file
		err := checkOne(file)
		v.problems.fail(err)
		invalid[name] = err != nil
	}
	return invalid
}

// duplicate returns the error for two files with one document name.
func duplicate(a, b string) error {
	if path.Dir(a) == path.Dir(b) {
		return &resource.DuplicateRepresentationError{Paths: []string{a, b}}
	}
	return &document.Error{File: b, Message: "is named as " + a + " is, and names are of the environment, not of a directory", Fix: "rename one of them"}
}
