package observed

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// ProvenAt searches the observed branch, from head backwards, for the newest commit that proves a desired state was deployed.
// Promotions and rollbacks need such a commit. It returns nil if there is none.
//
// check accepts a commit by returning the zero Status, and rejects it with the Status of a Unit that is not proven. Older commits
// with the same evidence for that Unit would fail too, so they are skipped.
func ProvenAt(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot,
	check func(at *gitstate.Snapshot) (Status, error)) (*gitstate.Snapshot, error) {
	var found *gitstate.Snapshot
	unproven := ""
	lastEvidence := ""
	err := store.History.Walk(ctx, head.Revision(), func(at *gitstate.Snapshot) (bool, error) {
		if unproven != "" && evidenceKey(at, unproven) == lastEvidence {
			return true, nil
		}
		status, err := check(at)
		if err != nil {
			return false, err
		}
		if status.Unit == "" {
			found = at
			return false, nil
		}
		unproven = status.Unit
		lastEvidence = evidenceKey(at, status.Unit)
		return true, nil
	})
	return found, err
}

// evidenceKey returns a string that changes whenever a Unit's Receipt, artifacts, attempt record or deployment record change.
func evidenceKey(at *gitstate.Snapshot, unit string) string {
	all := []string{at.BlobID(resource.AttemptPath(unit)), at.BlobID(resource.DeploymentPath(unit))}
	for _, path := range resource.Representations(resource.UnitsPath + "/" + unit) {
		blob, _ := at.Blob(path)
		all = append(all, blob)
	}
	for _, f := range at.Files(resource.ArtifactsPath + "/" + unit) {
		all = append(all, f.Path+"="+f.Blob)
	}
	return strings.Join(all, " ")
}
