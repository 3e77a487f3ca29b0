package export

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// An Annotation is a message that a forge shows on a line of a file. Without File it concerns the whole run.
type Annotation struct {
	Level          report.Severity
	Title, Message string
	File           string // relative to the repository root
	Line, Column   int    // 0 unknown
}

// Limits of the Actions runner for annotations: how many of one level a step may have, and the UTF-16 code units of a
// message and a title.
const (
	AnnotationsPerLevel = 10
	maxMessage          = 4096
	maxTitle            = 255
)

// Annotations returns the annotations for a run's problems and Units, errors first and then losses. If a level exceeds AnnotationsPerLevel,
// its first annotation summarizes all of them.
func Annotations(run report.Run) []Annotation {
	outcomes := outcomeRemarks(run)
	losses := slices.DeleteFunc(slices.Clone(outcomes), func(r remark) bool { return !r.isLoss })
	others := slices.DeleteFunc(outcomes, func(r remark) bool { return r.isLoss })
	remarks := slices.Concat(overview(run), losses, problemRemarks(run), failureRemarks(run), others)
	levels := []report.Severity{report.Error, report.Warning, report.Notice}
	if run.Operation == report.OpPlan && run.Result == report.RunFailed {
		levels = levels[:2]
	}
	var out []Annotation
	for _, level := range levels {
		ofLevel := slices.DeleteFunc(slices.Clone(remarks), func(r remark) bool { return r.level != level })
		out = append(out, limited(run, ofLevel)...)
	}
	return out
}

// A remark is an annotation to which further Units can be added.
type remark struct {
	level report.Severity
	units []string
	// The title names the Units, or else the environment. prefix goes before that. one or many follows it, by the number of Units.
	prefix, one, many string
	message           string
	at                report.Position
	// block is the start of the block of code that the remark is about, or the zero value.
	block  report.Position
	isLoss bool
}

// namedUnits limits the Units in a title.
const namedUnits = 3

func (r remark) annotation(environment string) Annotation {
	subject := cmp.Or(phrase.Plain().Names(r.units, namedUnits), environment, "gitopsctr")
	title := r.prefix + subject
	switch {
	case r.prefix != "":
	case len(r.units) == 0:
		title += " " + r.one
	case len(r.units) == 1:
		title += " in " + environment + " " + r.one
	default:
		title += " in " + environment + " " + r.many
	}
	message := r.message
	if len(r.units) > namedUnits && !strings.Contains(message, r.units[namedUnits]) {
		message = "In " + wording.List(r.units) + ":\n" + message
	}
	return annotation(r.level, title, message, r.at)
}

// overview returns the one notice about the whole run: the headline of a plan, or the Units that a deployment changed or left waiting.
func overview(run report.Run) []remark {
	if run.Operation == report.OpPlan {
		return []remark{{level: report.Notice, prefix: "Plan for ", message: phrase.Plain().PlanOutcome(run)}}
	}
	var parts []string
	add := func(verb string, names []string) {
		if len(names) > 0 {
			parts = append(parts, verb+" "+wording.List(names))
		}
	}
	add("first destroyed", report.Matching(run, func(u report.UnitResult) bool { return u.Earlier.Deleted }))
	add("applied", report.Matching(run, func(u report.UnitResult) bool { return u.WasApplied() && !phrase.IsIdle(u) }))
	add("published", report.Matching(run, report.UnitResult.OnlyPublished))
	add("destroyed", report.Named(run, report.Destroyed))
	r := remark{level: report.Notice, one: "changed"}
	if len(parts) == 0 {
		r.one = "waits"
	}
	failed := report.Named(run, report.Failed)
	for _, u := range run.Units {
		onlyWaits := u.Is(report.Waiting) && !u.NeedsRecovery() // the need for a recovery has a warning of its own
		if onlyWaits && !slices.Contains(failed, u.Unit) {      // a drift check skips the Units that failed before it
			parts = append(parts, u.Unit+" "+phrase.Plain().Waiting(u))
		}
	}
	if r.message = strings.Join(parts, "\n"); r.message == "" {
		return nil
	}
	return []remark{r}
}

// problemRemarks returns the remarks for the problems of a run and its Units. Units share a remark if they have the same problem on the
// same line. The message omits the Unit, file and line, which the title and the position show.
func problemRemarks(run report.Run) (remarks []remark) {
	prefixes := map[report.Severity]string{report.Error: "Error in ", report.Warning: "Warning for ", report.Notice: "Note on "}
	losing := slices.DeleteFunc(slices.Clone(run.Units), func(u report.UnitResult) bool { return !hasLossRemark(u) })
	for _, p := range phrase.Problems(run) {
		if isRestated := p.Explanation != nil && p.Explanation.Unannotated; isRestated || phrase.IsLossApproval(p, losing) {
			continue
		}
		message := phrase.Fields(report.Problem{Position: report.Position{Pointer: p.Position.Pointer}, Message: p.Message, Fix: p.Fix}.String())
		i := slices.IndexFunc(remarks, func(r remark) bool { return r.level == p.Severity && r.message == message && r.at == p.Position })
		if i < 0 {
			i = len(remarks)
			remarks = append(remarks, remark{level: p.Severity, prefix: prefixes[p.Severity], message: message, at: p.Position})
		}
		if p.Unit != "" && !slices.Contains(remarks[i].units, p.Unit) {
			remarks[i].units = append(remarks[i].units, p.Unit)
		}
	}
	return remarks
}

func annotation(level report.Severity, title, message string, at report.Position) Annotation {
	return Annotation{
		Level:   level,
		Title:   clip(strings.Join(sanitize.Lines(title), " "), maxTitle),
		Message: clip(strings.Join(sanitize.Lines(message), "\n"), maxMessage),
		File:    strings.Join(sanitize.Lines(at.File), " "),
		Line:    at.Line,
		Column:  at.Column,
	}
}

// limited returns the annotations of one level. If there are too many, it returns a summary followed by the first ones.
func limited(run report.Run, remarks []remark) []Annotation {
	var out []Annotation
	if len(remarks) > AnnotationsPerLevel {
		out = append(out, aggregate(run, remarks))
		remarks = remarks[:AnnotationsPerLevel-1]
	}
	for _, r := range remarks {
		out = append(out, r.annotation(run.Environment))
	}
	return out
}

// aggregate returns one annotation that counts the remarks of a level and names their Units.
func aggregate(run report.Run, remarks []remark) Annotation {
	var names []string
	for _, r := range remarks {
		for _, unit := range r.units {
			if !slices.Contains(names, unit) {
				names = append(names, unit)
			}
		}
	}
	level := remarks[0].level
	message := fmt.Sprintf("%d %ss; the first %d follow, the log and the job summary have all. They are about: %s",
		len(remarks), level, AnnotationsPerLevel-1, cmp.Or(wording.List(names), run.Environment))
	return annotation(level, fmt.Sprintf("%d %ss in %s", len(remarks), level, run.Environment), message, report.Position{})
}

// clip cuts s to at most limit UTF-16 code units, at a character, and marks the cut.
func clip(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	const mark = "…"
	n := 0    // the code units so far
	cut := -1 // the offset of the first character that leaves no room for the mark
	for i, r := range s {
		if cut < 0 && n+utf16.RuneLen(r) > limit-1 {
			cut = i
		}
		if n += utf16.RuneLen(r); n > limit {
			return s[:cut] + mark
		}
	}
	return s
}
