package rollback

import (
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// checkSources refuses a rollback whose drivers could not check out their source. The server drops a commit some time
// after a force-push or a squash.
func checkSources(ctx context.Context, store *gitstate.Store, s *states, restored unitSet) error {
	checked := map[string]bool{"": true}
	for _, name := range restored {
		u := s.historic.Unit(name)
		source := u.Source()
		if source == nil || checked[source.Revision] || !u.Reconciles() {
			continue
		}
		deployed, err := s.current.Deployed(name, u.Blob)
		if err != nil {
			return err
		}
		if deployed {
			continue // its driver will not run
		}
		checked[source.Revision] = true
		if err := checkSource(ctx, store, s.historic, u); err != nil {
			return fmt.Errorf("cannot roll back %s: its source commit %s is not available (%w); push it from a clone that has it "+
				"(git push origin %[2]s:refs/tags/restored-%.12[2]s), choose another revision, or revert the source instead",
				name, source.Revision, err)
		}
	}
	return nil
}

// checkSource returns an error if the source commit of a state's Unit cannot be fetched.
func checkSource(ctx context.Context, store *gitstate.Store, state *observed.State, u *observed.Unit) error {
	revision := u.Source().Revision
	if state.Roots.SourceRepository(u) != "." {
		_, err := store.SourceSnapshot(ctx, revision)
		return err
	}
	// This clone may still have the commit, but the job that deploys the rollback has only the remote.
	if served, err := store.History.Serves(ctx, revision); err != nil || served {
		return err
	}
	return errors.New("the remote does not have it")
}
