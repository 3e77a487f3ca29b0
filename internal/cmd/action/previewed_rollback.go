package action

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/release"
)

// pinRollback replaces the revision in the form of a rollback with previewed, the commit that the job route showed. While the job waits
// for an approver, a name can come to mean another state. Workflows of earlier releases pass no commit, and so cannot use "previous".
func (f form) pinRollback(previewed string) error {
	if f["operation"] != string(params.Rollback) {
		return nil
	}
	if resource.IsRevision(previewed) {
		f["revision"] = previewed
	}
	if f["revision"] == release.Previous {
		return &InputError{"revision", "is previous, but this workflow does not pass on the commit that its preview showed",
			"enter that commit instead, and update the workflow with gitopsctr create workflow --force"}
	}
	return nil
}
