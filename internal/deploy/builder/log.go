package builder

import (
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Log receives the events of a Reader, and of the Builders and guards that are made from it. A nil Log discards them.
type Log struct {
	emit func(report.Event)
	// warned is the set of findings that Warn has emitted.
	warned sync.Map
}

// NewLog returns a Log that passes its events to emit.
func NewLog(emit func(report.Event)) *Log { return &Log{emit: emit} }

// Emit logs an event.
func (l *Log) Emit(event report.Event) {
	if l != nil {
		l.emit(event)
	}
}

// Warn emits each finding as a warning, once per Log. That includes findings which are errors for validate: they did not stop the
// build, so they do not fail the run.
func (l *Log) Warn(findings ...report.Problem) {
	if l == nil {
		return
	}
	for _, p := range findings {
		p.Severity = report.Warning
		if _, repeated := l.warned.LoadOrStore(p.String(), true); !repeated {
			l.emit(p)
		}
	}
}
