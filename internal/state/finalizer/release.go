package finalizer

import (
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// Release returns the edits that replace a Unit, its payload and its reference record by a tombstone, without a teardown.
// leaseRef may be "".
func Release(state *observed.State, u *observed.Unit, leaseRef string) ([]gitstate.Edit, error) {
	tombstone := &records.Tombstone{GVK: u.GVK(), Name: u.Metadata.Name, QualifiedName: u.Name, UID: u.Metadata.UID,
		DeletionGeneration: Generation(u.Metadata), EffectLeaseRef: leaseRef, Partition: state.Roots.PartitionOf(u)}
	data, err := tombstone.Encode()
	edits := []gitstate.Edit{{Path: u.Path, Delete: true}, {Path: references.Path(u.Name), Delete: true}, {Path: tombstone.Path(), Content: data}}
	for _, f := range state.Desired.Tree.Files(resource.MaterializedPath + "/" + u.Name + "/") {
		edits = append(edits, gitstate.Edit{Path: f.Path, Delete: true})
	}
	return edits, err
}

// ReleaseRoot returns the edits that replace a Stack or StackTemplate by a tombstone.
func ReleaseRoot(root *observed.Root) ([]gitstate.Edit, error) {
	tombstone := &records.Tombstone{GVK: resource.GVK{APIVersion: resource.CoreAPI, Kind: root.Kind}, Name: root.Name, QualifiedName: root.Name,
		UID: root.Metadata.UID, DeletionGeneration: Generation(root.Metadata), Partition: root.Metadata.Partition()}
	data, err := tombstone.Encode()
	return []gitstate.Edit{{Path: root.Path, Delete: true}, {Path: tombstone.Path(), Content: data}}, err
}

// Generation returns the deletion generation for the tombstone of a resource: that of its deletion mark, or 1 without a mark.
func Generation(m resource.Metadata) int64 {
	if m.Deletion == nil {
		return 1
	}
	return m.Deletion.Generation
}
