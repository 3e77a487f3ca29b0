package pins

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A ledger lists the last commits of each subject of Sources, newest first. A release gives a Unit one commit, so the ledger covers the
// last releases of every service, however its Units are grouped.
//
// It is stored in the message of a lock, and each lock derives its own from that of the lock that it replaces. So a publication reads
// no history, and no lock needs an earlier one as a parent, which would keep every commit forever.
type ledger map[string][]string

const (
	// retainedReleases is the number of commits that a ledger lists for a subject, including the current one.
	retainedReleases = 3
	// absent takes the place of a commit for a release that no longer had the subject.
	absent = "-"
	// ledgerPrefix starts each line of a stored ledger.
	ledgerPrefix = "retains "
)

// after returns the ledger that follows l when sources are published.
func (l ledger) after(sources Sources) ledger {
	next := ledger{}
	for subject, commit := range sources {
		next.set(subject, l.renewed(subject, commit))
	}
	// A rollback can bring back a removed or renamed Unit. Its commits expire with the releases of its Stack or, if that is gone too,
	// with those of the environment.
	released := l.releasedStacks(sources)
	anyReleased := slices.Contains(slices.Collect(maps.Values(released)), true)
	for subject, commits := range l {
		if sources[subject] != "" {
			continue
		}
		ages, stackExists := released[resource.StackOf(subject)]
		if !stackExists {
			ages = anyReleased
		}
		if of, listsPicks := strings.CutSuffix(subject, picksSuffix); !listsPicks {
			ages = ages || commits[0] != absent // it was just removed
		} else if sources[of] != "" {
			ages = l.changes(of, sources[of])
		}
		if ages {
			commits = slices.Concat([]string{absent}, commits)
		}
		next.set(subject, commits)
	}
	return next
}

// renewed returns the commits of a subject, with one of them or another as the newest.
func (l ledger) renewed(subject, commit string) []string {
	return slices.Insert(slices.DeleteFunc(slices.Clone(l[subject]), func(c string) bool { return c == commit }), 0, commit)
}

// changes reports whether a commit is not the newest one of a subject.
func (l ledger) changes(subject, commit string) bool {
	return len(l[subject]) == 0 || l[subject][0] != commit
}

// releasedStacks reports for each Stack in sources whether it gets files from a commit that none of its Units has yet. So a release
// that reaches the Units in several publications counts once. The direct Units are under "".
func (l ledger) releasedStacks(sources Sources) map[string]bool {
	type use struct{ stack, commit string }
	isFiles := func(subject string) bool { return !strings.Contains(subject, ":") }
	inUse := map[use]bool{}
	for subject, commits := range l {
		if isFiles(subject) {
			inUse[use{resource.StackOf(subject), commits[0]}] = true
		}
	}
	released := map[string]bool{}
	for subject, commit := range sources {
		if stack := resource.StackOf(subject); isFiles(subject) {
			released[stack] = released[stack] || !inUse[use{stack, commit}]
		}
	}
	return released
}

// set stores the newest of a subject's commits, unless none is left.
func (l ledger) set(subject string, commits []string) {
	limit := retainedReleases
	if strings.HasSuffix(subject, picksSuffix) {
		limit = retainedWithPicks
	}
	commits = commits[:min(len(commits), limit)]
	if slices.ContainsFunc(commits, func(c string) bool { return c != absent }) {
		l[subject] = commits
	}
}

// isAt reports whether the ledger already records the publication of sources.
func (l ledger) isAt(sources Sources) bool { return maps.EqualFunc(l, l.after(sources), slices.Equal) }

// keeping returns the ledger without the earlier commits that are not available. A current one stays, because it may yet be pushed.
func (l ledger) keeping(available map[string]bool) ledger {
	kept := ledger{}
	for subject, commits := range l {
		earlier := slices.DeleteFunc(slices.Clone(commits[1:]), func(c string) bool { return c != absent && !available[c] })
		kept.set(subject, slices.Concat(commits[:1], earlier))
	}
	return kept
}

// commits returns the distinct commits, sorted.
func (l ledger) commits() []string {
	all := map[string]bool{}
	for _, commits := range l {
		for _, commit := range commits {
			all[commit] = true
		}
	}
	delete(all, absent)
	return slices.Sorted(maps.Keys(all))
}

// String returns the stored form, in which the subjects with the same commits share a line.
func (l ledger) String() string {
	subjects := map[string][]string{}
	for _, subject := range slices.Sorted(maps.Keys(l)) {
		commits := strings.Join(l[subject], ",")
		subjects[commits] = append(subjects[commits], subject)
	}
	var lines []string
	for _, commits := range slices.Sorted(maps.Keys(subjects)) {
		lines = append(lines, ledgerPrefix+commits+" "+strings.Join(subjects[commits], " "))
	}
	return strings.Join(lines, "\n")
}

// parseLedger returns the ledger in the message of a lock. It is empty for the lock of an older release.
func parseLedger(message string) ledger {
	l := ledger{}
	for line := range strings.Lines(message) {
		entry, isEntry := strings.CutPrefix(line, ledgerPrefix)
		if !isEntry {
			continue
		}
		commits, subjects, _ := strings.Cut(entry, " ")
		for subject := range strings.FieldsSeq(subjects) {
			l.set(subject, strings.Split(commits, ","))
		}
	}
	return l
}
