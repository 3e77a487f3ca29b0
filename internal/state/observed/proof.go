package observed

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// ProvenAt returns the newest observed commit that check accepts, or nil. check returns an unproven Unit, or the zero Status to
// accept. Commits that leave that Unit's evidence unchanged are skipped.
func ProvenAt(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot,
	check func(at *gitstate.Snapshot) (Status, error)) (*gitstate.Snapshot, error) {
	var found *gitstate.Snapshot
	missing, last := "", ""
	err := store.History.Walk(ctx, head.Revision(), func(at *gitstate.Snapshot) (bool, error) {
		if missing != "" && receiptBlobs(at, missing) == last {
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
		missing, last = status.Unit, receiptBlobs(at, status.Unit)
		return true, nil
	})
	return found, err
}

// receiptBlobs identifies the Receipt of a Unit in an observed tree, in whatever format, with its artifacts and attempt record.
func receiptBlobs(at *gitstate.Snapshot, unit string) string {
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
