package config

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// Blocks are the resource and module blocks of one module.
type Blocks struct {
	// ByName has the blocks of each TYPE.NAME and module.NAME: the declaration, and then its overrides.
	ByName map[string][]Block
	// Complete is false if a file is unreadable, malformed or in JSON syntax.
	Complete bool
}

// A Block is the code of a resource or a module call. It has no comments and no layout, so changing those is no edit.
type Block struct {
	File  string
	lines []codeLine
}

// A codeLine has the tokens that start on one line.
type codeLine struct {
	number int
	tokens string
	// argument is the name of the block's attribute or nested block that has the line, or "".
	argument string
}

// Start returns the number of the block's first line.
func (b Block) Start() int { return b.lines[0].number }

// EditSince returns the first line that differs from an earlier version of the block, or 0. It prefers the lines of some arguments.
// The line of a removal is the one that follows it.
func (b Block) EditSince(old Block, preferred []string) int {
	isOther := func(l codeLine) bool { return !slices.Contains(preferred, l.argument) }
	if line := firstEdit(slices.DeleteFunc(slices.Clone(old.lines), isOther), slices.DeleteFunc(slices.Clone(b.lines), isOther)); line > 0 {
		return line
	}
	return firstEdit(old.lines, b.lines)
}

func firstEdit(old, lines []codeLine) int {
	for i, l := range lines {
		if i >= len(old) || old[i].tokens != l.tokens {
			return l.number
		}
	}
	return 0
}

// ReadBlocks reads the blocks of the module in a directory, which may be missing. tofu is that of ReadModule.
func ReadBlocks(tree fs.FS, dir string, tofu bool) Blocks {
	files := listFiles(tree, dir, tofu)
	blocks := Blocks{ByName: map[string][]Block{}, Complete: len(files) > 0}
	for _, f := range files {
		data, err := fs.ReadFile(tree, f.path)
		file, diagnostics := parse(f.path, data)
		body, native := file.Body.(*hclsyntax.Body)
		if err != nil || diagnostics.HasErrors() || !native {
			blocks.Complete = false
			continue
		}
		for _, b := range body.Blocks {
			if b.Type != "resource" && b.Type != "module" {
				continue
			}
			name := strings.TrimPrefix(b.Type+"."+strings.Join(b.Labels, "."), "resource.")
			blocks.ByName[name] = append(blocks.ByName[name], Block{File: f.path, lines: codeLines(b, data)})
		}
	}
	return blocks
}

func codeLines(b *hclsyntax.Block, file []byte) (lines []codeLine) {
	arguments := argumentsByLine(b.Body)
	tokens, _ := hclsyntax.LexConfig(b.Range().SliceBytes(file), "", b.Range().Start) // the file was parsed
	for _, t := range tokens {
		if t.Type == hclsyntax.TokenComment || t.Type == hclsyntax.TokenNewline || t.Type == hclsyntax.TokenEOF {
			continue
		}
		if number := t.Range.Start.Line; len(lines) == 0 || lines[len(lines)-1].number != number {
			lines = append(lines, codeLine{number: number, argument: arguments[number]})
		}
		lines[len(lines)-1].tokens += string(t.Bytes) + " "
	}
	return lines
}

func argumentsByLine(body *hclsyntax.Body) map[int]string {
	names := map[int]string{}
	add := func(name string, r hcl.Range) {
		for line := r.Start.Line; line <= r.End.Line; line++ {
			names[line] = name
		}
	}
	for name, a := range body.Attributes {
		add(name, a.Range())
	}
	for _, b := range body.Blocks {
		if b.Type == "dynamic" && len(b.Labels) == 1 {
			add(b.Labels[0], b.Range())
		} else {
			add(b.Type, b.Range())
		}
	}
	return names
}
