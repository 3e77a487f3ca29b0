package inspect

import (
	"strings"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// writeTable writes left-aligned columns, two spaces apart. head may be nil. Control and bidirectional characters become spaces, so that
// documents cannot break rows or control the terminal.
func writeTable(b *strings.Builder, head []string, rows [][]string) {
	columns := len(head)
	if head == nil && len(rows) > 0 {
		columns = len(rows[0])
	}
	widths := make([]int, columns)
	for i, h := range head {
		widths[i] = sanitize.Width(h)
	}
	for _, row := range rows {
		for i, cell := range row {
			row[i] = strings.Map(printable, cell)
			widths[i] = max(widths[i], sanitize.Width(row[i]))
		}
	}
	if head != nil {
		rows = append([][]string{head}, rows...)
	}
	for _, row := range rows {
		var line strings.Builder
		for i, cell := range row {
			line.WriteString(cell)
			if i < len(row)-1 {
				line.WriteString(strings.Repeat(" ", widths[i]-sanitize.Width(cell)+2))
			}
		}
		b.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
}

func printable(r rune) rune {
	if unicode.In(r, unicode.Cc, unicode.Bidi_Control) {
		return ' '
	}
	return r
}
