package export

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/gitopsctr/gitopsctr/internal/report"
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

// Annotations returns the annotations for a run's problems and Units, errors first. A Unit that has a Problem gets no second
// annotation of that level. If a level exceeds AnnotationsPerLevel, its first annotation summarizes all of them.
func Annotations(run report.Run) []Annotation {
	var byLevel [3][]remark
	add := func(r remark) {
		i := levelIndex(r.Level)
		byLevel[i] = append(byLevel[i], r)
	}
	for _, p := range report.AllProblems(run) {
		add(remarkOf(run, p))
	}
	// Only the run's own Problems count here. The warnings of a Unit's tool do not replace the annotation of its outcome.
	hasProblem := map[string]bool{}
	for _, p := range run.Problems {
		hasProblem[string(p.Severity)+" "+p.Unit] = true
	}
	for _, u := range run.Units {
		r, ok := unitRemark(run, u)
		if !ok || hasProblem[string(r.Level)+" "+u.Unit] {
			continue
		}
		coveredByWarning := r.Level == report.Notice && hasProblem[string(report.Warning)+" "+u.Unit]
		if !coveredByWarning {
			add(r)
		}
	}
	if r, ok := deployedRemark(run); ok {
		add(r)
	}
	var out []Annotation
	for _, remarks := range byLevel {
		out = append(out, limited(run, remarks)...)
	}
	return out
}

// A remark is an Annotation and the Unit that it is about.
type remark struct {
	Annotation
	unit string
}

// remarkOf returns the annotation for a problem. The message omits the Unit, file and line, which the title and the position show.
func remarkOf(run report.Run, p report.Problem) remark {
	subject := cmp.Or(p.Unit, run.Environment, "gitopsctr")
	title := map[report.Severity]string{report.Error: "Error in ", report.Warning: "Warning for "}[p.Severity]
	if title == "" {
		title = "Note on "
	}
	p.Unit = ""
	file := p.Position
	p.Position = report.Position{Pointer: file.Pointer}
	return remark{unit: subject, Annotation: annotation(p.Severity, title+subject, p.String(), file)}
}

// unitRemark returns the annotation for a Unit's outcome or plan, and false if it needs none.
func unitRemark(run report.Run, u report.UnitResult) (remark, bool) {
	in := u.Unit + " in " + run.Environment
	switch u.Outcome {
	case report.Failed:
		return remark{annotation(report.Error, in+" failed", cmp.Or(u.Err, u.Reason, "failed"), errorPosition(u)), u.Unit}, true
	case report.Drifted:
		return remark{annotation(report.Warning, in+" has drifted", cmp.Or(u.Reason, u.Changes.String()), u.Position), u.Unit}, true
	case report.Waiting:
		if u.Teardown() {
			break // it gets the warning about its deletion below
		}
		level := report.Notice // no action is needed
		if u.Stuck {
			level = report.Warning
		}
		return remark{annotation(level, in+" waits", cmp.Or(u.Reason, "waiting"), u.Position), u.Unit}, true
	}
	if u.Forecast == nil {
		return remark{}, false
	}
	switch { // only plans have a Forecast
	case u.Teardown() && u.Forecast.Remade:
		return remark{annotation(report.Warning, in+" will be deleted and recreated",
			cmp.Or(u.Forecast.Retention, "everything that it manages will be destroyed first"), u.Position), u.Unit}, true
	case u.Teardown():
		return remark{annotation(report.Warning, in+" will be deleted",
			cmp.Or(u.Forecast.Retention, "everything that it manages will be destroyed"), u.Position), u.Unit}, true
	case u.Losses()+u.Changes.Forget > 0:
		return remark{annotation(report.Warning, in+" loses resources", u.Changes.String()+": "+u.Reason, u.Position), u.Unit}, true
	case u.Outcome == report.Planned:
		return remark{annotation(report.Notice, in+" will run", u.Predicted()+": "+u.Reason, u.Position), u.Unit}, true
	}
	return remark{}, false
}

// toolPosition matches the location in a Terraform or OpenTofu error.
var toolPosition = regexp.MustCompile(`(?m)^[\s│]*on ([^\s:]+) line (\d+)`)

// errorPosition returns the location in a tool's error, or else that of the authored Unit.
func errorPosition(u report.UnitResult) report.Position {
	found := toolPosition.FindStringSubmatch(u.Err)
	if found == nil || u.SourceDir == "" {
		return u.Position
	}
	file := path.Join(u.SourceDir, found[1])
	line, err := strconv.Atoi(found[2])
	inRepository := filepath.IsLocal(file) && !path.IsAbs(found[1])
	inDownloadedModule := strings.Contains(file, ".terraform/")
	if err != nil || !inRepository || inDownloadedModule {
		return u.Position
	}
	return report.Position{File: file, Line: line}
}

// deployedRemark lists the applied and destroyed Units.
func deployedRemark(run report.Run) (remark, bool) {
	var parts []string
	for _, outcome := range []report.Outcome{report.Applied, report.Destroyed} {
		if names := report.Named(run, outcome); len(names) > 0 {
			parts = append(parts, string(outcome)+" "+strings.Join(names, ", "))
		}
	}
	if len(parts) == 0 {
		return remark{}, false
	}
	return remark{annotation(report.Notice, run.Environment+" changed", strings.Join(parts, "; "), report.Position{}), ""}, true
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
		out = append(out, r.Annotation)
	}
	return out
}

// aggregate returns one annotation that counts the remarks of a level and names their Units.
func aggregate(run report.Run, remarks []remark) Annotation {
	var names []string
	seen := map[string]bool{}
	for _, r := range remarks {
		if !seen[r.unit] {
			seen[r.unit] = true
			names = append(names, r.unit)
		}
	}
	level := remarks[0].Level
	message := fmt.Sprintf("%d %ss; the first %d follow, the log and the job summary have all. They are about: %s",
		len(remarks), level, AnnotationsPerLevel-1, strings.Join(names, ", "))
	return annotation(level, fmt.Sprintf("%d %ss in %s", len(remarks), level, run.Environment), message, report.Position{})
}

func levelIndex(s report.Severity) int {
	switch s {
	case report.Error:
		return 0
	case report.Warning:
		return 1
	}
	return 2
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
