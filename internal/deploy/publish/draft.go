package publish

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Draft is a commit for the desired branch that is not pushed yet. Its Result and its Event are true after that push.
type Draft struct {
	Result
	Event report.RefUpdated
}

// Draft commits a change as Publish would, but only in the private store. The caller checks the gate and the leases.
func (p *Publisher) Draft(ctx context.Context, view *environment.View, c *Change) (*Draft, error) {
	next, err := view.AfterEdits(ctx, c.Edits, c.messageBy(p.By))
	if err != nil {
		return nil, err
	}
	ref, revision := view.Refs.Desired, next.Desired.Revision()
	return &Draft{
		Result: Result{Publication: Publication{Revision: revision, TargetRef: ref, Status: "published", Units: c.Units}, View: next},
		Event:  report.RefUpdated{Plane: "desired", Ref: ref, Old: view.Desired.Revision(), New: revision, Message: c.Message},
	}, nil
}
