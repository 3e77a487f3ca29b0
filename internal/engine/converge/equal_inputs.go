package converge

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// equalInputs returns the policy if a Unit differs from its deployed document only in the fingerprints of its producers' Receipts.
// Units with artifacts always run, because an artifact names its document.
func equalInputs(ctx context.Context, store *gitstate.Store, policy runner.EqualInputs, u *observed.Unit, receipt *observed.Receipt) runner.EqualInputs {
	kind, known := resource.UnitKindOf(u.Kind)
	if policy == "" || policy == runner.RunEqual || receipt == nil || !known || len(kind.Artifacts) > 0 {
		return runner.RunEqual
	}
	before := documentOf(ctx, store, u.Name, receipt)
	if before == nil || before.Kind != u.Kind || before.Metadata.UID != u.Metadata.UID ||
		!document.Equal(before.Spec.Without("resolvedInputs"), u.Spec.Without("resolvedInputs")) {
		return runner.RunEqual
	}
	return policy
}

// documentOf returns the desired document of a Receipt, or nil if it is unavailable.
func documentOf(ctx context.Context, store *gitstate.Store, name string, receipt *observed.Receipt) *resource.Unit {
	if receipt.DesiredRevision == "" {
		return nil
	}
	snapshot, err := store.SourceSnapshot(ctx, receipt.DesiredRevision)
	if err != nil {
		return nil
	}
	for _, path := range resource.Representations(resource.UnitsPath + "/" + name) {
		if snapshot.BlobID(path) != receipt.UnitBlob {
			continue
		}
		if data, err := snapshot.ReadFile(path); err == nil {
			if u, err := resource.DecodeUnit(path, data); err == nil {
				return u
			}
		}
	}
	return nil
}
