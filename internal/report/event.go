// Package report defines the typed events that the engine sends while it works, and the Run that sums up an operation.
// Its subpackages console, markdown and export render them.
package report

import (
	"fmt"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A Sink receives events in order, from one goroutine at a time (see Serial), and must not block for long.
type Sink interface {
	Event(Event)
}

// An Event reports the progress of a run.
type Event interface{ event() }

// State is a Unit's reconciliation state.
type State string

// The states.
const (
	Clean        State = "CLEAN"
	Ready        State = "READY"
	Wait         State = "WAIT"
	Materialized State = "MATERIALIZED"
	Invalid      State = "INVALID" // its evidence was changed
)

// An Action is a driver operation.
type Action string

// The actions.
const (
	Apply   Action = "APPLY"
	Plan    Action = "PLAN"
	Verify  Action = "VERIFY"
	Destroy Action = "DESTROY"
)

// A Position points into an authored document. The zero value is "unknown".
type Position struct {
	File    string `json:"file"`    // relative to the repository root
	Line    int    `json:"line"`    // 1-based, 0 unknown
	Column  int    `json:"column"`  // 1-based, 0 unknown
	Pointer string `json:"pointer"` // JSON Pointer from the document's root
}

// RunStarted opens a run.
type RunStarted struct {
	Operation   Operation
	Environment string
	Unit        string // for operations on one Unit
	// Commit is the source commit that a converge applies, or the zero value.
	Commit ReleaseName
}

// RefRead reports the commit of a ref that the run uses. Revision is "" for a missing ref.
type RefRead struct {
	Plane    string // "desired" or "observed"
	Ref      string // short branch name
	Revision string
	Subject  string // first line of the commit message
	// NotFetched reports an offline run in a clone that lacks the ref.
	NotFetched bool
}

// UnitState reports a Unit's state and the reason.
type UnitState struct {
	Unit   string
	State  State
	Reason reason.List
	// Details explain a READY state: causes, commits, files and fields.
	Details []Note
}

// RefUpdated reports that a commit was published. Old is "" when the ref is new.
type RefUpdated struct {
	Plane    string
	Ref      string
	Old, New string
	Message  string
}

// RefKept reports that the desired branch needed no commit.
type RefKept struct{ Ref string }

// UnitStarted reports that a driver starts.
type UnitStarted struct {
	Unit, Kind string
	Action     Action
	Reason     reason.List
}

// UnitOutput is one line of a driver's output, without its line break, secrets masked.
type UnitOutput struct{ Unit, Line string }

// UnitRunning reports that a driver still runs, Elapsed after its start. Bus.Beat sends it, the engine does not.
type UnitRunning struct {
	Unit    string
	Elapsed time.Duration
	// LastLine is the latest output of the driver, which often says what it waits for. It is untrusted, and may be "".
	LastLine string
}

// UnitFinished reports the result of a driver run.
type UnitFinished struct {
	Result UnitResult
	// Previewed is set for a plan that the next Preview shows.
	Previewed bool
}

// Problem is an error or warning that the user has to act on.
type Problem struct {
	Severity Severity `json:"severity"`
	Unit     string   `json:"unit"` // "" if it concerns no single Unit
	Position Position `json:"position"`
	Message  string   `json:"message"`
	Fix      string   `json:"fix"`
	// CommentIn names the environment whose plan needs a comment for this warning, even if it has no changes. It is usually "".
	CommentIn string `json:"-"`
	// Explanation is the source of Message and Fix, or nil for a problem that is only text.
	Explanation *Explanation `json:"-"`
	// OfImageBuild keeps a warning off the pages of runs that build no image.
	OfImageBuild bool `json:"-"`
	// OutdatedTemplate names the template of a warning, if it follows a branch or a moving tag of a repository that cannot be read.
	OutdatedTemplate string `json:"-"`
}

// Note is one status line of the log.
type Note struct {
	Word, Text string
	// Brief replaces Text in the brief output of a terminal, unless it is "".
	Brief string
	// Routine marks a line that brief output omits, such as an expected wait. Logs always have it.
	Routine bool
	// Detail marks a line that a terminal writes only with --verbose. Previewed marks one that the last Preview may have made redundant.
	Detail, Previewed bool
	// Unit is set if the note is a remark on that Unit's result. Logs put the name before the Text.
	Unit string
	// Warning marks a risk. Brief output puts WARN before the Word.
	Warning bool
	// Explanation is the source of Text, or nil.
	Explanation *Explanation `json:"-"`
}

// Notef returns a Note with a formatted text.
func Notef(word, format string, arguments ...any) Note {
	return Note{Word: word, Text: fmt.Sprintf(format, arguments...)}
}

// AsRoutine returns the note marked as routine.
func (n Note) AsRoutine() Note {
	n.Routine = true
	return n
}

// AsDetail returns the note marked as a detail, which is also routine.
func (n Note) AsDetail() Note {
	n.Routine, n.Detail = true, true
	return n
}

// AsWarning returns the note marked as a warning.
func (n Note) AsWarning() Note {
	n.Warning = true
	return n
}

// Problem returns the note as a finding for a run's report.
func (n Note) Problem(severity Severity) Problem {
	if n.Explanation != nil {
		return n.Explanation.Problem(severity)
	}
	return Problem{Severity: severity, Message: n.Text}
}

// RunFinished closes a run.
type RunFinished struct{ Run Run }

func (RunStarted) event()   {}
func (RefRead) event()      {}
func (UnitState) event()    {}
func (RefUpdated) event()   {}
func (RefKept) event()      {}
func (UnitStarted) event()  {}
func (UnitOutput) event()   {}
func (UnitRunning) event()  {}
func (UnitFinished) event() {}
func (Problem) event()      {}
func (Note) event()         {}
func (RunFinished) event()  {}

// Severity of a Problem.
type Severity string

// The severities, named as the Actions annotation levels.
const (
	Error   Severity = "error"
	Warning Severity = "warning"
	Notice  Severity = "notice"
)
