package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// changingCommand matches a command or a flag that needs the credentials of an environment, or the right to push its branches.
var changingCommand = regexp.MustCompile(`gitopsctr (converge|reconcile|promote|rollback|hold|lift-hold|delete|exec|recover)\b|` +
	`--(reapply|rebuild|replace|cancel|keep-resources|torn-down-by-hand|confirm-)`)

// TestAdviceIsARemedy refuses such a command as a literal, because the reader of a page may have nothing but the workflow's form, and only
// a remedy.Remedy can be worded as its entries. It also covers errors that no test causes; enginetest.CheckRemedies checks the pages of all
// others.
func TestAdviceIsARemedy(t *testing.T) {
	t.Parallel()
	// Besides remedy, these have help texts, generated files and tests.
	exempt := []string{"remedy", "cmd/cli", "cmd/params", "scaffold", "enginetest", "report/reporttest"}
	for _, p := range listPackages(t) {
		folder := relative(p.ImportPath)
		if slices.ContainsFunc(exempt, func(part string) bool { return below(folder, part) }) {
			continue
		}
		for _, file := range p.GoFiles {
			parsed, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, file), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for n := range ast.Preorder(parsed) {
				if literal, ok := n.(*ast.BasicLit); ok && changingCommand.MatchString(literal.Value) {
					t.Errorf("%s/%s has a command as text; use a remedy.Remedy: %s", folder, file, literal.Value)
				}
			}
		}
	}
}
