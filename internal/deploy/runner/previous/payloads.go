package previous

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Payloads implements driver.History. It goes back as many releases as a Deployment keeps by default.
func (r Reader) Payloads(ctx context.Context) (payloads []driver.PublishedPayload) {
	if !r.Unit.HasPayload() {
		return nil
	}
	const maxPayloads, maxCommits = 12, 2000
	head := cmp.Or(r.Published, r.View.State).Desired.Revision
	if head == "" {
		return nil
	}
	commits, last := 0, ""
	// After an error the list is shorter, so the driver reports a conflict that it could have resolved.
	_ = r.Environments.Store.History.Walk(ctx, head, func(at *gitstate.Snapshot) (bool, error) {
		u := observed.UnitIn(at, r.Unit.Name)
		if u == nil {
			return false, nil
		}
		if digest := u.PayloadDigest(); digest != last {
			files, err := observed.Plane{Tree: at}.Payload(&observed.Unit{Unit: u, Name: r.Unit.Name})
			if err != nil {
				return false, err
			}
			payloads = append(payloads, driver.PublishedPayload{Digest: digest, Files: files})
			last = digest
		}
		commits++
		return len(payloads) < maxPayloads && commits < maxCommits, nil
	})
	return payloads
}

// SameAt implements driver.History. It fetches the branch, which may have moved since the driver started.
func (r Reader) SameAt(ctx context.Context, revision string) (bool, error) {
	store := r.Environments.Store
	ref := r.View.Refs.Desired
	heads, err := store.Remote.Fetch(ctx, ref)
	if err != nil || heads[ref] == nil {
		return false, err
	}
	if ours, err := store.History.IsAncestor(ctx, revision, heads[ref].Revision()); err != nil || !ours {
		return false, nil // an unknown commit cannot be on the branch
	}
	then, err := store.SourceSnapshot(ctx, revision)
	if err != nil {
		return false, err
	}
	return then.BlobID(r.Unit.Path) == r.Unit.Blob, nil
}
