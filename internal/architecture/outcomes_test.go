package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// outcomeAssignments are the permitted assignments to a field named Outcome, by file.
var outcomeAssignments = map[string][]string{
	"report/outcome.go":        {"u.Outcome is assigned"},      // UnitResult.WithOutcome, on its own copy
	"cmd/action/operations.go": {"result.Outcome is assigned"}, // an operation.Outcome
}

// If several statements assign the outcome of a report.UnitResult, their order decides it, and no single place shows that order. The test
// goes by the names of the field and of the methods that return a copy with another outcome.
func TestOutcomesAreNotAssigned(t *testing.T) {
	t.Parallel()
	for _, p := range listPackages(t) {
		folder := relative(p.ImportPath)
		if folder != "report" && !slices.Contains(p.Imports, module+"/internal/report") {
			continue
		}
		for _, file := range p.GoFiles {
			parsed, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, file), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			name := folder + "/" + file
			if diff := cmp.Diff(outcomeAssignments[name], overwrittenOutcomes(parsed)); diff != "" {
				t.Errorf("%s: decide the outcome first, or return a copy from a function (-want +got):\n%s", name, diff)
			}
		}
	}
}

func TestOverwrittenOutcomes(t *testing.T) {
	t.Parallel()
	for source, want := range map[string][]string{
		"r := report.UnitResult{Outcome: outcomeOf(err)}":   nil,
		"return r.WithOutcome(report.Waiting, why)":         nil,
		"units[i] = r.WithOutcome(report.Waiting, why)":     nil,
		"r.Outcome = report.Failed":                         {"r.Outcome is assigned"},
		"r.Reason, units[i].Outcome = why, report.Failed":   {"units[i].Outcome is assigned"},
		"r = r.WithOutcome(report.Waiting, why)":            {"r is overwritten with another outcome"},
		"*r = r.WithError(err)":                             {"r is overwritten with another outcome"},
		"r = r.WithOutcome(blocked, nil).WithErrorText(no)": {"r is overwritten with another outcome"},
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "x.go", "package x\nfunc f() { "+source+" }", parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, overwrittenOutcomes(file)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", source, diff)
		}
	}
}

// overwrittenOutcomes describes the assignments of a file that change the outcome of an existing result.
func overwrittenOutcomes(file *ast.File) (found []string) {
	for node := range ast.Preorder(file) {
		assignment, ok := node.(*ast.AssignStmt)
		if !ok {
			continue
		}
		for i, target := range assignment.Lhs {
			if pointer, ok := target.(*ast.StarExpr); ok {
				target = pointer.X
			}
			name := types.ExprString(target)
			if field, ok := target.(*ast.SelectorExpr); ok && field.Sel.Name == "Outcome" {
				found = append(found, name+" is assigned")
			}
			if i < len(assignment.Rhs) && copiedResult(assignment.Rhs[i]) == name {
				found = append(found, name+" is overwritten with another outcome")
			}
		}
	}
	return found
}

// copiedResult returns the result that an expression copies with another outcome, or "".
func copiedResult(e ast.Expr) string {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return ""
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !slices.Contains([]string{"WithOutcome", "WithError", "WithErrorText"}, method.Sel.Name) {
		return ""
	}
	if first := copiedResult(method.X); first != "" {
		return first
	}
	return types.ExprString(method.X)
}
