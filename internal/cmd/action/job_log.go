package action

import (
	"crypto/rand"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/sethvargo/go-githubactions"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// A jobLog writes a step's log, including the workflow commands for groups, annotations and masks. The runner would also execute
// commands in a tool's output. Around such untrusted text, the log therefore suspends commands with ::stop-commands::TOKEN. The token is
// new and random each time, so that the text cannot resume them.
type jobLog struct {
	gh       *githubactions.Action
	out      io.Writer
	newToken func() string
	stopped  string // the token that resumes commands; "" while they are enabled
}

func newJobLog(gh *githubactions.Action, out io.Writer) *jobLog {
	return &jobLog{gh: gh, out: out, newToken: rand.Text}
}

// mask makes the runner redact a secret and each of its lines.
func (w *jobLog) mask(secret string) {
	if len(secret) >= 6 { // shorter values would match ordinary text
		w.resume()
		w.gh.AddMask(secret)
	}
}

func (w *jobLog) group(title string) {
	w.resume()
	w.gh.Group(strings.Join(sanitize.EscapedLines(title), " "))
}

func (w *jobLog) endGroup() {
	w.resume()
	w.gh.EndGroup()
}

// annotate writes an annotation. The library escapes it.
func (w *jobLog) annotate(a export.Annotation) {
	w.resume()
	fields := map[string]string{}
	if a.Title != "" {
		fields["title"] = strings.Join(sanitize.EscapedLines(a.Title), " ")
	}
	if a.File != "" && sanitize.EscapedLines(a.File)[0] == a.File {
		fields["file"] = a.File
		if a.Line > 0 {
			fields["line"] = strconv.Itoa(a.Line)
			if a.Column > 0 {
				fields["col"] = strconv.Itoa(a.Column)
			}
		}
	}
	at := w.gh.WithFieldsMap(fields)
	message := strings.Join(sanitize.EscapedLines(a.Message), "\n")
	switch a.Level {
	case report.Error:
		at.Errorf("%s", message)
	case report.Warning:
		at.Warningf("%s", message)
	default:
		at.Noticef("%s", message)
	}
}

// status writes a status line. It is escaped, because it may quote untrusted text.
func (w *jobLog) status(line console.Line) {
	for _, text := range sanitize.EscapedLines(line.String()) {
		w.print(text)
	}
}

// quote writes a line of untrusted output.
func (w *jobLog) quote(line string) {
	w.stop()
	for _, text := range sanitize.EscapedLines(line) {
		w.print("    | " + text)
	}
}

// quoteAll writes the lines of an untrusted text.
func (w *jobLog) quoteAll(text string) {
	for line := range strings.Lines(text) {
		w.quote(strings.TrimRight(line, "\n"))
	}
	w.resume()
}

func (w *jobLog) print(line string) { _, _ = fmt.Fprintln(w.out, line) }

// stop suspends workflow commands until resume is called.
func (w *jobLog) stop() {
	if w.stopped == "" {
		w.stopped = w.newToken()
		w.gh.IssueCommand(&githubactions.Command{Name: "stop-commands", Message: w.stopped})
	}
}

// resume enables workflow commands. It must precede every command.
func (w *jobLog) resume() {
	if w.stopped != "" {
		w.gh.IssueCommand(&githubactions.Command{Name: w.stopped})
		w.stopped = ""
	}
}
