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

// A workflow writes a step's log. Around untrusted output it suspends workflow commands, each time with a new random token.
type workflow struct {
	gh       *githubactions.Action
	out      io.Writer
	newToken func() string
	stopped  string // the token that resumes commands; "" while they are enabled
}

func newWorkflow(gh *githubactions.Action, out io.Writer) *workflow {
	return &workflow{gh: gh, out: out, newToken: rand.Text}
}

// mask makes the runner redact a secret and each of its lines.
func (w *workflow) mask(secret string) {
	if len(secret) >= 6 { // shorter values would match ordinary text
		w.resume()
		w.gh.AddMask(secret)
	}
}

func (w *workflow) group(title string) {
	w.resume()
	w.gh.Group(strings.Join(sanitize.EscapedLines(title), " "))
}

func (w *workflow) endGroup() {
	w.resume()
	w.gh.EndGroup()
}

// annotate writes an annotation. The library escapes it.
func (w *workflow) annotate(a export.Annotation) {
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
func (w *workflow) status(line console.Line) {
	for _, text := range sanitize.EscapedLines(line.String()) {
		w.print(text)
	}
}

// quote writes a line of untrusted output.
func (w *workflow) quote(line string) {
	w.stop()
	for _, text := range sanitize.EscapedLines(line) {
		w.print("    | " + text)
	}
}

func (w *workflow) print(line string) { _, _ = fmt.Fprintln(w.out, line) }

// stop suspends workflow commands until resume is called.
func (w *workflow) stop() {
	if w.stopped == "" {
		w.stopped = w.newToken()
		w.gh.IssueCommand(&githubactions.Command{Name: "stop-commands", Message: w.stopped})
	}
}

// resume enables workflow commands. It must precede every command.
func (w *workflow) resume() {
	if w.stopped != "" {
		w.gh.IssueCommand(&githubactions.Command{Name: w.stopped})
		w.stopped = ""
	}
}
