package history

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A VersionPart is a part of a Unit with a history of its own: its content, or its values from one producer. A job may bring the content of
// its commit together with the value of a newer one, a combination that no earlier stage had.
type VersionPart struct {
	Same func(a, b Version) bool
	// Undoes reports whether the step from one version to another takes back a part of the change in question.
	Undoes func(from, to Version) bool
}

// releasedAspects returns the aspects that a release gives a Unit of a state: its content, and its values from each producer outside
// that state, such as a shared build. The producers within it have versions of their own. A removal undoes none of the aspects.
func (c Comparer) releasedAspects(ctx context.Context, at *observed.State) []VersionPart {
	remains := func(_, to Version) bool { return to.Exists() }
	aspects := []VersionPart{{Same: func(a, b Version) bool { return c.Same(ctx, a, b) }, Undoes: remains}}
	for _, ref := range c.References {
		if at.Unit(ref.Unit) == nil {
			sameValue := func(a, b Version) bool { return document.Equal(a.valueOf(ref), b.valueOf(ref)) }
			aspects = append(aspects, VersionPart{Same: sameValue, Undoes: remains})
		}
	}
	return aspects
}

// A WithdrawalStatus says whether a version is withdrawn.
type WithdrawalStatus int

// The standings of a version.
const (
	Stands        WithdrawalStatus = iota // the Unit has it, has only moved on to new versions, or never had it
	Withdrawn                             // a rollback or a revert has returned the Unit to an earlier version
	WithdrawnNext                         // the version that the Unit gets next is an earlier one
)

// Standing says whether a version of a Unit is withdrawn. next is the version that the Unit is about to get, or v if none is known.
func (h *History) Standing(ctx context.Context, unit string, v, next Version, a VersionPart) (WithdrawalStatus, error) {
	if a.Same(v, next) && a.Same(v, h.Current(unit)) {
		return Stands, nil
	}
	versions, err := h.versionsOf(ctx, unit)
	if err != nil {
		return Stands, err
	}
	switch line := newTimeline(versions, v, a); {
	case line.returned():
		return Withdrawn, nil
	case line.returnsWith(next):
		return WithdrawnNext, nil
	}
	return Stands, nil
}

// maxEarlierVersions limits how far back a return is recognized. Comparing two versions may fetch their source commits.
const maxEarlierVersions = 20

// A timeline divides the versions of a Unit at the last time that it had the version in question. It is empty if the Unit never had it.
//
// A rollback and a revert look the same here: the version is followed by one that the Unit had before. A further release is followed
// only by new ones.
type timeline struct {
	VersionPart
	subject Version
	// later and earlier are sorted from new to old.
	later, earlier []Version
}

func newTimeline(newestFirst []Version, subject Version, a VersionPart) timeline {
	t := timeline{VersionPart: a, subject: subject}
	at := slices.IndexFunc(newestFirst, t.isSubject)
	if at < 0 {
		return t
	}
	t.later = newestFirst[:at]
	for i := at + 1; i < len(newestFirst) && len(t.earlier) < maxEarlierVersions; i++ {
		if !a.Same(newestFirst[i], newestFirst[i-1]) {
			t.earlier = append(t.earlier, newestFirst[i])
		}
	}
	return t
}

func (t timeline) isSubject(v Version) bool { return t.Same(t.subject, v) }

// returned reports whether the Unit has gone back to an earlier version, even if it has moved on since.
func (t timeline) returned() bool {
	return slices.ContainsFunc(t.later, func(v Version) bool { return t.goesBack(v, t.earlier) })
}

// returnsWith reports whether a version that is still to come is older than the subject. A release that was rolled back to the subject
// is not: the branch keeps it until it is reverted.
func (t timeline) returnsWith(next Version) bool {
	older := t.earlier
	for i, v := range t.earlier {
		if t.isSubject(v) {
			older = t.earlier[i+1:]
		}
	}
	return t.goesBack(next, older)
}

func (t timeline) goesBack(to Version, earlier []Version) bool {
	return slices.ContainsFunc(earlier, func(v Version) bool { return t.Same(v, to) }) && t.Undoes(t.subject, to)
}
