package authored

import (
	"errors"
	"fmt"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A ListedStack is a name in an Environment's spec.stacks. It stands for the Stack document {template: NAME}, and is a member of the
// directory "stacks" beside the Environment: whoever lists that directory gets it too.
type ListedStack struct {
	// File is that of the Environment.
	File, Name string
	// Node is the implied document. All of its values have the position of the name, so that errors point there.
	Node *document.Node
}

// StacksBeside returns the directory that has the Stacks which the file of an Environment lists.
func StacksBeside(file string) string { return path.Join(path.Dir(file), stacksDirectory) }

// listedStacks returns the Stacks that an Environment lists, if dir is its directory for Stacks. After an error they are unknown, which
// must not be read as their removal.
func listedStacks(t *Tree, dir string) ([]ListedStack, error) {
	if path.Base(dir) != stacksDirectory {
		return nil, nil
	}
	home := path.Dir(dir)
	file, err := Find(t, path.Join(home, "environment"))
	if err != nil || file == "" {
		return nil, err
	}
	data, err := t.ReadFile(file)
	if err != nil {
		return nil, err
	}
	entries, err := resource.DecodeStackList(file, data, path.Base(home))
	if err != nil {
		if belongsToOtherTool(file, data) {
			return nil, nil
		}
		return nil, err
	}
	var stacks []ListedStack
	for _, entry := range entries {
		stacks = append(stacks, ListedStack{File: file, Name: entry.Str(), Node: impliedStack(entry)})
	}
	return stacks, nil
}

// belongsToOtherTool reports whether a file that is named like an Environment is something else, such as conda's environment.yml.
func belongsToOtherTool(file string, data []byte) bool {
	n, err := document.Decode(file, data)
	return err == nil && len(n.Fields()) > 0 && !n.Has("spec") && !ResemblesDocument(data)
}

// impliedStack returns the Stack document for an entry of spec.stacks.
func impliedStack(entry *document.Node) *document.Node {
	field := document.NewField
	return document.NewMap(
		field("apiVersion", document.NewString(resource.CoreAPI)),
		field("kind", document.NewString("Stack")),
		field("metadata", document.NewMap(field("name", document.NewString(entry.Str())))),
		field("spec", document.NewMap(field("template", document.NewString(entry.Str())), field("parameters", document.NewMap()))),
	).PlacedAt(entry.Line, entry.Column)
}

// Decode returns the Stack.
func (s ListedStack) Decode() (*resource.AuthoredRoot, error) {
	return resource.AuthoredRootFromNode("Stack", s.File, s.Node)
}

// Place returns the line of the name.
func (s ListedStack) Place() Place { return Place{File: s.File, Line: int(s.Node.Line)} }

// MissingTemplate returns the error for a listed name that has no StackTemplate in dir. A Stack document may rely on the template that is
// on the desired branch, but a name may not. file is that of the Environment.
func MissingTemplate(file string, name *document.Node, dir, fix string) error {
	return entryError(file, name, fmt.Sprintf("the StackTemplate %q is not in %s", name.Str(), dir), fix)
}

// entryError returns an error at an entry of spec.stacks.
func entryError(file string, entry *document.Node, message, fix string) error {
	return &document.Error{File: file, Line: entry.Line, Column: entry.Column, Pointer: "/spec/stacks", Message: message, Fix: fix}
}

// checkUnwritten refuses the listed Stacks that also have one of the documents. Otherwise, deleting that document would reset its values.
func checkUnwritten(stacks []ListedStack, documents []string) error {
	files := map[string]string{}
	for _, file := range documents {
		name, _ := Stem(file)
		files[name] = file
	}
	var errs []error
	for _, s := range stacks {
		if file := files[s.Name]; file != "" {
			errs = append(errs, entryError(s.File, s.Node, fmt.Sprintf("the Stack %q also has the document %s", s.Name, file), "remove the name from this list"))
		}
	}
	return errors.Join(errs...)
}
