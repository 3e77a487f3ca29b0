package console

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// A Transcript converts events to log lines, for both the terminal and the Actions log. The zero value is ready to use.
type Transcript struct {
	operation   report.Operation
	environment string
	commit      report.ReleaseName // see report.RunStarted
	width       int                // of the terminal that shows a status table; 0 for none
	brief       bool               // see Screen.Brief
}

// A Line is one heading or one status line of a log.
type Line struct {
	// Heading marks a heading. Word is the status word, such as "READY". It is "" for headings and for preformatted table rows.
	Heading bool
	Word    string
	spans   []span
}

// A span is a piece of a line in one colour.
type span struct {
	role role
	text string
}

// Text is the line's text without its word. It may hold line breaks.
func (l Line) Text() string {
	var b strings.Builder
	for _, s := range l.spans {
		b.WriteString(s.text)
	}
	return b.String()
}

// String lays the line out: an empty line and "==> text", or the word in a column of 8. Further lines of the text are aligned below the
// first. It does not end in a line break.
func (l Line) String() string { return l.layout(func(_ role, s string) string { return s }) }

// layout is String with colours: it passes each piece of text through paint.
func (l Line) layout(paint func(role, string) string) string {
	var b strings.Builder
	for _, s := range l.spans {
		if l.Heading && s.role == entity {
			s.role = text // it has the heading's colour already
		}
		for i, piece := range sanitize.Lines(s.text) {
			if i > 0 {
				b.WriteString("\n             ")
			}
			b.WriteString(paint(s.role, piece))
		}
	}
	if l.Heading {
		return "\n==> " + paint(heading, b.String())
	}
	if l.Word == "" {
		return b.String()
	}
	padding := strings.Repeat(" ", max(8-len(l.Word), 0)+1)
	return "    " + paint(wordRole(l.Word, l.Text()), l.Word) + padding + b.String()
}

// Lines renders one event. It returns nil for tool output, which the caller writes.
func (t *Transcript) Lines(e report.Event) []Line {
	switch e := e.(type) {
	case report.RunStarted:
		return t.runStarted(e)
	case report.RefRead:
		return []Line{refRead(e)}
	case report.Preview:
		return t.preview(e)
	case report.UnitState:
		return unitState(e, e.Reason.String())
	case report.StatusTable:
		return Screen{Width: t.width, Brief: t.brief, Now: time.Now()}.status(e.EnvironmentStatus)
	case report.RefUpdated:
		return []Line{refUpdated(e)}
	case report.RefKept:
		return []Line{{Word: "KEEP", spans: []span{{entity, e.Ref}, {text, " is already resolved"}}}}
	case report.UnitStarted:
		return t.unitStarted(e)
	case report.UnitRunning:
		return []Line{{Word: "RUN", spans: unitAnd(e.Unit, stillRunning(e))}}
	case report.UnitFinished:
		return []Line{unitFinished(e.Result, e.Result.Reason.String())}
	case report.Problem:
		return []Line{{Word: e.Severity.Word(), spans: []span{{text, remedyBelow(e.String())}}}}
	case report.Note:
		if isProblem(e) {
			e.Text = remedyBelow(e.Text)
		}
		return []Line{{Word: e.Word, spans: []span{{text, noteText(e)}}}}
	case report.RunFinished:
		return t.runFinished(e.Run)
	}
	return nil
}

// stillRunning returns the text of a heartbeat.
func stillRunning(e report.UnitRunning) string {
	elapsed := "still running after " + report.Duration(e.Elapsed)
	if e.LastLine == "" {
		return elapsed
	}
	return elapsed + " | " + e.LastLine
}

// noteText returns the text of a note, after the name of its Unit.
func noteText(n report.Note) string {
	return report.Problem{Unit: n.Unit, Message: n.Text}.String()
}

func (t *Transcript) runStarted(e report.RunStarted) []Line {
	t.operation, t.environment = e.Operation, e.Environment
	t.commit = e.Commit
	switch {
	case e.Operation == report.OpStatus:
		return []Line{headline("Deployment status for ", e.Environment)}
	case e.Unit != "":
		return []Line{t.unitHeading(e.Unit)}
	}
	return []Line{headline(wording.Capitalize(string(e.Operation))+" ", e.Environment)}
}

func (t *Transcript) unitStarted(e report.UnitStarted) []Line {
	lines := []Line{t.unitHeading(e.Unit)}
	if len(e.Reason) > 0 && e.Action != report.Verify {
		lines = append(lines, Line{Word: "CHANGED", spans: []span{{text, e.Reason.String()}}})
	}
	if e.Action == report.Verify {
		return append(lines, Line{Word: "VERIFY", spans: []span{{text, e.Kind}}})
	}
	return append(lines, Line{Word: "ACTION", spans: []span{{text, string(e.Action) + " " + e.Kind}}})
}

func (t *Transcript) unitHeading(unit string) Line {
	if t.environment == "" {
		return Line{Heading: true, spans: []span{{entity, unit}}}
	}
	return Line{Heading: true, spans: []span{{entity, unit}, {text, " · "}, {environment, t.environment}}}
}

func headline(words, env string) Line {
	return Line{Heading: true, spans: []span{{text, words}, {environment, env}}}
}

func refRead(e report.RefRead) Line {
	word := strings.ToUpper(e.Plane)
	switch {
	case e.Revision != "":
		return Line{Word: word, spans: append([]span{{entity, e.Ref}, {text, " at "}}, described(e.Revision, e.Subject)...)}
	case e.NotFetched:
		return Line{Word: word, spans: []span{{entity, e.Ref}, {text, " is not fetched; whether it has receipts is not known offline"}}}
	case e.Plane == "observed":
		return Line{Word: word, spans: []span{{entity, e.Ref}, {text, " has no receipts yet"}}}
	}
	return Line{Word: word, spans: []span{{entity, e.Ref}, {text, " does not exist"}}}
}

func refUpdated(e report.RefUpdated) Line {
	after := described(e.New, wording.FirstLine(e.Message))
	if e.Plane != "observed" {
		return Line{Word: "UPDATE", spans: append([]span{{entity, e.Ref}, {text, " advanced to "}}, after...)}
	}
	spans := append([]span{{text, "Observation "}, {entity, e.Ref}, {text, " "}}, described(e.Old, "")...)
	return Line{Word: "UPDATE", spans: append(append(spans, span{text, " → "}), after...)}
}

// unitState renders the state of a Unit. why has the words of its reason.
func unitState(e report.UnitState, why string) []Line {
	lines := []Line{{Word: string(e.State), spans: unitAnd(e.Unit, why)}}
	for _, d := range e.Details {
		lines = append(lines, Line{Word: d.Word, spans: []span{{text, d.Text}}})
	}
	return lines
}

// unitFinished renders the result of a Unit. why has the words of its reason.
func unitFinished(r report.UnitResult, why string) Line {
	word := string(r.Action)
	//exhaustive:enforce
	switch r.Outcome {
	case report.Destroyed:
		done := "torn down"
		if r.Action == "" {
			done = "its deletion is finalized"
		}
		return Line{Word: cmp.Or(word, "DESTROY"),
			spans: []span{{text, "SUCCEEDED: "}, {entity, r.Unit}, {text, " (" + done + ", " + report.Duration(r.Duration) + ")"}}}
	case report.Applied, report.PartlyApplied, report.Planned:
		done := r.Changes.String()
		if r.Delivery.Observed {
			done = "deployed"
		}
		if r.Approximate() {
			done += " with last values"
		}
		done += planRemarks(r)
		spans := []span{{text, "SUCCEEDED: "}, {entity, r.Unit}, {text, " (" + done + ", " + report.Duration(r.Duration) + ")"}}
		return Line{Word: cmp.Or(word, strings.ToUpper(string(r.Outcome.General()))), spans: spans}
	case report.Verified:
		return Line{Word: "CLEAN", spans: unitAnd(r.Unit, cmp.Or(why, "no drift"))}
	case report.Drifted:
		what := r.Changes.String()
		if !r.Changes.ChangesResources() && why != "" {
			what = why
		}
		return Line{Word: "DRIFT", spans: unitAnd(r.Unit, what)}
	case report.Waiting, report.Locked, report.Abandoned, report.Stuck, report.Unconfirmed:
		return Line{Word: "WAIT", spans: unitAnd(r.Unit, why)}
	case report.Skipped, report.BlockedUnrelated:
		return Line{Word: "SKIP", spans: unitAnd(r.Unit, why)}
	case report.Failed, report.Blocked:
		spans := unitAnd(r.Unit, remedyBelow(cmp.Or(r.Err, why)))
		if word == "" {
			return Line{Word: "FAILED", spans: spans}
		}
		return Line{Word: word, spans: append([]span{{text, "FAILED: "}}, spans...)}
	case report.Unchanged, report.Restamped:
	}
	return Line{Word: "UP TO DATE", spans: unitAnd(r.Unit, why)}
}

// planRemarks returns the remarks that follow the counts of a Unit's changes, or "".
func planRemarks(r report.UnitResult) string {
	if n := len(r.Changes.NotableExternal()); n > 0 && r.Outcome == report.Planned {
		return fmt.Sprintf("%s, %d changed outside Git", r.RefreshNote(), n)
	}
	return r.RefreshNote()
}

// unitAnd renders "unit: reason", or only the Unit if there is no reason.
func unitAnd(unit, reason string) []span {
	if reason == "" {
		return []span{{entity, unit}}
	}
	return []span{{entity, unit}, {text, ": " + reason}}
}

// described renders an abbreviated revision and its subject.
func described(rev, subject string) []span {
	if rev == "" {
		return []span{{text, "none"}}
	}
	spans := []span{{revision, report.Abbreviate(rev)}}
	if subject != "" {
		spans = append(spans, span{muted, " (" + report.PlainSubject(subject) + ")"})
	}
	return spans
}
