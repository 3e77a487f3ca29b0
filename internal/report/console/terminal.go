// Package console renders events as log lines, for a terminal and for the Actions log.
package console

import (
	"io"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/excerpt"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/plantext"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Terminal is the report.Sink of the command line. A Transcript turns each event into lines, and the Terminal decides whether, when and
// to which stream they are written.
//
// A Unit's tool output is handled in one of two ways. By default it is written as it arrives, prefixed with "|", and with the Unit's name
// where that is ambiguous. After BeBrief or ReportTo it is buffered until the Unit ends, and written only if the Unit failed or
// Verbose is set.
type Terminal struct {
	// Quiet omits everything but results, warnings and errors.
	Quiet bool
	// Verbose adds branches and commits, and the tool output of plans and drift checks.
	Verbose bool
	// Confirmed is set if the user will not be asked to confirm a preview. Quiet then omits the preview too.
	Confirmed bool
	// ThenConverges is set if the command converges after it has published. The result of the publication is then omitted, because the
	// result of the converge follows.
	ThenConverges bool

	progress, report stream
	reports          bool        // ReportTo was called
	brief            *briefState // nil unless BeBrief was called
	live             *Live
	transcript       Transcript
	running          map[string]*activity
	previewed        map[string]*activity // the Units whose plans the next preview shows
	printed          printed
	lastUnit         string // the Unit that the last lines are about, "" for none
	runHeading       []Line // the run's heading, to write before its lines; nil if it was written when the run started
	section          section
	listedConsumers  bool // a preview has named the Units that wait for their producers
	declined         bool // the user has answered no
}

// A stream is a writer and its colour setting.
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

// activity is the state of a running Unit.
type activity struct {
	shownRecently bool     // a line was written since the last heartbeat, so the next heartbeat is not needed
	shown         bool     // some of the tool output was written
	opening       []Line   // heading lines that are not yet written
	buffered      []string // tool output that is not yet written
	last          []string // the last lines of the tool output, trimmed, which an error need not repeat
	warnings      []string // the warnings that the driver has logged
}

// maxBuffered limits the lines of tool output that are kept for a failure.
const maxBuffered = 200

// NewTerminal returns a Terminal that writes to w, usually stderr; see Colour for colour.
func NewTerminal(w io.Writer, colour bool) *Terminal {
	to := stream{w, colour}
	return &Terminal{progress: to, report: to, running: map[string]*activity{}, previewed: map[string]*activity{}, printed: printed{}}
}

// ReportTo sends the report of status, plan and verify to w, usually stdout. Each Unit is written as a block when it ends.
func (t *Terminal) ReportTo(w io.Writer, colour bool) {
	t.report = stream{w, colour}
	t.reports = true
}

// Watch shows running Units in a live view below the lines. It is for use with BeBrief or ReportTo, which buffer their output.
func (t *Terminal) Watch(l *Live) { t.live = l }

// Event writes the event. Errors of the writer are ignored: a lost terminal must not end a deployment.
func (t *Terminal) Event(event report.Event) {
	if t.live != nil {
		t.live.clear()
		defer t.live.draw()
		t.live.event(event)
	}
	if _, ok := event.(report.Declined); ok {
		t.declined = true
		return
	}
	if preview, ok := event.(report.Preview); ok && len(preview.Plans) > 0 {
		t.previewPlans(preview)
		return
	}
	if t.brief != nil {
		t.briefEvent(event)
		return
	}
	switch e := event.(type) {
	case report.UnitStarted:
		t.running[e.Unit] = &activity{shownRecently: true}
		if t.buffers() {
			t.running[e.Unit].opening = t.transcript.Lines(e)
			return
		}
		t.lastUnit = e.Unit
	case report.UnitOutput:
		t.output(e)
		return
	case report.UnitRunning:
		if a := t.running[e.Unit]; a != nil && a.shownRecently {
			a.shownRecently = false // its output already shows progress
			return
		}
		if t.live != nil {
			return
		}
	case report.UnitFinished:
		t.finished(e)
		return
	case report.RunFinished:
		t.warn(e.Run.Problems, e.Run.Units...)
		if t.onlyDeclined(e.Run) {
			return
		}
	}
	lines := t.transcript.Lines(event) // also updates the transcript's state
	if !t.shows(event) {
		return
	}
	t.printed.event(event)
	t.writeEvent(event, lines)
	if _, started := event.(report.UnitStarted); !started {
		t.lastUnit = ""
	}
}

// buffers reports whether a Unit's output is buffered until it ends.
func (t *Terminal) buffers() bool { return t.brief != nil || t.reports }

// to returns the stream for an event: progress for problems and running Units, and report for results.
// The heading and the refs of a run count as results only for status.
func (t *Terminal) to(event report.Event) stream {
	switch event.(type) {
	case report.Problem, report.UnitRunning, report.UnitStarted, report.UnitOutput:
		return t.progress
	case report.RunStarted, report.RefRead:
		if t.transcript.operation != report.OpStatus && !isStatus(event) {
			return t.progress
		}
	}
	return t.report
}

func isStatus(event report.Event) bool {
	started, ok := event.(report.RunStarted)
	return ok && started.Operation == report.OpStatus
}

// finished writes the result of a Unit. Before it come the Unit's heading and tool output if they were buffered and are needed, or its
// plan.
func (t *Terminal) finished(e report.UnitFinished) {
	a := t.running[e.Result.Unit]
	delete(t.running, e.Result.Unit)
	if e.Previewed {
		t.lastUnit = ""
		return
	}
	if a != nil && !a.shown {
		e.Result = a.withWarnings(e.Result)
	}
	failed := e.Result.Is(report.Failed)
	// promote --converge asks about its plans, so they are shown like a report even with Quiet.
	willAsk := t.ThenConverges && !t.Confirmed
	precedesQuestion := t.Quiet && willAsk && e.Result.Outcome == report.Planned
	showsPlan := t.reports || precedesQuestion
	if t.Quiet && !failed && !showsPlan {
		t.warn(nil, e.Result)
		return
	}
	to := t.to(e)
	showsOutput := failed || t.Verbose
	if a != nil {
		t.lines(to, a.opening)
		if showsOutput {
			t.writeBuffered(to, e.Result.Unit, a)
		}
		if a.shown { // do not repeat the tool output
			e.Result.Err = withoutOutput(e.Result.Err, a.last)
		}
	}
	if showsPlan && !showsOutput && e.Result.Changes.Any() {
		t.plan(to, planOf(e.Result).Lines())
	}
	t.lines(to, t.transcript.Lines(e))
	t.warn(nil, e.Result)
	t.lastUnit = ""
}

// writeBuffered writes the tool output that was kept while a Unit ran.
func (t *Terminal) writeBuffered(to stream, unit string, a *activity) {
	for _, line := range a.buffered {
		a.shown = true
		t.printed.toolLine(unit, line)
		t.write(to, "    | "+line+"\n")
	}
}

// withoutOutput removes the tool output from a failure, keeping its cause and remedy.
func withoutOutput(failure string, buffered []string) string {
	text := report.Cause(failure)
	for _, line := range sanitize.Lines(strings.TrimSpace(failure))[1:] {
		line = strings.TrimSpace(line)
		message := strings.TrimSpace(strings.TrimPrefix(strings.TrimLeft(line, "│ "), "Error: "))
		alreadyShown := slices.Contains(buffered, line) || strings.HasSuffix(text, message)
		if line != "" && !alreadyShown && excerpt.Omitted(line) == 0 {
			text += "\n" + line
		}
	}
	return text
}

// markRoles are the colours of a plan's changes.
var markRoles = map[plantext.Mark]role{plantext.Added: success, plantext.Removed: failure, plantext.Changed: warning}

// plan writes the lines of a tool's plan.
func (t *Terminal) plan(to stream, lines []plantext.Line) {
	for _, line := range lines {
		t.write(to, strings.TrimRight("    | "+to.paint(markRoles[line.Mark], line.Text), " ")+"\n")
	}
}

func planOf(r report.UnitResult) plantext.Plan { return plantext.Read(r.Kind, r.PlanText) }

// output writes or buffers a Unit's tool output. It also keeps the last lines, so that an error does not repeat them.
func (t *Terminal) output(e report.UnitOutput) {
	a := t.running[e.Unit]
	if a == nil {
		a = &activity{}
	}
	for _, line := range sanitize.Lines(e.Line) {
		a.last = append(a.last, strings.TrimSpace(line))
		if message, isWarning := strings.CutPrefix(line, driver.WarningPrefix); isWarning {
			a.warnings = append(a.warnings, message)
		}
	}
	a.last = a.last[max(0, len(a.last)-maxBuffered):]
	if t.buffers() {
		a.buffered = append(a.buffered, sanitize.Lines(e.Line)...)
		a.buffered = a.buffered[max(0, len(a.buffered)-maxBuffered):]
		return
	}
	a.shownRecently = true
	if t.Quiet {
		return
	}
	a.shown = true
	prefix := "    | "
	if len(t.running) > 1 || t.lastUnit != e.Unit {
		prefix = "    " + t.progress.paint(entity, e.Unit) + " | "
	}
	for _, line := range sanitize.Lines(e.Line) {
		t.printed.toolLine(e.Unit, line)
		t.write(t.progress, prefix+line+"\n")
	}
}

func (*Terminal) write(to stream, s string) { _, _ = io.WriteString(to.w, s) }
