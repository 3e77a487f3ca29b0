package deployedcommits

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// This file finds the edits of fields. It compares expanded documents, so that a comment, a policy, or an edit of a template for other
// Units affects nothing.

// These stand beside the JSON Pointers of a Unit's fields. The value of existence is its kind, and invalid is set while its document has errors.
const existence, invalid = "kind", "invalid"

// fields are the scalar values and the references of a spec, by JSON Pointer.
type fields map[string]value

// documentEdits has the documents at the head of the window, and the edits that have led to them.
type documentEdits struct {
	head *documents
	// edits has the edits of each field, by environment and Unit.
	edits map[string]map[string]map[string][]edit
}

func readDocuments(ctx context.Context, w *window, views map[string]*environment.View) documentEdits {
	head, _ := w.snapshot(ctx, w.head) // without it, the window is empty
	d := documentEdits{head: newDocuments(cmp.Or(head, gitstate.EmptySnapshot()), w.home, views, nil), edits: map[string]map[string]map[string][]edit{}}
	reads := d.head.promotedReads()
	lastValid := map[unitKey]fields{}
	for at, commit := range w.log {
		environments, roots := reads.concernedBy(commit.Paths, views)
		before, after, err := w.around(ctx, at)
		if len(environments) == 0 || err != nil { // the log has read both commits
			continue
		}
		was, is := newDocuments(before, w.home, views, roots), newDocuments(after, w.home, views, roots)
		for _, env := range environments {
			broken := slices.DeleteFunc(slices.Collect(maps.Keys(lastValid)), func(k unitKey) bool { return k.environment != env })
			names := slices.Concat(slices.Collect(maps.Keys(was.of(env).units)), slices.Collect(maps.Keys(is.of(env).units)))
			for _, k := range broken {
				names = append(names, k.name)
			}
			for _, name := range lists.Union(names) {
				key := unitKey{env, name}
				old, next := was.fieldsOf(env, name), is.fieldsOf(env, name)
				if kept, wasInvalid := lastValid[key]; wasInvalid {
					old = kept
				}
				delete(lastValid, key)
				if next == nil && is.mayHide(env, name) {
					next = maps.Clone(old)
					next[invalid], lastValid[key] = value{id: invalid}, next
				}
				d.add(key, at, old, next)
			}
		}
	}
	return d
}

// add records the edits between two versions of a Unit, of which either may be nil.
func (d documentEdits) add(key unitKey, at int, before, after fields) {
	pointers := []string{existence}
	if before != nil && after != nil {
		pointers = lists.Union(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after)))
	}
	for _, pointer := range pointers {
		if before[pointer].id == after[pointer].id {
			continue
		}
		if d.edits[key.environment] == nil {
			d.edits[key.environment] = map[string]map[string][]edit{}
		}
		units := d.edits[key.environment]
		if units[key.name] == nil {
			units[key.name] = map[string][]edit{}
		}
		units[key.name][pointer] = append(units[key.name][pointer], edit{at: at, before: before[pointer], after: after[pointer]})
	}
}

// promotedReads says how documents depend on those of other environments.
type promotedReads struct {
	// environments have a fromPromotion. acrossRoots is set if one of those names another direct Unit or Stack.
	environments map[string]bool
	acrossRoots  bool
}

// concernedBy returns the environments whose Units an edit of some files may change. roots are the direct Units and Stacks that it may
// change, or nil for all.
func (r promotedReads) concernedBy(files []string, views map[string]*environment.View) (environments, roots []string) {
	all := r.acrossRoots
	for name, view := range views {
		base := view.Project.EnvironmentsPath + "/"
		for _, file := range files {
			if !view.Project.IsDocument(file) {
				continue
			}
			owner, _, _ := strings.Cut(strings.TrimPrefix(file, base), "/")
			if isShared := !strings.HasPrefix(file, base); owner != name && !isShared && !r.environments[name] {
				continue
			}
			environments = lists.AppendNew(environments, name)
			all = all || !slices.Contains(rootDirectories(view.Project, owner), path.Dir(file))
			stem, _ := authored.Stem(path.Base(file))
			roots = append(roots, stem)
		}
	}
	if all {
		return environments, nil
	}
	return environments, lists.Union(roots)
}

func rootDirectories(p environment.Project, env string) []string {
	return []string{authored.UnitsOf(p.EnvironmentsPath, env), authored.StacksOf(p.EnvironmentsPath, env)}
}

// documents are the authored Units of one commit. Each environment is read when it is first needed.
type documents struct {
	tree  *authored.Tree
	views map[string]*environment.View
	// roots limits them to some direct Units and Stacks, unless it is nil.
	roots []string
	read  map[string]*declared
}

// declared are the documents of one environment.
type declared struct {
	environment.Authored
	configuration *resource.Environment
	units         map[string]*resource.AuthoredUnit
}

func newDocuments(commit *gitstate.Snapshot, home string, views map[string]*environment.View, roots []string) *documents {
	return &documents{tree: authored.Follow(commit).Of(home), views: views, roots: roots, read: map[string]*declared{}}
}

func (d *documents) of(env string) *declared {
	if d.read[env] != nil {
		return d.read[env]
	}
	found := &declared{units: map[string]*resource.AuthoredUnit{}}
	d.read[env] = found
	view := d.views[env]
	if view == nil {
		return found
	}
	if found.configuration, _, found.Invalid = environment.Load(d.tree, view.Project, env); found.Invalid != nil {
		return found
	}
	tree := d.tree
	if d.roots != nil {
		var others, wanted []string
		for _, dir := range rootDirectories(view.Project, env) {
			places, _ := authored.Places(tree, dir) // Read reports the error
			for name, place := range places {
				if slices.Contains(d.roots, name) {
					wanted = append(wanted, place.File)
				}
				others = append(others, place.File)
			}
		}
		isWanted := func(file string) bool { return slices.Contains(wanted, file) } // listed Stacks share the file of their Environment
		tree = tree.Without(slices.DeleteFunc(lists.Union(others), isWanted)...)
	}
	found.Authored = environment.AuthoredReader{Tree: tree, Project: view.Project, Stored: view.State.Roots.All}.Read(found.configuration)
	for _, u := range found.Units {
		found.units[u.QualifiedName()] = u.AuthoredUnit
	}
	return found
}

// mayHide reports whether a Unit may be missing for another reason than its removal.
func (d *documents) mayHide(env, unit string) bool {
	notRead := d.roots != nil && !slices.Contains(d.roots, observed.DeclaredBy(unit).Name)
	return notRead || d.of(env).Invalid != nil || d.of(env).Unexpanded[resource.StackOf(unit)] != nil
}

func (d *documents) promotedReads() promotedReads {
	reads := promotedReads{environments: map[string]bool{}}
	for env, view := range d.views {
		if view.PromotionSource() == "" {
			continue
		}
		for name, u := range d.of(env).units {
			_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // the documents are valid
				if r.Kind == expression.FromPromotion && r.Name == "" {
					reads.environments[env] = true
					reads.acrossRoots = reads.acrossRoots || observed.DeclaredBy(cmp.Or(r.Unit, name)) != observed.DeclaredBy(name)
				}
				return nil
			})
		}
	}
	return reads
}

// fieldsOf returns the fields of a Unit, or nil without a valid document.
func (d *documents) fieldsOf(env, unit string) fields {
	u := d.of(env).units[unit]
	if u == nil {
		return nil
	}
	found := fields{existence: {id: u.Kind}}
	spec, open := d.specOf(env, unit, len(d.views))
	for _, r := range open {
		found[r.At], spec = value{id: r.String() + " " + r.Format, reference: r}, spec.WithAt(r.At, document.NewNull())
	}
	isScalar := func(n *document.Node) bool { return !n.IsNull() && n.Kind != document.Map && n.Kind != document.List }
	for _, pointer := range spec.Find(isScalar) {
		n, _ := spec.At(pointer) // Find has seen it
		found[pointer] = value{id: idOf(n)}
	}
	return found
}

// idOf returns the id of a field, which may be nil. A desired document may have a number as a string.
func idOf(n *document.Node) string {
	if n.IsNull() {
		return ""
	}
	return "=" + n.TextOrJSON()
}

// specOf returns the spec of a Unit with the values that other documents give it, and the references that remain. It follows at most
// some promotions, because environments may be each other's sources.
func (d *documents) specOf(env, unit string, promotions int) (spec *document.Node, open []*expression.Reference) {
	u := d.of(env).units[unit]
	if u == nil || promotions < 0 {
		return nil, nil
	}
	spec = u.Spec
	_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // the document is valid
		var from *document.Node
		pointer := r.Pointer
		if r.Kind == expression.FromEnvironment {
			from = d.of(env).configuration.ReferenceValue()
		} else if r.Kind == expression.FromPromotion && r.Name == "" {
			if !r.HasPointer {
				pointer = r.At
			}
			source, unknown := d.specOf(d.views[env].PromotionSource(), cmp.Or(r.Unit, unit), promotions-1)
			if !slices.ContainsFunc(unknown, func(other *expression.Reference) bool { return other.Overlaps(pointer) }) {
				from = source
			}
		}
		if from == nil {
			open = append(open, r)
			return nil
		}
		n, _ := from.At(pointer) // a missing value leaves the field empty
		if r.Format != "" && n != nil {
			n = document.NewString(strings.ReplaceAll(r.Format, "{}", n.TextOrJSON()))
		}
		spec = spec.WithAt(r.At, cmp.Or(n, document.NewNull()))
		return nil
	})
	return spec, open
}
