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

// file checks one document that the user named.
func (v *validation) file(file string) error {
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
		_, err = resource.DecodeProject(file, data)
	case kind == "Environment":
		var env *resource.Environment
		if env, err = resource.DecodeEnvironment(file, data, path.Base(path.Dir(file))); err == nil {
			err = env.CheckPlacement()
		}
	case n.Get("apiVersion").Str() == resource.UnitAPI:
		if _, err = v.unit(file, n); err == nil {
			err = v.supported(file, n)
		}
	case kind == "Stack":
		err = v.stackFile(file, n)
	case kind == "StackTemplate":
		var t *resource.AuthoredRoot
		if t, err = resource.AuthoredRootFromNode("StackTemplate", file, n); err == nil {
			err = v.checkTemplate(t)
		}
	default:
		err = &document.Error{File: file, Pointer: "/kind",
			Message: fmt.Sprintf("documents of kind %q are not validated on their own", kind),
			Fix:     "name Project, Environment, Unit, Stack or StackTemplate files"}
	}
	return err
}

// read decodes and lints a file, each at most once.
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
	v.warn(slices.Concat(document.Surprises(file, n), document.NoBreakSpaces(file, n), resource.Ignored(file, n), stack.Unexpanded(file, n))...)
	if v.request.Portable {
		v.failOnce("", resource.CheckPortable(file, n))
	}
}

// unit checks a direct Unit by itself.
func (v *validation) unit(file string, n *document.Node) (*resource.AuthoredUnit, error) {
	u, err := resource.AuthoredUnitFromNode(file, n)
	if err == nil && !v.skipSchemas {
		err = resource.CheckSchema(file, n, resource.Authored)
	}
	if err != nil {
		return nil, err
	}
	if name, ok := authored.Stem(file); ok && name != u.Name {
		line, column := n.Locate("/metadata/name")
		return nil, &document.Error{File: file, Line: line, Column: column, Pointer: "/metadata/name",
			Message: fmt.Sprintf("the name is %q, but the file is named %q", u.Name, name), Fix: "make them equal"}
	}
	u.Spec = resource.AsWritten(u.Kind, u.Spec, nil)
	v.numbers.add(u.Spec)
	return u, errors.Join(u.CheckDirect(), v.deployable(u))
}

// deployable checks a Unit against its driver and its source.
func (v *validation) deployable(u *resource.AuthoredUnit) error {
	return errors.Join(CheckDriver(v.drivers, u.File, u), v.analyze(u), v.sources(u))
}

// eachDocument checks the documents of a collection, and returns the names of those with errors.
func (v *validation) eachDocument(dir string, check func(file string, n *document.Node) error) (invalid map[string]bool) {
	listing, err := authored.List(v.tree, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if text := Skipped(dir, listing.Skipped); text != "" {
		v.warn(&document.Error{File: dir, Message: text})
	}
	v.fail(err)
	files, invalid := map[string]string{}, map[string]bool{}
	for _, file := range listing.Documents {
		if authored.Hidden(dir, file) {
			v.warn(&document.Error{File: file, Line: 1, Column: 1, Message: "is in a hidden folder or file, but is deployed like any other document",
				Fix: "remove the leading dot, or move it out of " + dir})
		}
		name, _ := authored.Stem(file)
		if other := files[name]; other != "" {
			v.fail(duplicate(other, file))
			continue
		}
		files[name] = file
		n, err := v.read(file)
		if err == nil {
			err = v.checkCollection(dir, file, n)
		}
		if err == nil {
			err = check(file, n)
		}
		v.fail(err)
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
