package validation

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// checkCollection refuses a document in the directory of another kind, such as a Stack among the Units.
func (v *validation) checkCollection(dir, file string, n *document.Node) error {
	kind := n.Get("kind").Str()
	belongsIn := collectionOf(n)
	if belongsIn == "" || belongsIn == v.collectionAt(dir) {
		return nil
	}
	environment := path.Base(path.Dir(dir))
	if path.Clean(dir) == v.project.StackTemplatesPath {
		environment = "ENVIRONMENT"
	}
	line, column := KindPosition(n)
	return &document.Error{File: file, Line: line, Column: column, Pointer: "/kind",
		Message: "a " + belongsIn + " does not belong in " + dir, Fix: "move it to " + v.directoryOf(kind, environment) + "/"}
}

// collectionOf returns "Unit", "Stack" or "StackTemplate" for such a document, and "" for others.
func collectionOf(n *document.Node) string {
	api := n.Get("apiVersion").Str()
	kind := n.Get("kind").Str()
	if _, isUnit := resource.UnitKindOf(kind); isUnit && api == resource.UnitAPI {
		return "Unit"
	}
	if api == resource.CoreAPI && (kind == "Stack" || kind == "StackTemplate") {
		return kind
	}
	return ""
}

// collectionAt returns the kind of documents that a directory is meant for: "Unit", "Stack" or "StackTemplate".
func (v *validation) collectionAt(dir string) string {
	environment := path.Base(path.Dir(dir))
	switch dir {
	case authored.UnitsOf(v.project.EnvironmentsPath, environment):
		return "Unit"
	case authored.StacksOf(v.project.EnvironmentsPath, environment):
		return "Stack"
	}
	return "StackTemplate"
}

// directoryOf returns the directory for the Units, Stacks or StackTemplates of an environment.
func (v *validation) directoryOf(kind, environment string) string {
	switch kind {
	case "StackTemplate":
		return v.project.StackTemplatesPath
	case "Stack":
		return authored.StacksOf(v.project.EnvironmentsPath, environment)
	}
	return authored.UnitsOf(v.project.EnvironmentsPath, environment)
}
