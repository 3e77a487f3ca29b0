// Package architecture contains only tests. They enforce the import directions between package groups and keep the
// documentation and packaging consistent with the code.
package architecture

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const module = "github.com/gitopsctr/gitopsctr"

// layers lists the package groups and the packages in them, lowest first. A package may import its own layer and the layers
// before it. It belongs to the longest entry that contains it; "driver/*" makes each driver a layer of its own. "schemas",
// "examples" and "main" are at the top of the module.
var layers = []string{
	"schemas",
	"base",
	"dispatch", "remedy",
	"api/document", "api/shape", "api/resource", "api/records", "api/expression", "api/changeset", "api/moved",
	"git",
	"forge",
	"project",
	"driver", "driver/oci", "driver/kube", "driver/*",
	"report",
	"examples",
	"state",
	"deploy",
	"scaffold",
	"inspect",
	"notify",
	"engine",
	"cmd/params", "cmd/cli", "cmd/workflow", "cmd/action", "cmd/app",
	"main",
}

// forbidden are the imports that the order alone would allow.
var forbidden = []struct {
	from, to, why string
}{
	{"driver/*", "driver/*", "drivers do not know each other; what they share belongs to driver"},
	{"report", "driver/*", "reports know what drivers say through package driver only"},
	{"state", "driver/*", "stored state does not depend on a particular driver"},
	{"state/observed", "driver", "what is observed is a document; take an interface"},
	{"state/desired", "driver", "the desired state takes what it needs of drivers as an interface"},
	{"cmd/action", "cmd/cli", "the two entry points do not know each other"},
	{"cmd/workflow", "cmd/cli", "the jobs belong to the Action"},
}

// onlyFor names the layers or packages that alone may import a package of ours or of others, and what is below it.
var onlyFor = map[string][]string{
	module + "/internal/scaffold":                     {"scaffold", "engine/setup", "cmd/params", "cmd/cli", "cmd/workflow", "cmd/action", "cmd/app"},
	module + "/schemas":                               {"api/resource", "cmd/cli"},
	"github.com/go-git/go-git":                        {"git"},
	"github.com/go-git/go-billy":                      {"git"},
	"github.com/hashicorp/hcl":                        {"driver/terraform/config", "driver/terraform/terragrunt/tgconfig"},
	"github.com/hashicorp/terraform-config-inspect":   {"driver/terraform/config"},
	"github.com/zclconf/go-cty":                       {"driver/terraform/config", "driver/terraform/terragrunt/tgconfig"},
	"mvdan.cc/sh":                                     {"base/shell", "driver/command"},
	"github.com/google/go-github":                     {"forge"},
	"github.com/sethvargo/go-githubactions":           {"cmd/action", "report"}, // annotations are written by both
	module + "/internal/base/hosttest":                {"tests"},
	module + "/internal/api/resource/resourcetest":    {"tests"},
	module + "/internal/report/reporttest":            {"tests"},
	module + "/internal/driver/drivertest":            {"tests"},
	module + "/internal/driver/terraform/backendtest": {"tests"},
	module + "/internal/git/storetest":                {"tests"},
	module + "/internal/git/gittest":                  {"tests", "git/storetest"},
	module + "/internal/state/observed/observedtest":  {"tests"},
	fixture: {"tests"},
}

// fixture runs the command line for the scenarios of lower layers. Like a test file, it may import any layer.
const fixture = module + "/internal/enginetest"

// ledger is the oracle of the generated histories.
const ledger = module + "/test/stages/ledger"

// environmentReaders are the layers that may read the process's environment; all others are given what they need.
var environmentReaders = []string{"cmd/app", "cmd/action", "cmd/cli", "git/gittest", "base/hosttest"} // tests find Git by PATH

var environmentFunctions = []string{"Getenv", "LookupEnv", "Environ", "ExpandEnv"}

// A goPackage is what we need of an answer of go list.
type goPackage struct {
	ImportPath string
	Dir        string
	Imports    []string
	GoFiles    []string
}

func TestImportDirections(t *testing.T) {
	t.Parallel()
	for _, p := range listPackages(t) {
		for _, fault := range faults(p) {
			t.Error(fault)
		}
	}
}

// TestThePageShowsTheLayers holds the table of docs/internals/architecture.md against the layers.
func TestThePageShowsTheLayers(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(filepath.Join("..", "..", "docs", "internals", "architecture.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "| layer |")
	table, _, _ = strings.Cut(table, "\n\n")
	var shown []string
	for line := range strings.Lines(table) {
		if name, found := strings.CutPrefix(line, "| `"); found {
			name, _, _ = strings.Cut(name, "`")
			shown = append(shown, name)
		}
	}
	if diff := cmp.Diff(layers, shown); diff != "" {
		t.Errorf("docs/internals/architecture.md does not show the layers in their order (-want +got):\n%s", diff)
	}
}

// faults says what is wrong with the imports of one package.
func faults(p goPackage) []string {
	onlyDescribes := slices.Equal(p.GoFiles, []string{"doc.go"}) && len(p.Imports) == 0
	if p.ImportPath == fixture || onlyDescribes {
		return nil
	}
	if p.ImportPath == ledger {
		if slices.ContainsFunc(p.Imports, func(imported string) bool { return below(imported, module) }) {
			return []string{ledger + " judges the product, and so must import nothing of it"}
		}
		return nil
	}
	layer, ok := layerOf(p.ImportPath)
	if !ok {
		return []string{fmt.Sprintf("%s is in no layer: give it a place in the table of layers, or move it into a layer", p.ImportPath)}
	}
	var out []string
	for _, imported := range p.Imports {
		if why := fault(p.ImportPath, layer, imported); why != "" {
			out = append(out, fmt.Sprintf("%s imports %s: %s", p.ImportPath, imported, why))
		}
	}
	return out
}

func fault(from, layer, imported string) string {
	for path, allowed := range onlyFor {
		// "go-git" stands for "go-git/v5" too, but not for "go-git-extra".
		if below(imported, path) && !slices.Contains(allowed, layer) && !slices.Contains(allowed, strings.TrimPrefix(from, module+"/internal/")) {
			return "only " + strings.Join(allowed, " and ") + " may"
		}
	}
	target, ours := layerOf(imported)
	switch {
	case !ours || folderOf(imported) == folderOf(from):
		return ""
	case target != layer && slices.Index(layers, target) > slices.Index(layers, layer):
		return fmt.Sprintf("%s comes after %s in the order of layers; define an interface where it is used, or move what both need down", target, layer)
	}
	for _, f := range forbidden {
		if (f.from == layer || below(relative(from), f.from)) && f.to == target {
			return f.why
		}
	}
	return ""
}

// relative returns an import path without the module and "internal/".
func relative(importPath string) string {
	return strings.TrimPrefix(strings.TrimPrefix(strings.TrimPrefix(importPath, module), "/"), "internal/")
}

// folderOf returns the folder of a package's layer: "driver/terraform" for a package below it.
func folderOf(importPath string) string {
	parts := strings.Split(relative(importPath), "/")
	if len(parts) > 1 && (parts[0] == "driver" || slices.Contains(layers, parts[0]+"/"+parts[1])) {
		return parts[0] + "/" + parts[1]
	}
	return parts[0]
}

// layerOf returns the layer of a package of ours.
func layerOf(importPath string) (string, bool) {
	if !below(importPath, module) {
		return "", false
	}
	layer := folderOf(importPath)
	switch {
	case layer == "":
		layer = "main"
	case strings.HasPrefix(layer, "driver/") && !slices.Contains(layers, layer):
		layer = "driver/*"
	}
	return layer, slices.Contains(layers, layer)
}

func below(path, parent string) bool { return path == parent || strings.HasPrefix(path, parent+"/") }

func TestOnlyEntryPointsReadTheEnvironment(t *testing.T) {
	t.Parallel()
	for _, p := range listPackages(t) {
		if slices.ContainsFunc(environmentReaders, func(reader string) bool { return below(relative(p.ImportPath), reader) }) {
			continue
		}
		for _, name := range p.GoFiles {
			for _, use := range environmentReads(t, filepath.Join(p.Dir, name)) {
				t.Errorf("%s: only %s may read the environment; take the value as a parameter", use, strings.Join(environmentReaders, ", "))
			}
		}
	}
}

// environmentReads finds the uses of functions that read the environment: "file.go:12:3: os.Getenv".
func environmentReads(t *testing.T, file string) []string {
	t.Helper()
	// Read here, so that the go command knows what this test depends on and does not take an old result for the new.
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	positions := token.NewFileSet()
	tree, err := parser.ParseFile(positions, file, text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	names := map[string]string{} // local name of an import → its path
	for _, spec := range tree.Imports {
		path := strings.Trim(spec.Path.Value, `"`)
		if path != "os" && path != "syscall" {
			continue
		}
		names[path] = path
		if spec.Name != nil {
			delete(names, path)
			names[spec.Name.Name] = path
		}
	}
	var uses []string
	ast.Inspect(tree, func(n ast.Node) bool {
		selector, ok := n.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		if x, ok := selector.X.(*ast.Ident); ok && names[x.Name] != "" && slices.Contains(environmentFunctions, selector.Sel.Name) {
			uses = append(uses, fmt.Sprintf("%s: %s.%s", positions.Position(selector.Pos()), names[x.Name], selector.Sel.Name))
		}
		return true
	})
	return uses
}

// TestFaults makes sure that the checks find what they are for.
func TestFaults(t *testing.T) {
	t.Parallel()
	in := func(path string) string { return module + "/internal/" + path }
	for _, tc := range []struct {
		from, imported string
		allowed        bool
	}{
		{in("api/resource"), in("api/document"), true},
		{in("api/document"), in("api/resource"), false},
		{in("api/resource"), module + "/schemas", true},
		{in("engine"), module + "/schemas", false},
		{in("cmd/cli"), module + "/schemas", true},
		{in("state/desired"), in("state/desired/stacks"), true},
		{in("state/desired/stacks"), in("state/desired"), true},
		{in("state/desired/stacks"), in("driver"), false},
		{in("state/observed"), in("driver/terraform"), false},
		{in("driver/terraform"), in("driver"), true},
		{in("driver"), in("driver/terraform"), false},
		{in("driver/terraform"), in("driver/terraform/plan"), true},
		{in("driver/terraform"), in("driver/manifests"), false},
		{in("driver/terraform/plan"), in("driver/manifests/plan"), false},
		{in("driver/ociimages"), in("driver/oci/registry"), true},
		{in("driver/oci/registry"), in("driver/ociimages"), false},
		{in("driver/oci/registry"), in("driver"), true},
		{in("report"), in("driver"), true},
		{in("report"), in("driver/terraform"), false},
		{in("forge"), in("driver/terraform"), false},
		{in("engine"), in("driver"), true},
		{in("engine"), in("cmd/cli"), false},
		{in("engine"), fixture, false},
		{in("engine/setup"), in("scaffold/adopt"), true},
		{in("cmd/cli"), in("scaffold"), true},
		{in("scaffold/adopt"), in("scaffold"), true},
		{in("engine"), in("scaffold"), false},
		{in("engine/plan"), in("scaffold/adopt"), false},
		{in("deploy/validation"), in("scaffold/workflowfile"), false},
		{in("cmd/action"), in("cmd/cli"), false},
		{in("cmd/cli"), in("cmd/action"), false},
		{module, in("cmd/action"), true},
		{in("git/gitstate"), "github.com/go-git/go-git/v5/plumbing", true},
		{in("project/source"), "github.com/go-git/go-git/v5", false},
		{in("engine"), "github.com/google/go-github/v72/github", false},
		{in("forge"), "github.com/google/go-github/v72/github", true},
		{in("engine"), "github.com/sethvargo/go-githubactions", false},
		{in("driver/terraform/config"), "github.com/hashicorp/hcl/v2", true},
		{in("driver/terraform"), "github.com/hashicorp/hcl/v2/hclsyntax", false},
		{in("project/source"), "os", true},
		{in("utils"), "os", false},
		{module + "/tools", "os", false},
	} {
		got := faults(goPackage{ImportPath: tc.from, Imports: []string{tc.imported}})
		if allowed := len(got) == 0; allowed != tc.allowed {
			t.Errorf("%s imports %s: want allowed %t, got %q", tc.from, tc.imported, tc.allowed, got)
		}
	}
}

func TestEnvironmentReads(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "x.go")
	text := "package x\n\nimport (\n\tsys \"os\"\n\t\"syscall\"\n)\n\nvar a = sys.Getenv(\"A\")\nvar b, _ = syscall.Getenv(\"B\")\nvar f = sys.Environ\nvar c = sys.Args\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	want := []string{file + ":8:9: os.Getenv", file + ":9:12: syscall.Getenv", file + ":10:9: os.Environ"}
	if diff := cmp.Diff(want, environmentReads(t, file)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// packageList runs go list once for all tests. With -e, it also lists the imports of a package that does not compile.
var packageList = sync.OnceValues(func() ([]byte, error) {
	cmd := exec.Command("go", "list", "-e", "-json=ImportPath,Dir,Imports,GoFiles", "./...")
	cmd.Dir, cmd.Stderr = filepath.Join("..", ".."), os.Stderr
	return cmd.Output()
})

// listPackages returns the packages of the module that have code.
func listPackages(t *testing.T) []goPackage {
	t.Helper()
	readFolders(t, filepath.Join("..", ".."))
	out, err := packageList()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var packages []goPackage
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var p goPackage
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		if len(p.GoFiles) > 0 {
			packages = append(packages, p)
		}
		for _, name := range p.GoFiles {
			if _, err := os.Stat(filepath.Join(p.Dir, name)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if len(packages) < 3 {
		t.Fatalf("go list knows %d packages only", len(packages))
	}
	return packages
}

// readFolders looks at every folder of Go files, and listPackages at every file, so that the go command runs this test
// again when one comes, goes or changes: it does not see what its own child process reads.
func readFolders(t *testing.T, root string) {
	t.Helper()
	for _, top := range []string{"internal", "schemas", "examples", "test"} {
		err := filepath.WalkDir(filepath.Join(root, top), func(_ string, _ os.DirEntry, err error) error {
			if errors.Is(err, os.ErrNotExist) {
				return nil
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
