package history

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// maxCommits limits the commits of each branch that are searched for the versions and Receipts of one Unit.
const maxCommits = 1000

// Current returns the desired version of a Unit.
func (h *History) Current(unit string) Version {
	if u := h.state.Unit(unit); u != nil {
		return VersionOf(u.Unit)
	}
	return Version{}
}

// WithDocument returns the version of a Unit whose desired document had a blob ID, or the zero value if none is found.
func (h *History) WithDocument(ctx context.Context, unit, blob string) (Version, error) {
	if blob == "" {
		return Version{}, nil
	}
	versions, err := h.versionsOf(ctx, unit)
	if i := slices.IndexFunc(versions, func(v Version) bool { return v.blob == blob }); i >= 0 {
		return versions[i], nil
	}
	return Version{}, err
}

// versionsOf returns the desired versions of a Unit, newest first.
func (h *History) versionsOf(ctx context.Context, unit string) (versions []Version, err error) {
	if known, ok := h.versions[unit]; ok {
		return known, nil
	}
	commits, err := h.changing(ctx, h.state.Desired, unit)
	if err != nil {
		return nil, err
	}
	for _, at := range commits {
		v := versionIn(at, unit)
		v.blob = blobOf(at, unit)
		versions = append(versions, v)
	}
	h.versions[unit] = versions
	if u := h.state.Unit(unit); u != nil && h.state.Roots.SourceRepository(u) == "." {
		h.store.Remote.Expect(func() []string { return sourceCommitsOf(versions) })
	}
	return versions, nil
}

// sourceCommitsOf returns the commits that the comparison of some versions may read, so that a shallow clone fetches them together.
func sourceCommitsOf(versions []Version) (commits []string) {
	for _, v := range versions {
		if v.Source != nil {
			commits = append(commits, v.Source.Revision)
		}
	}
	return lists.Union(commits)
}

// Receipts yields the Receipts of a Unit, newest first, and ends at a commit without a valid one.
func (h *History) Receipts(ctx context.Context, unit string) iter.Seq2[*observed.Receipt, error] {
	return func(yield func(*observed.Receipt, error) bool) {
		commits, err := h.changing(ctx, h.state.Observed, unit)
		if err != nil {
			yield(nil, err)
			return
		}
		for _, at := range commits {
			receipt, _ := environment.ReceiptIn(at, unit) // nil if it is invalid
			if receipt == nil || !yield(&observed.Receipt{Receipt: receipt, Blob: blobOf(at, unit)}, nil) {
				return
			}
		}
	}
}

// changing returns the commits of a branch that change the files of the Units, and the oldest one that is read, newest first.
func (h *History) changing(ctx context.Context, branch observed.Plane, units ...string) ([]*gitstate.Snapshot, error) {
	commits, known := h.commits[branch.Revision]
	if !known && branch.Revision != "" {
		err := h.store.History.Walk(ctx, branch.Revision, func(at *gitstate.Snapshot) (bool, error) {
			commits = append(commits, at)
			return len(commits) < maxCommits, nil
		})
		if err != nil {
			return nil, err
		}
		h.commits[branch.Revision] = commits
	}
	var found []*gitstate.Snapshot
	for i, at := range commits {
		if i == len(commits)-1 || slices.ContainsFunc(units, func(unit string) bool { return differs(at, commits[i+1], unit) }) {
			found = append(found, at)
		}
	}
	return found, nil
}

// differs compares a Unit's files at two commits. A run that keeps its Receipt still changes the deployment or attempt record.
func differs(a, b *gitstate.Snapshot, unit string) bool {
	files := append(resource.Representations(resource.UnitsPath+"/"+unit), records.DeploymentPath(unit), records.AttemptPath(unit))
	return slices.ContainsFunc(files, func(file string) bool { return a.BlobID(file) != b.BlobID(file) })
}

// blobOf returns the blob ID of a Unit's document or Receipt, or "".
func blobOf(commit *gitstate.Snapshot, unit string) (blob string) {
	for _, file := range resource.Representations(resource.UnitsPath + "/" + unit) {
		blob = cmp.Or(blob, commit.BlobID(file))
	}
	return blob
}
