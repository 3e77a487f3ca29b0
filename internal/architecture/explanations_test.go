package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"testing"
)

// TestProblemsAreWordedOnce refuses code that attaches an Explanation to a text of its own, or that puts a value into the format of a
// fact, where its backticks would enclose code. The package report makes the problems and notes.
func TestProblemsAreWordedOnce(t *testing.T) {
	t.Parallel()
	for _, p := range listPackages(t) {
		folder := relative(p.ImportPath)
		if folder == "report" {
			continue
		}
		for _, file := range p.GoFiles {
			parsed, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, file), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for _, found := range misusedExplanations(parsed) {
				t.Errorf("%s/%s has %q; use Explanation.Problem or Note, and pass names as arguments", folder, file, found)
			}
		}
	}
}

// textFormatters are the functions that take the format of report.Textf first.
var textFormatters = []string{"Textf", "Explain", "ExplainAs", "After", "Advising", "Hinting"}

// misusedExplanations returns the expressions of a file that set the field Explanation, or that concatenate a format with a value.
func misusedExplanations(file ast.Node) (found []string) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch e := n.(type) {
		case *ast.KeyValueExpr:
			if types.ExprString(e.Key) == "Explanation" {
				found = append(found, "Explanation: "+types.ExprString(e.Value))
			}
		case *ast.AssignStmt:
			if field, ok := e.Lhs[0].(*ast.SelectorExpr); ok && field.Sel.Name == "Explanation" {
				found = append(found, types.ExprString(field)+" =")
			}
		case *ast.CallExpr:
			function, ok := e.Fun.(*ast.SelectorExpr)
			if !ok || !slices.Contains(textFormatters, function.Sel.Name) || len(e.Args) == 0 {
				break
			}
			if sum, ok := e.Args[0].(*ast.BinaryExpr); ok && hasWords(sum) && !isLiteral(sum) {
				found = append(found, types.ExprString(sum))
			}
		}
		return true
	})
	return found
}

// isLiteral reports whether an expression consists only of literals.
func isLiteral(e ast.Expr) bool {
	if sum, ok := e.(*ast.BinaryExpr); ok {
		return isLiteral(sum.X) && isLiteral(sum.Y)
	}
	_, ok := e.(*ast.BasicLit)
	return ok
}

func TestMisusedExplanations(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]bool{
		`report.Problem{Message: "it fails", Explanation: e}`: true,
		`func() { note.Explanation = e }`:                     true,
		`e.Advising("merge " + branch)`:                       true,
		`report.Explain("it waits "+"for %s", name)`:          false,
		`time.After(2 * delay)`:                               false,
	} {
		parsed, err := parser.ParseExpr(code)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(misusedExplanations(parsed)) > 0; got != want {
			t.Errorf("%s: want %v, got %v", code, want, got)
		}
	}
}
