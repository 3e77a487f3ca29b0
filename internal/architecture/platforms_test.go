//go:build !race

package architecture_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// TestProgramFitsOtherSystems: the command line is released for Windows and macOS as well. Types are checked from source, and of what
// others wrote only the declarations, since a build for each of them takes minutes on a machine that has none yet. The race detector finds nothing here and makes it slow.
func TestProgramFitsOtherSystems(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for _, system := range []string{"windows", "darwin"} {
		t.Run(system, func(t *testing.T) { // not parallel: together they reach GOMEMLIMIT, and mostly collect garbage
			const own = "github.com/gitopsctr/gitopsctr"
			root, err := os.Getwd()
			if err != nil {
				t.Fatal(err)
			}
			root = strings.TrimSuffix(root, "/internal/architecture")
			loaded, err := packages.Load(&packages.Config{
				Mode:    packages.NeedName | packages.NeedCompiledGoFiles | packages.NeedImports | packages.NeedDeps | packages.NeedTypes,
				Context: t.Context(),
				Dir:     root,
				Env:     append(os.Environ(), "GOOS="+system, "CGO_ENABLED=0", "GOFLAGS=-mod=readonly"),
				ParseFile: func(set *token.FileSet, name string, text []byte) (*ast.File, error) {
					file, err := parser.ParseFile(set, name, text, parser.SkipObjectResolution)
					if file != nil && !strings.HasPrefix(name, root+"/") {
						for _, d := range file.Decls {
							if f, ok := d.(*ast.FuncDecl); ok {
								f.Body = nil
							}
						}
					}
					return file, err
				},
			}, ".")
			if err != nil {
				t.Fatal(err)
			}
			seen := 0
			packages.Visit(loaded, nil, func(p *packages.Package) {
				if !strings.HasPrefix(p.PkgPath, own) {
					return
				}
				seen++
				for _, fault := range p.Errors {
					t.Error(fault)
				}
			})
			if seen < 40 {
				t.Errorf("only %d packages of this module were checked", seen)
			}
		})
	}
}
