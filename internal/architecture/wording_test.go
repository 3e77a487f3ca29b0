package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// textReaders are the files that may look for words in a message, and why.
var textReaders = map[string]string{
	"state/lease/since.go": "finds a lease in the commit messages of any release",
}

// TestNoBranchingOnWording refuses code that compares a reason, a note or an error with words, or an operation with a string. Rewording
// a message must not change behaviour. The test goes by the names of variables and fields, so it finds the usual cases and not all.
func TestNoBranchingOnWording(t *testing.T) {
	t.Parallel()
	ours := []string{"report", "state", "deploy", "inspect", "notify", "engine", "cmd"} // the layers below read the messages of other tools
	for _, p := range listPackages(t) {
		folder := relative(p.ImportPath)
		if !slices.ContainsFunc(ours, func(layer string) bool { return below(folder, layer) }) {
			continue
		}
		for _, file := range p.GoFiles {
			parsed, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, file), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			name := folder + "/" + file
			switch found := wordingTests(parsed); {
			case len(found) > 0 && textReaders[name] == "":
				t.Errorf("%s has %q; branch on a kind or a typed error", name, found)
			case len(found) == 0 && textReaders[name] != "":
				t.Errorf("%s reads no wording any more; remove it from textReaders", name)
			}
		}
	}
}

var (
	// messageName matches an expression that names a message.
	messageName = regexp.MustCompile(`\.(Reason|Message|Err|Fix|Text|PlanText|Word)\b|\.Error\(\)|\.Failure\(\)|\b(reason|why|warning)\b`)
	// textSearch matches the functions that look for their second argument in their first.
	textSearch = regexp.MustCompile(`^strings\.(Contains|(Has|Cut|Trim)(Prefix|Suffix)|Cut|(Last)?Index|Replace(All)?|EqualFold)$`)
	word       = regexp.MustCompile(`(^|[^\\])[A-Za-z]{3}`)
)

// wordingTests returns the expressions of a file that test a message for words.
func wordingTests(file ast.Node) (found []string) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch e := n.(type) {
		case *ast.CallExpr:
			if textSearch.MatchString(types.ExprString(e.Fun)) && messageName.MatchString(types.ExprString(e.Args[0])) && hasWords(e.Args[1]) {
				found = append(found, types.ExprString(e))
			}
		case *ast.SwitchStmt:
			if e.Tag != nil && messageName.MatchString(types.ExprString(e.Tag)) && hasWordedCase(e) {
				found = append(found, "switch "+types.ExprString(e.Tag))
			}
		case *ast.BinaryExpr:
			left := types.ExprString(e.X)
			isText := messageName.MatchString(left) || strings.HasSuffix(left, ".Operation")
			_, isLiteral := e.Y.(*ast.BasicLit)
			if (e.Op == token.EQL || e.Op == token.NEQ) && isText && isLiteral && hasWords(e.Y) {
				found = append(found, types.ExprString(e))
			}
		}
		return true
	})
	return found
}

func hasWordedCase(s *ast.SwitchStmt) bool {
	return slices.ContainsFunc(s.Body.List, func(clause ast.Stmt) bool {
		c, ok := clause.(*ast.CaseClause)
		return ok && slices.ContainsFunc(c.List, hasWords)
	})
}

// hasWords reports whether an expression contains a string literal with a word.
func hasWords(e ast.Expr) (has bool) {
	ast.Inspect(e, func(n ast.Node) bool {
		if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING && word.MatchString(literal.Value) {
			has = true
		}
		return !has
	})
	return has
}

func TestWordingTests(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]bool{
		`strings.HasPrefix(u.Reason.String(), "waits for ")`:     true,
		`strings.Contains(strings.ToLower(reason), "promotion")`: true,
		`err.Error() == "not found"`:                             true,
		`note.Word == "HELD"`:                                    true,
		`run.Operation != "plan"`:                                true,
		`strings.Cut(err.Error(), "\n")`:                         false,
		`strings.HasPrefix(path, "units/")`:                      false,
		`u.Err != "" && run.Operation == report.OpPlan`:          false,
	} {
		parsed, err := parser.ParseExpr(code)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(wordingTests(parsed)) > 0; got != want {
			t.Errorf("%s: want %v, got %v", code, want, got)
		}
	}
}
