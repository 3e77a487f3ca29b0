package console

import (
	"regexp"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// A Screen lays out the reports of status and history.
type Screen struct {
	// Width is the number of columns at which prose wraps. 0 keeps each text on one line, for files and pipes.
	Width  int
	Colour bool
	// Brief selects the form for people, which names releases and gives each fact once. Scripts read the other.
	Brief bool
	// Now is the time from which ages are counted.
	Now time.Time
}

// WrapAt sets the width of the terminal that shows the report of status.
func (t *Terminal) WrapAt(width int) { t.transcript.width = width }

// A row is the line of a Unit in a table, and the lines below it.
type row struct {
	unit  string
	cells [][]span
	below []Line
}

// A table aligns rows in columns.
type table struct {
	head []string
	rows []row
	// dense omits the empty lines between Stacks.
	dense bool
}

// columnGap separates two columns.
const columnGap = 2

// widths returns the width of each column, with the gap after it.
func (t table) widths() []int {
	widths := make([]int, len(t.head))
	for i, name := range t.head {
		widths[i] = sanitize.Width(name) + columnGap
		for _, r := range t.rows {
			widths[i] = max(widths[i], length(r.cells[i])+columnGap)
		}
	}
	return widths
}

// width returns the number of screen columns that the table needs.
func (t table) width() (total int) {
	for _, width := range t.widths() {
		total += width
	}
	return total - columnGap
}

// lines returns the head and the rows. An empty line sets off each Stack that has several Units.
func (t table) lines() []Line {
	var head [][]span
	for _, name := range t.head {
		head = append(head, []span{{label, name}})
	}
	members := map[string]int{}
	for _, r := range t.rows {
		members[resource.StackOf(r.unit)]++
	}
	widths := t.widths()
	lines := []Line{aligned(head, widths)}
	for i, r := range t.rows {
		stack := resource.StackOf(r.unit)
		previous := resource.StackOf(t.rows[max(i-1, 0)].unit)
		if !t.dense && stack != previous && max(members[stack], members[previous]) > 1 {
			lines = append(lines, Line{})
		}
		lines = append(lines, aligned(r.cells, widths))
		lines = append(lines, r.below...)
	}
	return lines
}

// render returns the text of some lines.
func (s Screen) render(lines []Line) string {
	var b strings.Builder
	for _, line := range lines {
		b.WriteString(line.layout(stream{colour: s.Colour}.paint) + "\n")
	}
	return b.String()
}

// aligned joins cells into a line, and pads each cell but the last to the width of its column.
func aligned(cells [][]span, widths []int) (line Line) {
	for i, cell := range cells {
		line.spans = append(line.spans, cell...)
		if i < len(cells)-1 {
			line.spans = append(line.spans, span{text, strings.Repeat(" ", widths[i]-length(cell))})
		}
	}
	return line
}

func length(spans []span) int { return sanitize.Width(Line{spans: spans}.Text()) }

// oneLine removes the line breaks and control characters from a text, which may come from a document.
func oneLine(s string) string {
	isBlank := func(r rune) bool { return r == ' ' || r == '\t' }
	return strings.Join(strings.FieldsFunc(strings.Join(sanitize.Lines(s), " "), isBlank), " ")
}

// paragraph wraps body into lines. The first line starts with lead, and the others are indented by the width of lead.
func (s Screen) paragraph(lead span, body span) (lines []Line) {
	indent := sanitize.Width(lead.text)
	for _, piece := range s.wrap(oneLine(body.text), indent) {
		lines = append(lines, Line{spans: []span{lead, {body.role, piece}}})
		lead = span{text, strings.Repeat(" ", indent)}
	}
	return lines
}

var wordOrPolicyLine = regexp.MustCompile(policyLine + `|\S+`)

// wrap breaks a text between words. A command that follows a colon is never broken, so that it can be copied.
func (s Screen) wrap(prose string, indent int) (lines []string) {
	room := s.Width - indent
	if s.Width == 0 || sanitize.Width(prose) <= room || strings.HasPrefix(prose, "gitopsctr ") {
		return []string{prose}
	}
	if before, after, found := strings.Cut(prose, ": gitopsctr "); found {
		command, rest, hasRest := strings.Cut(after, "; ")
		lines = append(s.wrap(before+":", indent), "gitopsctr "+command)
		if hasRest {
			lines = append(lines, s.wrap(rest, indent)...)
		}
		return lines
	}
	return Fill(wordOrPolicyLine.FindAllString(prose, -1), room)
}
