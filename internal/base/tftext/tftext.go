// Package tftext parses the lines of a plan that Terraform or OpenTofu has printed without colours. The driver and the reports share it, so
// that both read a line alike. It accepts any text, and does not decide what is shown or hidden.
package tftext

import (
	"regexp"
	"strconv"
	"strings"
)

// A Line is one line of the tool's output.
type Line struct {
	Text string
	Kind Kind
	// Address and Deposed identify the object of a Resource. Action is the planned change, such as "create", and External the one that was
	// made outside the tool. MovedTo is set for a "move".
	Address, Deposed, Action, External, MovedTo string
	// Column is the position after the indentation and the Symbol, such as "~". Name is the attribute or key that is assigned there, if any,
	// and Value is the rest of the line.
	Column              int
	Symbol, Name, Value string
}

// A Kind is the place of a line in the structure of the output.
type Kind int

// The kinds. Those from NoChanges on are headings.
const (
	Other    Kind = iota // a value, a note, progress or prose
	Resource             // the first line of a resource's change
	Footer               // the first line after the plan, or of a warning
	Error
	NoChanges
	Drift
	Legend
	Actions
	Outputs
	Totals
)

// kinds are the starts of the lines that structure the output. Values are always indented, so they cannot match.
var kinds = map[string]Kind{
	"No changes.": NoChanges, "Note: Objects have changed": Drift, "Changes to Outputs:": Outputs, "Plan: ": Totals, "Error: ": Error,
	"Terraform used the selected providers": Legend, "Terraform will perform the following": Actions,
	"OpenTofu used the selected providers": Legend, "OpenTofu will perform the following": Actions,
	"╷": Footer, "Warning: ": Footer, "Saved the plan to": Footer, "Note: You didn't use": Footer, "Releasing state lock": Footer,
}

// actions and externalActions are the words after the address of a Resource.
var (
	actions = map[string]string{
		"will be created": "create", "will be updated": "update", "will be destroyed": "destroy", "will be imported": "import",
		"must be replaced": "replace", "will be replaced": "replace", "is tainted": "replace", "has moved to": "move",
		"will no longer be managed": "forget", "will be removed from": "forget", "will be read": "read",
	}
	externalActions = map[string]string{"has changed": "update", "has been deleted": "destroy"}
)

// Quoted is the pattern of a string as the tool prints it.
const Quoted = `"(?:[^"\\]|\\.)*"`

var (
	resourceLine = regexp.MustCompile(`^ {1,2}# ((?:[^\s"(]|` + Quoted + `)+)(?: \(deposed object (\w+)\))? (has moved to (.*)|.*)`)
	oldValueEnd  = regexp.MustCompile(`^ +([\]})]|EOT) -> `)
	heredocStart = regexp.MustCompile(`(^| -> )<<-EOT( # forces replacement)?$`)
	// The following patterns match every text, so their groups may be empty.
	lineStart  = regexp.MustCompile(`^( *(?:([-+~.]|-/\+|\+/-|<=)(?: |$))?)(?:(` + Quoted + `|[^\s"]+) += )?`)
	blockStart = regexp.MustCompile(`^(?:([\w-]+|` + Quoted + `) [{(])?`)
	movedFrom  = regexp.MustCompile(`^(?: {1,2}# \(moved from (.+)\)$)?`)
)

// Parse parses a line without its line feed. The text of a heredoc can look like anything, so the caller must pass that to HeredocMargin.
func Parse(text string) Line {
	m := lineStart.FindStringSubmatch(text)
	l := Line{Text: text, Kind: KindOf(text), Column: len(m[1]), Symbol: m[2], Name: m[3], Value: text[len(m[0]):]}
	if m := resourceLine.FindStringSubmatch(text); m != nil {
		l.Kind, l.Address, l.Deposed, l.MovedTo = Resource, m[1], m[2], m[4]
		l.Action, l.External = byPrefix(actions, m[3]), byPrefix(externalActions, m[3])
	}
	return l
}

// KindOf returns the kind of a line that is not indented, and Other for the rest.
func KindOf(text string) Kind { return byPrefix(kinds, text) }

// IsHeading reports whether the line starts a part of the plan.
func (k Kind) IsHeading() bool { return k >= NoChanges }

// byPrefix returns the entry whose key starts a text, or the zero value. No key may start another.
func byPrefix[V any](table map[string]V, text string) (none V) {
	for prefix, value := range table {
		if strings.HasPrefix(text, prefix) {
			return value
		}
	}
	return none
}

// MovedFrom returns the former address in a note below a Resource, or "".
func (l Line) MovedFrom() string { return movedFrom.FindStringSubmatch(l.Text)[1] }

// Block returns the name of the nested block that the line starts, or "".
func (l Line) Block() string { return blockStart.FindStringSubmatch(l.Text[l.Column:])[1] }

// Count returns the number that the Totals have for a verb, such as "add", or 0.
func (l Line) Count(verb string) int {
	before, _, _ := strings.Cut(l.Text, " to "+verb)
	n, _ := strconv.Atoi(before[strings.LastIndexByte(before, ' ')+1:])
	return n
}

// EndsWith reports whether the value ends with a text, apart from the note that it forces a replacement.
func (l Line) EndsWith(end string) bool {
	return strings.HasSuffix(strings.TrimSuffix(l.Value, " # forces replacement"), end)
}

// EndsOldValue reports whether the line ends an old value of several lines, which the new value follows.
func (l Line) EndsOldValue() bool { return oldValueEnd.MatchString(l.Text) }

// OpensHeredoc reports whether a string of several lines follows. Only columns count in its text. That is indented by four more than the
// attribute's name and the closing EOT, and its symbols by two:
//
//	~ packages = <<-EOT
//	      - unchanged
//	    + - added
//	  EOT
func (l Line) OpensHeredoc() bool { return heredocStart.MatchString(l.Value) }

// ClosesHeredoc reports whether a later line ends the heredoc that l opens.
func (l Line) ClosesHeredoc(later string) bool {
	return strings.HasPrefix(later, strings.Repeat(" ", l.Column)+"EOT")
}

// HeredocMargin returns the indentation and the symbol of a line in the heredoc that l opens. It is "" if the line lacks them, as the rest
// of a split line does.
func (l Line) HeredocMargin(line string) string {
	if len(line) < l.Column+4 || !strings.HasPrefix(line, strings.Repeat(" ", l.Column+2)) {
		return ""
	}
	return line[:l.Column+4]
}
