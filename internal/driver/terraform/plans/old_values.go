package plans

import (
	"io"
	"regexp"
	"strings"
)

const (
	hiddenValue = "***"
	// quotedText is a string as the tool prints it.
	quotedText = `"(?:[^"\\]|\\.)*"`
	// longLiteral is a value that may be a secret: a string that is not empty, or a number that is long enough to be redacted.
	longLiteral = `"(?:[^"\\]|\\.)+"|\d{6,}`
	// splitLine is a length that only the parts of a split line reach with an open string; see driver.NewLines.
	splitLine = 1 << 10
)

var (
	// changeLine captures the indentation with the symbol, the symbol alone, and the name of an attribute or key. The value follows.
	changeLine = regexp.MustCompile(`^( *(?:([-+~.]|-/\+|\+/-|<=) )?)((?:` + quotedText + `|[^\s"]+) += )?`)
	// leftValue matches the value at the start of a text, and rightValue the one after its last arrow.
	leftValue  = regexp.MustCompile(`^(?:` + longLiteral + `)`)
	rightValue = regexp.MustCompile(` -> (?:` + longLiteral + `),?(?: # forces replacement)?$`)
	// closedStrings matches a line in which every string ends.
	closedStrings = regexp.MustCompile(`^(?:[^"]|` + quotedText + `)*$`)
	heredocStart  = regexp.MustCompile(`(^| -> )<<-EOT(?: # forces replacement)?$`)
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
	heredoc    *heredoc
}

func (o *OldValues) Write(p []byte) (int, error) {
	line := o.unfinished + strings.TrimSuffix(colorCode.ReplaceAllString(string(p), ""), "\n")
	o.unfinished = ""
	switch {
	case o.heredoc == nil:
		o.read(line)
	case o.heredoc.endsAt(line):
		o.endHeredoc(strings.Contains(line, "EOT -> "))
		o.read(line)
	default:
		o.heredoc.lines = append(o.heredoc.lines, line)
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
	switch {
	case planHeading.MatchString(line):
		o.inPlan, o.leaving = true, false
		o.inDrift = strings.HasPrefix(line, "Note: ")
	case planFooter.MatchString(line), strings.HasPrefix(line, "Error: "):
		o.inPlan = false
	case resourceLine.MatchString(line): // the heading may have been redacted
		o.inPlan, o.leaving = true, false
	case !o.inPlan, !strings.HasPrefix(line, " "):
		line = progressID.ReplaceAllString(line, "[id="+hiddenValue+"$1]")
	case len(line) >= splitLine && !closedStrings.MatchString(line):
		o.unfinished = line
		return
	default:
		line = o.readChange(line)
	}
	o.emit(line)
}

// readChange returns a line of a resource or an output without its old value.
func (o *OldValues) readChange(line string) string {
	m := changeLine.FindStringSubmatch(line)
	margin, symbol, value := m[1], m[2], line[len(m[0]):]
	if strings.HasPrefix(value, `resource "`) {
		o.leaving = symbol == "-" || symbol == "."
	}
	isOld := symbol == "-" || o.leaving || o.inDrift
	if start := heredocStart.FindStringSubmatch(value); start != nil {
		followsArrow := start[1] != ""
		o.heredoc = &heredoc{column: len(margin), isOld: isOld, mayBeOld: symbol == "~" && !followsArrow}
	}
	if isOld || symbol == "~" {
		value = leftValue.ReplaceAllLiteralString(value, `"`+hiddenValue+`"`)
	}
	if o.inDrift {
		value = rightValue.ReplaceAllLiteralString(value, ` -> "`+hiddenValue+`"`)
	}
	return m[0] + value
}

// endHeredoc writes the text of the heredoc. isReplaced reports that a new value follows it.
func (o *OldValues) endHeredoc(isReplaced bool) {
	h := o.heredoc
	o.heredoc = nil
	for _, line := range h.lines {
		o.emit(h.hide(line, h.isOld || (h.mayBeOld && isReplaced)))
	}
}

func (o *OldValues) emit(line string) {
	if o.err == nil {
		_, o.err = io.WriteString(o.To, line+"\n")
	}
}

// A heredoc is a string of several lines. Its text can look like anything, so only columns count:
//
//	~ packages = <<-EOT
//	      - unchanged
//	    - removed
//	  EOT
type heredoc struct {
	// column is that of the attribute's name and of the closing EOT.
	column int
	// isOld is set if the whole text is old. With mayBeOld only the closing line tells, so the lines are held until then.
	isOld, mayBeOld bool
	lines           []string
}

func (h *heredoc) endsAt(line string) bool {
	return strings.HasPrefix(line, strings.Repeat(" ", h.column)+"EOT")
}

// hide returns a line without its text if that is old.
func (h *heredoc) hide(line string, allOld bool) string {
	indent := strings.Repeat(" ", h.column+2)
	text, isIndented := strings.CutPrefix(line, indent)
	switch {
	case strings.Trim(line, " -+") == "":
		return line
	case !isIndented || len(text) < 2: // the rest of a split line
		return hiddenValue
	case allOld || text[0] == '-':
		return indent + text[:2] + hiddenValue
	}
	return line
}
