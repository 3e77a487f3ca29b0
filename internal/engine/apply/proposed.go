package apply

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// proposedPayloads returns a function that reads a Unit's rendered files, such as manifests, from the candidates under
// review. Some renderings differ each time, and their drivers reuse these files instead. Otherwise package changegate could not
// reproduce a candidate, and every run would replace the pull request and lose its approvals.
func (a *Applier) proposedPayloads(view *environment.View) desired.ProposedPayloads {
	return func(ctx context.Context, unit string) (payloads []map[string][]byte, _ error) {
		candidates, err := a.underReview(ctx, view)
		if err != nil {
			return nil, err
		}
		for _, candidate := range candidates {
			prefix := resource.MaterializedPath + "/" + unit + "/"
			if delayed := resource.DelayedDir(unit) + prefix; len(candidate.Files(delayed)) > 0 {
				prefix = delayed
			}
			files := map[string][]byte{}
			for _, f := range candidate.Files(prefix) {
				if files[strings.TrimPrefix(f.Path, prefix)], err = candidate.ReadFile(f.Path); err != nil {
					return nil, err
				}
			}
			payloads = append(payloads, files)
		}
		return payloads, nil
	}
}

// underReview returns the candidate that is being replayed, or else the open candidates. It returns none for a change
// that is published without review, which must not reuse unreviewed files.
func (a *Applier) underReview(ctx context.Context, view *environment.View) (open []*gitstate.Snapshot, _ error) {
	if view.Replayed != nil {
		return []*gitstate.Snapshot{view.Replayed}, nil
	}
	if !a.Proposes(view) {
		return nil, nil
	}
	all, err := publish.OpenCandidates(ctx, a.op.Environments.Store, view)
	if err != nil {
		return nil, err
	}
	for _, c := range all {
		open = append(open, c.Commit)
	}
	return open, nil
}
