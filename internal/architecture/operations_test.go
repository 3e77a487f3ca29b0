package architecture

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// An operation that gets all others in its composite literal can call only those that were constructed before it. Go's rule against import
// cycles does not ensure that, because a function field, a closure or a later assignment may lead anywhere. The same holds for
// the parts that the operations get from engine.Open, such as the runner.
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
		var files []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
		if functionsOf(files)["e.wire"] != nil {
			wirings++
		}
		for _, way := range waysBack(files...) {
			t.Errorf("%s: %s", relative(p.ImportPath), way)
		}
	}
	if wirings != 1 {
		t.Errorf("want one method wire, got %d", wirings)
	}
}

func TestWaysBack(t *testing.T) {
	t.Parallel()
	const (
		wired   = "func (e *Engine) wire() {}; "
		closure = "a closure can reach an operation that is constructed later"
	)
	for source, want := range map[string][]string{
		"type Operation struct{ Apply *apply.Operation; Names func() []string }": nil,
		"type Operation struct{ Plan func(context.Context) error }":              {"the field Plan is a function that can run an operation"},
		"func (e *Engine) wire() { e.plan = &plan.Operation{Apply: applier} }":   nil,
		"func (e *Engine) wire() { promoter.Plan = planner }":                    {"promoter.Plan is assigned after the construction"},
		"func (e *Engine) wire() { e.Stages.Rollback = roller }":                 {"e.Stages.Rollback is assigned after the construction"},
		"func (e *Engine) wire() { _ = Operation{Plan: func() { e.Plan() }} }":   {"a closure can reach an operation that is constructed later"},

		wired + "func Open(c Config) { c.Now = now; options := c.Git; options.Dir = dir }":     nil,
		wired + "func Open() { e.runner = runner.New(log.emit); e.wire() }":                    nil,
		wired + "func (e *Engine) Enforce() { e.runner.Review = options }":                     nil,
		wired + "func Open() { e.runner = runner.New(func() { e.apply.Run() }) }":              {closure},
		wired + "func Open() { newRunner() }; func newRunner() { _ = func() {} }":              {closure},
		wired + "func Open() { e.environments.OnRead = declare }":                              {"e.environments.OnRead is assigned after the construction"},
		wired + "func Open() { e.finish() }; func (e *Engine) finish() { r.OnRead = declare }": {"r.OnRead is assigned after the construction"},
		wired + "func Open() { environments.SetRunner(r) }":                                    {"environments.SetRunner is called after the construction"},
		wired + "func Open() { runner.New(e.plan) }; func (e *Engine) plan() {}":               {"e.plan passes on the unfinished Engine"},
		wired + "func Open() { _ = Runner{Engine: e} }":                                        {"e passes on the unfinished Engine"},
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

// waysBack describes the declarations of a package by which an operation, or another part of the Engine, could call one that is
// constructed after it.
func waysBack(files ...*ast.File) (ways []string) {
	for _, file := range files {
		for _, field := range fieldsOfOperation(file) {
			function, ok := field.Type.(*ast.FuncType)
			if ok && function.Params.NumFields() > 0 && types.ExprString(function.Params.List[0].Type) == "context.Context" {
				ways = append(ways, fmt.Sprintf("the field %s is a function that can run an operation", field.Names[0]))
			}
		}
	}
	functions := functionsOf(files)
	for _, function := range construction(functions) {
		ways = append(ways, lateBindings(function, functions)...)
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

// functionsOf returns the functions of a package by name, and the methods of Engine as "e.NAME". The Engine is always called e.
func functionsOf(files []*ast.File) map[string]*ast.FuncDecl {
	functions := map[string]*ast.FuncDecl{}
	for _, file := range files {
		for _, declaration := range file.Decls {
			switch function, ok := declaration.(*ast.FuncDecl); {
			case !ok:
			case function.Recv == nil:
				functions[function.Name.Name] = function
			case types.ExprString(function.Recv.List[0].Type) == "*Engine":
				functions["e."+function.Name.Name] = function
			}
		}
	}
	return functions
}

// construction returns the functions that construct the Engine: Open, wire, and all that they call. It returns nil for a package
// without wire.
func construction(functions map[string]*ast.FuncDecl) (found []*ast.FuncDecl) {
	if functions["e.wire"] == nil {
		return nil
	}
	add := func(name string) {
		if function := functions[name]; function != nil && !slices.Contains(found, function) {
			found = append(found, function)
		}
	}
	add("Open")
	add("e.wire")
	for i := 0; i < len(found); i++ { // the list grows
		for node := range ast.Preorder(found[i].Body) {
			if call, ok := node.(*ast.CallExpr); ok {
				add(types.ExprString(call.Fun))
			}
		}
	}
	return found
}

// allowedSetter is the one setter of the construction. The store looks for a lost commit in the repositories that the desired state
// names, and that state is read from the store.
const allowedSetter = "SetSourceRepositories"

// lateBindings describes the places at which a function of the construction completes a part after it was made, or gives it access to a
// later one. The function may assign the Engine's own fields, and those of its settings.
func lateBindings(function *ast.FuncDecl, functions map[string]*ast.FuncDecl) (ways []string) {
	settings := settingsOf(function)
	checkPassed := func(values ...ast.Expr) {
		for _, value := range values {
			if name := types.ExprString(value); name == "e" || (strings.HasPrefix(name, "e.") && functions[name] != nil) {
				ways = append(ways, name+" passes on the unfinished Engine")
			}
		}
	}
	for node := range ast.Preorder(function.Body) {
		switch n := node.(type) {
		case *ast.FuncLit:
			ways = append(ways, "a closure can reach an operation that is constructed later")
		case *ast.KeyValueExpr:
			checkPassed(n.Value)
		case *ast.CompositeLit:
			checkPassed(n.Elts...)
		case *ast.CallExpr:
			checkPassed(n.Args...)
			if method, ok := n.Fun.(*ast.SelectorExpr); ok && strings.HasPrefix(method.Sel.Name, "Set") && method.Sel.Name != allowedSetter {
				ways = append(ways, types.ExprString(method)+" is called after the construction")
			}
		case *ast.AssignStmt:
			checkPassed(n.Rhs...)
			for _, target := range n.Lhs {
				if field, ok := target.(*ast.SelectorExpr); ok && types.ExprString(field.X) != "e" && !settings[variableOf(field)] {
					ways = append(ways, types.ExprString(field)+" is assigned after the construction")
				}
			}
		}
	}
	return ways
}

// settingsOf returns the variables of a function that are copies of the Config, or of one of its fields.
func settingsOf(function *ast.FuncDecl) map[string]bool {
	settings := map[string]bool{}
	for _, parameter := range function.Type.Params.List {
		for _, name := range parameter.Names {
			settings[name.Name] = types.ExprString(parameter.Type) == "Config"
		}
	}
	for node := range ast.Preorder(function.Body) {
		if n, ok := node.(*ast.AssignStmt); ok && n.Tok == token.DEFINE {
			field, isField := n.Rhs[0].(*ast.SelectorExpr)
			settings[types.ExprString(n.Lhs[0])] = isField && settings[variableOf(field)]
		}
	}
	return settings
}

// variableOf returns a for the field a.b.c.
func variableOf(field *ast.SelectorExpr) string {
	name, _, _ := strings.Cut(types.ExprString(field), ".")
	return name
}
