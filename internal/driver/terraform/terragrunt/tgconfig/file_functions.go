package tgconfig

import (
	"io/fs"
	"path"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"github.com/hashicorp/hcl/v2"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/function/stdlib"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// readFile implements the functions file, templatefile and read_tfvars_file.
func (f *file) readFile(function string, arguments []cty.Value) (cty.Value, error) {
	name := argument(arguments, 0)
	found := f.read(function, name, path.Dir(f.path), f.dir)
	for _, at := range found {
		f.data[at] = true
	}
	if _, inside := resolve(f.dir, name); isUnknown(name) || !inside {
		return cty.DynamicVal, nil
	}
	if len(found) == 0 {
		return cty.NilVal, errNoFile
	}
	value, err := f.contents(dataFile{f.source(found[0]), function == "read_tfvars_file"})
	if err != nil {
		return value, err
	}
	if function == "templatefile" {
		return render([]byte(value.AsString()), arguments[len(arguments)-1]), nil
	}
	return value, nil
}

// A dataFile is a file that a function reads. If variables is true, it is a var file, and its contents are converted to JSON.
type dataFile struct {
	name      string
	variables bool
}

// contents returns the contents of a file as a string value. It caches them, because many units tend to read the same large files.
func (r *Reader) contents(file dataFile) (cty.Value, error) {
	if value, ok := r.texts[file]; ok {
		return value, nil
	}
	data, err := r.base.ReadFile(file.name)
	if err != nil {
		return cty.NilVal, err
	}
	value := cty.StringVal(string(data))
	if file.variables {
		values, _ := config.ReadVarFile(r.base, file.name) // Terragrunt reports a malformed file
		if value, err = stdlib.JSONEncode(cty.ObjectVal(values)); err != nil {
			return cty.NilVal, err
		}
	}
	r.texts[file] = value
	return value, nil
}

// render evaluates the template of templatefile. The result is unknown if that fails.
func render(template []byte, variables cty.Value) cty.Value {
	expression, diagnostics := config.Template.Parse(template, "template", hcl.InitialPos)
	if diagnostics.HasErrors() {
		return cty.DynamicVal
	}
	value, diagnostics := expression.Value(&hcl.EvalContext{Variables: config.Fields(variables), Functions: pureFunctions})
	if diagnostics.HasErrors() {
		return cty.DynamicVal
	}
	return value
}

// readData returns the contents of a configuration in JSON syntax without evaluating its strings, and null for any other file.
func (r *Reader) readData(name string) cty.Value {
	if path.Ext(name) != ".json" {
		return cty.NullVal(cty.DynamicPseudoType)
	}
	values, _ := config.ReadVarFile(r.tree, name) // Terragrunt reports a malformed file
	return cty.ObjectVal(values)
}

// fileSet implements the function fileset. Besides the matches, it records their directory or pattern as read, so that a new file
// counts as a change.
func (f *file) fileSet(dir, glob string) cty.Value {
	base, inside := resolve(path.Dir(f.path), dir)
	if !inside || isUnknown(dir) || isUnknown(glob) {
		f.read("fileset", dir, path.Dir(f.path))
		return cty.DynamicVal
	}
	matches, _ := doublestar.Glob(f.tree, path.Join(base, glob), doublestar.WithFilesOnly(), doublestar.WithNoFollow()) // or none
	if len(matches) == 0 {
		f.missing[path.Join(base, glob)] = true
		return cty.SetValEmpty(cty.String)
	}
	var names []cty.Value
	for _, match := range matches {
		f.files[match] = true
		names = append(names, cty.StringVal(relative(base, match)))
	}
	// fixed is the directory before the first wildcard. If it contains the unit, it would make unrelated files count as read, so the
	// pattern is recorded instead. That is possible only if its sole wildcard is "*".
	if fixed, _ := doublestar.SplitPattern(path.Join(base, glob)); !within(f.unit, fixed) {
		f.files[fixed] = true
	} else if !strings.ContainsAny(glob, "{[?") && !strings.Contains(glob, "**") {
		f.files[strings.ReplaceAll(path.Join(base, glob), "*", config.Unknown)] = true
	}
	return cty.SetVal(names)
}

// matches returns the paths that a name with unknown parts may stand for.
func (r *Reader) matches(name string) []string {
	found, _ := fs.Glob(r.tree, pattern(name)) // a malformed pattern matches nothing
	return found
}
