//go:build !race

package architecture_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// TestProgramFitsOtherSystems checks the types of the program for Windows and macOS, for which it is released too. It reads the
// source, because a build for each of them takes minutes. The race detector finds nothing here and makes it slow.
func TestProgramFitsOtherSystems(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	files, sources := token.NewFileSet(), &sourceCache{root: root}
	for _, system := range []string{"windows", "darwin"} {
		t.Run(system, func(t *testing.T) { // not parallel: together they reach GOMEMLIMIT, and mostly collect garbage
			loaded, err := packages.Load(&packages.Config{
				Mode:      packages.NeedName | packages.NeedCompiledGoFiles | packages.NeedImports | packages.NeedDeps | packages.NeedTypes,
				Context:   t.Context(),
				Dir:       root,
				Env:       append(os.Environ(), "GOOS="+system, "CGO_ENABLED=0", "GOFLAGS=-mod=readonly"),
				Fset:      files,
				ParseFile: sources.parse,
			}, ".")
			if err != nil {
				t.Fatal(err)
			}
			seen := 0
			packages.Visit(loaded, nil, func(p *packages.Package) {
				if !strings.HasPrefix(p.PkgPath, "github.com/gitopsctr/gitopsctr") {
					return
				}
				seen++
				for _, err := range p.Errors {
					t.Error(err)
				}
			})
			if seen < 40 {
				t.Errorf("only %d packages of this module were checked", seen)
			}
		})
	}
}

// A sourceCache parses each file once for all systems. It is safe for concurrent use.
type sourceCache struct {
	root   string
	parsed sync.Map
}

// parse returns the syntax of a file. Outside the root it leaves out the bodies of functions, whose errors are not ours.
func (c *sourceCache) parse(set *token.FileSet, name string, text []byte) (*ast.File, error) {
	cached, _ := c.parsed.Load(name)
	if file, ok := cached.(*ast.File); ok {
		return file, nil
	}
	file, err := parser.ParseFile(set, name, text, parser.SkipObjectResolution)
	if err != nil {
		return file, err
	}
	if !strings.HasPrefix(name, c.root+"/") {
		for _, declaration := range file.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok {
				function.Body = nil
			}
		}
	}
	c.parsed.Store(name, file)
	return file, nil
}
