package validation

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// Definitions distinguishes a misspelt reference from a reference to a Unit that is not deployed yet. It looks up the producer, the Unit that a
// reference reads, among all documents of a deployment's tree, including the documents that the deployment does not select.
type Definitions struct {
	v           *validation
	environment string
	given       []Document
}

// NewDefinitions returns the definitions of a deployment. It reads documents on demand.
func NewDefinitions(d Deployment) Definitions {
	return Definitions{v: d.validation(), environment: d.Scope.Environment, given: d.Documents}
}

// MayDefine reports whether a document defines a producer, or may do so when another run applies it.
func (d Definitions) MayDefine(producer string) bool {
	from, unit := resource.SplitExternal(producer)
	from = cmp.Or(from, d.environment)
	return d.v.graphOf(from).mayDefine(unit) || d.hasLooseDocument(from, unit, func(string) bool { return true })
}

// Defines reports whether a Unit has a document that belongs to the deployment's environment: in its directories, among the given
// documents, or in the directory of one of those. A document of that name elsewhere may be meant for another environment.
func (d Definitions) Defines(unit string) bool {
	if g := d.v.graphOf(d.environment); g.mayDefine(unit) || g.hasStack(resource.StackOf(unit)) {
		return g.mayDefine(unit)
	}
	dirs := map[string]bool{}
	for _, given := range d.given {
		if isKindOf(unit, given.Node.Get("kind").Str()) && hasNameOf(unit, given.Node) {
			return true
		}
		dirs[path.Dir(given.File)] = true
	}
	return d.hasLooseDocument(d.environment, unit, func(file string) bool { return dirs[path.Dir(file)] })
}

// hasLooseDocument reports whether a Unit or its Stack has a document outside the environments' own directories. A workflow can apply
// such a document with --file. It considers only the files that counts accepts.
func (d Definitions) hasLooseDocument(environment, unit string, counts func(file string) bool) bool {
	environments := d.v.project.EnvironmentsPath
	collections := authored.Collections(environments, environment)
	entries, _ := fs.ReadDir(d.v.tree, environments) // without the directory there is nothing to skip
	skipped := map[string]bool{}
	for _, entry := range entries {
		skipped[path.Join(environments, entry.Name())] = entry.Name() != environment
	}
	for _, dir := range collections {
		skipped[dir] = true
	}
	found := false
	eachLikelyDocument(d.v.tree, ".", skipped, func(file, kind string) {
		if found || !isKindOf(unit, kind) || !counts(file) {
			return
		}
		n, _ := d.v.documents.read(file) // an invalid file defines nothing
		found = hasNameOf(unit, n)
	})
	return found
}

// isKindOf reports whether a document of a kind can define a Unit. For "shop/db", that document is the Stack shop.
func isKindOf(unit, kind string) bool {
	if resource.StackOf(unit) != "" {
		return kind == "Stack"
	}
	_, isUnit := resource.UnitKindOf(kind)
	return isUnit
}

// hasNameOf reports whether a document has the name of a direct Unit, or that of a Unit's Stack.
func hasNameOf(unit string, n *document.Node) bool {
	return n.Path("metadata", "name").Str() == cmp.Or(resource.StackOf(unit), unit)
}

// UndefinedError returns the error for the Unit u, of the given qualified name, whose producer does not exist.
func (d Definitions) UndefinedError(u *resource.AuthoredUnit, name, producer string) *document.Error {
	from, unit := resource.SplitExternal(producer)
	near := d.v.graphOf(cmp.Or(from, d.environment)).nearest(name, unit)
	fix := cmp.Or(wording.Suggestion(near), "correct the name, or add that Unit")
	return referenceTo(u, producer).ErrorAt(fmt.Sprintf("neither the documents nor the desired state have the Unit %q", producer), fix)
}
