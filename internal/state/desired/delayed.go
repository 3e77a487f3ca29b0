package desired

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A run without documents can build the Units of a Stack again, but not a direct Unit. So the files of a direct Unit that waits only
// because of a delay (see delivery.go) are stored below resource.DelayedPath, from where such a run publishes them.

// DelayedDeclarations returns a declaration for each direct Unit whose files are stored, sorted. It omits those that were deleted since.
func DelayedDeclarations(state *observed.State) (declarations []Declaration) {
	for _, name := range state.Blocks.Units() {
		u := delayedDocument(state, name)
		if u == nil || slices.Contains(state.Desired.FinalizedUIDs(u.Kind, name), u.Metadata.UID) {
			continue
		}
		if current := state.Unit(name); current != nil && current.Metadata.Deletion != nil {
			continue
		}
		declarations = append(declarations, Declaration{File: resource.DelayedDir(name), Stored: true, Published: true, Delayed: true, Canonical: u})
	}
	return declarations
}

// delayedDocument returns the stored next document of a Unit, or nil if it has no valid one.
func delayedDocument(state *observed.State, name string) *resource.Unit {
	for _, f := range state.Desired.Tree.Files(resource.DelayedDir(name) + resource.UnitsPath + "/") {
		if u, err := document.Read(state.Desired.Tree, f.Path, resource.DecodeUnit); err == nil {
			return u
		}
	}
	return nil
}

// resolveDelayed moves the stored files of a Unit to their places, unless it still waits.
func (r *resolver) resolveDelayed(ctx context.Context, in *unitInput, current *observed.Unit) {
	u, dir := in.doc.Canonical, resource.DelayedDir(in.name)
	in.source = u.Source()
	if in.waits = append(in.waits, r.dependencyWaits(ctx, u.Kind, u.Spec)...); len(in.waits) > 0 {
		return
	}
	for _, f := range r.State.Desired.Tree.Files(dir) {
		path := strings.TrimPrefix(f.Path, dir)
		in.out.put(path, File{Blob: f.Blob})
		if strings.HasPrefix(path, resource.UnitsPath+"/") {
			in.out.unit = &candidateUnit{Unit: u, blob: f.Blob}
		}
	}
	in.causes = reason.NewUnit.List()
	if current != nil {
		in.causes = r.causes(in, current, u.Spec)
	}
}

// storeDelayed adds the files of the delayed direct Units to the candidate. A waiting Unit outside the request keeps those that it has.
func (c *Candidate) storeDelayed(r *resolver) {
	needsDocuments := slices.ContainsFunc(slices.Collect(maps.Values(r.delays)), func(d delay) bool { return d.needsDocuments })
	for name := range c.Blocks {
		dir := resource.DelayedDir(name)
		if r.inputs[name] == nil {
			for _, f := range c.current.Files(dir) {
				c.carry(f)
			}
			continue
		}
		ready := r.undelayed[name]
		if ready == nil || ready.unit == nil || resource.StackOf(name) != "" || needsDocuments {
			continue
		}
		for path, f := range ready.files {
			c.Put(dir+path, f)
		}
	}
}

// isDelayed reports whether a path is a stored file of a delayed Unit.
func isDelayed(path string) bool { return strings.HasPrefix(path, resource.DelayedPath+"/") }
