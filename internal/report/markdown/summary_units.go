package markdown

import (
	"cmp"
	"html"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// releases lists the releases that the run has deployed or tried to deploy, each with its Units.
func (s summary) releases() section {
	var names []report.ReleaseName
	units := map[report.ReleaseName][]string{}
	for _, u := range s.run.Units {
		if u.Release.String() != "" && units[u.Release] == nil {
			names = append(names, u.Release)
		}
		units[u.Release] = append(units[u.Release], u.Unit)
	}
	out := section{name: "release", open: "\n| Release | Units |\n| --- | --- |\n"}
	for _, name := range names {
		out.parts = append(out.parts, part{"| " + s.site.release(name) + " | " + inline(wording.Some(units[name], 10)) + " |\n", rankRefs})
	}
	return out
}

// lastFailures lists the Units whose last driver run did not succeed, whether in this run or an earlier one.
func (s summary) lastFailures() section {
	out := section{name: "unsuccessful run", open: "\n### Unsuccessful runs\n\n"}
	for _, u := range s.run.Units {
		f := u.LastFailure
		if f == nil {
			continue
		}
		text := "- " + inline(u.Unit) + ": " + inline(shorten(f.Headline()+". Changed: "+f.Impact(), 2000))
		if address := s.site.workflowRun(f.RunURL); address != "" {
			text += " (" + link("run", address) + ")"
		}
		out.parts = append(out.parts, part{text + "\n", rankFailure})
	}
	return out
}

func (s summary) failures() section {
	f := section{name: "failure text", open: "\n### Failures\n\n"}
	share := s.share(2, report.Failed)
	for _, u := range s.run.Units {
		if u.Outcome != report.Failed {
			continue
		}
		text := inline(u.Unit) + ": " + inline(shorten(u.Reason, 500)) + "\n\n"
		if u.Reason == "" {
			text = inline(u.Unit) + ":\n\n"
		}
		if u.Err != "" {
			text += fenced(shorten(u.Err, share), "") + "\n"
		}
		f.parts = append(f.parts, part{text, rankFailure})
	}
	return f
}

func (s summary) waiting() section {
	w := section{name: "waiting reason", open: "\n### Waiting\n\n"}
	for _, u := range s.run.Units {
		if u.Outcome == report.Waiting || u.Outcome == report.Skipped {
			text := "- " + inline(u.Unit) + ": " + inline(shorten(cmp.Or(u.Reason, string(u.Outcome)), 500)) + "\n"
			w.parts = append(w.parts, part{text, rankWaiting})
		}
	}
	return w
}

func (s summary) plans() section {
	p := section{name: "plan", open: "\n### Plans\n\n"}
	share := s.share(4, report.Planned, report.Drifted, report.Applied)
	results := slices.Clone(s.run.Units)
	slices.SortStableFunc(results, func(a, b report.UnitResult) int { return cmp.Compare(rowRank(a), rowRank(b)) })
	for _, u := range results {
		appliedNothing := u.Outcome == report.Applied && !u.Changes.Any()
		if u.PlanText == "" || isUnchanged(u) || appliedNothing {
			continue
		}
		head := "<code>" + html.EscapeString(sanitize.Line(u.Unit)) + "</code>: " + markedChanges(u)
		body := planPage{}.block(planDiff(u.PlanText), "diff", share)
		p.parts = append(p.parts, part{folded(head, body), rankPlan})
	}
	return p
}

// share returns the size limit for the text of one Unit. The Units with these outcomes share limit/nth bytes equally,
// but each gets between 1,000 and 60,000.
func (s summary) share(nth int, outcomes ...report.Outcome) int {
	n := max(1, len(report.Named(s.run, outcomes...)))
	return min(60_000, max(1000, s.limit/nth/n))
}
