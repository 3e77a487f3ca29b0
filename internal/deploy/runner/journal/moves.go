package journal

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Moves returns the Unit's recorded moves in a commit of the observed branch.
func (j *Journal) Moves(current *gitstate.Snapshot) (moved.Log, error) {
	log, _, err := j.readMoves(current)
	return log, err
}

// readMoves returns the Unit's log and the path of its record, or "" without one. It also looks under all former names, because older
// releases leave the record there when they deploy a rename.
func (j *Journal) readMoves(current *gitstate.Snapshot) (_ moved.Log, path string, _ error) {
	for _, name := range append([]string{j.Unit.Name}, j.FormerNames...) {
		path = moved.RecordPath(name)
		if current.BlobID(path) == "" {
			continue
		}
		data, err := current.ReadFile(path)
		if err != nil {
			return nil, "", err
		}
		record, err := moved.Decode(path, data)
		if err != nil {
			return nil, "", fmt.Errorf("%w; restore or delete that file on %s", err, j.Scope.Refs.Observed)
		}
		if name != j.Unit.Name || record.UID == j.Unit.Metadata.UID {
			return record.Steps, path, nil
		}
	}
	return nil, "", nil
}

// movesEdits returns the edits that add a step to the Unit's record, and that give the record the Unit's present name. The step may be
// empty. Its addresses with a secret key are left out.
func (j *Journal) movesEdits(current *gitstate.Snapshot, step moved.Step) ([]gitstate.Edit, error) {
	if step.IsEmpty() && len(j.FormerNames) == 0 {
		return nil, nil
	}
	log, stored, err := j.readMoves(current)
	if err != nil {
		return nil, err
	}
	step = step.Without(j.hasSecretKey)
	step.DesiredRevision, step.UnitBlob = j.Revision, j.Unit.Blob
	log, added := log.With(step)
	path := moved.RecordPath(j.Unit.Name)
	renamed := stored != "" && stored != path
	if !added && !renamed {
		return nil, nil
	}
	data, err := moved.Record{UID: j.Unit.Metadata.UID, Steps: log}.Encode()
	if err != nil {
		return nil, err
	}
	edits := []gitstate.Edit{{Path: path, Content: data}}
	if renamed {
		edits = append(edits, gitstate.Edit{Path: stored, Delete: true})
	}
	return edits, nil
}

// hasSecretKey reports whether an instance key of an address contains a secret. The labels do not count, because they are in Git already.
func (j *Journal) hasSecretKey(address string) bool {
	return slices.ContainsFunc(moved.InstanceKeys(address), func(key string) bool { return j.Masker.String(key) != key })
}
