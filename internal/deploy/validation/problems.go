package validation

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A problemList collects errors and warnings in the order of discovery. It drops duplicates, because a problem in a template is found
// again for each Stack that uses the template.
type problemList struct {
	all []report.Problem
	// errors counts the errors in all.
	errors int

	// failFast drops everything after the first error.
	failFast bool
	// added is the set of the problems in all.
	added map[report.Problem]bool
	// reported is the set of the positions and messages of errors, for failOnce.
	reported map[string]bool
}

func newProblemList(failFast bool) *problemList {
	return &problemList{failFast: failFast, added: map[report.Problem]bool{}, reported: map[string]bool{}}
}

// fail adds the errors in err, which may be nil.
func (l *problemList) fail(err error) {
	for _, p := range report.Problems(err) {
		l.add(p)
	}
}

// failOnce is like fail, but skips an error whose position and message were reported before. stack names the Stack that has the
// errors, or is "". Messages that differ only in the name of their Stack count as equal: an error in a template that is found for the
// Units shop/db and blog/db is reported once.
func (l *problemList) failOnce(stack string, err error) {
	for _, p := range report.Problems(err) {
		unqualified := fmt.Sprint(p.Position, strings.ReplaceAll(p.Message, stack+"/", ""))
		reportedForOtherStack := stack != "" && l.reported[unqualified]
		if reportedForOtherStack || l.reported[fmt.Sprint(p.Position, p.Message)] {
			continue
		}
		l.reported[unqualified] = true
		l.add(p)
	}
}

// warn adds warnings about input that is valid but probably unintended.
func (l *problemList) warn(findings ...*document.Error) {
	for _, p := range report.Problems(document.Errors(findings)) {
		p.Severity = report.Warning
		l.add(p)
	}
}

func (l *problemList) add(p report.Problem) {
	if l.failFast && l.errors > 0 {
		return
	}
	if l.added[p] {
		return
	}
	l.added[p] = true
	l.all = append(l.all, p)
	if p.Severity == report.Error {
		l.reported[fmt.Sprint(p.Position, p.Message)] = true
		l.errors++
	}
}
