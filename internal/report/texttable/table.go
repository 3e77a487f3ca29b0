// Package texttable writes the plain tables of get, describe and history.
package texttable

import (
	"cmp"
	"strings"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Write writes left-aligned columns, two spaces apart. head may be nil. Control and bidirectional characters become spaces, so that
// documents cannot break rows or control the terminal.
func Write(b *strings.Builder, head []string, rows [][]string) {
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
			row[i] = strings.Map(Printable, cell)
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

// Printable replaces a control or bidirectional character with a space.
func Printable(r rune) rune {
	if unicode.In(r, unicode.Cc, unicode.Bidi_Control) {
		return ' '
	}
	return r
}

// OrDash returns a cell that is not empty.
func OrDash(s string) string { return cmp.Or(s, "-") }
