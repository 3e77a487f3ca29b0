package difference

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Causes are the reasons why a Unit's new document differs from its current one, in the order in which they are reported.
type Causes reason.List

// Has reports whether a cause has one of the kinds.
func (c Causes) Has(kinds ...reason.Kind) bool { return reason.List(c).Has(kinds...) }

// Reason returns the causes as one reason, or nil if there are none.
func (c Causes) Reason() reason.List {
	if len(c) < 2 {
		return reason.List(c)
	}
	return reason.Changes.Quoting(reason.List(c))
}

// Causes words the difference, and names no file and no edited field. It returns nil if no part of the difference is known. Beside an
// edit of the Unit, it names producers only if their values are new.
func (d Unit) Causes() (causes reason.List) {
	add := func(applies bool, cause reason.List) {
		if applies {
			causes = causes.And(cause)
		}
	}
	editsDocument := d.editsDocument()
	onlyFilesExplainHash := !d.Files.Compared && !editsDocument
	editsFiles := len(d.Files.Own) > 0 || d.Files.LockFile != ""
	add(d.Driver, reason.DriverChanged.List())
	add(d.Rehashed && (editsFiles || onlyFilesExplainHash), reason.FilesChanged.List())
	causes = causes.And(d.Files.dependencies())
	if hasOwnEdit := len(causes) > 0 || editsDocument; !hasOwnEdit || !d.SameValues {
		add(len(d.Results) > 0, reason.NewResults.Naming(d.Results...))
		add(len(d.Artifacts) > 0, reason.NewArtifacts.Naming(d.Artifacts...))
	}
	causes = causes.And(d.Promoted)
	add(editsDocument, reason.SpecChanged.List())
	add(d.Rehashed && len(causes) == 0, reason.FingerprintChanged.List())
	add(d.Repromoted && len(causes) == 0, reason.SamePromotedValues.List())
	return causes
}

// namedEdits limits the fields and files that a reason names.
const namedEdits = 3

// Edits words the user's edits, or returns nil. fieldName turns a JSON Pointer into a name. It names a file only if that is the only
// changed one, apart from the lock file. One of several may be a file that the Unit never reads, such as the var file of another environment.
func (d Unit) Edits(fieldName func(pointer string) string) (edits reason.List) {
	var names []string
	for _, pointer := range d.Edited {
		names = append(names, fieldName(pointer))
	}
	files := d.Files
	if files.Foreign && d.editsDocument() {
		files = Files{Compared: true}
	}
	switch changed := slices.DeleteFunc(slices.Clone(files.All), func(file string) bool { return file == files.LockFile }); {
	case len(changed) == 1:
		names = append(names, changed...)
		files.Modules = nil // the file's name says more than that of its module
	case len(files.Own) > 0:
		edits = reason.FilesChanged.List()
	}
	if files.LockFile != "" && len(files.Providers) == 0 {
		names = append(names, files.LockFile)
	}
	if len(names) > 0 {
		edits = reason.Edited.NamingSome(names, namedEdits).And(edits)
	}
	switch hasUnnamedEdit := d.Rehashed && len(d.Edited) == 0; {
	case hasUnnamedEdit && d.Rewired:
		edits = edits.And(reason.SpecChanged.List())
	case hasUnnamedEdit && files.Compared && len(files.All) == 0:
		edits = reason.FingerprintChanged.List()
	}
	return edits.And(files.dependencies())
}

func (d Unit) editsDocument() bool { return len(d.Edited) > 0 || d.Rewired }

// dependencies returns a reason for each changed module and provider.
func (f Files) dependencies() (reasons reason.List) {
	for _, module := range f.Modules {
		reasons = reasons.And(reason.ExternalInputChanged.With(module))
	}
	for _, p := range f.Providers {
		reasons = append(reasons, reason.Reason{Kind: reason.ProviderChanged, Detail: p.Name, From: p.From, To: p.To})
	}
	return reasons
}
