package ledger

import "fmt"

// A Number counts the merges and hotfixes of all services. The test writes it into the code or the setting that it edits.
type Number int

// A Version is the content of a service in one environment.
type Version struct {
	// Code is the last edit of the files and modules that all environments share.
	Code     Number
	Settings Settings
}

// Deleted is the version of a service that does not exist.
var Deleted Version

// Settings has the value of each Line in an environment's own file, or Absent.
type Settings [2]Number

// A Line names one of the Settings.
type Line int

// The file begins with the first line. An edit may add the second.
const (
	Zone Line = iota
	Backlog
)

// Absent is the value of a line that the file lacks.
const Absent Number = 0

func (v Version) String() string { return fmt.Sprintf("v%d with the settings %v", v.Code, v.Settings) }

// lacksPartOf reports whether another version has newer code or a newer setting.
func (v Version) lacksPartOf(other Version) bool {
	return v.Code < other.Code || v.Settings[Zone] < other.Settings[Zone] || v.Settings[Backlog] < other.Settings[Backlog]
}

// newest returns the last merge that the version has a part of.
func (v Version) newest() Number { return max(v.Code, v.Settings[Zone], v.Settings[Backlog]) }
