package builder

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Documents are the documents of one request and the tree in which their sources are hashed. They are read once per run.
type Documents struct {
	// Declarations are all Units to apply, including those of expanded Stacks.
	Declarations []desired.Declaration
	// Given are the names of the declarations, Producers the Units that each of them reads from.
	Given     map[string]bool
	Producers map[string][]string
	// Units, Templates and Stacks are the documents as they were read.
	Units     []desired.Declaration
	Templates []desired.TemplateInput
	Stacks    []desired.StackInput
	// Revision is the commit of the source, "" for the worktree.
	Revision string
	// Index is the tree for input hashes: the source, with the selected documents in place of the authored ones.
	Index *source.Index
	// overlay returns the same for another source.
	overlay func(source.Tree) (*source.Index, error)
	// Snapshot is the unmodified source commit, nil without a revision. tree indexes it; see openTree.
	Snapshot source.Tree
	tree     *source.Index
	treeOnce sync.Once
	treeErr  error
	// Source is Snapshot with symbolic links followed.
	Source *authored.Tree
	// StacksOnly is set if the Stacks on the desired branch are expanded again instead of reading documents; stacksOf limits them
	// to a partition. The documents are then at most the consumers of the last promotion, if the environment changes byPromotion.
	StacksOnly, byPromotion bool
	stacksOf                string
	// followed is the blob of the record of promoted Units by which the documents were chosen, if they were.
	followed string
	// partial is set if the documents are a selection. selected are its Units; see Builder.Restrict.
	partial  bool
	selected map[string]bool
	// external are the Units of other environments that the declarations read.
	external []string
	// origin is the commit or worktree that was read, and decoded are the selected documents; both are nil without documents.
	origin  *authored.Tree
	decoded []validation.Document
	// context is the configuration that Stacks are projected in, without a promotion; nil without Stacks and templates.
	context *stack.Context
	// spelled reports that keepSpelling has run.
	spelled bool
}

// NoDocuments returns an empty set.
func NoDocuments() *Documents {
	in := &Documents{}
	in.Set(nil)
	return in
}

// Empty reports whether there are no documents.
func (in *Documents) Empty() bool { return len(in.Units)+len(in.Templates)+len(in.Stacks) == 0 }

// ErrNoDocuments refuses paths without documents, which are usually a typo.
var ErrNoDocuments = errors.New("no documents: the given paths hold none; an empty set is accepted only with --partition, whose members it then removes")

// Read selects and reads the documents of a request (docs/spec/apply-references.md, section 2). It returns ErrNoDocuments, or an
// *authored.SelectionError, for paths that select nothing.
func (r *Reader) Read(ctx context.Context, s *environment.Scope, q Request) (*Documents, error) {
	in := &Documents{}
	var tree source.Tree
	documents := authored.Selection{Root: r.Root, Directory: r.Directory, Files: q.Files, Own: q.Authored,
		Collections: authored.Collections(s.Project.EnvironmentsPath, s.Environment), Skipped: r.reportSkipped}
	if q.SourceRevision == "" {
		live, err := r.Worktree(ctx)
		if err != nil {
			return nil, err
		}
		tree, documents.Tree = live, r.Work
	} else {
		revision, err := r.Store.Resolve(ctx, q.SourceRevision)
		if err != nil {
			return nil, err
		}
		snapshot, err := r.Store.SourceSnapshot(ctx, revision)
		if err != nil {
			return nil, err
		}
		in.Revision, tree = revision, source.OfCommit(snapshot)
		documents.Tree, documents.Committed = authored.Follow(snapshot).Of(r.Work.Home()), true
	}
	documentsRead, ownOnly, err := authored.Read(documents, r.Stdin, func(file string, n *document.Node, data []byte) (requested, error) {
		d, err := admit(file, n, data)
		d.Document = validation.Document{File: file, Node: n}
		return d, err
	})
	if err != nil {
		return nil, err
	}
	in.origin = documents.Tree
	for _, d := range documentsRead {
		in.decoded = append(in.decoded, d.Document)
		switch {
		case d.template != nil:
			in.Templates = append(in.Templates, *d.template)
		case d.stack != nil:
			in.Stacks = append(in.Stacks, *d.stack)
		default:
			if u := d.unit.Unit; u != nil {
				u.Spec = resource.LocalizeOutputs(u.Kind, expression.Localize(u.Spec, s.Environment), s.Environment)
			}
			in.Units = append(in.Units, d.unit)
		}
	}
	if q.Authored {
		if err := in.addOwnTemplates(documents.Tree, s); err != nil {
			return nil, err
		}
	}
	if in.Empty() && q.Partition == "" && !ownOnly {
		return nil, ErrNoDocuments
	}
	if in.Revision != "" {
		in.Snapshot, in.Source = tree, documents.Tree
	}
	if len(in.Templates)+len(in.Stacks) > 0 {
		if in.context, err = projectionContext(documents.Tree, s); err != nil {
			return nil, err
		}
	}
	in.Set(in.Units)
	units := in.Units // Restrict does not change input hashes
	in.overlay = func(t source.Tree) (*source.Index, error) {
		return source.NewIndex(OverlaySource(t, documents.Tree, s, units))
	}
	in.Index, err = in.overlay(tree)
	return in, err
}

// Files returns the files of all documents of the request, in order, each once.
func (in *Documents) Files() []string {
	var out []string
	seen := map[string]bool{}
	add := func(file string) {
		if !seen[file] {
			out = append(out, file)
		}
		seen[file] = true
	}
	for i := range in.Units {
		add(in.Units[i].File)
	}
	for i := range in.Templates {
		add(in.Templates[i].File)
	}
	for i := range in.Stacks {
		add(in.Stacks[i].File)
	}
	return out
}

// Authors reports whether the documents include a Unit, or the Stack that owns it.
func (in *Documents) Authors(unit string) bool {
	if owner := resource.StackOf(unit); owner != "" {
		return slices.ContainsFunc(in.Stacks, func(s desired.StackInput) bool { return s.Name == owner })
	}
	return in.Given[unit]
}

// FirstDesired returns the file of the first document that is in desired form, "" when all are authored.
func (in *Documents) FirstDesired() string {
	for _, d := range in.Units {
		if d.Unit == nil {
			return d.File
		}
	}
	for _, t := range in.Templates {
		if t.Canonical {
			return t.File
		}
	}
	for _, s := range in.Stacks {
		if s.Canonical {
			return s.File
		}
	}
	return ""
}

// Set replaces the declarations and indexes them.
func (in *Documents) Set(documents []desired.Declaration) {
	in.Declarations, in.external = documents, nil
	in.Producers, in.Given = make(map[string][]string, len(documents)), make(map[string]bool, len(documents))
	for i := range documents {
		name := documents[i].Name()
		in.Given[name] = true
		if documents[i].Unit != nil {
			in.Producers[name] = desired.Producers(documents[i].Unit)
			in.external = append(in.external, desired.ExternalProducers(documents[i].Unit)...)
		}
	}
}

// openTree indexes the source on first use.
func (in *Documents) openTree() error {
	in.treeOnce.Do(func() {
		if in.Snapshot == nil { // the worktree
			in.tree = in.Index
			return
		}
		in.tree, in.treeErr = source.NewIndex(in.Snapshot)
	})
	return in.treeErr
}

// requested is one document of a request.
type requested struct {
	validation.Document
	unit     desired.Declaration
	template *desired.TemplateInput
	stack    *desired.StackInput
}

// admit decodes a Unit, Stack or StackTemplate. A document with a UID is in desired form; of such a Stack or template only the authored
// fields are used (docs/spec/stacks.md, section 2.3).
func admit(file string, n *document.Node, data []byte) (requested, error) {
	kind, metadata := n.Get("kind").Str(), n.Get("metadata")
	api := n.Get("apiVersion").Str()
	switch {
	case api == resource.CoreAPI && kind == "StackTemplate":
		t, err := templateInput(file, n, data)
		return requested{template: t}, err
	case api == resource.CoreAPI && kind == "Stack":
		s, err := stackInput(file, n, data)
		return requested{stack: s}, err
	case api != resource.UnitAPI:
		line, column := n.Locate("/kind")
		return requested{}, &document.Error{File: file, Line: line, Column: column, Pointer: "/kind",
			Message: fmt.Sprintf("apply takes Units, Stacks and StackTemplates, not %s", strings.Trim(api+" "+kind, " ")),
			Fix:     "apply the units directory, not the directory of the environment"}
	case metadata.Has("uid"):
		u, err := resource.UnitFromNode(file, n)
		return requested{unit: desired.Declaration{File: file, Node: n, Canonical: u}}, err
	}
	u, err := resource.AuthoredUnitFromNode(file, n)
	return requested{unit: desired.Declaration{File: file, Node: n, Unit: u}}, err
}

// reportSkipped logs the files of a directory that are not documents.
func (r *Reader) reportSkipped(dir string, skipped []string) {
	if text := validation.Skipped(dir, skipped); text != "" {
		r.Emit(report.Notef("SKIP", "%s: %s", dir, text))
	}
}
