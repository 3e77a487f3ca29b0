package desired

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Keep takes back what the candidate would do to a Unit's documents and payload: they stay as they are now. It is for
// Units that somebody's effect holds while the rest of the candidate is published (chapter D, 6.7).
func (c *Candidate) Keep(name string) {
	belongs := func(path string) bool {
		for _, collection := range []string{resource.UnitsPath, resource.CleanupPath} {
			if found, ok := resource.QualifiedNameOf(path, collection); ok && found == name {
				return true
			}
		}
		return strings.HasPrefix(path, resource.MaterializedPath+"/"+name+"/")
	}
	c.built = nil
	for path := range c.Files {
		if belongs(path) {
			c.drop(path)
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

// keepBinding makes the Stack of a kept Unit bind it as it is: what a Stack binds is what is there (chapter E, 7.3). Mixed
// provenance is what staged projections have too.
func (c *Candidate) keepBinding(name string) {
	owner, local, owned := strings.Cut(name, "/")
	if !owned {
		return
	}
	for _, path := range resource.Representations(resource.StacksPath + "/" + owner) {
		f, there := c.Files[path]
		if !there || f.Content == nil {
			continue
		}
		next, err := resource.DecodeStack(path, f.Content)
		was := c.currentStack(owner)
		active := (*document.Node)(nil)
		if err == nil {
			active = next.Spec.Get("activeProjection")
		}
		if was == nil || active.IsNull() {
			continue
		}
		bindings := active.Get("units").Without(local)
		if old := was.Spec.Path("activeProjection", "units", local); old != nil {
			bindings = active.Get("units").With(local, old)
		}
		active = active.With("units", bindings)
		next.Spec = next.Spec.With("activeProjection",
			active.With("projectionDigest", document.NewString(resource.ActiveProjectionDigest(active))))
		if data, err := next.Encode(document.FormatOf(path)); err == nil {
			c.set(path, written(data))
		}
	}
}

func (c *Candidate) currentStack(name string) *resource.Stack {
	for _, path := range resource.Representations(resource.StacksPath + "/" + name) {
		if data, err := c.current.ReadFile(path); err == nil {
			if s, err := resource.DecodeStack(path, data); err == nil {
				return s
			}
		}
	}
	return nil
}

// OnlyNotesWaits tells whether the candidate changes no more than what is noted of Units that wait, and none stops waiting. blocks
// are those of the current tree. The first content of a branch behind a change gate says nothing either.
func (c *Candidate) OnlyNotesWaits(blocks resource.TransitionBlocks) bool {
	for path := range c.differs {
		if path != resource.BlocksPath && path != resource.ApprovalPath && !slices.Contains(resource.Representations("environment"), path) {
			return false
		}
	}
	for unit := range blocks {
		if _, waits := c.Blocks[unit]; !waits {
			return false
		}
	}
	return len(c.differs) > 0
}

// Withdraw makes the candidate what is there already; its decisions stay.
func (c *Candidate) Withdraw() {
	for _, path := range slices.Collect(maps.Keys(c.differs)) {
		if blob := blobIn(c.current, path); blob != "" {
			c.Put(path, File{Blob: blob})
		} else {
			c.Remove(path)
		}
	}
}
