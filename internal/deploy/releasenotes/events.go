package releasenotes

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/texttable"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

// An Event is one commit of a desired branch, or a release that consists of several.
type Event struct {
	Revision string    `json:"revision"`
	Time     time.Time `json:"time"`
	// By is the author of the source commit, or the user who requested the change. If neither is known, it is the author of the
	// desired commit.
	By string `json:"by"`
	// Source is the source commit, "" when the change was not made from one.
	Source string `json:"source,omitempty" document:"nullzero"`
	What   string `json:"what"`
	// Units are those whose desired document changed, sorted.
	Units []string `json:"units"`
	// Release is set only for a release or a rollback target.
	Release report.ReleaseRow `json:"-"`
	// ByService divides a release among its services. It is not set for a rollback target, which is restored as a whole.
	ByService []report.ReleaseRow `json:"-"`
}

// Events yields the events of a desired branch from a commit backwards, and reads only the commits that the caller consumes.
//
// An event is the difference between a commit and its parent. The walk therefore describes each commit one step late, when it arrives
// at the parent.
func (r *Describer) Events(ctx context.Context, from string) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		var child *gitstate.Snapshot // the commit that is described next
		more := true
		err := r.Environments.Store.History.Walk(ctx, from, func(at *gitstate.Snapshot) (bool, error) {
			if child != nil {
				if !slices.Contains(child.Parents(), at.Revision()) {
					return true, nil // skip the commits of a merged side branch
				}
				more = yield(r.event(child, at), nil)
			}
			child = at
			return more, nil
		})
		if err != nil {
			yield(Event{}, err)
		} else if more && len(child.Parents()) == 0 {
			yield(r.event(child, gitstate.EmptySnapshot()), nil)
		}
	}
}

// eventOf describes a desired commit without its Units.
func (r *Describer) eventOf(at *gitstate.Snapshot) Event {
	e := Event{Revision: at.Revision(), Time: at.Time(), By: cmp.Or(publish.Requester(at.Message()), at.Author()),
		Source: trailers.Source(at.Message()), What: report.PlainSubject(at.Subject()), Units: []string{}}
	if e.Source != "" && !continuesPromotion(at, e.Source) {
		if author := r.Environments.Store.History.AuthorOf(e.Source); author != "" {
			e.By = author
		}
	}
	return e
}

// continuesPromotion reports whether a desired commit applies the documents of the source commit that was last promoted. The author of
// that commit has not asked for it.
func continuesPromotion(at *gitstate.Snapshot, source string) bool {
	promotion, _ := origin.RecordsAt(at).Last() // nil if it is invalid
	return promotion != nil && promotion.SpecificationRevision == source
}

// event describes the desired commit at by comparing it with its parent, before.
func (r *Describer) event(at, before *gitstate.Snapshot) Event {
	e := r.eventOf(at)
	for _, d := range at.Since(before) {
		if name, ok := resource.QualifiedNameOf(d.Path, resource.UnitsPath); ok {
			e.Units = append(e.Units, name)
		}
	}
	slices.Sort(e.Units)
	e.Units = slices.Compact(e.Units)
	return e
}

// HistoryTable prints events as a table.
func HistoryTable(events []Event, now time.Time) string {
	if len(events) == 0 {
		return "No changes found.\n"
	}
	var rows [][]string
	for _, e := range events {
		rows = append(rows, []string{e.Revision[:min(12, len(e.Revision))], report.Age(now.Sub(e.Time)), texttable.OrDash(e.By),
			texttable.OrDash(strings.Join(e.Units, ", ")), e.What})
	}
	var b strings.Builder
	texttable.Write(&b, []string{"REVISION", "AGE", "BY", "UNITS", "WHAT"}, rows)
	return b.String()
}
