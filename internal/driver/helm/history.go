package helm

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// maxHistory is the default of the helm command.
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
	for _, status := range []common.Status{common.StatusDeployed, common.StatusSuperseded} { // a failed rollback leaves none deployed
		if i := slices.IndexFunc(live, func(r *release.Release) bool { return r.Info.Status == status }); i >= 0 {
			return live[i]
		}
	}
	return nil
}

// live returns the revisions whose objects may exist: the deployed one and the failures since.
func (h history) live() history {
	for i, revision := range h {
		switch revision.Info.Status {
		case common.StatusUninstalled:
			return h[:i]
		case common.StatusDeployed:
			return h[:i+1]
		default:
		}
	}
	return h
}

// describedAs begins the description of our revisions. Helm stores it only on success, and unlike labels it is not inherited by
// a revision that an operator adds.
const describedAs = "Deployed by gitopsctr: "

// chartOf returns the chart of a revision that gitopsctr deployed successfully, or "".
func chartOf(revision *release.Release) chartID {
	id, ours := strings.CutPrefix(revision.Info.Description, describedAs)
	if status := revision.Info.Status; !ours || status != common.StatusDeployed && status != common.StatusSuperseded {
		return ""
	}
	return chartID(id)
}

func unfinished(revision *release.Release) bool {
	return revision != nil && (revision.Info.Status.IsPending() || revision.Info.Status == common.StatusUninstalling)
}

// attemptEntry names a revision in the journal, before it is created.
func (o *operation) attemptEntry(revision int) string {
	return fmt.Sprintf("%s %s/%s %d", o.identity, o.spec.Namespace, o.spec.ReleaseName, revision)
}

// checkUnfinished refuses a release on which another program may still be working. A revision that this Unit began is
// abandoned, because its runs exclude each other; any other is once it has had time for both hook phases and the wait.
func (o *operation) checkUnfinished(ctx context.Context) error {
	last := o.history.last()
	if !unfinished(last) {
		return nil
	}
	attempted, err := o.unit.AttemptedInventory(ctx)
	if err != nil {
		return err
	}
	began := last.Info.LastDeployed
	if last.Info.Deleted.After(began) {
		began = last.Info.Deleted
	}
	abandoned := began.Add(3 * o.spec.timeout())
	if slices.Contains(attempted, o.attemptEntry(last.Version)) || time.Now().After(abandoned) {
		return nil
	}
	return &driver.Error{Op: "change " + o.spec.String(),
		Detail: fmt.Sprintf("its revision %d is %s, and another program may still be working on it", last.Version, last.Info.Status),
		Fix:    "run again when that has finished, or after " + abandoned.UTC().Format(time.RFC3339) + ", when it counts as abandoned"}
}

// failUnfinished records an abandoned revision as failed. Helm refuses every upgrade until then.
func (o *operation) failUnfinished() error {
	last := o.history.last()
	if !unfinished(last) {
		return nil
	}
	o.warn("revision %d was left %s by an interrupted run, and is now recorded as failed", last.Version, last.Info.Status)
	last.SetStatus(common.StatusFailed, "Interrupted while "+last.Info.Status.String())
	return o.helm.config.Releases.Update(last)
}
