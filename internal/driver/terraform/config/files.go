package config

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// A moduleFile is a file of a module directory.
type moduleFile struct {
	// name is the file's base name, with the extension .tofu replaced by .tf.
	name string
	path string
}

// listFiles returns a module's files in the order in which the tool loads them: overrides last.
func listFiles(tree fs.FS, dir string, tofu bool) []moduleFile {
	entries, err := fs.ReadDir(tree, dir)
	if err != nil {
		return nil
	}
	files := make([]moduleFile, 0, len(entries))
	for _, e := range entries {
		name, isTofu := terraformName(e.Name())
		if e.IsDir() || strings.HasPrefix(name, ".") || !IsModuleFile(name) {
			continue
		}
		if tofu || !isTofu {
			files = append(files, moduleFile{name, path.Join(dir, e.Name())})
		}
	}
	slices.SortFunc(files, func(a, b moduleFile) int {
		if isOverrideFile(a.name) != isOverrideFile(b.name) {
			if isOverrideFile(b.name) {
				return -1
			}
			return 1
		}
		return cmp.Or(strings.Compare(a.name, b.name), -strings.Compare(a.path, b.path)) // "a.tofu" comes before "a.tf", and hides it
	})
	return slices.CompactFunc(files, func(a, b moduleFile) bool { return a.name == b.name })
}

// terraformName replaces the extension .tofu with .tf, and reports whether the name had it.
func terraformName(name string) (string, bool) {
	if stem, ok := strings.CutSuffix(name, ".tofu"); ok {
		return stem + ".tf", true
	}
	if stem, ok := strings.CutSuffix(name, ".tofu.json"); ok {
		return stem + ".tf.json", true
	}
	return name, false
}

// isOverrideFile reports whether a file is an override file, whose blocks are merged into those of the other files.
func isOverrideFile(name string) bool {
	stem := strings.TrimSuffix(strings.TrimSuffix(name, ".json"), ".tf")
	return stem == "override" || strings.HasSuffix(stem, "_override")
}

// IsNativeFile reports whether a name has the extension of a module file in native syntax.
func IsNativeFile(name string) bool { return path.Ext(name) == ".tf" || path.Ext(name) == ".tofu" }

// IsModuleFile is like IsNativeFile, but accepts JSON syntax too.
func IsModuleFile(name string) bool { return IsNativeFile(strings.TrimSuffix(name, ".json")) }

// parse parses a file in native or JSON syntax, depending on its name. The result is not nil even if there are errors.
func parse(name string, data []byte) (*hcl.File, hcl.Diagnostics) {
	if strings.HasSuffix(name, ".json") {
		return jsonFile.Parse(data, name, hcl.InitialPos)
	}
	return NativeFile.Parse(data, name, hcl.InitialPos)
}

func parseFile(tree fs.FS, name string) (hcl.Body, error) {
	data, err := fs.ReadFile(tree, name)
	if err != nil {
		return nil, err
	}
	file, diagnostics := parse(name, data)
	if diagnostics.HasErrors() {
		return nil, diagnostics
	}
	return file.Body, nil
}

// nativeBody parses a file in native syntax. It returns an empty body if the file is unreadable, malformed or in JSON syntax.
func nativeBody(tree fs.FS, name string) *hclsyntax.Body {
	body, _ := parseFile(tree, name) // the tool reports the error
	if native, ok := body.(*hclsyntax.Body); ok {
		return native
	}
	return &hclsyntax.Body{}
}
