package config

import (
	"bytes"
	"fmt"
	"io/fs"
	"path"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/hashicorp/hcl/v2/hclwrite"
	hcljson "github.com/hashicorp/hcl/v2/json"
)

// maxNesting limits the levels of brackets. HCL's parsers are recursive, and a stack overflow cannot be recovered from.
const maxNesting = 1000

// A Grammar is one of HCL's parsers. Parse all text with one, so that maxNesting holds.
type Grammar[T any] struct {
	lex   lexer
	parse func(data []byte, name string, start hcl.Pos) (T, hcl.Diagnostics)
}

type lexer func(data []byte, name string, start hcl.Pos) (hclsyntax.Tokens, hcl.Diagnostics)

// The grammars. JSON has the native lexer, which also finds the brackets of the templates in its strings.
var (
	NativeFile     = Grammar[*hcl.File]{hclsyntax.LexConfig, hclsyntax.ParseConfig}
	Template       = Grammar[hclsyntax.Expression]{hclsyntax.LexTemplate, hclsyntax.ParseTemplate}
	JSONExpression = Grammar[hcl.Expression]{hclsyntax.LexConfig, hcljson.ParseExpressionWithStartPos}

	jsonFile         = Grammar[*hcl.File]{hclsyntax.LexConfig, hcljson.ParseWithStartPos}
	editableFile     = Grammar[*hclwrite.File]{hclsyntax.LexConfig, hclwrite.ParseConfig}
	nativeExpression = Grammar[hclsyntax.Expression]{hclsyntax.LexExpression, hclsyntax.ParseExpression}
)

// Parse parses a text that begins at a position of a file. If the text is nested too deeply, the result is that of an empty one, and the
// only diagnostic has a *NestingError in Extra.
func (g Grammar[T]) Parse(data []byte, name string, start hcl.Pos) (T, hcl.Diagnostics) {
	tooDeep := checkNesting(g.lex, data, name, start)
	if tooDeep == nil {
		return g.parse(data, name, start)
	}
	empty, _ := g.parse(nil, name, start) // callers use the result despite errors
	return empty, hcl.Diagnostics{{Severity: hcl.DiagError, Summary: nestingSummary, Subject: &tooDeep.at, Extra: tooDeep}}
}

const nestingSummary = "More than 1,000 levels of brackets"

// A NestingError locates the first bracket that exceeds the limit.
type NestingError struct{ at hcl.Range }

func (e *NestingError) Error() string {
	return fmt.Sprintf("%s line %d: %s", e.at.Filename, e.at.Start.Line, nestingSummary)
}

// checkNesting returns nil if a text is within the limit. Brackets in comments and in the literal parts of strings do not count.
func checkNesting(lex lexer, data []byte, name string, start hcl.Pos) *NestingError {
	openings := bytes.Count(data, []byte("(")) + bytes.Count(data, []byte("[")) + bytes.Count(data, []byte("{"))
	if openings <= maxNesting { // most files need no second pass of the lexer
		return nil
	}
	tokens, _ := lex(data, name, start) // the parser reports the same errors
	depth := 0
	for _, token := range tokens {
		switch token.Type {
		case hclsyntax.TokenOParen, hclsyntax.TokenOBrack, hclsyntax.TokenOBrace, hclsyntax.TokenTemplateInterp, hclsyntax.TokenTemplateControl:
			depth++
		case hclsyntax.TokenCParen, hclsyntax.TokenCBrack, hclsyntax.TokenCBrace, hclsyntax.TokenTemplateSeqEnd:
			depth = max(depth-1, 0)
		}
		if depth > maxNesting {
			return &NestingError{token.Range}
		}
	}
	return nil
}

// DeepVarFile returns the error of the first var file that is nested too deeply, or nil. It checks the automatic files of dir and the named
// ones, and its error has a name that is relative to dir.
func DeepVarFile(tree fs.FS, dir string, named []string) *NestingError {
	for _, name := range append(AutoVarFiles(tree, dir), named...) {
		data, _ := fs.ReadFile(tree, path.Join(dir, name)) // a missing file has no brackets
		if tooDeep := checkNesting(hclsyntax.LexConfig, data, name, hcl.InitialPos); tooDeep != nil {
			return tooDeep
		}
	}
	return nil
}
