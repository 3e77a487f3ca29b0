package console

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/plantext"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Brief describes a command to a Terminal in brief mode.
//
// A command may consist of several runs: promote --converge plans, publishes and converges. A log reports each run separately. Brief
// output reports the command, with one heading, each fact once and one result.
type Brief struct {
	// Title is the heading up to the name of the environment, such as "Promote orders to".
	Title string
	// Width is the number of columns at which prose wraps, or 0 for none.
	Width int
	// Repairs is set for a drift repair, whose drift checks have no result of their own.
	Repairs bool
	// PlainConverge is set for a converge whose options only select Units, so that a converge of the failed Units retries them.
	PlainConverge bool
}

// briefState is the part of the screen that later lines refer to or must not repeat.
type briefState struct {
	Brief
	headed      bool
	afterQuote  bool                       // the last line is a tool's output or plan
	said        map[string]bool            // the notes and problems
	warnings    []string                   // the texts of the warning notes
	plans       map[string][]plantext.Line // the last plan of each Unit
	outcomes    map[string]report.Outcome  // the last general outcome of each Unit in the current run
	stopped     reason.Stopped             // the failed and blocked Units
	approvals   []string                   // the codes that blocked Units need
	publication string                     // "promotion" or "rollback", once that is published
	failure     bool                       // the result names the failed or drifted Units
}

// BeBrief switches to brief mode, in which Quiet and Verbose do not apply.
func (t *Terminal) BeBrief(b Brief) {
	t.transcript.brief = true
	t.brief = &briefState{Brief: b, said: map[string]bool{}, plans: map[string][]plantext.Line{}, outcomes: map[string]report.Outcome{},
		stopped: reason.Stopped{}}
}

// ShowedFailure reports whether a brief result has named the failed or drifted Units, so that an error need not list them again.
func (t *Terminal) ShowedFailure() bool { return t.brief != nil && t.brief.failure }

// Fail writes the error that ends the command. Its prose wraps at a positive width.
func (t *Terminal) Fail(err error, width int) {
	if t.brief != nil && !strings.Contains(err.Error(), "\n") {
		t.say(t.progress, "FAILED", report.BriefText(err))
		return
	}
	for _, line := range FailureLines(err, width) {
		t.write(t.progress, line.String()+"\n")
	}
}

// briefEvent writes an event in brief mode.
func (t *Terminal) briefEvent(event report.Event) {
	to := t.to(event)
	switch e := event.(type) {
	case report.RunStarted:
		t.briefHeading(to, e)
	case report.RefUpdated, report.RefKept: // always routine
	case report.RefRead:
		if e.NotFetched {
			t.sayOnce(to, "NOTE", refRead(e).Text())
		}
	case report.Preview:
		t.briefPreview(e)
	case report.Note:
		t.briefNote(to, e)
	case report.Problem:
		if e.Severity == report.Error {
			t.brief.outcomes[e.Unit] = report.Failed
		}
		t.briefNote(to, report.Note{Word: e.Severity.Word(), Text: e.String()})
	case report.UnitState:
		t.briefUnitState(e)
	case report.UnitStarted:
		t.running[e.Unit] = &activity{}
	case report.UnitOutput:
		t.output(e)
	case report.UnitRunning:
		if t.live == nil {
			t.sayOf(e.Unit, "NOTE", stillRunning(e))
		}
	case report.UnitFinished:
		if e.Previewed {
			t.keepForPreview(e.Result.Unit)
		} else {
			t.briefUnit(e.Result)
		}
	case report.RunFinished:
		t.briefResult(e.Run)
	default:
		t.lines(to, t.transcript.Lines(e))
	}
}

// briefHeading starts a run, and writes the command's heading if it is the first.
func (t *Terminal) briefHeading(to stream, e report.RunStarted) {
	t.transcript.runStarted(e)
	clear(t.brief.outcomes)
	clear(t.brief.stopped)
	if t.brief.headed {
		return
	}
	t.brief.headed = true
	heading := headline(t.brief.Title+" ", e.Environment).at(e.Commit, t.brief.Width)
	t.write(to, strings.TrimPrefix(heading.layout(to.paint), "\n")+"\n")
}

// routineVerbs are the actions that later lines report anyway.
var routineVerbs = []report.Verb{report.WillPublish, report.WillApply, report.MayApply}

// briefPreview writes the actions of a preview: all of them before a question, and otherwise those that are not routine.
func (t *Terminal) briefPreview(p report.Preview) {
	var followers []string
	for _, a := range p.Actions {
		switch {
		case p.Unasked && slices.Contains(routineVerbs, a.Verb):
		case a.Verb == report.MayApply:
			followers = append(followers, a.On)
		default:
			t.say(t.report, string(a.Verb), plannedAction(a, cmp.Or(a.Brief, a.Reason.Plain(nil))).Text())
		}
	}
	if len(followers) > 0 {
		t.say(t.report, string(report.MayApply), followersLead+strings.Join(followers, ", "))
	}
}

// briefNote writes a note, unless it is routine or was written before.
func (t *Terminal) briefNote(to stream, n report.Note) {
	if n.Routine {
		return
	}
	t.printed.event(n)
	n.Text = cmp.Or(n.Brief, n.Text)
	if n.Warning {
		t.brief.warnings = append(t.brief.warnings, n.Text)
	}
	switch {
	case n.Word == report.LabelOutput:
		t.quote(n.Text)
	case n.Unit != "" && n.Unit == t.lastUnit:
		t.say(to, continuation, n.Text)
	default:
		n.Text = noteText(n)
		word, message := briefLabel(n)
		t.sayOnce(to, word, message)
	}
}

// leadingUnits matches the Units at the start of a message, as in "db, app: ".
var leadingUnits = regexp.MustCompile(`^\S+(, \S+)*( and \d+ more)?: `)

// briefLabel returns the label and the text of a note. Brief output has few labels, so most words follow WARN or NOTE in lower case.
func briefLabel(n report.Note) (word, message string) {
	switch n.Word {
	case report.LabelFailed, report.LabelError:
		return report.LabelFailed, n.Text
	case report.LabelHeld, report.LabelHold:
		return report.LabelHeld, n.Text
	case report.LabelWarn, report.LabelWait, report.LabelBrings:
		return n.Word, n.Text
	case report.LabelNote, report.LabelNext:
		if n.Warning {
			return report.LabelWarn, n.Text
		}
		return n.Word, n.Text
	}
	topic := strings.ToLower(n.Word)
	if !leadingUnits.MatchString(n.Text) {
		topic += ":"
	}
	if n.Warning || isProblem(n) {
		return report.LabelWarn, topic + " " + n.Text
	}
	return report.LabelNote, topic + " " + n.Text
}
