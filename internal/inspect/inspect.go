// Package inspect turns the branches of environments into tables and documents. An unreadable document or a broken relation is reported
// next to the other rows and hides none of them. Package observed defines the states; this package only queries and prints them.
package inspect

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Item is one result of a Query: a document or its table row, and the location of the document.
type Item struct {
	Family Family
	// Environment is "" for the project's own documents.
	Environment string
	// Plane says where the document was read: "desired" or "observed" for those branches, and "source" for the working tree. Ref and
	// Revision are "" for the working tree.
	Plane, Ref, Revision, Path string
	// Name is the qualified name, Type "apiVersion/Kind".
	Name, Type string
	// Document is the persisted document, nil when only rows were asked for.
	Document *document.Node
	// Cells are the row, nil when only documents were asked for.
	Cells []string
	// Authentication is the verification state of an artifact, and "" for other items.
	Authentication observed.Observation
}

// A List is the answer to a Query.
type List struct {
	Items []Item
	// Errors lists unreadable documents and broken relations.
	Errors []error
	// Notes explain missing information. They are not errors.
	Notes []report.Note
	// Overview and Changes are set by package status, if the query asks for the overview.
	Overview report.Overview
	Changes  *report.Changes
}

// Add appends the answer for another environment.
func (l *List) Add(other List) {
	l.Items = append(l.Items, other.Items...)
	l.Notes = lists.AppendNew(l.Notes, other.Notes...)
	for _, failure := range other.Errors {
		l.addError(failure)
	}
}

// addError adds an error, unless it is nil or the list has one with the same text.
func (l *List) addError(err error) {
	known := func(e error) bool { return e.Error() == err.Error() }
	if err != nil && !slices.ContainsFunc(l.Errors, known) {
		l.Errors = append(l.Errors, err)
	}
}

// Sort puts the items into their order: by family, environment, name and type, each by code point.
func (l *List) Sort() {
	slices.SortStableFunc(l.Items, func(a, b Item) int {
		return cmp.Or(
			cmp.Compare(slices.Index(families, a.Family), slices.Index(families, b.Family)),
			strings.Compare(a.Environment, b.Environment), strings.Compare(a.Name, b.Name), strings.Compare(a.Type, b.Type))
	})
}

// Names are the distinct qualified names of the items, sorted.
func (l *List) Names() []string {
	var names []string
	for i := range l.Items {
		names = append(names, l.Items[i].Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
