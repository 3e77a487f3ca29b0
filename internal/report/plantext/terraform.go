package plantext

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
)

// Patterns for the lines that start a block. Values are indented further, so they cannot match.
var (
	legendStart     = regexp.MustCompile(`^(Terraform|OpenTofu) (used the selected providers |will perform the following actions:$)`)
	totalLine       = regexp.MustCompile(`^Plan: \d+ to `)
	resourceHeading = regexp.MustCompile(`^ {1,2}# ((?:[^\s"(]|"(?:[^"\\]|\\.)*")+)(?: \(deposed object \w+\))? (.*)`)
)

// Patterns for the lines of a resource.
var (
	// valueEnd matches the end of an old value of several lines, which the new value follows.
	valueEnd = regexp.MustCompile(`^ +([\]})]|EOT) -> `)
	// itemName matches an unchanged attribute by which Terraform identifies a nested block or object.
	itemName = regexp.MustCompile(`^ {12,}(name|id) += `)
	// alignment matches a name and the padding after it, which depends on the resource's other attributes.
	alignment = regexp.MustCompile(`^( +(?:[-+~] )?(?:[\w-]+|"(?:[^"\\]|\\.)*")) += `)
)

// actionPhrases are the words after the address in a resource's heading. Changes outside Terraform have other words, and so stay in the
// remark that introduces them.
var actionPhrases = []struct {
	prefix string
	action changeset.Action
}{
	{"will be created", changeset.Create},
	{"will be updated", changeset.Update},
	{"will be destroyed", changeset.Destroy},
	{"must be replaced", changeset.Replace},
	{"will be replaced", changeset.Replace},
	{"is tainted", changeset.Replace},
	{"will no longer be managed", changeset.Forget},
	{"will be removed from", changeset.Forget},
	{"has moved to", changeset.Move},
	{"will be imported", changeset.Import},
	{"will be read", readData},
}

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
	switch {
	case legendStart.MatchString(line):
		return Block{Role: Legend}
	case totalLine.MatchString(line):
		return Block{Role: Total}
	}
	if m := resourceHeading.FindStringSubmatch(line); m != nil {
		for _, phrase := range actionPhrases {
			if strings.HasPrefix(m[2], phrase.prefix) {
				return Block{Role: Resource, Address: m[1], Action: phrase.action}
			}
		}
	}
	return Block{Role: Remark}
}

// continuesWith reports whether a line of Terraform's plan belongs to the block that has the previous line.
func (b *Block) continuesWith(previous, line string) bool {
	switch {
	case line == "":
		return true
	case b.Role == Total || terraformBlock(line).Role != Remark:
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
		line := lines[i]
		mark := terraformMark(line)
		b.add(line, mark)
		namesResource := i == 0 || strings.HasPrefix(line, "  ~ resource ")
		isSignificant := mark != Context || itemName.MatchString(line)
		if b.Action == changeset.Update && isSignificant && !namesResource {
			b.signature = append(b.signature, alignment.ReplaceAllString(line, "$1 = "))
		}
		for _, text := range heredoc(Line{line, mark}, lines[i+1:]) {
			b.add(text.Text, text.Mark)
			if text.Mark != Context {
				b.signature = append(b.signature, text.Text)
			}
			i++
		}
	}
}

// symbols are the marks of Terraform's symbols.
var symbols = map[string]Mark{"+": Added, "-": Removed, "~": Changed}

// terraformMark returns the mark of a line by its first word. A replacement counts as a removal.
func terraformMark(line string) Mark {
	word, _, _ := strings.Cut(strings.TrimLeft(line, " "), " ")
	isReplacement := strings.HasPrefix(line, "-/+ ") || strings.HasPrefix(line, "+/- ")
	isNote := word == "#" && !strings.HasSuffix(line, " hidden)")
	switch {
	case isReplacement:
		return Removed
	case isNote || valueEnd.MatchString(line):
		return Detail
	}
	return symbols[word]
}

// heredoc returns the text of the heredoc that a line opens, if any. The text can look like anything, so only columns count. It is
// indented by four more than the attribute's name and the closing EOT, and its symbols by two:
//
//	~ packages = <<-EOT
//	      - unchanged
//	    + - added
//	  EOT
func heredoc(opening Line, following []string) (text []Line) {
	if !opensHeredoc(opening.Text) {
		return nil
	}
	column := nameColumn(opening.Text)
	for _, line := range following {
		if !isNested(line, column) {
			break
		}
		mark := Context
		if indentOf(line) == column+2 {
			mark = terraformMark(line)
		}
		text = append(text, Line{line, mark})
	}
	hasSymbols := slices.ContainsFunc(text, func(l Line) bool { return l.Mark != Context })
	if opening.Mark != Context && !hasSymbols { // the value is added or removed as a whole
		for i := range text {
			text[i].Mark = Detail
		}
	}
	return text
}

// forcesReplacement ends the line of an attribute that cannot be updated in place.
const forcesReplacement = " # forces replacement"

func opensHeredoc(line string) bool {
	return strings.HasSuffix(strings.TrimSuffix(line, forcesReplacement), "<<-EOT")
}

// isNested reports whether a line continues the value of an attribute whose name starts in a column.
func isNested(line string, column int) bool { return line == "" || indentOf(line) > column }

// nameColumn returns the column in which a line continues after its symbol.
func nameColumn(line string) int { return len(line) - len(strings.TrimLeft(line, " +-~")) }
