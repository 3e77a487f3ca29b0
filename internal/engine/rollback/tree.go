package rollback

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A tree holds the files of the rollback by path.
type tree map[string]desired.File

func (t tree) copyFrom(s *gitstate.Snapshot, prefix string) {
	for _, f := range s.Files(prefix) {
		t[f.Path] = desired.File{Blob: f.Blob}
	}
}

func (t tree) write(path string, data []byte) {
	t[path] = desired.File{Blob: document.BlobID(data), Content: data}
}

func (t tree) removeBelow(prefix string) {
	maps.DeleteFunc(t, func(path string, _ desired.File) bool { return path == prefix || strings.HasPrefix(path, prefix+"/") })
}

// replace replaces the files at or below prefix with those of s.
func (t tree) replace(s *gitstate.Snapshot, prefix string) {
	t.removeBelow(prefix)
	t.copyFrom(s, prefix)
}

// replaceUnit replaces a Unit's document and payload with those of s, if any. Its reference record stays unless s has one.
func (t tree) replaceUnit(s *gitstate.Snapshot, name string) {
	for _, path := range resource.Representations(resource.UnitsPath + "/" + name) {
		t.replace(s, path)
	}
	t.replace(s, resource.MaterializedPath+"/"+name)
	t.copyFrom(s, references.Path(name))
}

// keepForeign copies the user's own files from s, so that a rollback does not change them.
func (t tree) keepForeign(s *gitstate.Snapshot) {
	maps.DeleteFunc(t, func(path string, _ desired.File) bool { return resource.IsForeign(path) })
	for _, f := range s.Files("") {
		if resource.IsForeign(f.Path) {
			t[f.Path] = desired.File{Blob: f.Blob}
		}
	}
}

// Change builds the rollback's commit. A full rollback starts from the target's files, and a partial one from the present files with the
// restored Units replaced. Both then put back the things that must not go back in time, such as deletions, leases and UIDs.
func (b *Builder) Change() (*publish.Change, error) {
	t := tree{}
	if len(b.request.Units) == 0 {
		t.copyFrom(b.Head, references.Dir) // a target from an older release has no reference records, so start with the present ones
		t.copyFrom(b.files, "")
		t.keepForeign(b.Head)
		b.keepLeftOut(t)
	} else {
		t.copyFrom(b.Head, "")
		for _, name := range b.materialized {
			t.replaceUnit(b.files, name)
		}
	}
	if err := b.replaceRoots(t); err != nil {
		return nil, err
	}
	delete(t, resource.ApprovalPath) // a rollback ends an approved chain
	// Delayed manifests may need the release that is rolled back, so they wait for their documents from now on.
	t.removeBelow(resource.DelayedPath)
	kept := b.keepCleanup(t)
	if err := b.keepBlocks(t, kept); err != nil {
		return nil, err
	}
	for _, name := range b.materialized {
		if !kept[name] {
			if err := b.adopt(t, name); err != nil {
				return nil, err
			}
		}
	}
	if err := b.restorePromoted(t); err != nil {
		return nil, err
	}
	edits := t.edits(b.Head)
	c := &publish.Change{Operation: publish.RollBack, Context: b.Provenance(), Message: b.message(), Edits: edits}
	for _, u := range publish.Units(b.Head, edits) {
		c.Units = append(c.Units, u.Unit)
	}
	for _, name := range b.materialized {
		if _, blocked := b.current.Blocks[name]; blocked && !kept[name] && !slices.Contains(c.Units, name) {
			c.Units = append(c.Units, name) // its document stays, but the rollback drops the change that it waited for
		}
	}
	slices.Sort(c.Units)
	return c, nil
}

// keepLeftOut puts back the present files of the Units that a full rollback leaves out. If b.regrouped is set, it
// also puts back the present Stacks and templates, which replaceRoots then restores one by one.
func (b *Builder) keepLeftOut(t tree) {
	for name := range b.leftOut {
		t.replaceUnit(b.Head, name)
		t.replace(b.Head, references.Path(name))
	}
	if b.regrouped {
		t.replace(b.Head, resource.StacksPath)
		t.replace(b.Head, resource.StackTemplatesPath)
		t.copyFrom(b.Head, resource.ContextsPath)
	}
}

// keepCleanup puts back the present tombstones, opaque cleanup roots, leases and Units that are marked for deletion, so that
// a rollback does not undo a deletion. It returns those Units.
func (b *Builder) keepCleanup(t tree) map[string]bool {
	t.copyFrom(b.Head, resource.TombstonesPath)
	t.replace(b.Head, resource.CleanupPath)
	t.replace(b.Head, leasesDir)
	kept := map[string]bool{}
	for _, name := range b.current.Names() {
		comesBack := b.canReturn(name) && b.restores(name)
		if b.current.Unit(name).Metadata.Deletion != nil && !comesBack {
			t.replaceUnit(b.Head, name)
			kept[name] = true
		}
	}
	return kept
}

// leasesDir holds the leases of a lease store that shares the desired branch.
const leasesDir = ".gitopsctr/effect-leases"

// keepBlocks writes the transition blocks, which are the stored reasons why Units wait. It drops those of the restored Units
// and Stacks, so that they run, and keeps the others. kept has the Units that keep their present documents.
func (b *Builder) keepBlocks(t tree, kept map[string]bool) error {
	blocks := records.TransitionBlocks{}
	restoresAllStacks := len(b.request.Units) == 0 && !b.regrouped
	for name, reason := range b.current.Blocks {
		if stack := resource.StackOf(name); stack != "" && (restoresAllStacks || slices.Contains(b.stacks, stack)) {
			continue
		}
		if kept[name] || !b.restores(name) {
			blocks[name] = reason
		}
	}
	if maps.Equal(blocks, b.current.Blocks) {
		t.replace(b.Head, resource.BlocksPath)
		return nil
	}
	delete(t, resource.BlocksPath)
	data, err := blocks.Encode()
	if data != nil {
		t.write(resource.BlocksPath, data)
	}
	return err
}

// metadataOf returns the identity of a restored Unit: its present one, or a new UID if it was finalized since.
func (b *Builder) metadataOf(name string) resource.Metadata {
	if now := b.current.Unit(name); now != nil {
		metadata := now.Metadata
		metadata.Deletion = nil // cancels the pending deletion of a Unit that returns to its Stack
		return metadata
	}
	then := b.historic.Unit(name)
	metadata := then.Metadata
	if metadata.Owner != nil {
		metadata.UID = b.current.Desired.OwnedUID(metadata.Owner, metadata.Name)
	} else if finalized := b.current.Desired.FinalizedUIDs(then.Kind, name); len(finalized) > 0 {
		metadata.UID = recreatedUID(then, finalized)
	}
	return metadata
}

// adopt writes a restored Unit with its present identity.
func (b *Builder) adopt(t tree, name string) error {
	u := b.historic.Unit(name)
	data, err := u.With(b.metadataOf(name)).Encode(document.FormatOf(u.Path))
	if err != nil {
		return fmt.Errorf("Unit %s: %w", name, err)
	}
	t.write(u.Path, data)
	if record := references.Path(name); t[u.Path].Blob != b.Head.BlobID(u.Path) && b.files.BlobID(record) == "" {
		delete(t, record) // the target has no record, and the present one belongs to the document that is replaced
	}
	return nil
}

// recreatedUID returns the UID of a Unit that is restored after it was finalized.
func recreatedUID(u *observed.Unit, finalized []string) string {
	p := resource.UnitProvenance{Kind: u.Kind, Name: u.Metadata.Name, Source: u.Source(), FinalizedUIDs: finalized}
	if p.Source != nil {
		p.SourceRevision = p.Source.Revision
	}
	return p.UID()
}

// edits returns the differences between the head and the tree, sorted by path.
func (t tree) edits(head *gitstate.Snapshot) []gitstate.Edit {
	var edits []gitstate.Edit
	old := map[string]string{}
	for _, f := range head.Files("") {
		old[f.Path] = f.Blob
		if _, kept := t[f.Path]; !kept {
			edits = append(edits, gitstate.Edit{Path: f.Path, Delete: true})
		}
	}
	for _, path := range slices.Sorted(maps.Keys(t)) {
		switch f := t[path]; {
		case old[path] == f.Blob:
		case f.Content != nil:
			edits = append(edits, gitstate.Edit{Path: path, Content: f.Content})
		default:
			edits = append(edits, gitstate.Edit{Path: path, Blob: f.Blob})
		}
	}
	slices.SortFunc(edits, func(a, b gitstate.Edit) int { return strings.Compare(a.Path, b.Path) })
	return edits
}
