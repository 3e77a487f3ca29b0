package terraform

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// settings are the optional fields of spec.terraform. They hold no references, so they are the same in authored and
// desired documents.
type settings struct {
	Workspace string
	// VarFiles and BackendFiles are relative to the root module.
	VarFiles, BackendFiles []string
	Product                Product
	Version                string
}

func settingsOf(spec *document.Node) settings {
	n := spec.Get("terraform")
	return settings{
		Workspace: n.Get("workspace").Str(), VarFiles: n.Get("varFiles").Strs(), BackendFiles: n.Get("backendFiles").Strs(),
		Product: productNamed(n.Get("tool").Str()), Version: n.Get("version").Str(),
	}
}

// withWorkspace returns env with the Unit's workspace selected.
func (s settings) withWorkspace(env []string) []string {
	if s.Workspace == "" {
		return env
	}
	return append(slices.Clip(env), "TF_WORKSPACE="+s.Workspace)
}

// check validates the settings of the root module in dir. Unless the tree is complete, missing files are accepted.
func (s settings) check(tree fs.FS, dir string, complete bool) []*driver.Error {
	var problems []*driver.Error
	add := func(pointer, detail, fix string) {
		problems = append(problems, &driver.Error{Op: "spec" + pointer, Pointer: pointer, Detail: detail, Fix: fix})
	}
	checkFile := func(pointer, name string) {
		at := path.Join(dir, name)
		if !fs.ValidPath(at) {
			add(pointer, fmt.Sprintf("%q is outside the repository", name), "use a path relative to source.path")
		} else if info, err := fs.Stat(tree, at); complete && (err != nil || info.IsDir()) {
			add(pointer, fmt.Sprintf("the repository has no file %q", at), "commit it, or correct the path, which is relative to source.path")
		}
	}
	for i, name := range s.VarFiles {
		checkFile(fmt.Sprintf("/terraform/varFiles/%d", i), name)
	}
	for i, name := range s.BackendFiles {
		pointer := fmt.Sprintf("/terraform/backendFiles/%d", i)
		if strings.Contains(name, "=") {
			add(pointer, `contains "=", so init would read it as a setting`, "put settings in terraform.backend, or rename the file")
			continue
		}
		checkFile(pointer, name)
	}
	if s.Version != "" && s.Product == "" {
		add("/terraform/version", "needs terraform.tool", `add "tool: terraform" or "tool: opentofu"`)
	}
	return problems
}

// inputs returns the files that configure the Unit. They count as inputs even if source.inputs leaves them out.
func (s settings) inputs(tree fs.FS, dir string) []driver.Part {
	var parts []driver.Part
	for _, name := range slices.Concat(s.VarFiles, s.BackendFiles) {
		if at := path.Join(dir, name); fs.ValidPath(at) {
			parts = append(parts, driver.Part{Path: at, Name: "file " + name})
		}
	}
	if p, err := findVersionFile(tree, dir, s.Product); err == nil && s.Version == "" && p.version != "" && path.Dir(p.from) != dir {
		parts = append(parts, driver.Part{Path: p.from, Name: "file " + p.from, Relevant: func(tree driver.Tree) string {
			selected, _ := findVersionFile(tree, dir, s.Product) // an invalid file selects nothing
			return string(selected.product) + " " + selected.version
		}})
	}
	return parts
}
