package console

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A section is the part of the log below one heading. The Terminal tracks it to write the run's heading only where lines follow it.
type section int

const (
	noSection    section = iota // the next line needs a heading
	runSection                  // below the heading of the run
	otherSection                // below a preview, a Unit or a result
)

// writeEvent writes the lines of an event in their section.
func (t *Terminal) writeEvent(event report.Event, lines []Line) {
	switch e := event.(type) {
	case report.RunStarted:
		if !t.Verbose && !t.reports && e.Operation != report.OpStatus {
			t.runHeading = lines // the heading is written only when a line follows it
			t.section = noSection
			return
		}
	case report.Preview:
		if len(lines) > 0 {
			t.lines(t.to(event), lines)
			t.section = noSection
			t.listedConsumers = slices.ContainsFunc(e.Actions, func(a report.PlannedAction) bool { return a.Verb == report.MayApply })
		}
		return
	case report.RunFinished:
		if t.ThenConverges && e.Run.Operation == report.OpPlan && e.Run.Result != report.RunFailed {
			lines = asIntermediate(lines)
		}
		lines = slices.DeleteFunc(lines, func(l Line) bool {
			repeatsHeading := l.Heading && t.section == runSection
			repeatsResult := l.Word == report.LabelDone && !t.Verbose
			return repeatsHeading || repeatsResult
		})
	}
	t.lines(t.to(event), lines)
}

// asIntermediate relabels the result of a plan that the same command goes on to deploy, so that the log has one RESULT.
func asIntermediate(lines []Line) []Line {
	for i := range lines {
		if lines[i].Word == report.LabelResult {
			lines[i].Word = "PLAN"
		}
	}
	return lines
}

// lines writes lines, after the run's heading if they need one.
func (t *Terminal) lines(to stream, lines []Line) {
	for _, line := range lines {
		if line.Heading {
			t.section = otherSection
		} else if t.section == noSection && t.runHeading != nil {
			t.lines(to, t.runHeading)
			t.section = runSection
		}
		t.write(to, line.layout(to.paint)+"\n")
	}
}
