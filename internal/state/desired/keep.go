package desired

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// Keep reverts the candidate's changes to one Unit. It is for a Unit that has a lease or lacks an approval, so that the changes
// to the other Units can still be published.
func (c *Candidate) Keep(name string) {
	belongs := func(path string) bool {
		for _, collection := range []string{resource.UnitsPath, resource.CleanupPath} {
			if found, ok := resource.QualifiedNameOf(path, collection); ok && found == name {
				return true
			}
		}
		isPayload := strings.HasPrefix(path, resource.MaterializedPath+"/"+name+"/")
		return isPayload || path == references.Path(name) || strings.HasPrefix(path, resource.DelayedDir(name))
	}
	for path := range c.Files {
		if belongs(path) {
			c.Remove(path)
		}
	}
	for _, f := range c.current.Files("") {
		if belongs(f.Path) {
			c.carry(f)
		}
	}
	delete(c.units, name)
	c.keepBinding(name)
	for i := range c.Decisions {
		if c.Decisions[i].Unit == name {
			c.Decisions[i].Changed = false
		}
	}
}

// KeepWaiting restores the stored reason of a kept Unit that was waiting, and does nothing for "". A run without documents builds only the
// Units that wait, so it would otherwise never finish their promotion or rollback.
func (c *Candidate) KeepWaiting(name, reason string) error {
	if reason == "" {
		return nil
	}
	c.Blocks[name] = reason
	blocks, err := c.Blocks.Encode()
	if err != nil {
		return err
	}
	c.Put(resource.BlocksPath, newFile(blocks))
	return nil
}

// keepBinding makes the Stack of a kept Unit name the Unit's current document again, because a binding must match the published
// document.
func (c *Candidate) keepBinding(name string) {
	owner, local, owned := strings.Cut(name, "/")
	if !owned {
		return
	}
	for _, path := range resource.Representations(resource.StacksPath + "/" + owner) {
		f, exists := c.Files[path]
		if !exists || f.Content == nil {
			continue
		}
		next, err := resource.DecodeRoot("Stack", path, f.Content)
		if err != nil || next.ActiveProjection().IsNull() {
			continue
		}
		roots, _ := c.resolved.State.Roots.All() // Resolve has read them
		was := roots.Stack(owner)
		active := next.ActiveProjection()
		bindings := active.Get("units").Without(local)
		if was != nil { // a new Stack has no earlier binding
			if old := was.Binding(local); old != nil {
				// With the old projection's digest, the Unit would count as left out on purpose (see staysOutdated). With the new
				// one, the next run without documents publishes its change.
				bindings = active.Get("units").With(local, stack.WithProvenance(old, active))
			}
		}
		next.Spec = stack.WithBindings(next.Spec, bindings)
		if data, err := next.Encode(document.FormatOf(path)); err == nil {
			c.Put(path, newFile(data))
		}
	}
}

// OnlyNotesWaits reports whether the candidate's only change is to add or reword the reasons of waiting Units. blocks are the
// current reasons. Changes to the approval record, reference records, delayed files and the initial file of a gated branch
// are ignored.
func (c *Candidate) OnlyNotesWaits(blocks records.TransitionBlocks) bool {
	for path := range c.differs {
		isRecord := path == resource.BlocksPath || path == resource.ApprovalPath || references.IsPath(path) || isDelayed(path)
		if !isRecord && !slices.Contains(resource.Representations("environment"), path) {
			return false
		}
	}
	for unit := range blocks {
		if _, waits := c.Blocks[unit]; !waits {
			return false
		}
	}
	return len(c.differs) > 0 && !c.correctsRecord
}

// OnlyNotesFailedRenderings reports whether the candidate's only change is to record that some Units cannot be rendered. blocks are
// the current reasons. Such a record is not worth a commit of its own: it only protects the Unit's objects from the changes of
// other Units, and there are none.
func (c *Candidate) OnlyNotesFailedRenderings(blocks records.TransitionBlocks) bool {
	for unit, reason := range c.Blocks {
		if reason != blocks[unit] && reason != notRendered {
			return false
		}
	}
	return c.OnlyNotesWaits(blocks) && !maps.Equal(c.Blocks, blocks)
}

// Failed returns the Units whose decision has an error, sorted.
func (c *Candidate) Failed() (units []string) {
	for _, d := range c.Decisions {
		if d.Err != nil {
			units = append(units, d.Unit)
		}
	}
	return units
}

// Withdraw reverts all file changes and keeps the decisions.
func (c *Candidate) Withdraw() {
	for _, path := range slices.Collect(maps.Keys(c.differs)) {
		if blob := blobIn(c.current, path); blob != "" {
			c.Put(path, File{Blob: blob})
		} else {
			c.Remove(path)
		}
	}
}
