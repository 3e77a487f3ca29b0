package helm

import (
	"slices"
	"strings"
	"time"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
)

// maxHistory is the number of revisions that Helm keeps. It is the default of the helm command.
const maxHistory = 10

// A history holds the revisions of a release, newest first.
type history []*release.Release

// last returns the newest revision, or nil.
func (h history) last() *release.Release {
	if len(h) == 0 {
		return nil
	}
	return h[0]
}

// nextRevision returns the number of the revision that an action would add.
func (h history) nextRevision() int {
	if len(h) == 0 {
		return 1
	}
	return h[0].Version + 1
}

// current returns the revision on which an upgrade builds, or nil if the release has yet to be installed.
func (h history) current() *release.Release {
	live := h.live()
	for _, wanted := range []status.Status{status.StatusDeployed, status.StatusSuperseded} { // a failed rollback leaves none deployed
		if i := slices.IndexFunc(live, func(r *release.Release) bool { return r.Info.Status == wanted }); i >= 0 {
			return live[i]
		}
	}
	return nil
}

// live returns the revisions whose objects may exist: the deployed revision and all later ones, which have failed or not finished.
func (h history) live() history {
	for i, revision := range h {
		switch revision.Info.Status {
		case status.StatusUninstalled:
			return h[:i]
		case status.StatusDeployed:
			return h[:i+1]
		default:
		}
	}
	return h
}

// traceable returns the revisions that may have left fields in the cluster: the live ones, and the failed ones before them. The
// latter count because Helm never removes the fields that a failed revision applied client-side.
func (h history) traceable() history {
	live := h.live()
	earlier := slices.DeleteFunc(slices.Clone(h[len(live):]), func(r *release.Release) bool { return r.Info.Status != status.StatusFailed })
	return slices.Concat(live, earlier)
}

// describedAs is the prefix of the description of a revision that gitopsctr deployed. Helm stores the description only on success.
// Unlike a label, it is not inherited by a revision that an operator adds.
const describedAs = "Deployed by gitopsctr: "

const (
	// undoneAs is the description of an undo whose target gitopsctr has not deployed. Any other undo has the description of its target.
	undoneAs = "Restored by gitopsctr after a failed upgrade"
	// interruptedAs is the prefix of the description of a revision that gitopsctr has found unfinished.
	interruptedAs = "Interrupted while "
)

// hasOwnDescription reports whether gitopsctr has written the description of a revision.
func hasOwnDescription(revision *release.Release) bool {
	text := revision.Info.Description
	return text == undoneAs || strings.HasPrefix(text, describedAs) || strings.HasPrefix(text, interruptedAs)
}

// chartOf returns the chart of a revision that gitopsctr deployed successfully, or "".
func chartOf(revision *release.Release) chartID {
	id, ours := strings.CutPrefix(revision.Info.Description, describedAs)
	succeeded := revision.Info.Status == status.StatusDeployed || revision.Info.Status == status.StatusSuperseded
	if !ours || !succeeded {
		return ""
	}
	return chartID(id)
}

// deployedByGitopsctr reports whether gitopsctr has deployed any of the revisions successfully.
func (h history) deployedByGitopsctr() bool {
	return slices.ContainsFunc(h, func(revision *release.Release) bool { return chartOf(revision) != "" })
}

// isForeign reports whether another tool has installed the release, and gitopsctr has yet to deploy it.
func (h history) isForeign() bool { return h.current() != nil && !h.deployedByGitopsctr() }

// beginningOf returns the time at which Helm began its last action on a revision.
func beginningOf(revision *release.Release) time.Time {
	if revision.Info.Deleted.After(revision.Info.LastDeployed) {
		return revision.Info.Deleted
	}
	return revision.Info.LastDeployed
}

// unfinished reports whether a Helm action on a revision is still running or was interrupted. revision may be nil.
func unfinished(revision *release.Release) bool {
	return revision != nil && (revision.Info.Status.IsPending() || revision.Info.Status == status.StatusUninstalling)
}
