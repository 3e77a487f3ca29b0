package plans

import (
	"io"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/tftext"
)

const (
	hiddenValue = "***"
	// longLiteral is a value that may be a secret: a string that is not empty, or a number that is long enough to be redacted.
	longLiteral = `"(?:[^"\\]|\\.)+"|\d{6,}`
	// splitLine is a length that only the parts of a split line reach with an open string; see driver.NewLines.
	splitLine = 1 << 10
)

var (
	// leftValue matches the value at the start of a text, and rightValue the one after its last arrow.
	leftValue  = regexp.MustCompile(`^(?:` + longLiteral + `)`)
	rightValue = regexp.MustCompile(` -> (?:` + longLiteral + `),?(?: # forces replacement)?$`)
	// closedStrings matches a line in which every string ends.
	closedStrings = regexp.MustCompile(`^(?:[^"]|` + tftext.Quoted + `)*$`)
	// progressID matches the ID in a line of progress.
	progressID = regexp.MustCompile(`\[id=.*?(, \w+ elapsed)?\]$`)
)

// OldValues is a writer that hides the old values in the output of plan or apply. It is for a run that lacks a secret of the state, and so
// cannot recognize it. Only its position in the text marks a value as old, so addresses, keys, and new and unchanged values stay, even if
// they equal an old one. It takes whole lines, and must be closed.
type OldValues struct {
	To  io.Writer
	err error
	// inPlan is set between a heading and a diagnostic, and inDrift among the changes made outside the tool, whose sides are both live.
	inPlan, inDrift bool
	// leaving is set in a resource that leaves the state, whose attributes may have no symbols.
	leaving bool
	// unfinished is the start of a long line that was split.
	unfinished string
	// heredoc is the line that has opened the current heredoc, or nil. held is its text, because only the closing line may show that it is old.
	heredoc *tftext.Line
	held    []string
}

func (o *OldValues) Write(p []byte) (int, error) {
	line := o.unfinished + strings.TrimSuffix(colorCode.ReplaceAllString(string(p), ""), "\n")
	o.unfinished = ""
	switch {
	case o.heredoc == nil:
		o.read(line)
	case o.heredoc.ClosesHeredoc(line):
		o.endHeredoc(tftext.Parse(line).EndsOldValue())
		o.read(line)
	default:
		o.held = append(o.held, line)
	}
	return len(p), nil
}

// Close writes the text of an unfinished value as an old one, and returns the first error of To.
func (o *OldValues) Close() error {
	if o.heredoc != nil {
		o.endHeredoc(true)
	}
	if start, _, isOpen := strings.Cut(o.unfinished, `"`); isOpen {
		o.emit(start + hiddenValue)
	}
	return o.err
}

// read takes a line outside a heredoc.
func (o *OldValues) read(line string) {
	switch l := tftext.Parse(line); {
	case l.Kind.IsHeading():
		o.inPlan, o.leaving, o.inDrift = true, false, l.Kind == tftext.Drift
	case l.Kind == tftext.Footer, l.Kind == tftext.Error:
		o.inPlan = false
	case l.Kind == tftext.Resource: // the heading may have been redacted
		o.inPlan, o.leaving = true, false
	case !o.inPlan, !strings.HasPrefix(line, " "):
		line = progressID.ReplaceAllString(line, "[id="+hiddenValue+"$1]")
	case len(line) >= splitLine && !closedStrings.MatchString(line):
		o.unfinished = line
		return
	default:
		line = o.readChange(l)
	}
	o.emit(line)
}

// readChange returns a line of a resource or an output without its old value.
func (o *OldValues) readChange(l tftext.Line) string {
	if strings.HasPrefix(l.Value, `resource "`) {
		o.leaving = l.Symbol == "-" || l.Symbol == "."
	}
	if l.OpensHeredoc() {
		o.heredoc = &l
	}
	value := l.Value
	if o.isOld(l) || l.Symbol == "~" {
		value = leftValue.ReplaceAllLiteralString(value, `"`+hiddenValue+`"`)
	}
	if o.inDrift {
		value = rightValue.ReplaceAllLiteralString(value, ` -> "`+hiddenValue+`"`)
	}
	return strings.TrimSuffix(l.Text, l.Value) + value
}

// isOld reports whether a line has only an old value.
func (o *OldValues) isOld(l tftext.Line) bool { return l.Symbol == "-" || o.leaving || o.inDrift }

// endHeredoc writes the text of the heredoc without its old lines. isReplaced reports that a new value follows it.
func (o *OldValues) endHeredoc(isReplaced bool) {
	mayBeOld := o.heredoc.Symbol == "~" && !o.heredoc.EndsWith(" -> <<-EOT")
	allOld := o.isOld(*o.heredoc) || (mayBeOld && isReplaced)
	for _, line := range o.held {
		margin := o.heredoc.HeredocMargin(line)
		isOld := allOld || margin == "" || strings.Contains(margin, "-")
		if isOld && strings.Trim(line, " -+") != "" {
			line = margin + hiddenValue
		}
		o.emit(line)
	}
	o.heredoc, o.held = nil, nil
}

func (o *OldValues) emit(line string) {
	if o.err == nil {
		_, o.err = io.WriteString(o.To, line+"\n")
	}
}
