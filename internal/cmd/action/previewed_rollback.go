package action

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/release"
	"github.com/gitopsctr/gitopsctr/internal/form"
)

// pinRollback returns the form of a rollback with previewed, the commit that the job route showed, as its revision. While the job waits
// for an approver, a name can come to mean another state. Workflows of earlier releases pass no commit, and so cannot use "previous".
func pinRollback(f form.Run, previewed string) (form.Run, error) {
	switch {
	case f.Operation() != form.Rollback:
	case resource.IsRevision(previewed):
		return f.With(form.Revision, previewed), nil
	case f.Get(form.Revision) == release.Previous:
		return f, fieldError(form.Revision, "is previous, but this workflow does not pass on the commit that its preview showed",
			"enter that commit instead, and update the workflow with gitopsctr create workflow --force")
	}
	return f, nil
}
