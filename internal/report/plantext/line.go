package plantext

import "strings"

// A Line is one line of a plan.
type Line struct {
	// Text is the line as the tool printed it. If it is Added, Removed or Changed, its symbol follows the indentation.
	Text string
	Mark Mark
}

// A Mark says how a Line differs between the two states of its resource.
type Mark int

// The marks.
const (
	Context Mark = iota
	Added
	Removed
	Changed
	// Detail belongs to a change, but has no symbol. Examples are a heading, and a line of a heredoc that is added as a whole.
	Detail
	// Hunk is the heading of a hunk in a unified diff.
	Hunk
)

// Diff returns the line for a highlighter of diffs, which reads only the first column.
func (l Line) Diff() string {
	indent := indentOf(l.Text)
	//exhaustive:enforce
	switch l.Mark {
	case Added, Removed:
		return l.Text[indent:indent+1] + l.Text[:indent] + l.Text[indent+1:]
	case Changed:
		return "!" + l.Text[:indent] + l.Text[indent+1:]
	case Hunk:
		if at := locationOf(l.Text); at != "" { // the heading's ranges belong to no file that the reader has
			return "@@ " + string(at) + " @@"
		}
	case Context, Detail:
		if strings.IndexAny(l.Text, "+-!<>") == 0 {
			return " " + l.Text
		}
	}
	return l.Text
}

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
