package stage

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// maxCommits limits the commits that are read from each branch of an environment.
const maxCommits = 1000

// A history reads the past of an environment. Its branches are fetched only if the current state does not answer a question.
type history struct {
	store   *gitstate.Store
	state   *observed.State
	graph   *selection.Graph
	cache   *observed.Cache
	commits map[string][]*gitstate.Snapshot // by the head of their branch
}

func newHistory(store *gitstate.Store, state *observed.State) *history {
	return &history{store: store, state: state, graph: selection.OfState(state), cache: observed.NewCache(), commits: map[string][]*gitstate.Snapshot{}}
}

// changing returns the commits of a branch that change the files of the Units, and the oldest one that is read, newest first.
func (h *history) changing(ctx context.Context, branch observed.Plane, units ...string) ([]*gitstate.Snapshot, error) {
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
	files := append(resource.Representations(resource.UnitsPath+"/"+unit), resource.DeploymentPath(unit), resource.AttemptPath(unit))
	return slices.ContainsFunc(files, func(file string) bool { return a.BlobID(file) != b.BlobID(file) })
}

// blobOf returns the blob ID of a Unit's document or Receipt, or "".
func blobOf(commit *gitstate.Snapshot, unit string) (blob string) {
	for _, file := range resource.Representations(resource.UnitsPath + "/" + unit) {
		blob = cmp.Or(blob, commit.BlobID(file))
	}
	return blob
}

// current returns the desired version of a Unit.
func (h *history) current(unit string) version {
	if u := h.state.Unit(unit); u != nil {
		return versionOf(u.Unit)
	}
	return version{}
}

// versions returns the desired versions of a Unit, newest first.
func (h *history) versions(ctx context.Context, unit string) (versions []version, err error) {
	commits, err := h.changing(ctx, h.state.Desired, unit)
	for _, at := range commits {
		v := versionOf(observed.UnitIn(at, unit))
		v.blob = blobOf(at, unit)
		versions = append(versions, v)
	}
	return versions, err
}

// passed reports whether a matching version of a Unit was ever clean together with its consumers, apart from those in other Stacks.
func (h *history) passed(ctx context.Context, unit string, matches func(version) bool) (bool, error) {
	group := slices.DeleteFunc(h.graph.Deployment([]string{unit}), func(name string) bool {
		return resource.StackOf(name) != "" && resource.StackOf(name) != resource.StackOf(unit)
	})
	if matches(h.current(unit)) && allClean(h.state, group) {
		return true, nil
	}
	versions, err := h.versions(ctx, unit)
	if err != nil {
		return false, err
	}
	byBlob := map[string]version{}
	for _, v := range versions {
		if v.exists() && !reconciles(v.kind, v.spec) && matches(v) {
			return true, nil // its publication is all that can be known
		}
		byBlob[v.blob] = v
	}
	commits, err := h.changing(ctx, h.state.Observed, group...)
	if err != nil {
		return false, err
	}
	for _, at := range commits {
		receipt, _ := environment.ReceiptIn(at, unit) // an invalid one proves nothing
		if receipt == nil || !byBlob[receipt.UnitBlob].exists() || !matches(byBlob[receipt.UnitBlob]) {
			continue
		}
		if clean, err := h.cleanAt(ctx, at, unit, group); clean || err != nil {
			return clean, err
		}
	}
	return false, nil
}

// cleanAt reports whether a Unit and its group were clean at an observed commit, for a desired commit that one of them was deployed from.
func (h *history) cleanAt(ctx context.Context, at *gitstate.Snapshot, unit string, group []string) (bool, error) {
	var revisions []string
	for _, name := range group {
		if receipt, _ := environment.ReceiptIn(at, name); receipt != nil && receipt.DesiredRevision != "" {
			revisions = append(revisions, receipt.DesiredRevision)
		}
	}
	for _, revision := range sorted(revisions) {
		documents, err := h.store.SourceSnapshot(ctx, revision)
		if err != nil {
			return false, err
		}
		state, err := observed.Load(observed.Plane{Ref: h.state.Desired.Ref, Revision: revision, Tree: documents},
			observed.Plane{Ref: h.state.Observed.Ref, Revision: at.Revision(), Tree: at}, h.cache)
		if err == nil && state.Unit(unit) != nil && allClean(state, group) {
			return true, nil
		}
	}
	return false, nil
}

// allClean reports whether those of the Units that a state has or awaits are deployed.
func allClean(state *observed.State, units []string) bool {
	return !slices.ContainsFunc(units, func(name string) bool {
		u := state.Unit(name)
		if u == nil || u.Metadata.Deletion != nil {
			return state.Blocks[name] != ""
		}
		status, err := state.Status(name)
		deployed := status.Condition == observed.Clean || status.Condition == observed.Materialized
		return err != nil || !deployed || state.RerunDue(name) != ""
	})
}
