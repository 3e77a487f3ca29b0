// Package plantext divides the redacted text of a plan into blocks of marked lines, for pages and terminals.
//
// A character means different things in each format: a dash can be a removal or an item of a YAML list. So the Unit's kind selects the
// reader, and renderers never interpret the text. The result is only displayed, or compared to group pages.
// Counts, reviews and guards use the driver's typed changes.
package plantext

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// A Plan has all lines of a plan's text, in their order and without control characters.
type Plan struct {
	Blocks []Block
	// Plain is set for text of an unknown format, such as a script's output. It is one block without marks.
	Plain bool
}

// A Block is the change of one resource, or the text between such changes.
type Block struct {
	Role Role
	// Address and Action are set for a Resource, whose first line is its heading. The action on a data source is "read".
	Address string
	Action  changeset.Action
	Lines   []Line
	// signature identifies the change apart from its resource. It has the notes, the paths and the changed lines.
	signature []string
	// isObject is set for the diff of a Kubernetes object.
	isObject bool
	// hasOldLines is set if the diff of an object has an earlier version. That of a creation does for a changed hook.
	hasOldLines bool
}

// A Role is the purpose of a Block.
type Role int

// The roles.
const (
	Remark   Role = iota // any other text, such as changed outputs or a warning
	Resource             // the change of one resource
	Legend               // Terraform's introduction, which says nothing about this plan
	Total                // Terraform's count of the changes
)

// readers has the reader for each kind of Unit whose plans are not plain text.
var readers = map[string]func(lines []string) []Block{
	"Terraform":            readTerraform,
	"FrontendS3Cloudfront": readTerraform, // it lists files with Terraform's symbols
	"HelmRelease":          readObjects,
	"KubernetesManifests":  readObjects,
}

// Read divides the plan of a Unit of some kind. It accepts any text.
func Read(kind, text string) Plan {
	read, known := readers[kind]
	if !known || strings.TrimSpace(text) == "" {
		return Plain(text)
	}
	lines := strings.Split(strings.Trim(text, "\n"), "\n")
	for i, line := range lines {
		// A carriage return in a value must not start a line, where the rest of the value could pass for a symbol or a heading.
		lines[i] = strings.Join(sanitize.Lines(line), " ")
	}
	return Plan{Blocks: read(lines)}
}

// Plain returns a text as a plan without marks. Blank text has no block.
func Plain(text string) Plan {
	if strings.TrimSpace(text) == "" {
		return Plan{Plain: true}
	}
	lines := sanitize.Lines(strings.Trim(text, "\n"))
	b := Block{Lines: make([]Line, 0, len(lines))}
	for _, line := range lines {
		b.add(line, Context)
	}
	return Plan{Blocks: []Block{b}, Plain: true}
}

// Lines returns the whole plan.
func (p Plan) Lines() (lines []Line) {
	for _, b := range p.Blocks {
		lines = append(lines, b.Lines...)
	}
	return lines
}

// Brief returns the plan without its legend, its total and the empty lines between its parts. Plain text stays whole.
func (p Plan) Brief() (lines []Line) {
	for _, b := range p.Blocks {
		if b.Role == Legend || b.Role == Total {
			continue
		}
		for _, line := range b.Lines {
			if line.Text != "" || p.Plain { // an empty line of a value is indented
				lines = append(lines, line)
			}
		}
	}
	return lines
}

func (b *Block) add(text string, mark Mark) { b.Lines = append(b.Lines, Line{Text: text, Mark: mark}) }
