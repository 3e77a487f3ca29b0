package config

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// MayRead reports whether the root module in dir may read a file of the tree, given its string variables and its var files. FileUsage
// lists the reads that are certain, whereas MayRead returns true when in doubt. It does not inspect remote modules or programs.
func MayRead(tree fs.FS, dir string, variables map[string]string, varFiles []string, file string) bool {
	f := &fileSearch{tree: tree, root: dir, file: file}
	a := newAnalysis(tree, dir, f.visit)
	a.module(".", variables)
	for _, name := range append(AutoVarFiles(tree, dir), varFiles...) {
		name = path.Join(dir, name)
		if path.Ext(name) == ".json" {
			data, _ := fs.ReadFile(tree, name) // the tool reports an unreadable file
			f.found = f.found || f.isNamedIn(string(data))
			continue
		}
		a.walk(nativeBody(tree, name), newStringScope(".", nil, nil))
	}
	return f.found || a.incomplete
}

// A fileSearch looks for expressions that may lead to one file.
type fileSearch struct {
	tree       fs.FS
	root, file string
	// prose is the last description or error message. Those often name var files.
	prose hcl.Range
	found bool
}

func (f *fileSearch) visit(scope *stringScope, node hclsyntax.Node) {
	if f.found {
		return
	}
	switch n := node.(type) {
	case *hclsyntax.FunctionCallExpr:
		f.found = readsFile(n.Name) && len(n.Args) > 0 && f.isReadBy(n.Name, scope.eval(n.Args[0]))
	case *hclsyntax.TemplateExpr:
		f.found = !f.prose.Overlaps(n.Range()) && f.isNamedIn(scope.eval(n))
	case *hclsyntax.Attribute:
		if n.Name == "description" || n.Name == "error_message" {
			f.prose = n.Range()
			return
		}
		value := scope.eval(n.Expr)
		f.found = f.isNamedIn(value) || f.isBelow(n.Name, value)
	}
}

var fileCall = regexp.MustCompile(`file\w*\(`)

// isReadBy reports whether a file function may read the file, given its first argument.
func (f *fileSearch) isReadBy(function, name string) bool {
	if path.IsAbs(name) {
		return false
	}
	if function == "fileset" { // FileUsage has matched the pattern if the directory is known
		return strings.Contains(name, Unknown) && f.mayBeAt(name+Unknown)
	}
	if f.mayBeAt(name) {
		return true
	}
	if function != "templatefile" {
		return false
	}
	templates := driver.FileRead{Pattern: strings.ReplaceAll(globEscaper.Replace(path.Join(f.root, name)), Unknown, "*")}
	return slices.ContainsFunc(templates.Matches(f.tree), func(template string) bool {
		data, err := fs.ReadFile(f.tree, template)
		return err != nil || fileCall.MatchString(string(data))
	})
}

// mayBeAt reports whether a path from the root module may be that of the file. An unknown part may span directories.
func (f *fileSearch) mayBeAt(name string) bool {
	start, _, computed := strings.Cut(name, Unknown)
	if !computed {
		return path.Join(f.root, name) == f.file
	}
	start = strings.TrimSuffix(path.Join(f.root, start+Unknown), Unknown)
	end := name[strings.LastIndexAny(name, Unknown+"/")+1:]
	return strings.HasPrefix(f.file, start) && strings.HasSuffix(f.file, end)
}

// isNamedIn reports whether a word of a text ends in the file's name, or in a pattern or format with its extension. Providers take paths
// in attributes of any name.
func (f *fileSearch) isNamedIn(text string) bool {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\n\"'=,;<>|&()/", r) }
	return slices.ContainsFunc(strings.FieldsFunc(text, isSeparator), func(word string) bool {
		wildcard := strings.LastIndexAny(word, Unknown+"*%")
		if wildcard < 0 {
			return word == path.Base(f.file)
		}
		return path.Ext(f.file) != "" && path.Ext(word[wildcard:]) == path.Ext(f.file)
	})
}

var directoryAttribute = regexp.MustCompile(`(^|_)(dir|directory|path|context|chart)$`)

// isBelow reports whether an attribute names a directory that has the file, as the source_dir of an archive may.
func (f *fileSearch) isBelow(attribute, value string) bool {
	looksLikePath := strings.HasPrefix(value, ".") || directoryAttribute.MatchString(attribute)
	if !looksLikePath || value == "" || path.IsAbs(value) {
		return false
	}
	dir := path.Join(f.root, value)
	return dir == "." || strings.HasPrefix(f.file, dir+"/")
}
