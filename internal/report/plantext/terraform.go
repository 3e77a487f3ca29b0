package plantext

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/tftext"
)

// readTerraform reads the plan that Terraform or OpenTofu prints.
func readTerraform(lines []string) (blocks []Block) {
	for len(lines) > 0 {
		b := terraformBlock(lines[0])
		end := 1
		for end < len(lines) && b.continuesWith(lines[end-1], lines[end]) {
			end++
		}
		b.addTerraform(lines[:end])
		blocks = append(blocks, b)
		lines = lines[end:]
	}
	return blocks
}

// terraformBlock returns the empty block that a line would start.
func terraformBlock(line string) Block {
	switch l := tftext.Parse(line); {
	case l.Kind == tftext.Legend, l.Kind == tftext.Actions:
		return Block{Role: Legend}
	case l.Kind == tftext.Totals:
		return Block{Role: Total}
	case l.Action != "": // a change outside Terraform has none, and so stays in the remark that introduces it
		return Block{Role: Resource, Address: l.Address, Action: changeset.Action(l.Action)}
	}
	return Block{Role: Remark}
}

// continuesWith reports whether a line of Terraform's plan belongs to the block that has the previous line.
func (b *Block) continuesWith(previous, line string) bool {
	startsBlock := indentOf(line) <= resourceIndent && terraformBlock(line).Role != Remark
	switch {
	case line == "":
		return true
	case b.Role == Total || startsBlock:
		return false
	case b.Role == Legend:
		return previous != ""
	case b.Role == Resource:
		return previous != "" || indentOf(line) > resourceIndent
	}
	return true
}

// resourceIndent is the indentation of a resource's heading, its notes and the line with its type.
const resourceIndent = 2

// addTerraform marks and adds the lines of a block.
func (b *Block) addTerraform(lines []string) {
	for i := 0; i < len(lines); i++ {
		l := tftext.Parse(lines[i])
		mark := terraformMark(l)
		b.add(l.Text, mark)
		namesResource := i == 0 || (indentOf(l.Text) == resourceIndent && strings.HasPrefix(l.Value, "resource "))
		isSignificant := mark != Context || namesItem(l)
		if b.Action == changeset.Update && isSignificant && !namesResource {
			b.signature = append(b.signature, withoutPadding(l))
		}
		for _, text := range heredoc(l, lines[i+1:]) {
			b.add(text.Text, text.Mark)
			if text.Mark != Context {
				b.signature = append(b.signature, text.Text)
			}
			i++
		}
	}
}

// symbols are the marks of Terraform's symbols. A replacement counts as a removal.
var symbols = map[string]Mark{"+": Added, "-": Removed, "~": Changed, "-/+": Removed, "+/-": Removed}

// terraformMark returns the mark of a line outside a heredoc.
func terraformMark(l tftext.Line) Mark {
	isNote := strings.HasPrefix(strings.TrimLeft(l.Text, " "), "# ") && !strings.HasSuffix(l.Value, " hidden)")
	if isNote || l.EndsOldValue() {
		return Detail
	}
	return symbols[l.Symbol]
}

// heredoc returns the text of the heredoc that a line opens, if any.
func heredoc(opening tftext.Line, following []string) (text []Line) {
	if !opening.OpensHeredoc() {
		return nil
	}
	for _, line := range following {
		if opening.ClosesHeredoc(line) {
			break
		}
		margin := opening.HeredocMargin(line + " ") // an empty line may end with its symbol
		text = append(text, Line{line, symbols[strings.TrimSpace(margin)]})
	}
	hasSymbols := slices.ContainsFunc(text, func(l Line) bool { return l.Mark != Context })
	if terraformMark(opening) != Context && !hasSymbols { // the value is added or removed as a whole
		for i := range text {
			text[i].Mark = Detail
		}
	}
	return text
}

// namesItem reports whether a line is an unchanged attribute by which Terraform identifies a nested block or object.
func namesItem(l tftext.Line) bool {
	const nestedColumn = 12
	return l.Symbol == "" && l.Column >= nestedColumn && (l.Name == "name" || l.Name == "id")
}

// withoutPadding returns a line without the spaces after its name, which depend on the resource's other attributes.
func withoutPadding(l tftext.Line) string {
	if l.Name == "" {
		return l.Text
	}
	return l.Text[:l.Column] + l.Name + " = " + l.Value
}
