package config

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// maxCalls bounds the module instances of one analysis, since modules may call each other.
const maxCalls = 500

// FileUsage finds the files that the root module in dir reads, given its string variables. It follows strings through
// variables, locals and local modules. Modules in JSON syntax and remote modules are not analyzed.
func FileUsage(tree fs.FS, dir string, variables map[string]string) driver.FileUsage {
	v := &visitor{root: dir}
	newAnalysis(tree, dir, v.visit).module(".", variables)
	slices.SortFunc(v.reads, func(x, y driver.FileRead) int { return strings.Compare(x.Location+x.Pattern, y.Location+y.Pattern) })
	return driver.FileUsage{Reads: slices.Compact(v.reads)}
}

// An analysis visits the syntax of a root module and of each instance of its local modules.
type analysis struct {
	tree   fs.FS
	root   string
	parsed map[string][]*hclsyntax.Block // by directory
	calls  int
	visit  func(*stringScope, hclsyntax.Node)
	// incomplete is set if some code was not visited.
	incomplete bool
}

func newAnalysis(tree fs.FS, root string, visit func(*stringScope, hclsyntax.Node)) *analysis {
	return &analysis{tree: tree, root: root, parsed: map[string][]*hclsyntax.Block{}, visit: visit}
}

// walk visits a node and all below it.
func (a *analysis) walk(node hclsyntax.Node, s *stringScope) {
	_ = hclsyntax.VisitAll(node, func(n hclsyntax.Node) hcl.Diagnostics { // the visitor reports no diagnostics
		a.visit(s, n)
		return nil
	})
}

// module analyzes one instance of a module. dir is relative to the root module, like path.module.
func (a *analysis) module(dir string, arguments map[string]string) {
	a.calls++
	if a.calls > maxCalls {
		a.incomplete = true
		return
	}
	blocks := a.parse(path.Join(a.root, dir))
	s := newStringScope(dir, blocks, arguments)
	for _, block := range blocks {
		a.walk(block, s)
		if block.Type != "module" {
			continue
		}
		values := map[string]string{}
		for _, name := range slices.Sorted(maps.Keys(block.Body.Attributes)) {
			values[name] = s.eval(block.Body.Attributes[name].Expr)
		}
		if from := values["source"]; strings.HasPrefix(from, "./") || strings.HasPrefix(from, "../") {
			a.module(path.Join(dir, from), values)
		}
	}
}

// parse returns the blocks of a module. Unreadable files are left for Terraform to report.
func (a *analysis) parse(dir string) []*hclsyntax.Block {
	blocks, done := a.parsed[dir]
	if done {
		return blocks
	}
	entries, _ := fs.ReadDir(a.tree, dir) // Terraform reports a missing module
	for _, entry := range entries {
		switch name := entry.Name(); {
		case strings.HasPrefix(name, "."):
		case IsNativeFile(name):
			blocks = append(blocks, nativeBody(a.tree, path.Join(dir, name)).Blocks...)
		case IsModuleFile(name):
			a.incomplete = true
		}
	}
	a.parsed[dir] = blocks
	return blocks
}

// A visitor records the file usage of the nodes that an analysis visits.
type visitor struct {
	root  string
	reads []driver.FileRead
}

func (v *visitor) visit(scope *stringScope, node hclsyntax.Node) {
	switch n := node.(type) {
	case *hclsyntax.FunctionCallExpr:
		switch {
		case n.Name == "fileset" && len(n.Args) == 2:
			v.read(scope, n.Args[0], scope.eval(n.Args[1]))
		case readsFile(n.Name) && len(n.Args) > 0:
			v.read(scope, n.Args[0], "")
		}
	case *hclsyntax.Block:
		// With depends_on, the configuration itself may create the directory during the apply.
		dir := n.Body.Attributes["source_dir"]
		deferred := n.Body.Attributes["depends_on"] != nil
		if dir != nil && !deferred && slices.Contains(n.Labels, "archive_file") {
			v.read(scope, dir.Expr, "**")
		}
	}
}

var globEscaper = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "{", `\{`, "}", `\}`)

// read records a file, or a glob below a directory. Unknown parts of a glob's path become wildcards. A single file with
// unknown parts is skipped: it usually comes from a fileset, and a wildcard would match unrelated files.
func (v *visitor) read(scope *stringScope, expr hclsyntax.Expression, glob string) {
	name := scope.eval(expr)
	if path.IsAbs(name) || strings.HasPrefix(name, Unknown) {
		return
	}
	if glob == "" && strings.Contains(name, Unknown) {
		return
	}
	pattern := strings.ReplaceAll(path.Join(globEscaper.Replace(path.Join(v.root, name)), glob), Unknown, "*")
	if fs.ValidPath(pattern) {
		v.reads = append(v.reads, driver.FileRead{Pattern: pattern, Location: location(expr), Listing: glob != ""})
	}
}

func readsFile(function string) bool {
	return strings.HasPrefix(function, "file") || function == "templatefile"
}

func location(n hclsyntax.Node) string {
	return fmt.Sprintf("%s:%d", n.Range().Filename, n.Range().Start.Line)
}
