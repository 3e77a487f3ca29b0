package action

import (
	"fmt"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
)

// bufferLimit is the number of bytes buffered per Unit. Older lines are dropped.
const bufferLimit = 4 << 20

// A sink writes events to the job's log, with one collapsible group per Unit. Units run in parallel, but only one group can be open at
// a time. The sink therefore streams the output of the oldest running Unit and buffers that of the others. When a buffered Unit
// finishes, the sink closes the streamed group, writes the finished Unit's group, and later continues the streamed one. A Unit's result
// goes below its group, so that it is visible while the group is collapsed.
type sink struct {
	mu         sync.Mutex
	log        *jobLog
	transcript console.Transcript
	running    []*unitLog // the first one is streamed
	// pending are the lines that belong to no running Unit. They wait until no group is open.
	pending []console.Line
	// unbuffered is set by stopBuffering.
	unbuffered bool
}

// A unitLog is the pending output of a running Unit.
type unitLog struct {
	unit, title string
	entries     []entry
	size        int  // buffered bytes
	dropped     int  // lines that did not fit
	open        bool // its group is open in the log
	begun       bool // its group has been opened at least once
}

// An entry is a status line or a line of driver output.
type entry struct {
	ours   console.Line // the status line, unless driver is set
	output string       // the line of driver output, if driver is set
	driver bool
}

func newSink(log *jobLog) *sink { return &sink{log: log} }

// Event writes or buffers an event.
func (s *sink) Event(e report.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	lines := s.transcript.Lines(e)
	switch e := e.(type) {
	case report.UnitStarted:
		s.start(e, lines)
	case report.UnitOutput:
		s.add(e.Unit, entry{output: e.Line, driver: true})
	case report.UnitRunning:
		s.writeLines(lines)
	case report.UnitFinished:
		s.finish(e.Result.Unit, lines)
	default:
		s.pending = append(s.pending, lines...)
		s.flush()
	}
	if s.unbuffered {
		s.writeAll()
	}
}

// stopBuffering writes the buffered lines, and from now on every line at once. The runner kills a cancelled job within seconds, often
// before its Units have pushed their records and finished.
func (s *sink) stopBuffering() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unbuffered = true
	s.writeAll()
}

// writeAll empties all buffers. Each Unit with buffered lines becomes the streamed one in turn.
func (s *sink) writeAll() {
	for i := 1; i < len(s.running); i++ {
		if len(s.running[i].entries) > 0 {
			s.end(s.running[0])
			s.running[0], s.running[i] = s.running[i], s.running[0]
			s.write(s.running[0])
		}
	}
	if len(s.pending) > 0 && len(s.running) > 0 {
		s.end(s.running[0])
		s.flush()
	}
}

// Close flushes the buffers and ends open groups, also after an aborted run.
func (s *sink) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.running) > 0 {
		s.finish(s.running[0].unit, nil)
	}
	s.flush()
	s.log.resume()
}

func (s *sink) start(e report.UnitStarted, lines []console.Line) {
	if slices.ContainsFunc(s.running, func(u *unitLog) bool { return u.unit == e.Unit }) {
		s.finish(e.Unit, nil) // a teardown starts again with another source
	}
	u := &unitLog{unit: e.Unit, title: lines[0].Text()} // the first line is the heading
	for _, line := range lines[1:] {
		u.entries = append(u.entries, entry{ours: line})
	}
	s.running = append(s.running, u)
	s.write(s.running[0])
}

// add buffers driver output for a Unit, and writes it at once if that Unit is the streamed one.
func (s *sink) add(unit string, e entry) {
	for i, u := range s.running {
		if u.unit == unit {
			u.buffer(e)
			if i == 0 {
				s.write(u)
			}
			return
		}
	}
	s.log.quote(e.output)
}

func (u *unitLog) buffer(e entry) {
	u.entries = append(u.entries, e)
	u.size += len(e.output)
	for u.size > bufferLimit && len(u.entries) > 1 {
		u.size -= len(u.entries[0].output)
		u.entries = u.entries[1:]
		u.dropped++
	}
}

// finish writes and ends a Unit's group.
func (s *sink) finish(unit string, lines []console.Line) {
	for i, u := range s.running {
		if u.unit != unit {
			continue
		}
		if i > 0 {
			s.end(s.running[0])
		}
		s.write(u)
		s.end(u)
		s.writeLines(lines)
		s.running = append(s.running[:i:i], s.running[i+1:]...)
		s.flush()
		if len(s.running) > 0 && len(s.running[0].entries) > 0 {
			s.write(s.running[0])
		}
		return
	}
	s.pending = append(s.pending, lines...) // it never started: it waits, or was skipped
	s.flush()
}

// write opens the Unit's group if necessary and flushes its buffer.
func (s *sink) write(u *unitLog) {
	if !u.open {
		title := u.title
		if u.begun {
			title += " (continued)"
		}
		s.log.group(title)
		u.open = true
		u.begun = true
	}
	if u.dropped > 0 {
		s.log.quote(fmt.Sprintf("... %d earlier lines left out", u.dropped))
	}
	for _, e := range u.entries {
		if e.driver {
			s.log.quote(e.output)
		} else {
			s.log.status(e.ours)
		}
	}
	u.entries = nil
	u.size = 0
	u.dropped = 0
}

// end closes the Unit's group if it is open.
func (s *sink) end(u *unitLog) {
	if u.open {
		s.log.endGroup()
		u.open = false
	}
}

// flush writes the lines that belong to no Unit, unless a group is open: they would be hidden in it.
func (s *sink) flush() {
	if len(s.running) > 0 && s.running[0].open {
		return
	}
	s.writeLines(s.pending)
	s.pending = nil
}

func (s *sink) writeLines(lines []console.Line) {
	for _, line := range lines {
		s.log.status(line)
	}
}
