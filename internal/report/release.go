package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// A ReleaseName identifies the release of one Unit in all reports. It is the zero value for a Unit that has neither files nor a version,
// such as a smoke test.
type ReleaseName struct {
	// Version is the Unit's chart and first image, or "".
	Version string
	// Revision and Subject describe the last commit that changed its files. If that commit is not known, Revision is the one that the
	// files were taken from, and Subject is "".
	Revision, Subject string
}

// String returns the version, or else the commit with its quoted subject.
func (n ReleaseName) String() string {
	if n.Version != "" || n.Subject == "" {
		return cmp.Or(n.Version, Abbreviate(n.Revision))
	}
	return Abbreviate(n.Revision) + " " + sanitize.Quote(n.Subject)
}

// Commit returns the name without its version. It tells apart two releases of one version, such as edits of a local chart.
func (n ReleaseName) Commit() ReleaseName {
	n.Version = ""
	return n
}

// Shortened cuts the subject to a number of columns, which must be positive. Redact the name first, because a part of a secret is
// not recognized.
func (n ReleaseName) Shortened(limit int) ReleaseName {
	n.Subject = sanitize.Truncate(n.Subject, limit)
	return n
}

// Masked redacts the name with hide.
func (n ReleaseName) Masked(hide func(string) string) ReleaseName {
	n.Version = hide(n.Version)
	n.Subject = hide(n.Subject)
	return n
}

// LongestSubject limits the columns of a subject in a table.
const LongestSubject = 100

// A ReleaseState says what became of a release.
type ReleaseState string

// The states, as they are printed.
const (
	ReleaseLive       ReleaseState = "live"       // it has passed, and its services have had no release since
	ReleaseDeployed   ReleaseState = "deployed"   // it has passed, and a later release follows it
	ReleaseIncomplete ReleaseState = "incomplete" // one of its Units has failed or has not run
	ReleaseRolledBack ReleaseState = "rolled back"
	ReleaseReverted   ReleaseState = "reverted"
)

// A ReleaseRow is one row in a table of releases. Its texts are redacted.
type ReleaseRow struct {
	// Revision is the desired commit that restores the release.
	Revision string
	Time     time.Time
	By       string
	State    ReleaseState
	Services []string
	// Names are the new names of the Units that it changed.
	Names []ReleaseName
	// Prefix and Suffix surround the names, as in "rollback to NAME: REASON".
	Prefix, Suffix string
}

// shownNames limits the names in one ReleaseRow.
const shownNames = 2

// Description returns the text of the column RELEASE, with each subject cut to a number of columns.
func (r ReleaseRow) Description(subjectLimit int) string {
	var names []string
	for _, n := range r.Names {
		if name := n.Shortened(subjectLimit).String(); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return r.Prefix + wording.Some(names, shownNames) + r.Suffix
}
