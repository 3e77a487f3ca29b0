// Package excerpt selects the part of a failed tool's output that an error quotes. Short output stays whole. Of long output it keeps a block
// around the first error, which has the cause, and the end, which has the tool's summary. Callers redact the lines first.
package excerpt

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A limit is the room for some lines.
type limit struct{ lines, bytes int }

var (
	whole = limit{lines: 100, bytes: 16 << 10}
	// end applies to the tail, and to Terraform's output if it has no error.
	end = limit{lines: 20, bytes: 4 << 10}
)

// A line is a line of the output that is not blank.
type line struct {
	index int
	text  string
}

// A Builder collects output of any length in bounded memory. The zero value is ready to use.
type Builder struct {
	// Terraform omits everything before the first error diagnostic. A failed plan prints values that were never inspected for secrets.
	Terraform bool

	count int
	// recent are the last lines. block are the lines from the first error on, or the first lines while there is none. lead precedes that
	// error: test runners and interpreters print its details first.
	recent, block, lead []line
	hasError            bool
	// tail is like recent, but includes the lines before Terraform's first error.
	tail []string

	provisioners provisionerFilter
	// withheld are the last lines that the filter has removed or changed.
	withheld []string
}

// Add takes the next line, without its line feed.
func (b *Builder) Add(text string) {
	if strings.TrimSpace(text) == "" {
		return
	}
	b.tail = append(b.tail[max(0, len(b.tail)+1-end.lines):], text)
	quotable := b.provisioners.next(text)
	if !slices.Contains(quotable, text) {
		b.withheld = append(b.withheld[max(0, len(b.withheld)+1-whole.lines):], text)
	}
	for _, quoted := range quotable {
		b.quote(quoted)
	}
}

// quote takes a line that the excerpt may have.
func (b *Builder) quote(text string) {
	switch {
	case b.Terraform && strings.HasPrefix(withoutColor(text), continuesAnyway):
		b.hasError = false
	case b.hasError:
	case b.Terraform && startsDiagnostic(text):
		b.hasError, b.count, b.recent, b.block = true, 0, nil, nil
	case !b.Terraform && errorIn(text) != "":
		b.hasError, b.lead, b.block = true, slices.Clone(b.recent), nil
	}
	next := line{b.count, text}
	b.count++
	if len(b.block) < whole.lines {
		b.block = append(b.block, next)
	}
	b.recent = append(b.recent[max(0, len(b.recent)+1-whole.lines):], next)
}

// Withheld returns the last lines with a provisioner's command or suppressed output, for matching patterns. They may have secrets.
func (b *Builder) Withheld() string { return strings.Join(b.withheld, "\n") }

// Tail returns the last lines, for matching patterns. Do not quote them: unlike the excerpt, they may have a part of a Terraform plan.
func (b *Builder) Tail() string { return strings.Join(b.tail, "\n") }

// String returns the excerpt. A line in the place of each gap counts the omitted lines.
func (b *Builder) String() string {
	if b.Terraform && !b.hasError {
		return join(end.last(clipped(b.recent, end.bytes-1)))
	}
	return b.within(whole)
}

func (b *Builder) within(room limit) string {
	if len(room.last(b.recent)) == b.count {
		return join(b.recent)
	}
	longest := room.bytes / 4
	kept := slices.Concat(room.percent(15).last(b.lead), room.percent(50).first(clipped(b.block, longest)))
	for _, l := range kept {
		room = room.after(l)
	}
	isKept := func(l line) bool { return l.index <= kept[len(kept)-1].index }
	return join(append(kept, room.last(slices.DeleteFunc(clipped(b.recent, longest), isKept))...))
}

// Shorten cuts an error to about a number of bytes, which must be at least 100. It keeps the first line, and takes an excerpt of the
// others. Those may be an excerpt already.
func Shorten(message string, bytes int) string {
	heading, output, quotes := strings.Cut(message, "\n")
	if len(message) <= bytes || !quotes {
		return message
	}
	var b Builder
	for text := range strings.SplitSeq(output, "\n") {
		if omitted := Omitted(text); omitted > 0 {
			b.count += omitted
			continue
		}
		b.Add(text)
	}
	return heading + "\n" + b.within(limit{whole.lines, max(bytes-len(heading), bytes/2)})
}

var gap = regexp.MustCompile(`^… (\d{1,9}) lines? left out …$`)

// Omitted returns the number of lines that a line of an excerpt stands for, or 0 if the tool has printed it.
func Omitted(text string) int {
	match := gap.FindStringSubmatch(text)
	if match == nil {
		return 0
	}
	n, _ := strconv.Atoi(match[1]) // it has at most nine digits
	return n
}

func join(lines []line) string {
	var texts []string
	next := 0
	for _, l := range lines {
		if l.index > next {
			texts = append(texts, "… "+wording.Count(l.index-next, "line")+" left out …")
		}
		texts = append(texts, l.text)
		next = l.index + 1
	}
	return strings.Join(texts, "\n")
}

// clipped returns a copy of some lines in which none is longer than a number of bytes.
func clipped(lines []line, bytes int) []line {
	const mark = " …"
	lines = slices.Clone(lines)
	for i, l := range lines {
		if len(l.text) > bytes {
			lines[i].text = strings.ToValidUTF8(l.text[:bytes-len(mark)], "") + mark
		}
	}
	return lines
}

func (room limit) percent(n int) limit { return limit{room.lines * n / 100, room.bytes * n / 100} }

func (room limit) after(l line) limit { return limit{room.lines - 1, room.bytes - len(l.text) - 1} }

func (room limit) isExceeded() bool { return room.lines < 0 || room.bytes < 0 }

// first returns the first lines that fit.
func (room limit) first(lines []line) []line {
	for i, l := range lines {
		if room = room.after(l); room.isExceeded() {
			return lines[:i]
		}
	}
	return lines
}

// last returns the last lines that fit.
func (room limit) last(lines []line) []line {
	for i, l := range slices.Backward(lines) {
		if room = room.after(l); room.isExceeded() {
			return lines[i+1:]
		}
	}
	return lines
}
