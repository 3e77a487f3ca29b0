package plantext

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
)

// An Edit is a line of a plan that describes a change, in a form that can be compared with the plan of another environment.
type Edit struct {
	// Attribute has the symbol and the path of the changed attribute, without any value. It is "" for a line that has only a value.
	Attribute string
	// Text is the line without its padding.
	Text string
}

// Edits returns the changes of a block. It omits the old values of a removed resource. For Terraform, it also omits the other text that
// differs between any two deployments of one change: unchanged attributes such as IDs, and the old values of those that become unknown.
// A change in a multi-line text also has its position, because two sections of a file or two statements of a policy can have equal lines.
func (p Plan) Edits(b Block) (edits []Edit) {
	switch {
	case p.Plain: // nothing tells its names from its values
		for _, line := range b.Lines {
			edits = append(edits, Edit{line.Text, line.Text})
		}
	case b.Role == Legend, b.Role == Total:
	case b.Action == changeset.Destroy, b.Action == changeset.Forget:
		for _, line := range b.Lines {
			if indentOf(line.Text) <= resourceIndent && line.Mark == Detail { // the heading and its notes
				edits = append(edits, Edit{Text: line.Text})
			}
		}
	case b.isObject:
		return objectEdits(b.Lines)
	default:
		return terraformEdits(b.Lines, "")
	}
	return edits
}

const unknown = "(known after apply)"

// attributeStart matches the symbol and the name of a changed attribute or nested block in Terraform's plan.
var attributeStart = regexp.MustCompile(`^ +([-+~]) ([\w-]+|"(?:[^"\\]|\\.)*")(?: += | \{| \()`)

// terraformEdits returns the edits of some attributes, with those of the lines that are nested in each. parent is their path.
func terraformEdits(lines []Line, parent string) (edits []Edit) {
	unknownBlock := "" // the old blocks of this path follow the line that calls them unknown
	for len(lines) > 0 {
		line, path := lines[0], parent
		nested, closing, rest := splitValue(lines)
		lines = rest
		if !describesChange(line) {
			edits = append(edits, terraformEdits(nested, path)...)
			continue
		}
		edit := Edit{Text: alignment.ReplaceAllString(line.Text, "$1 = ") + closing}
		if m := attributeStart.FindStringSubmatch(line.Text); m != nil {
			path += "." + m[2]
			edit.Attribute = m[1] + path
		}
		switch {
		case edit.Attribute == "-"+unknownBlock:
		case line.Mark == Changed && (endsUnknown(line.Text) || endsUnknown(closing)):
			unknownBlock = path
			edits = append(edits, Edit{edit.Attribute, path + " = " + unknown})
		case opensHeredoc(line.Text):
			edits = append(edits, edit, positionsIn(nested))
			for _, text := range nested {
				if text.Mark != Context {
					edits = append(edits, Edit{Text: text.Text})
				}
			}
		case opensJSON(line.Text):
			edits = append(edits, edit, positionsIn(nested))
			edits = append(edits, terraformEdits(nested, path)...)
		default:
			edits = append(edits, edit)
			edits = append(edits, terraformEdits(nested, path)...)
		}
	}
	return edits
}

// hiddenElements matches Terraform's count of the elements that it omits from a list.
var hiddenElements = regexp.MustCompile(`^ +# \(\d+ unchanged elements? hidden\)$`)

// positionsIn returns the numbers of the changed lines of a heredoc or a JSON text, and the counts of the elements that it omits.
func positionsIn(text []Line) Edit {
	var positions []string
	for i, line := range text {
		if line.Mark != Context {
			positions = append(positions, strconv.Itoa(i))
		} else if hiddenElements.MatchString(line.Text) {
			positions = append(positions, line.Text)
		}
	}
	return Edit{Text: strings.Join(positions, " ")}
}

func opensJSON(line string) bool {
	return strings.HasSuffix(strings.TrimSuffix(line, forcesReplacement), "jsonencode(")
}

// splitValue returns the lines that are nested in the first one, the line that follows them if it gives a new value, and the rest.
func splitValue(lines []Line) (nested []Line, closing string, rest []Line) {
	end := 1
	for end < len(lines) && isNested(lines[end].Text, nameColumn(lines[0].Text)) {
		end++
	}
	if end < len(lines) && valueEnd.MatchString(lines[end].Text) {
		return lines[1:end], lines[end].Text, lines[end+1:]
	}
	return lines[1:end], "", lines[end:]
}

func endsUnknown(line string) bool {
	return strings.HasSuffix(strings.TrimSuffix(line, forcesReplacement), unknown)
}

// describesChange reports whether a line of Terraform's plan changes something, names the item that changes, or is prose.
func describesChange(line Line) bool {
	isProse := line.Text != "" && indentOf(line.Text) == 0
	return line.Mark != Context || isProse || itemName.MatchString(line.Text)
}

// fieldStart matches the symbol and the key of a changed line in the diff of an object.
var fieldStart = regexp.MustCompile(`^([-+])[ -]*([\w./-]+):(?: |$)`)

// objectEdits returns all lines of an object's diff, and the location of each hunk. Only the unchanged lines say which option, rule or
// section a changed line belongs to.
func objectEdits(lines []Line) (edits []Edit) {
	var at location
	for _, line := range lines {
		edit := Edit{Text: line.Text}
		if line.Mark == Hunk {
			at = locationOf(line.Text)
			edit.Text = string(at)
		} else if m := fieldStart.FindStringSubmatch(line.Text); m != nil {
			edit.Attribute = m[1] + at.path() + "." + m[2]
		}
		edits = append(edits, edit)
	}
	return edits
}
