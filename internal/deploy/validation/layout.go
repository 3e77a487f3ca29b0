package validation

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// A layout knows in which directory of a Project each kind of document belongs. It reads no files.
type layout struct {
	// environmentsPath and templatesPath are spec.environmentsPath and spec.stackTemplatesPath of the Project.
	environmentsPath, templatesPath string
}

// templateDirs returns the environment's own template directory and the Project's.
func (l layout) templateDirs(environment string) []string {
	return authored.TemplatesOf(l.environmentsPath, environment, l.templatesPath)
}

// checkCollection refuses a document in the directory of another kind, such as a Stack among the Units.
func (l layout) checkCollection(dir, file string, n *document.Node) error {
	kind := n.Get("kind").Str()
	belongsIn := collectionOf(n)
	if belongsIn == "" || belongsIn == l.collectionAt(dir) {
		return nil
	}
	environment := path.Base(path.Dir(dir))
	if path.Clean(dir) == l.templatesPath {
		environment = "ENVIRONMENT"
	}
	return ErrorAtKind(file, n, "a "+belongsIn+" does not belong in "+dir, "move it to "+l.directoryOf(kind, environment)+"/")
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
func (l layout) collectionAt(dir string) string {
	environment := path.Base(path.Dir(dir))
	switch dir {
	case authored.UnitsOf(l.environmentsPath, environment):
		return "Unit"
	case authored.StacksOf(l.environmentsPath, environment):
		return "Stack"
	}
	return "StackTemplate"
}

// directoryOf returns the directory for the Units, Stacks or StackTemplates of an environment.
func (l layout) directoryOf(kind, environment string) string {
	switch kind {
	case "StackTemplate":
		return l.templatesPath
	case "Stack":
		return authored.StacksOf(l.environmentsPath, environment)
	}
	return authored.UnitsOf(l.environmentsPath, environment)
}

// isConfiguration reports whether a file is the Project, or the document of one of the environments, in the place where runs read it.
func (l layout) isConfiguration(file, kind string, environments []string) bool {
	if kind == "Project" {
		return slices.Contains(resource.ProjectFileNames(), file)
	}
	dir := path.Dir(file)
	stem, _ := authored.Stem(file)
	if kind != "Environment" || stem != "environment" {
		return false
	}
	return path.Dir(dir) == path.Clean(l.environmentsPath) && slices.Contains(environments, path.Base(dir))
}

// placementFix returns the remedy for a misplaced document.
func (l layout) placementFix(file, kind string, environments []string) string {
	name := "ENVIRONMENT"
	if rest, below := strings.CutPrefix(file, path.Clean(l.environmentsPath)+"/"); below {
		if first, _, _ := strings.Cut(rest, "/"); slices.Contains(environments, first) {
			name = first
		}
	}
	switch kind {
	case "Project":
		return "the Project is gitopsctr.yaml at the root of the repository, or in a directory of its own"
	case "Environment":
		return "move it to " + path.Join(l.environmentsPath, "NAME", "environment.yaml")
	}
	return "move it to " + l.directoryOf(kind, name) + "/, with a name that ends in .yaml, .yml or .json"
}
