package desired

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A move renames a desired Unit without destroying its resources, like a moved block in Terraform. The declaration with the new name asks
// for it with spec.movedFrom.
//
// Resolve applies the moves to an in-memory copy of the current state first. Its other steps then find each Unit under its new name,
// and treat it like any other.
type move struct {
	from *observed.Unit
	to   *Declaration
	// errorAt returns an error at the movedFrom that asks for the move.
	errorAt func(message, fix string) error
}

// findMoves returns the moves that are due, or all their errors.
func findMoves(in *Input) ([]move, error) {
	var moves []move
	var errs []error
	for i := range in.Declarations {
		m, found := requestedMove(in, &in.Declarations[i])
		if !found {
			continue
		}
		due, err := m.check(in, moves)
		errs = append(errs, err)
		if due {
			moves = append(moves, m)
		}
	}
	return moves, JoinDistinct(errs...)
}

// MovedFrom returns the qualified names that an authored Unit may have had before, in order of precedence. ofStack is the movedFrom
// of its Stack. For the Unit shop/db with movedFrom "pg", in a Stack with movedFrom "store", they are store/db, store/pg, shop/pg
// and the direct Unit pg. An empty movedFrom gives names that no Unit has.
func (d *Declaration) MovedFrom(ofStack string) []string {
	name := d.Unit.MovedFrom()
	if d.Owner == nil {
		return []string{name}
	}
	return []string{ofStack + "/" + d.LocalName(), ofStack + "/" + name, d.Owner.Name + "/" + name, name}
}

// requestedMove returns the move that a declaration or its Stack asks for with movedFrom. It returns false if no desired Unit
// has one of the earlier names.
func requestedMove(in *Input, d *Declaration) (move, bool) {
	if d.Unit == nil {
		return move{}, false
	}
	names := d.MovedFrom("")
	errorAtUnit := func(message, fix string) error {
		line, column := d.position("/spec/movedFrom")
		return d.Placed(&document.Error{File: d.File, Line: line, Column: column, Pointer: "/spec/movedFrom", Message: message, Fix: fix})
	}
	if d.Owner != nil {
		s := in.Projection.stack(d.Owner.Name)
		if s == nil || (!s.asked && in.Projection.affected == nil) {
			return move{}, false // it is expanded again without documents, so its moves are done
		}
		names = d.MovedFrom(s.movedFrom.Str())
		if from := in.State.Unit(names[0]); from != nil && from.Name != d.Name() {
			return move{from, d, s.errorAtMovedFrom}, true
		}
	}
	for _, name := range names {
		if from := in.State.Unit(name); from != nil && name != d.Name() {
			return move{from, d, errorAtUnit}, true
		}
	}
	return move{}, false
}

// check reports whether a move still has to be made, or returns an error if it is invalid. A move is done once the desired state
// has a Unit of the new name. earlier are the moves that were accepted before.
func (m move) check(in *Input, earlier []move) (due bool, err error) {
	from, to := m.from.Name, m.to.Name()
	rival := slices.IndexFunc(earlier, func(other move) bool { return other.from == m.from })
	oldUnitIsSeparate := func() bool { return in.Partial || m.from.Metadata.Deletion != nil || in.defines(from) }
	switch current := in.State.Unit(to); {
	case current != nil && (len(current.Metadata.FormerNames()) > 0 || oldUnitIsSeparate()):
		return false, nil // the old name belongs to another Unit now
	case current != nil:
		return false, m.errorAt(fmt.Sprintf("%s cannot take over %s, because both Units exist already", to, from),
			"remove movedFrom, or give this Unit a name that is not in use")
	case in.defines(from):
		return false, m.errorAt(fmt.Sprintf("%s cannot take over %s, which is still among the documents", to, from),
			"remove the earlier name from the documents, or remove movedFrom if this is a copy; "+
				"with --file, keep the documents of other environments in another directory")
	case rival >= 0:
		return false, m.errorAt(fmt.Sprintf("both %s and %s would take over %s", earlier[rival].to.Name(), to, from), "keep movedFrom in one of them")
	case m.from.Kind != m.to.Kind():
		return false, m.errorAt(fmt.Sprintf("%s is of kind %s and cannot take over %s of kind %s", to, m.to.Kind(), from, m.from.Kind),
			"keep the kind, or remove movedFrom")
	case m.from.Metadata.Deletion != nil:
		fix := "remove movedFrom"
		if cancel := finalizer.CancelRemedy(in.State, from); cancel != nil {
			fix += ", or first remove the mark with " + cancel[0].CommandOrForm()
		}
		return false, m.errorAt(fmt.Sprintf("%s cannot take over %s, which is marked for deletion", to, from), fix)
	}
	return true, nil
}

// defines reports whether a Unit has a document, whether or not the request selects it.
func (in *Input) defines(unit string) bool {
	if slices.ContainsFunc(in.Declarations, func(d Declaration) bool { return d.Name() == unit }) {
		return true
	}
	if s := in.Projection.stack(resource.StackOf(unit)); s != nil && s.asked {
		return slices.ContainsFunc(s.declared, func(u stack.Unit) bool { return u.Name == resource.LocalName(unit) })
	}
	return in.HasDocument != nil && in.HasDocument(unit)
}

// unit returns the moved Unit's current document under the new name. It gets a new UID, because the move leaves a tombstone for the
// old one.
func (m move) unit(in *Input) *resource.Unit {
	metadata := resource.Metadata{Name: m.to.LocalName(), Owner: m.to.Owner}
	if owner := m.to.Owner; owner != nil {
		metadata.UID = in.State.Desired.OwnedUID(owner, metadata.Name)
	} else {
		metadata.UID = resource.UnitProvenance{Kind: m.from.Kind, Name: metadata.Name, Source: m.from.Source(), SourceRevision: in.Source.Revision,
			FinalizedUIDs: in.State.Desired.FinalizedUIDs(m.from.Kind, m.to.Name())}.UID()
		if partition := in.State.Roots.PartitionOf(m.from); partition != "" {
			metadata = metadata.WithLabel(resource.PartitionLabel, partition)
		}
	}
	former := slices.DeleteFunc(append([]string{m.from.Name}, m.from.Metadata.FormerNames()...), func(name string) bool { return name == m.to.Name() })
	return m.from.With(metadata.WithFormerNames(former))
}

// vacatedStacks returns the Stacks that lose Units by the moves and that the request does not declare. It is an error if such a
// Stack keeps a Unit, because it could not be expanded again without the moved ones.
func vacatedStacks(in *Input, moves []move) ([]*observed.Root, error) {
	stacks, err := in.State.Roots.Stacks()
	var vacated []*observed.Root
	for _, root := range stacks {
		i := slices.IndexFunc(moves, func(m move) bool { return finalizer.Owns(root, m.from) })
		if i < 0 || in.Projection.stack(root.Name) != nil {
			continue
		}
		var staying []string
		for _, u := range finalizer.Members(in.State, root) {
			if !slices.ContainsFunc(moves, func(m move) bool { return m.from == u }) {
				staying = append(staying, u.Name)
			}
		}
		if len(staying) > 0 {
			err = cmp.Or(err, moves[i].errorAt(fmt.Sprintf("the Stack %s also has %s, which no Unit takes over", root.Name, wording.List(staying)),
				"move all its Units, or keep its document for the rest"))
		}
		vacated = append(vacated, root)
	}
	return vacated, err
}

// applyMoves replaces the state of a build by one in which the moves have happened. It returns the files that differ.
func applyMoves(in *Input, moves []move) (map[string]File, error) {
	if len(moves) == 0 {
		return nil, nil
	}
	vacated, err := vacatedStacks(in, moves)
	if err != nil {
		return nil, err
	}
	before := in.State
	tree := &editedTree{Tree: before.Desired.Tree, files: map[string]File{}}
	for _, root := range vacated {
		edits, err := finalizer.ReleaseRoot(root)
		if err != nil {
			return nil, err
		}
		tree.edit(edits)
	}
	for _, m := range moves {
		edits, err := finalizer.Release(before, m.from, "")
		if err != nil {
			return nil, err
		}
		tree.edit(edits)
	}
	for _, m := range moves { // after all removals: a direct Unit may become a Stack of its name
		data, err := m.unit(in).Encode(in.Project.WriteFormat)
		payload, payloadErr := before.Payload(m.from.Name)
		if err := errors.Join(err, payloadErr); err != nil {
			return nil, fmt.Errorf("move Unit %s to %s: %w", m.from.Name, m.to.Name(), err)
		}
		tree.files[resource.UnitPath(m.to.Name(), in.Project.WriteFormat)] = newFile(data)
		if record, err := before.Desired.Tree.ReadFile(references.Path(m.from.Name)); err == nil {
			tree.files[references.Path(m.to.Name())] = newFile(record)
		}
		for name, content := range payload {
			tree.files[resource.MaterializedPath+"/"+m.to.Name()+"/"+name] = newFile(append([]byte{}, content...))
		}
	}
	plane := before.Desired
	plane.Tree = tree
	if in.State, err = observed.Next(before, plane, before.Observed); err != nil {
		return nil, err
	}
	in.State.Environment = before.Environment
	for name := range before.Blocks {
		if slices.ContainsFunc(moves, func(m move) bool { return m.from.Name == name }) ||
			slices.ContainsFunc(vacated, func(root *observed.Root) bool { return root.Name == resource.StackOf(name) }) {
			delete(in.State.Blocks, name)
		}
	}
	return tree.files, nil
}

// addMoves stores the files that applyMoves created in memory, and records each move in its Unit's decision.
func (c *Candidate) addMoves(moves []move, files map[string]File) {
	for path, f := range files {
		if f.Blob != "" && c.Files[path].Blob == f.Blob {
			c.Put(path, f) // it was carried by its ID, but is not stored yet
		}
	}
	for _, m := range moves {
		i := slices.IndexFunc(c.Decisions, func(d Decision) bool { return d.Unit == m.to.Name() })
		d := &c.Decisions[i]
		d.MovedFrom = m.from.Name
		d.Changed = true
		d.Causes = append(difference.Causes(reason.Moved.About(m.from.Name)), d.Causes...)
	}
}

// withMovedUnits returns a Stack's previous active projection, with a binding added for each Unit that has just moved into it, and
// with the new names in dependsOn. Without that binding, a moved Unit that waits would be taken for a new one.
func (b *binder) withMovedUnits(s *projectedStack, previous *document.Node) *document.Node {
	prefix := s.resource.Metadata.Name + "/"
	structural := s.resource.StructuralProjection()
	var bindings []document.Field
	renamed := map[string]string{} // local names by earlier qualified name
	for _, declared := range s.declared {
		if u := b.State.Unit(prefix + declared.Name); u != nil && u.Metadata.Deletion == nil && !previous.Get("units").Has(declared.Name) {
			bindings = append(bindings, document.NewField(declared.Name, stack.Binding(structural, declared, u.Unit)))
			for _, former := range u.Metadata.FormerNames() {
				renamed[former] = declared.Name
			}
		}
	}
	if len(bindings) == 0 {
		return previous
	}
	for _, f := range previous.Get("units").Fields() {
		dependsOn := f.Value.Get("dependsOn").Strs()
		for i, name := range dependsOn {
			dependsOn[i] = cmp.Or(renamed[prefix+name], name)
		}
		bindings = append(bindings, document.NewField(f.Key, f.Value.With("dependsOn", document.NewStrings(dependsOn))))
	}
	return stack.Active(structural, bindings)
}

func (s *projectedStack) errorAtMovedFrom(message, fix string) error {
	return &document.Error{File: s.file, Line: s.movedFrom.Line, Column: s.movedFrom.Column, Pointer: "/spec/movedFrom", Message: message, Fix: fix}
}
