// Package console renders events as log lines, for a terminal and for the Actions log.
package console

import (
	"io"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Terminal writes events as the aligned lines of a terminal or a plain log (chapter H, 8). Driver lines are prefixed by
// "    | "; where it is not plain whose they are, by the Unit's name as well.
//
// Status, plan and verify are called for their report: see ReportTo.
type Terminal struct {
	// Quiet leaves out everything but results, warnings and faults.
	Quiet bool
	// Verbose shows what tools write while they plan and verify.
	Verbose bool

	progress, report stream
	reports          bool
	live             *Live
	transcript       Transcript
	running          map[string]*activity
	printed          printed
	spoken           string // the Unit that the last lines are about, "" for none
}

// A stream is where lines go.
type stream struct {
	w      io.Writer
	colour bool
}

func (s stream) paint(r role, text string) string {
	if !s.colour {
		return text
	}
	return r.paint(text)
}

// activity is what a terminal knows of a running Unit.
type activity struct {
	spoke, heard bool     // since the last heartbeat, and at all, on the screen
	opening      []Line   // what is told of its start, as long as that was not written
	said         []string // the last lines of its tool, as long as they were not written
	last         []string // the last lines of its tool in any case, without blanks around
}

// mostSaid is how many lines of a tool are kept for the case that it fails.
const mostSaid = 200

// NewTerminal returns a Terminal that writes to w, usually stderr; see Colour for colour.
func NewTerminal(w io.Writer, colour bool) *Terminal {
	to := stream{w, colour}
	return &Terminal{progress: to, report: to, running: map[string]*activity{}, printed: printed{}}
}

// ReportTo has the report of status, plan and verify written to w, usually stdout, and only their progress to the terminal's own
// writer. Each Unit is a block of the report, written whole when it ends.
func (t *Terminal) ReportTo(w io.Writer, colour bool) { t.report, t.reports = stream{w, colour}, true }

// Watch shows running Units in a live view below the lines. Each is written as a block when it ends.
func (t *Terminal) Watch(l *Live) { t.live = l }

// Event writes the event. Errors of the writer are ignored: a lost terminal must not end a deployment.
func (t *Terminal) Event(event report.Event) {
	if t.live != nil {
		t.live.clear()
		defer t.live.draw()
		t.live.event(event)
	}
	switch e := event.(type) {
	case report.UnitStarted:
		t.running[e.Unit] = &activity{spoke: true}
		if t.whole() {
			t.running[e.Unit].opening = t.transcript.Lines(e)
			return
		}
		t.spoken = e.Unit
	case report.UnitOutput:
		t.output(e)
		return
	case report.UnitRunning:
		if a := t.running[e.Unit]; t.live != nil || a != nil && a.spoke {
			if a != nil {
				a.spoke = false // its own lines show that it is alive
			}
			return
		}
	case report.UnitFinished:
		t.finished(e)
		return
	case report.RunFinished:
		t.warn(e.Run.Problems, e.Run.Units...)
	}
	if t.live != nil && routine(event) {
		return
	}
	if !t.Quiet || outspoken(event) {
		t.printed.event(event)
		t.lines(t.to(event), t.transcript.Lines(event))
	} else {
		t.transcript.Lines(event) // it remembers the run
	}
	if _, started := event.(report.UnitStarted); !started {
		t.spoken = ""
	}
}

// whole tells whether a Unit is written when it ends, and not as it goes on.
func (t *Terminal) whole() bool { return t.live != nil || t.reports }

// to is where an event is written.
func (t *Terminal) to(event report.Event) stream {
	switch event.(type) {
	case report.Problem, report.UnitRunning, report.UnitStarted, report.UnitOutput:
		return t.progress
	case report.RunStarted, report.RefRead:
		if t.transcript.operation != "status" && !isStatus(event) {
			return t.progress
		}
	}
	return t.report
}

func isStatus(event report.Event) bool {
	started, ok := event.(report.RunStarted)
	return ok && started.Operation == "status"
}

// routine events belong into a log; on a screen they stand between the Units.
func routine(event report.Event) bool {
	switch e := event.(type) {
	case report.RefKept:
		return true
	case report.RefUpdated:
		return e.Plane == "observed"
	}
	return false
}

// outspoken events are written in a quiet run too.
func outspoken(event report.Event) bool {
	switch e := event.(type) {
	case report.Problem:
		return e.Severity != report.Notice
	case report.LogEvent:
		return isProblem(report.NoteOf(e))
	case report.Note:
		return isProblem(e)
	case report.RunFinished, report.UnitState, report.Intent:
		return true
	}
	return false
}

// finished writes how a Unit ended, behind what was kept of it.
func (t *Terminal) finished(e report.UnitFinished) {
	a := t.running[e.Result.Unit]
	delete(t.running, e.Result.Unit)
	failed := e.Result.Outcome == report.Failed
	if t.Quiet && !failed && !t.reports {
		t.warn(nil, e.Result)
		return
	}
	to := t.to(e)
	if a != nil {
		t.lines(to, a.opening)
		if failed || t.Verbose {
			for _, line := range a.said {
				a.heard = true
				t.printed.toolLine(e.Result.Unit, line)
				t.write(to, "    | "+line+"\n")
			}
		}
		if a.heard { // what the tool said stands above
			e.Result.Err = unheard(e.Result.Err, a.last)
		}
	}
	if t.reports && !t.Verbose && !failed && e.Result.Changes.Any() {
		t.plan(to, e.Result.PlanText)
	}
	t.lines(to, t.transcript.Lines(e))
	t.warn(nil, e.Result)
	t.spoken = ""
}

// unheard is a failure without the lines that the tool said: its cause, and what the program itself has to say below, such as where a
// state is kept and how a Unit is released.
func unheard(failure string, said []string) string {
	text := report.Cause(failure)
	for _, line := range sanitize.Lines(strings.TrimSpace(failure))[1:] {
		line = strings.TrimSpace(line)
		if line != "" && !slices.Contains(said, line) &&
			!strings.HasSuffix(text, strings.TrimSpace(strings.TrimPrefix(strings.TrimLeft(line, "│ "), "Error: "))) {
			text += "\n" + line
		}
	}
	return text
}

// plan writes what a tool would change, as it says it.
func (t *Terminal) plan(to stream, text string) {
	if strings.TrimSpace(text) == "" {
		return
	}
	for _, line := range sanitize.Lines(strings.Trim(text, "\n")) {
		r := map[string]role{"+": success, "-": failure, "~": warning}[strings.TrimSpace(line)[:min(1, len(strings.TrimSpace(line)))]]
		t.write(to, strings.TrimRight("    | "+to.paint(r, line), " ")+"\n")
	}
}

func (t *Terminal) output(e report.UnitOutput) {
	a := t.running[e.Unit]
	if a == nil {
		a = &activity{}
	}
	for _, line := range sanitize.Lines(e.Line) {
		a.last = append(a.last, strings.TrimSpace(line))
	}
	a.last = a.last[max(0, len(a.last)-mostSaid):]
	if t.whole() {
		a.said = append(a.said, sanitize.Lines(e.Line)...)
		a.said = a.said[max(0, len(a.said)-mostSaid):]
		return
	}
	a.spoke = true
	if t.Quiet {
		return
	}
	a.heard = true
	prefix := "    | "
	if len(t.running) > 1 || t.spoken != e.Unit {
		prefix = "    " + t.progress.paint(entity, e.Unit) + " | "
	}
	for _, line := range sanitize.Lines(e.Line) {
		t.printed.toolLine(e.Unit, line)
		t.write(t.progress, prefix+line+"\n")
	}
}

func (t *Terminal) lines(to stream, lines []Line) {
	for _, line := range lines {
		t.write(to, line.layout(to.paint)+"\n")
	}
}

func (*Terminal) write(to stream, s string) { _, _ = io.WriteString(to.w, s) }
