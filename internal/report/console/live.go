package console

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Live shows the running Units at the bottom of a terminal, with their elapsed time and last line of output.
type Live struct {
	stream
	// size is called for every redraw, because the window may be resized.
	size func() (width, height int)
	now  func() time.Time

	begun   time.Time
	running map[string]*liveUnit
	total   int // Units announced so far
	done    int
	drawn   int // lines on the screen, which clear erases
}

type liveUnit struct {
	action report.Action
	since  time.Time
	last   string
}

// NewLive returns a Live on a terminal. now is the clock.
func NewLive(w io.Writer, colour bool, size func() (width, height int), now func() time.Time) *Live {
	return &Live{stream: stream{w, colour}, size: size, now: now, begun: now(), running: map[string]*liveUnit{}}
}

// event updates the running Units and the totals. It draws nothing.
func (l *Live) event(e report.Event) {
	switch e := e.(type) {
	case report.Preview:
		if len(e.Plans) > 0 && !e.Further {
			l.done = 0 // those were the plans
		}
		for _, a := range e.Actions {
			if a.RunsDriver() {
				l.total++
			}
		}
	case report.UnitStarted:
		l.running[e.Unit] = &liveUnit{action: e.Action, since: l.now()}
	case report.UnitOutput:
		if u := l.running[e.Unit]; u != nil {
			for _, line := range sanitize.Lines(e.Line) {
				line = strings.TrimSpace(strings.ReplaceAll(line, "\t", " "))
				if strings.ContainsFunc(line, unicode.IsLetter) { // skip box drawing
					u.last = line
				}
			}
		}
	case report.UnitFinished:
		if l.running[e.Result.Unit] != nil {
			l.done++
			delete(l.running, e.Result.Unit)
		}
	}
}

// clear erases the view.
func (l *Live) clear() {
	if l.drawn > 0 {
		_, _ = fmt.Fprintf(l.w, "\x1b[%dA\x1b[J", l.drawn)
		l.drawn = 0
	}
}

// draw writes a line for each running Unit that fits the window, oldest first, and a line of totals.
// Like Terminal, the view ignores write errors.
func (l *Live) draw() {
	if len(l.running) == 0 {
		return
	}
	width, height := l.size()
	names := slices.SortedFunc(maps.Keys(l.running), func(a, b string) int {
		return cmp.Or(l.running[a].since.Compare(l.running[b].since), strings.Compare(a, b))
	})
	visible := names[:min(max(1, height-4), len(names))]
	longest := 0
	for _, name := range visible {
		longest = max(longest, len(name))
	}
	longest = min(longest, max(10, width/3))
	var b strings.Builder
	b.WriteString("\n")
	l.drawn++
	for _, name := range visible {
		u := l.running[name]
		line := fmt.Sprintf("%-*s  %-7s %6s  ", longest, sanitize.Truncate(name, longest), u.action, report.Duration(l.now().Sub(u.since).Truncate(time.Second)))
		l.line(&b, width, line, u.last)
		l.drawn++
	}
	sum := fmt.Sprintf("%d running, %d done", len(names), l.done)
	if left := l.total - l.done - len(names); left > 0 {
		sum += fmt.Sprintf(", up to %d left", left)
	}
	l.line(&b, width, "", sum+", "+report.Duration(l.now().Sub(l.begun).Truncate(time.Second)))
	l.drawn++
	_, _ = io.WriteString(l.w, b.String())
}

// line writes head, and as much of rest as fits.
func (l *Live) line(b *strings.Builder, width int, head, rest string) {
	head = "  " + head
	rest = sanitize.Truncate(rest, width-1-sanitize.Width(head))
	b.WriteString(strings.TrimRight(l.paint(focus, head)+l.paint(muted, rest), " ") + "\n")
}
