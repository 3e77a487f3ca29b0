// Package status reports the state of each Unit together with its next step. The advice is not derived from the stored state alone. It asks
// apply and promote what they would publish now, and what the holds would do to that. This preview is called the outlook. The package
// writes nothing and starts no tool.
package status

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
)

// A Reader adds the status, and the advice that follows from it, to the queries of an inspect.Reader.
type Reader struct {
	*inspect.Reader
	Apply   *apply.Operation
	Promote *promote.Operation
	// Root is the directory of the worktree. The stages of its generated workflow order the environments of the overview.
	Root string
}

// Get answers a query, with the overview of the environments if it asks for one.
func (r *Reader) Get(ctx context.Context, q inspect.Query) (inspect.List, error) {
	list, err := r.Reader.Get(ctx, q)
	if err != nil || !q.Overview {
		return list, err
	}
	// A terminal names changes in place of releases. A script may read the list in JSON by position.
	f := r.sharingFiles(q.Screen.Brief).readFleet(ctx, list.Names(), q.ShowsRows())
	list.Overview = f.overview(ctx)
	tracker, err := f.track(ctx)
	if err != nil {
		return list, err
	}
	list.Changes = tracker.all(ctx)
	for i, e := range list.Overview {
		list.Overview[i] = tracker.withSettings(e)
	}
	if q.Screen.Brief && q.ShowsRows() {
		list.Changes = tracker.withCells(ctx, *list.Changes)
		if len(list.Errors)+len(f.failures) > 0 { // the screen must not say that all changes up to that commit are live
			list.Changes.Revision = ""
		}
	}
	return list, ctx.Err()
}

// sharingFiles returns a Reader for several environments, which reads their documents once. omitNames keeps it from naming releases.
func (r *Reader) sharingFiles(omitNames bool) *Reader {
	sharing := *r
	sharing.Reader = &inspect.Reader{Describer: r.SharingFiles(), Reviews: r.Reviews}
	sharing.OmitNames = r.OmitNames || omitNames
	return &sharing
}
