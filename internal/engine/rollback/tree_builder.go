package rollback

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A treeBuilder writes the files of a choice into its own tree.
type treeBuilder struct {
	states *states
	chosen choice
	// derived has the results of deriveRecords.
	derived map[string][]byte
	tree    tree
}

// buildEdits returns the edits of a rollback. A full rollback starts from the target's files, and a partial one from the present files with
// the restored Units replaced. Both then put back the things that must not go back in time, such as deletions, leases and UIDs.
func buildEdits(s *states, chosen choice, derived map[string][]byte) ([]gitstate.Edit, error) {
	b := treeBuilder{states: s, chosen: chosen, derived: derived, tree: tree{}}
	if chosen.partial() {
		b.tree.copyFrom(s.head, "")
		for _, name := range chosen.units {
			b.tree.replaceUnit(s.files, name)
		}
	} else {
		b.tree.copyFrom(s.head, references.Dir) // a target from an older release has no reference records, so start with the present ones
		b.tree.copyFrom(s.files, "")
		b.tree.keepForeign(s.head)
		b.keepLeftOut()
	}
	if err := b.replaceRoots(); err != nil {
		return nil, err
	}
	delete(b.tree, resource.ApprovalPath) // a rollback ends an approved chain
	// Delayed manifests may need the release that is rolled back, so they wait for their documents from now on.
	b.tree.removeBelow(resource.DelayedPath)
	b.keepCleanup()
	if err := b.keepBlocks(); err != nil {
		return nil, err
	}
	for _, name := range chosen.units {
		if s.staysMarked(name, chosen.units) {
			continue
		}
		if err := b.adopt(name); err != nil {
			return nil, err
		}
	}
	if err := b.restorePromoted(); err != nil {
		return nil, err
	}
	return b.tree.edits(s.head), nil
}

// keepLeftOut puts back the present files of the Units that a full rollback leaves out. If it is regrouped, it
// also puts back the present Stacks and templates, which replaceRoots then restores one by one.
func (b treeBuilder) keepLeftOut() {
	for name := range b.chosen.leftOut {
		b.tree.replaceUnit(b.states.head, name)
		b.tree.replace(b.states.head, references.Path(name))
	}
	if b.chosen.regrouped {
		b.tree.replace(b.states.head, resource.StacksPath)
		b.tree.replace(b.states.head, resource.StackTemplatesPath)
		b.tree.copyFrom(b.states.head, resource.ContextsPath)
	}
}

// replaceRoots writes the Stacks and templates that chooseStacks chose into the tree. Each gets its earlier spec, or only
// earlier bindings, and keeps its present metadata.
func (b treeBuilder) replaceRoots() error {
	now, then, err := b.states.roots()
	if err != nil {
		return err
	}
	put := func(is, was *observed.Root, spec *document.Node) error {
		data, err := resource.Root{Kind: is.Kind, Metadata: is.Metadata, Spec: spec}.Encode(document.FormatOf(was.Path))
		if err != nil {
			return fmt.Errorf("%s %s: %w", was.Kind, was.Name, err)
		}
		delete(b.tree, is.Path)
		b.tree.write(was.Path, data)
		return nil
	}
	chosen, specs := b.chosen.stacks, binder{states: b.states, restored: b.chosen.units}
	for _, name := range slices.Concat(chosen.documents, chosen.rebound) {
		is, was := now.Stack(name), cmp.Or(then.Stack(name), now.Stack(name))
		var spec *document.Node
		if slices.Contains(chosen.rebound, name) {
			spec = specs.rebind(is, was)
		} else {
			spec = specs.withJoinedUnits(specs.withPresentUIDs(was), is)
		}
		if err := put(is, was, spec); err != nil {
			return err
		}
	}
	for _, name := range chosen.templates {
		is, was := now.Template(name), then.Template(name)
		if err := put(is, was, was.Spec); err != nil {
			return err
		}
	}
	if len(chosen.documents) > 0 {
		b.tree.copyFrom(b.states.target, resource.ContextsPath)
	}
	return nil
}

// leasesDir holds the leases of a lease store that shares the desired branch.
const leasesDir = ".gitopsctr/effect-leases"

// keepCleanup puts back the present tombstones, opaque cleanup roots, leases and Units that are marked for deletion, so that
// a rollback does not undo a deletion.
func (b treeBuilder) keepCleanup() {
	b.tree.copyFrom(b.states.head, resource.TombstonesPath)
	b.tree.replace(b.states.head, resource.CleanupPath)
	b.tree.replace(b.states.head, leasesDir)
	for _, name := range b.states.current.Names() {
		if b.states.staysMarked(name, b.chosen.units) {
			b.tree.replaceUnit(b.states.head, name)
		}
	}
}

// keepBlocks writes the transition blocks, which are the stored reasons why Units wait. It drops those of the restored Units
// and Stacks, so that they run, and keeps the others.
func (b treeBuilder) keepBlocks() error {
	blocks := records.TransitionBlocks{}
	restoresAllStacks := !b.chosen.partial() && !b.chosen.regrouped
	for name, reason := range b.states.current.Blocks {
		if stack := resource.StackOf(name); stack != "" && (restoresAllStacks || slices.Contains(b.chosen.stacks.documents, stack)) {
			continue
		}
		if b.states.staysMarked(name, b.chosen.units) || !b.chosen.units.has(name) {
			blocks[name] = reason
		}
	}
	if maps.Equal(blocks, b.states.current.Blocks) {
		b.tree.replace(b.states.head, resource.BlocksPath)
		return nil
	}
	delete(b.tree, resource.BlocksPath)
	data, err := blocks.Encode()
	if data != nil {
		b.tree.write(resource.BlocksPath, data)
	}
	return err
}

// adopt writes a restored Unit with its present identity.
func (b treeBuilder) adopt(name string) error {
	u := b.states.historic.Unit(name)
	data, err := u.With(b.states.metadataOf(name)).Encode(document.FormatOf(u.Path))
	if err != nil {
		return fmt.Errorf("Unit %s: %w", name, err)
	}
	b.tree.write(u.Path, data)
	replaced := b.tree[u.Path].Blob != b.states.head.BlobID(u.Path)
	if record := references.Path(name); replaced && b.states.files.BlobID(record) == "" {
		delete(b.tree, record) // the target has no record, and the present one belongs to the document that is replaced
	}
	return nil
}
