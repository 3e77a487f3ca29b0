package workflow

import (
	"cmp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A Decision is the result of a job, or of one of its steps. The zero value passes, and reports nothing.
type Decision struct {
	Exit int
	// Run has the Units of the job's operations, and Outputs are the outputs of those. Both are zero if none has run.
	Run     report.Run
	Outputs []stepfile.Output
	// Result replaces the result of the operations, unless it is "". It also empties their lists of Units, unless KeepsLists is set.
	Result     report.Result
	KeepsLists bool
	// Problems become annotations. They are not logged again.
	Problems []report.Problem
	// Topics make up the job's page.
	Topics   []markdown.Topic
	Next     Next
	Bindings Bindings
}

// Next names the jobs that start after this one.
type Next struct {
	// Stage counts from 1. If it is 0, no stage starts, and the Environments are those whose promotions are planned next.
	Stage        int
	Environments []string
}

// merge returns a decision together with later ones. Problems and topics add up, and the worst exit code stays. In the other fields, a
// later value replaces an earlier one.
func (d Decision) merge(later ...Decision) Decision {
	for _, l := range later {
		d.Exit = max(d.Exit, l.Exit)
		d.Problems = slices.Concat(d.Problems, l.Problems)
		d.Topics = slices.Concat(d.Topics, l.Topics)
		d.Bindings = cmp.Or(l.Bindings, d.Bindings)
		if l.hasRun() {
			d.Run, d.Outputs = l.Run, l.Outputs
		}
		if l.Result != "" {
			d.Result, d.KeepsLists = l.Result, l.KeepsLists
		}
		if len(l.Next.Environments) > 0 {
			d.Next = l.Next
		}
	}
	return d
}

func (d Decision) passes() bool { return d.Exit == params.ExitOK }

func (d Decision) hasRun() bool { return len(d.Outputs) > 0 }

// withTopics returns the decision with more topics at the end of its page.
func (d Decision) withTopics(topics ...markdown.Topic) Decision {
	d.Topics = slices.Concat(d.Topics, topics)
	return d
}

// pageOf returns a decision that only has topics.
func pageOf(topics ...markdown.Topic) Decision { return Decision{Topics: topics} }

func failure() Decision { return Decision{Exit: params.ExitFailed, Result: report.RunFailed} }

// warningOf returns a warning for the annotations if err is not nil.
func warningOf(err error, consequence string) Decision {
	if err == nil {
		return Decision{}
	}
	return Decision{Problems: []report.Problem{{Severity: report.Warning, Message: consequence + ": " + err.Error()}}}
}
