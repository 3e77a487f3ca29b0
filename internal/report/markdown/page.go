package markdown

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A page is Markdown with a size limit. If it overflows, its longest plans are cut. Parts that still do not fit are omitted by rank, and
// counted in a note.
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
	// elastic has the parts that can be cut, by their index in parts.
	elastic map[int]elasticText
}

// An elasticText renders Markdown in about limit bytes.
type elasticText func(limit int) string

// unlimited is the limit at which an elasticText is whole.
const unlimited = math.MaxInt

// addElastic adds a <details> element whose body is cut if the page overflows. element is folded or expanded.
func (s *section) addElastic(rank int, element func(summary, body string) string, summary string, body elasticText) {
	s.addElasticText(rank, func(limit int) string { return element(summary, body(limit)) })
}

// addElasticText adds any part that is cut if the page overflows.
func (s *section) addElasticText(rank int, text elasticText) {
	if s.elastic == nil {
		s.elastic = map[int]elasticText{}
	}
	s.elastic[len(s.parts)] = text
	s.parts = append(s.parts, part{text(unlimited), rank})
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
	if whole := p.whole(); len(whole) <= limit {
		return whole
	}
	if shortest := p.cut(shortestCut); len(shortest.whole()) > limit {
		return shortest.omitToFit(limit)
	}
	return p.cutToFit(limit)
}

// cutToFit renders a page that fits with the shortest cut. All elastic parts get the same share, about the highest at which the page
// fits. So the longest part is cut first.
func (p page) cutToFit(limit int) string {
	fits, overflows := shortestCut, limit
	for overflows-fits > fits/50 {
		share := min(2*fits, (fits+overflows)/2) // it grows from below, because large shares are slow to render
		if len(p.cut(share).whole()) <= limit {
			fits = share
		} else {
			overflows = share
		}
	}
	return p.cut(fits).whole()
}

// omitToFit renders the parts that fit, and a note about the others.
func (p page) omitToFit(limit int) string {
	kept := p.fit(limit - len(p.head) - noteSize)
	text := p.join(func(s, i int) bool { return kept[partIndex{s, i}] }) + p.note(kept)
	if len(text) > limit {
		return strings.ToValidUTF8(text[:max(limit, 0)], "")
	}
	return text
}

// shortestCut is the size in bytes below which a part is omitted instead of cut.
const shortestCut = 1500

// cut returns a copy of the page in which each elastic part has about limit bytes at most.
func (p page) cut(limit int) page {
	p.sections = slices.Clone(p.sections)
	for s, section := range p.sections {
		parts := slices.Clone(section.parts)
		for i, text := range section.elastic {
			if len(parts[i].text) > limit {
				parts[i].text = text(limit)
			}
		}
		p.sections[s].parts = parts
	}
	return p
}

func (p page) whole() string { return p.join(func(int, int) bool { return true }) }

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
		if n > 0 {
			missing = append(missing, wording.Count(n, section.name))
		}
	}
	return "\n_Omitted to fit the size limit: " + strings.Join(missing, ", ") + ". " + cmp.Or(p.where,
		"See the job log.") + "_\n"
}
