package journal

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// RemovalEdits removes the Receipts, Artifacts, inventories, deployment records, attempt records and moves of the named Units.
func RemovalEdits(tree *gitstate.Snapshot, names ...string) (edits []gitstate.Edit) {
	for _, name := range names {
		files := append(resource.Representations(resource.UnitsPath+"/"+name),
			InventoryPath(name), records.DeploymentPath(name), records.AttemptPath(name), moved.RecordPath(name))
		dir := resource.ArtifactsPath + "/" + name
		for _, f := range tree.Files(dir) {
			if path.Dir(f.Path) == dir { // the others belong to a Stack of the same name
				files = append(files, f.Path)
			}
		}
		for _, file := range files {
			if tree.BlobID(file) != "" {
				edits = append(edits, gitstate.Edit{Path: file, Delete: true})
			}
		}
	}
	return edits
}

// takeOver returns the last Receipt of the Unit's predecessors, or nil, and the edits that remove their records.
func (j *Journal) takeOver(current, desired *gitstate.Snapshot) (last *resource.Receipt, edits []gitstate.Edit, err error) {
	for _, name := range j.Predecessors {
		if environment.HasUnit(desired, name) {
			continue // another Unit has taken the name since the task started
		}
		if last == nil {
			if last, err = environment.ReceiptIn(current, name); err != nil {
				return nil, nil, err
			}
		}
		edits = append(edits, RemovalEdits(current, name)...)
	}
	return last, edits, nil
}
