package inspect

import (
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// overviewText prints the tables of Units by environment and the remarks, each after an empty line.
func overviewText(overview report.Overview, now time.Time) string {
	var b strings.Builder
	for _, grid := range overview.Grids() {
		head := []string{"UNIT"}
		for _, name := range grid.Environments {
			head = append(head, strings.ToUpper(name))
		}
		var rows [][]string
		for _, row := range grid.Rows {
			cells := []string{row.Unit}
			for _, u := range row.Cells {
				version, age, flags := u.Cell(now)
				cells = append(cells, orDash(strings.Join(strings.Fields(version+" "+age+" "+strings.ToUpper(flags)), " ")))
			}
			rows = append(rows, cells)
		}
		b.WriteByte('\n')
		writeTable(&b, head, rows)
	}
	for _, remark := range overview.Remarks() {
		b.WriteString("\n" + strings.Map(printable, remark.Text) + "\n")
		for _, item := range remark.Items {
			b.WriteString("  " + strings.Map(printable, item) + "\n")
		}
	}
	return b.String()
}
