package console

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// preview renders one line per action. The Units that run only if their inputs change share one line.
func (t *Transcript) preview(i report.Preview) []Line {
	if len(i.Actions) == 0 {
		return nil
	}
	words := "What this " + string(i.Operation) + " will do in "
	if i.Further {
		words = "What this " + string(i.Operation) + " will do further in "
	}
	lines := []Line{headline(words, i.Environment)}
	if len(i.Plans) > 0 { // a user reads it, not a script
		lines[0] = lines[0].at(t.commit, 0)
	}
	var follow []string
	for _, a := range i.Actions {
		if a.Verb == report.MayApply {
			follow = append(follow, a.On)
			continue
		}
		lines = append(lines, plannedAction(a, a.Reason.String()))
	}
	if len(follow) > 0 {
		lines = append(lines, Line{Word: string(report.MayApply),
			spans: []span{{text, wrapList(followersLead, follow)}}})
	}
	return lines
}

// minSubject is the least number of characters to which a heading shortens the subject of its commit.
const minSubject = 20

// at adds a commit to a heading, unless it is the zero value. The subject is shortened to fit a positive width.
func (l Line) at(commit report.ReleaseName, width int) Line {
	if commit.Revision == "" {
		return l
	}
	if width > 0 {
		others := len("==> " + l.Text() + " at " + report.Abbreviate(commit.Revision) + ` ""`)
		commit = commit.Shortened(max(minSubject, width-others))
	}
	l.spans = append(slices.Clip(l.spans), span{text, " at " + commit.String()})
	return l
}

// followersLead introduces the Units that may run after their producers.
const followersLead = "apply if their inputs change: "

// plannedAction renders an action. why has the words of its reason.
func plannedAction(a report.PlannedAction, why string) Line {
	on := []span{{entity, a.On}}
	if a.Kind != "" {
		on = append(on, span{muted, " (" + a.Kind + ")"})
	}
	if why != "" {
		on = append(on, span{text, ": " + why})
	}
	return Line{Word: string(a.Verb), spans: on}
}

// listWidth keeps a wrapped list and its status word within 80 columns.
const listWidth = 66

// wrapList joins names after a lead, in lines of listWidth.
func wrapList(lead string, names []string) string {
	items := strings.SplitAfter(lead+strings.Join(names, ","), ",") // the first name stays with the lead
	return strings.Join(Fill(items, listWidth), "\n")
}
