package validation

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"strings"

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
}

// NewDefinitions returns the definitions of a deployment. It reads documents on demand.
func NewDefinitions(d Deployment) Definitions {
	return Definitions{v: d.validation(), environment: d.Scope.Environment}
}

// MayDefine reports whether a document defines a producer, or may do so when another run applies it.
func (d Definitions) MayDefine(producer string) bool {
	from, unit := resource.SplitExternal(producer)
	from = cmp.Or(from, d.environment)
	return d.v.graphOf(from).mayDefine(unit) || d.hasLooseDocument(from, unit)
}

// hasLooseDocument reports whether a Unit or its Stack has a document outside the environments' own directories. A workflow can apply
// such a document with --file.
func (d Definitions) hasLooseDocument(environment, unit string) bool {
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
	name, isOfStack := strings.CutSuffix(unit, "/"+resource.LocalName(unit)) // for "shop/db", the document is the Stack shop
	found := false
	eachLikelyDocument(d.v.tree, ".", skipped, func(file, kind string) {
		_, isUnit := resource.UnitKindOf(kind)
		hasKind := isUnit
		if isOfStack {
			hasKind = kind == "Stack"
		}
		if found || !hasKind {
			return
		}
		n, _ := d.v.documents.read(file) // an invalid file defines nothing
		found = n.Path("metadata", "name").Str() == name
	})
	return found
}

// UndefinedError returns the error for the Unit u, of the given qualified name, whose producer does not exist.
func (d Definitions) UndefinedError(u *resource.AuthoredUnit, name, producer string) *document.Error {
	from, unit := resource.SplitExternal(producer)
	near := d.v.graphOf(cmp.Or(from, d.environment)).nearest(name, unit)
	fix := cmp.Or(wording.Suggestion(near), "correct the name, or add that Unit")
	return referenceTo(u, producer).ErrorAt(fmt.Sprintf("neither the documents nor the desired state have the Unit %q", producer), fix)
}
