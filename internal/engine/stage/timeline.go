package stage

import "slices"

// maxEarlierVersions limits how far back a return is recognized. Comparing two versions may fetch their source commits.
const maxEarlierVersions = 20

// A timeline divides the versions of a Unit at the last time that it had the version in question. It is empty if the Unit never had it.
//
// A rollback and a revert look the same here: the version is followed by one that the Unit had before. A further release is followed
// only by new ones.
type timeline struct {
	aspect
	subject version
	// later and earlier are sorted from new to old.
	later, earlier []version
}

func newTimeline(newestFirst []version, subject version, a aspect) timeline {
	t := timeline{aspect: a, subject: subject}
	at := slices.IndexFunc(newestFirst, t.isSubject)
	if at < 0 {
		return t
	}
	t.later = newestFirst[:at]
	for i := at + 1; i < len(newestFirst) && len(t.earlier) < maxEarlierVersions; i++ {
		if !a.same(newestFirst[i], newestFirst[i-1]) {
			t.earlier = append(t.earlier, newestFirst[i])
		}
	}
	return t
}

func (t timeline) isSubject(v version) bool { return t.same(t.subject, v) }

// returned reports whether the Unit has gone back to an earlier version, even if it has moved on since.
func (t timeline) returned() bool {
	return slices.ContainsFunc(t.later, func(v version) bool { return t.goesBack(v, t.earlier) })
}

// returnsWith reports whether a version that is still to come is older than the subject. A release that was rolled back to the subject
// is not: the branch keeps it until it is reverted.
func (t timeline) returnsWith(next version) bool {
	older := t.earlier
	for i, v := range t.earlier {
		if t.isSubject(v) {
			older = t.earlier[i+1:]
		}
	}
	return t.goesBack(next, older)
}

func (t timeline) goesBack(to version, earlier []version) bool {
	return slices.ContainsFunc(earlier, func(v version) bool { return t.same(v, to) }) && t.undoes(t.subject, to)
}
