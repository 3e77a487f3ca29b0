package comments

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// index renders one line per distinct plan, within the size limit. Its hidden last line has the rowDigest of each listed comment.
func (p page) index() string {
	text, digests := "### Environments\n\n", ""
	unlisted := len(p.current())
	for _, e := range indexEntries(p.current()) {
		if len(text)+len(e.text)+len(digests)+len(e.digests()) > Limit-reserve {
			text += fmt.Sprintf("- and %d more\n", unlisted)
			break
		}
		text += e.text + "\n"
		digests += e.digests()
		unlisted -= len(e.notes)
	}
	text += rowsMark + strings.TrimSpace(digests) + markSuffix
	return indexMark + digest(text) + markSuffix + text
}

// An indexEntry is a line of the index, and the comments that it lists.
type indexEntry struct {
	text  string
	notes []note
}

func (e indexEntry) digests() (text string) {
	for _, n := range e.notes {
		text += n.rowDigest() + " "
	}
	return text
}

// indexEntries lists the rare plans first. Plans that differ only in values are nested below one line.
func indexEntries(notes []note) (entries []indexEntry) {
	similar := lists.RareFirst(notes, func(n note) string { return n.compared.Changes })
	othersAgree := slices.ContainsFunc(similar, func(group []note) bool { return len(group) > 1 })
	for _, group := range similar {
		distinct := lists.RareFirst(group, func(n note) string { return n.compared.Values })
		switch isOdd := len(group) == 1 && group[0].compared.Values != "" && othersAgree; {
		case isOdd:
			entries = append(entries, indexEntry{group[0].row() + " · **differs from all others**", group})
		case len(distinct) == 1:
			entries = append(entries, indexEntry{equalRow(group), group})
		default:
			entries = append(entries, indexEntry{text: fmt.Sprintf("- **%d plans change the same attributes, and differ only in values:**", len(group))})
			for _, equal := range distinct {
				entries = append(entries, indexEntry{"  " + equalRow(equal), equal})
			}
		}
	}
	return entries
}

// equalRow returns the line of equal plans. It is the row of an open one, with links to the others.
func equalRow(equal []note) string {
	open := max(0, slices.IndexFunc(equal, func(n note) bool { return !n.compared.folded }))
	var others []string
	for _, n := range slices.Delete(slices.Clone(equal), open, open+1) {
		if n.URL == "" {
			others = append(others, n.compared.Name)
		} else {
			others = append(others, "["+n.compared.Name+"]("+n.URL+")")
		}
	}
	if len(others) == 0 {
		return equal[open].row()
	}
	return equal[open].row() + " · **the same plan** in " + wording.All(others)
}

// row returns the note's own line in the index.
func (n note) row() string {
	row := "- " + cmp.Or(n.listed, n.line)
	if n.URL == "" {
		return row
	}
	return row + " · [details](" + n.URL + ")"
}

// rowDigest covers all that the index takes from the note. Its row does not suffice, because a new plan may have the same headline.
func (n note) rowDigest() string { return digest(fmt.Sprint(n.row(), n.compared)) }
