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

	"github.com/google/go-cmp/cmp"
)

// driver.NewUnit takes every guard as a parameter. A literal, a later assignment or a pointer would let a caller omit or remove one. The
// test has no types, so it follows the names that a package declares as a driver.Unit, and the variables that copy them.
func TestDriversGetAFinishedUnit(t *testing.T) {
	t.Parallel()
	for _, p := range listPackages(t) {
		folder := relative(p.ImportPath)
		unitType := "driver.Unit"
		if folder == "driver" {
			unitType = "Unit"
		} else if folder == "driver/drivertest" || !slices.Contains(p.Imports, module+"/internal/driver") {
			continue
		}
		var files []*ast.File
		for _, name := range p.GoFiles {
			if folder == "driver" && name == "unit.go" { // it has the constructor, and the methods that return copies
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
		for _, edit := range unitEdits(unitType, files...) {
			t.Errorf("%s: %s; pass the value to driver.NewUnit, or add a method to driver/unit.go that returns a copy", folder, edit)
		}
	}
}

func TestUnitEdits(t *testing.T) {
	t.Parallel()
	const session = "type session struct{ unit driver.Unit }; "
	for source, want := range map[string][]string{
		"func f(u driver.Unit) { u = u.WithLog(log) }":                 nil,
		"func f() { facts := driver.Facts{}; facts.Log = log }":        nil,
		"func f(u driver.Unit) {}; func g(u *url.URL) { u.Host = h }":  nil,
		"func f(u driver.Unit) { mode := u.Mode; mode.New = true }":    nil,
		"func f(u *driver.Unit) {}":                                    {"a pointer to a Unit"},
		"func f() { _ = driver.Unit{Spec: spec} }":                     {"a literal of a Unit"},
		"func f(u driver.Unit) { u.Mode.New, u.Guards = true, nil }":   {"u.Mode.New is assigned", "u.Guards is assigned"},
		"func f(u driver.Unit) { u.Secrets[name] = secret }":           {"u.Secrets[name] is assigned"},
		"func f() { run(func(next driver.Unit) { next.Log = log }) }":  {"next.Log is assigned"},
		"func f() { var v driver.Unit; v.Log = log }":                  {"v.Log is assigned"},
		"func f() { v := driver.NewBareUnit(facts); v.Log = log }":     {"v.Log is assigned"},
		"func f(u driver.Unit) { v := u.WithLog(log); v.Env = env }":   {"v.Env is assigned"},
		"func g() driver.Unit; func f() { v := c.g(); v.Log = log }":   {"v.Log is assigned"},
		session + "func f(s session) { s.unit = s.unit.WithLog(log) }": nil,
		session + "func f(s session) { s.unit.Reviewer = nil }":        {"s.unit.Reviewer is assigned"},
		session + "func f(s session) { v := s.unit; v.Log = log }":     {"v.Log is assigned"},
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "x.go", "package x\n"+source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, unitEdits("driver.Unit", file)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", source, diff)
		}
	}
}

// unitEdits describes the places in a package's files that make or change a Unit by themselves. unitType is its name in that package.
func unitEdits(unitType string, files ...*ast.File) (found []string) {
	isType := func(e ast.Expr) bool { return e != nil && types.ExprString(e) == unitType }
	names := unitNames{members: []string{"NewUnit", "NewBareUnit"}}
	for _, file := range files {
		for node := range ast.Preorder(file) {
			switch n := node.(type) {
			case *ast.StructType:
				for _, field := range n.Fields.List {
					if isType(field.Type) {
						names.members = append(names.members, namesOf(field.Names)...)
					}
				}
			case *ast.FuncDecl:
				if n.Type.Results.NumFields() > 0 && isType(n.Type.Results.List[0].Type) {
					names.members = append(names.members, n.Name.Name)
				}
			}
		}
	}
	for _, file := range files {
		for node := range ast.Preorder(file) {
			switch n := node.(type) {
			case *ast.FuncDecl:
				names.variables = nil
			case *ast.Field:
				if isType(n.Type) {
					names.variables = append(names.variables, namesOf(n.Names)...)
				}
			case *ast.ValueSpec:
				if isType(n.Type) {
					names.variables = append(names.variables, namesOf(n.Names)...)
				}
			case *ast.StarExpr:
				if isType(n.X) {
					found = append(found, "a pointer to a Unit")
				}
			case *ast.CompositeLit:
				if isType(n.Type) {
					found = append(found, "a literal of a Unit")
				}
			case *ast.AssignStmt:
				for i, target := range n.Lhs {
					if names.isInside(target) {
						found = append(found, types.ExprString(target)+" is assigned")
					}
					if i < len(n.Rhs) && names.isUnit(n.Rhs[i]) {
						names.variables = append(names.variables, types.ExprString(target))
					}
				}
			}
		}
	}
	return found
}

// unitNames are the names that stand for a Unit: the variables of one function, and the fields and functions of its package.
type unitNames struct{ variables, members []string }

// copyingMethod matches the methods of a Unit that return a copy.
var copyingMethod = regexp.MustCompile(`^(With|As)`)

func (u unitNames) isUnit(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Ident:
		return slices.Contains(u.variables, e.Name)
	case *ast.SelectorExpr:
		return slices.Contains(u.members, e.Sel.Name)
	case *ast.CallExpr:
		name := types.ExprString(e.Fun)
		name = name[strings.LastIndex(name, ".")+1:]
		method, isMethod := e.Fun.(*ast.SelectorExpr)
		return slices.Contains(u.members, name) || (isMethod && copyingMethod.MatchString(name) && u.isUnit(method.X))
	}
	return false
}

// isInside reports whether an expression is a field of a Unit, or a part of one.
func (u unitNames) isInside(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return u.isUnit(e.X) || u.isInside(e.X)
	case *ast.IndexExpr:
		return u.isInside(e.X)
	}
	return false
}

func namesOf(identifiers []*ast.Ident) (names []string) {
	for _, identifier := range identifiers {
		names = append(names, identifier.Name)
	}
	return names
}
