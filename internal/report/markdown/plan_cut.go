package markdown

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/plantext"
)

// within renders the plan in about limit bytes. where says where to find the text that it omits.
//
// Unchanged text goes first. If that is not enough, whole entries go: repeated changes, then distinct ones, and losses last. An oversized
// entry is shortened instead, so that it displaces no other.
func (v planView) within(limit int, where string) string {
	if len(v.whole) <= limit {
		return v.whole
	}
	var shown, omitted []planEntry
	for i, size := range allot(v.condensed, limit) {
		if e := v.condensed[i]; size > 0 {
			shown = append(shown, e.shortened(size))
		} else {
			omitted = append(omitted, e)
		}
	}
	return renderEntries(shown, v.language) + "\n_Shortened to fit the size limit. " + where + "_\n" + omissions(omitted, limit/8)
}

// excerptSize is the room, in bytes, that an oversized entry is sure to get.
const excerptSize = 1000

// allot divides room among entries, and returns the bytes for each. An entry that is left out gets none. An entry is oversized if it would
// take more than half of the room.
func allot(entries []planEntry, room int) []int {
	order, needs := make([]int, len(entries)), make([]int, len(entries))
	for i, e := range entries {
		order[i], needs[i] = i, e.size()
		if e.size() > room/2 {
			needs[i] = min(excerptSize, room/2)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(entries[a].rank(), entries[b].rank()), cmp.Compare(needs[a], needs[b]))
	})
	sizes := make([]int, len(entries))
	var oversized []int
	for _, i := range order {
		if needs[i] > room {
			break
		}
		sizes[i] = needs[i]
		room -= needs[i]
		if needs[i] < entries[i].size() {
			oversized = append(oversized, i)
		}
	}
	for _, i := range oversized {
		sizes[i] += room / len(oversized)
	}
	return sizes
}

// rank orders the entries of a plan. Those of the highest rank are left out first.
func (e planEntry) rank() int {
	if e.Action.Loses() {
		return 0
	}
	return 1 + len(e.Others)
}

func (e planEntry) size() int { return len(e.code) + len("\n\n") + len(e.others) }

// shortened returns the entry with at most size bytes of code. It clips long lines first, so that every line of a diff keeps its start,
// which has the symbol.
func (e planEntry) shortened(size int) planEntry {
	if len(e.code) <= size {
		return e
	}
	lines := strings.Split(e.code, "\n")
	for i, line := range lines {
		if width := size / 5; len(line) > width {
			lines[i] = strings.ToValidUTF8(line[:width], "") + " …"
		}
	}
	e.code = shortenLines(strings.Join(lines, "\n"), size)
	return e
}

// omissions names the resources of the entries that are left out, by action, in about limit bytes.
func omissions(entries []planEntry, limit int) string {
	var labels []string
	addresses := map[string][]string{}
	otherLines := 0
	for _, e := range entries {
		if e.Role != plantext.Resource {
			otherLines += strings.Count(e.code, "\n") + 1
			continue
		}
		label := string(e.Action)
		if e.isRepeated() {
			label = "repeated updates of"
		}
		if addresses[label] == nil {
			labels = append(labels, label)
		}
		addresses[label] = append(addresses[label], e.addresses()...)
	}
	var items []string
	for _, label := range labels {
		items = append(items, label+" "+addressList(addresses[label], limit/len(labels)))
	}
	if otherLines > 0 {
		items = append(items, wording.Count(otherLines, "other line"))
	}
	if len(items) == 0 {
		return ""
	}
	return "\nLeft out:\n\n- " + strings.Join(items, "\n- ") + "\n"
}

// addressList names at least one address, and as many as fit about limit bytes. It counts the others.
func addressList(addresses []string, limit int) string {
	named := 0
	for used := 0; named < len(addresses) && used <= limit; named++ {
		used += len(addresses[named]) + len("``, ")
	}
	return wording.Some(addressSpans(addresses), named)
}
