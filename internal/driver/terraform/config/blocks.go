package config

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// Blocks are the declarations of one module.
type Blocks struct {
	// ByName has the blocks of each TYPE.NAME, module.NAME, variable.NAME, output.NAME and local.NAME: the declaration, and then its
	// overrides.
	ByName map[string][]Block
	// Complete is false if a file is unreadable, malformed or in JSON syntax.
	Complete bool
}

// A Block is the code of a block, of a local value or of a var file. It has no comments and no layout, so changing those is no edit.
type Block struct {
	File string
	// Start is the number of its first line.
	Start int
	lines []codeLine
}

// A codeLine has the tokens that start on one line.
type codeLine struct {
	number int
	tokens string
	// path names the argument that has the line, and then the nested blocks or the keys of objects around it. It is empty for a line
	// outside all arguments. A value that is written on one line adds nothing to it.
	path []string
	// references are the steps of each reference on the line. passes reports that the only one is the whole value at path.
	references [][]string
	passes     bool
}

// Part returns the lines that may set the value at a path, such as that of an argument or of one key in an argument.
func (b Block) Part(path ...string) Block {
	b.lines = slices.DeleteFunc(slices.Clone(b.lines), func(l codeLine) bool {
		shared := min(len(path), len(l.path))
		return len(path) > 0 && (shared == 0 || !slices.Equal(path[:shared], l.path[:shared]))
	})
	return b
}

// Sets reports whether the block has an argument.
func (b Block) Sets(argument string) bool { return len(b.Part(argument).lines) > 0 }

// References returns the steps of each reference that the value at a path uses. For `db = var.db`, the path db.engine uses var.db.engine.
func (b Block) References(path ...string) (references [][]string) {
	for _, l := range b.Part(path...).lines {
		if l.passes && len(path) > len(l.path) {
			references = append(references, slices.Concat(l.references[0], path[len(l.path):]))
		} else {
			references = append(references, l.references...)
		}
	}
	return references
}

// EditSince returns the first line that differs from an earlier version of the block, or 0. The line of a removal is the one that
// follows it.
func (b Block) EditSince(old Block) int {
	for i, l := range b.lines {
		if i >= len(old.lines) || old.lines[i].tokens != l.tokens {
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
			switch b.Type {
			case "resource", "module", "variable", "output":
				name := strings.TrimPrefix(b.Type+"."+strings.Join(b.Labels, "."), "resource.")
				blocks.ByName[name] = append(blocks.ByName[name], newBlock(b.Range(), data, entriesOf(b.Body)))
			case "locals":
				for _, e := range entriesOf(b.Body) {
					blocks.ByName["local."+e.name] = append(blocks.ByName["local."+e.name], newBlock(e.at, data, []entry{e}))
				}
			}
		}
	}
	return blocks
}

// ReadVarFileBlock reads a var file as a block whose arguments are the variables. It is empty if the file is missing or malformed.
func ReadVarFileBlock(tree fs.FS, name string) Block {
	data, _ := fs.ReadFile(tree, name) // a missing file sets nothing
	var code hclsyntax.Node = nativeBody(tree, name)
	if strings.HasSuffix(name, ".json") { // a JSON object is also an expression
		if object, diagnostics := nativeExpression.Parse(data, name, hcl.InitialPos); !diagnostics.HasErrors() {
			code = object
		}
	}
	return newBlock(hcl.Range{Filename: name, Start: hcl.InitialPos, End: hcl.Pos{Byte: len(data)}}, data, entriesOf(code))
}

// An entry is an argument, a nested block or an item of an object.
type entry struct {
	name  string
	at    hcl.Range
	value hclsyntax.Node
}

// entriesOf returns the entries of a body or of an object. Other nodes have none, and so has an object with a computed key.
func entriesOf(node hclsyntax.Node) (entries []entry) {
	switch n := node.(type) {
	case *hclsyntax.Body:
		for name, a := range n.Attributes {
			entries = append(entries, entry{name, a.Range(), a.Expr})
		}
		for _, b := range n.Blocks {
			if b.Type == "dynamic" && len(b.Labels) == 1 {
				entries = append(entries, entry{b.Labels[0], b.Range(), b.Body})
			} else {
				entries = append(entries, entry{b.Type, b.Range(), b.Body})
			}
		}
	case *hclsyntax.ObjectConsExpr:
		for _, item := range n.Items {
			key, _ := item.KeyExpr.Value(nil) // unknown on failure
			if stringOf(key) == Unknown {
				return nil
			}
			entries = append(entries, entry{stringOf(key), hcl.RangeBetween(item.KeyExpr.Range(), item.ValueExpr.Range()), item.ValueExpr})
		}
	}
	return entries
}

// newBlock returns the Block for a range of a file, which has the entries.
func newBlock(at hcl.Range, file []byte, entries []entry) Block {
	lines := map[int]codeLine{}
	describeLines(lines, nil, entries)
	b := Block{File: at.Filename, Start: at.Start.Line}
	tokens, _ := hclsyntax.LexConfig(at.SliceBytes(file), "", at.Start) // the tool reports a malformed file
	for _, t := range tokens {
		if t.Type == hclsyntax.TokenComment || t.Type == hclsyntax.TokenNewline || t.Type == hclsyntax.TokenEOF {
			continue
		}
		if number := t.Range.Start.Line; len(b.lines) == 0 || b.lines[len(b.lines)-1].number != number {
			line := lines[number]
			line.number = number
			b.lines = append(b.lines, line)
		}
		b.lines[len(b.lines)-1].tokens += string(t.Bytes) + " "
	}
	return b
}

// describeLines gives the lines of some entries, by number, their paths and references. outer is the path that has the entries.
func describeLines(lines map[int]codeLine, outer []string, entries []entry) {
	for _, e := range entries {
		path := append(slices.Clip(outer), e.name)
		for number := e.at.Start.Line; number <= e.at.End.Line; number++ {
			lines[number] = codeLine{path: path}
		}
		inner := entriesOf(e.value)
		sharesLine := func(other entry) bool { return other.at.Start.Line == e.at.Start.Line }
		if len(inner) > 0 && !slices.ContainsFunc(inner, sharesLine) {
			describeLines(lines, path, inner)
			continue
		}
		_ = hclsyntax.VisitAll(e.value, func(node hclsyntax.Node) hcl.Diagnostics { // it returns no diagnostics
			if reference, ok := node.(*hclsyntax.ScopeTraversalExpr); ok {
				line := lines[reference.Range().Start.Line]
				line.references = append(line.references, stepsOf(reference.Traversal))
				line.passes = node == e.value
				lines[reference.Range().Start.Line] = line
			}
			return nil
		})
	}
}
