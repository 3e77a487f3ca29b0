package validation

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// A documentReader decodes the documents of a tree, and lints each of them the first time that it is read.
type documentReader struct {
	tree     *authored.Tree
	layout   layout
	problems *problemList
	// portable is Request.Portable.
	portable bool

	// decoded is target.decoded.
	decoded map[string]*document.Node
	// linted is the set of the files that lint has checked.
	linted map[string]bool
}

// read returns the decoded document of a file. It decodes and lints each file only once.
func (r *documentReader) read(file string) (*document.Node, error) {
	if r.decoded[file] == nil {
		data, err := r.tree.ReadFile(file)
		if err != nil {
			return nil, err
		}
		if r.decoded[file], err = document.DecodeAuthored(file, data); err != nil {
			return nil, err
		}
	}
	if !r.linted[file] {
		r.lint(file, r.decoded[file])
	}
	return r.decoded[file], nil
}

// lint makes the checks that apply to documents of every kind.
func (r *documentReader) lint(file string, n *document.Node) {
	r.linted[file] = true
	warnings := slices.Concat(document.Surprises(file, n), document.NoBreakSpaces(file, n), resource.Ignored(file, n),
		stack.Unexpanded(file, n), stack.WorkflowExpressions(file, n))
	r.problems.warn(warnings...)
	if r.portable {
		r.problems.failOnce("", resource.CheckPortable(file, n))
	}
}

// eachDocument calls check for each document in a directory of Units, Stacks or StackTemplates, and reports the errors. The result
// maps the name of each document to whether it has an error.
func (r *documentReader) eachDocument(dir string, check func(file string, n *document.Node) error) (invalid map[string]bool) {
	return r.eachFile(dir, r.list(dir), check)
}

// list lists a directory of documents, and reports its errors and skipped files.
func (r *documentReader) list(dir string) authored.Listing {
	listing, err := authored.List(r.tree, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return authored.Listing{}
	}
	if text := Skipped(dir, listing.Skipped); text != "" {
		r.problems.warn(&document.Error{File: dir, Message: text})
	}
	r.problems.fail(err)
	return listing
}

// eachFile is eachDocument for a directory that is already listed.
func (r *documentReader) eachFile(dir string, listing authored.Listing, check func(file string, n *document.Node) error) (invalid map[string]bool) {
	files := map[string]string{} // by document name
	invalid = map[string]bool{}
	checkOne := func(file string) error {
		n, err := r.read(file)
		if err != nil {
			return err
		}
		if err := r.layout.checkCollection(dir, file, n); err != nil {
			return err
		}
		return check(file, n)
	}
	for _, file := range listing.Documents {
		if authored.Hidden(dir, file) {
			r.problems.warn(&document.Error{File: file, Line: 1, Column: 1, Message: "is in a hidden folder or file, but is deployed like any other document",
				Fix: "remove the leading dot, or move it out of " + dir})
		}
		name, _ := authored.Stem(file)
		if other := files[name]; other != "" {
			r.problems.fail(duplicate(other, file))
			continue
		}
		files[name] = file
		err := checkOne(file)
		r.problems.fail(err)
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

// maxSkippedNames limits the number of files that Skipped names.
const maxSkippedNames = 10

// Skipped returns a message that names the skipped files of dir, which are not documents. It returns "" if there are none.
func Skipped(dir string, skipped []string) string {
	if len(skipped) == 0 {
		return ""
	}
	names := slices.Clone(skipped)
	for i, name := range names {
		names[i] = fmt.Sprintf("%q", strings.TrimPrefix(name, dir+"/"))
	}
	return "not read, since the name of a document ends in .yaml, .yml or .json: " + wording.Some(names, maxSkippedNames)
}
