package markdown

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A page is Markdown with a size limit. Parts that do not fit are omitted by rank, and counted in a note.
type page struct {
	head     string // always kept
	where    string // says where to find the omitted parts; default: the job log
	sections []section
}

// A section is a list of parts between an opening and a closing text. It is omitted entirely if none of its parts fits.
type section struct {
	name        string // the noun for one part in the note about omitted parts, such as "row"
	open, close string
	parts       []part
}

// newTable returns a section whose parts are the rows of a table.
func newTable(columns ...string) section {
	return section{name: "row", open: "\n" + tableRow(columns) + "|" + strings.Repeat(" --- |", len(columns)) + "\n"}
}

func (s *section) addRow(rank int, cells ...string) {
	s.parts = append(s.parts, part{tableRow(cells), rank})
}

func tableRow(cells []string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

// A part is the smallest piece that is kept or omitted. Parts of a higher rank are omitted first.
type part struct {
	text string
	rank int
}

// The ranks of parts, most important first. A page that is too large omits the last ones first.
const (
	rankFailed    = iota // a failed Unit and its error, or a remark that must stay
	rankDestroyed        // a Unit that loses resources
	rankProblem          // an error or warning of the run, or a step that the reader should take
	rankAttention        // a Unit that changes
	rankWaiting          // a waiting Unit
	rankRefs             // the commits and tools of the run
	rankUnchanged        // an unchanged Unit
	rankPlan             // the text of a plan or diff
	rankGraph            // the dependency graph
)

// A partIndex locates a part in a page.
type partIndex struct{ section, part int }

const noteSize = 600 // reserved for the note about omitted parts

// render returns the page in at most limit bytes.
func (p page) render(limit int) string {
	whole := p.join(func(int, int) bool { return true })
	if len(whole) <= limit {
		return whole
	}
	kept := p.fit(limit - len(p.head) - noteSize)
	text := p.join(func(s, i int) bool { return kept[partIndex{s, i}] }) + p.note(kept)
	if len(text) > limit {
		return strings.ToValidUTF8(text[:max(limit, 0)], "")
	}
	return text
}

// fit chooses parts by rank, then in reading order, while the budget lasts.
func (p page) fit(budget int) map[partIndex]bool {
	var order []partIndex
	for s := range p.sections {
		for i := range p.sections[s].parts {
			order = append(order, partIndex{s, i})
		}
	}
	slices.SortStableFunc(order, func(a, b partIndex) int {
		return cmp.Compare(p.sections[a.section].parts[a.part].rank, p.sections[b.section].parts[b.part].rank)
	})
	kept := map[partIndex]bool{}
	opened := map[int]bool{}
	for _, at := range order {
		s := p.sections[at.section]
		size := len(s.parts[at.part].text)
		if !opened[at.section] {
			size += len(s.open) + len(s.close)
		}
		if size > budget {
			continue
		}
		budget -= size
		kept[at] = true
		opened[at.section] = true
	}
	return kept
}

// join returns the head of the page and the parts for which keep returns true.
func (p page) join(keep func(section, part int) bool) string {
	var b strings.Builder
	b.WriteString(p.head)
	for s, section := range p.sections {
		opened := false
		for i, part := range section.parts {
			if !keep(s, i) {
				continue
			}
			if !opened {
				b.WriteString(section.open)
				opened = true
			}
			b.WriteString(part.text)
		}
		if opened {
			b.WriteString(section.close)
		}
	}
	return b.String()
}

// note returns the closing note, which counts the omitted parts of each section.
func (p page) note(kept map[partIndex]bool) string {
	var missing []string
	for s, section := range p.sections {
		n := 0
		for i := range section.parts {
			if !kept[partIndex{s, i}] {
				n++
			}
		}
		switch {
		case n == 1:
			missing = append(missing, "1 "+section.name)
		case n > 1:
			missing = append(missing, fmt.Sprintf("%d %ss", n, section.name))
		}
	}
	return "\n_Omitted to fit the size limit: " + strings.Join(missing, ", ") + ". " + cmp.Or(p.where,
		"See the job log.") + "_\n"
}
