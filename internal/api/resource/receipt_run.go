package resource

import (
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// lastRunKey is the key of status.controller under which the Receipt of a skipped Unit names the run that produced its result.
const lastRunKey = "last_run"

// A RunStamp says when and where a driver ran.
type RunStamp struct {
	// Time is in RFC 3339 format.
	Time string
	// URL is the page of the workflow run, or "".
	URL string
}

// After reports whether a run ended later than another. An invalid time is earlier than all others.
func (s RunStamp) After(other RunStamp) bool {
	own, _ := time.Parse(time.RFC3339, s.Time)
	theirs, _ := time.Parse(time.RFC3339, other.Time)
	return own.After(theirs)
}

// Run returns the driver run that produced a Receipt's result.
func (r *Receipt) Run() RunStamp {
	run := r.Controller
	if run.Has(lastRunKey) {
		run = run.Get(lastRunKey)
	}
	return RunStamp{Time: run.Get("observed_at").Str(), URL: run.Get("workflow_url").Str()}
}

// WithLastRun returns the status.controller of a Receipt that repeats the result of an earlier run.
func WithLastRun(controller *document.Node, run RunStamp) *document.Node {
	stamp := document.NewMap(document.NewField("observed_at", document.NewString(run.Time)))
	if run.URL != "" {
		stamp = stamp.With("workflow_url", document.NewString(run.URL))
	}
	return controller.With(lastRunKey, stamp)
}
