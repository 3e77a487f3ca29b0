package architecture

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// An operation that gets all others in its composite literal can call only those that were constructed before it. Go's rule against import
// cycles does not ensure that, because a function field or a later assignment may lead anywhere.
func TestOperationsCallInOneDirection(t *testing.T) {
	t.Parallel()
	wirings := 0
	for _, p := range listPackages(t) {
		if !below(relative(p.ImportPath), "engine") {
			continue
		}
		if relative(p.ImportPath) != "engine" && relative(p.ImportPath) != "engine/status" && slices.Contains(p.Imports, module+"/internal/inspect") {
			t.Errorf("%s imports inspect, which only prints; move the fact to state or deploy", p.ImportPath)
		}
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			if wiringOf(file) != nil {
				wirings++
			}
			for _, way := range waysBack(file) {
				t.Errorf("%s/%s: %s", relative(p.ImportPath), name, way)
			}
		}
	}
	if wirings != 1 {
		t.Errorf("want one method wire, got %d", wirings)
	}
}

func TestWaysBack(t *testing.T) {
	t.Parallel()
	for source, want := range map[string][]string{
		"type Operation struct{ Apply *apply.Operation; Names func() []string }": nil,
		"type Operation struct{ Plan func(context.Context) error }":              {"the field Plan is a function that can run an operation"},
		"func (e *Engine) wire() { e.plan = &plan.Operation{Apply: applier} }":   nil,
		"func (e *Engine) wire() { promoter.Plan = planner }":                    {"promoter.Plan is assigned after the construction"},
		"func (e *Engine) wire() { e.Stages.Rollback = roller }":                 {"e.Stages.Rollback is assigned after the construction"},
		"func (e *Engine) wire() { _ = Operation{Plan: func() { e.Plan() }} }":   {"a closure can reach an operation that is constructed later"},
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "x.go", "package x\n"+source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, waysBack(file)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", source, diff)
		}
	}
}

// waysBack describes the declarations of a file by which an operation could call one that is constructed after it.
func waysBack(file *ast.File) (ways []string) {
	for _, field := range fieldsOfOperation(file) {
		function, ok := field.Type.(*ast.FuncType)
		if ok && function.Params.NumFields() > 0 && types.ExprString(function.Params.List[0].Type) == "context.Context" {
			ways = append(ways, fmt.Sprintf("the field %s is a function that can run an operation", field.Names[0]))
		}
	}
	wire := wiringOf(file)
	if wire == nil {
		return ways
	}
	for node := range ast.Preorder(wire.Body) {
		switch n := node.(type) {
		case *ast.FuncLit:
			ways = append(ways, "a closure can reach an operation that is constructed later")
		case *ast.AssignStmt:
			for _, target := range n.Lhs {
				if field, ok := target.(*ast.SelectorExpr); ok && types.ExprString(field.X) != "e" {
					ways = append(ways, types.ExprString(field)+" is assigned after the construction")
				}
			}
		}
	}
	return ways
}

func fieldsOfOperation(file *ast.File) []*ast.Field {
	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.TypeSpec); ok && spec.Name.Name == "Operation" {
			if fields, isStruct := spec.Type.(*ast.StructType); isStruct {
				return fields.Fields.List
			}
		}
	}
	return nil
}

// wiringOf returns the method that constructs the operations, or nil if a file lacks it.
func wiringOf(file *ast.File) *ast.FuncDecl {
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok && function.Name.Name == "wire" {
			return function
		}
	}
	return nil
}
