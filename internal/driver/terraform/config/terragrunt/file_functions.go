package terragrunt

import (
	"io/fs"
	"path"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/function/stdlib"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// readFile computes file, templatefile and read_tfvars_file.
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
	data, err := f.tree.ReadFile(found[0])
	switch {
	case err != nil:
		return cty.NilVal, err
	case function == "read_tfvars_file":
		values, _ := config.ReadVarFile(f.tree, found[0]) // Terragrunt reports a malformed file
		return stdlib.JSONEncode(cty.ObjectVal(values))
	case function == "templatefile":
		return render(data, arguments[len(arguments)-1]), nil
	}
	return cty.StringVal(string(data)), nil
}

func render(template []byte, variables cty.Value) cty.Value {
	expression, diagnostics := hclsyntax.ParseTemplate(template, "template", hcl.InitialPos)
	if diagnostics.HasErrors() {
		return cty.DynamicVal
	}
	value, diagnostics := expression.Value(&hcl.EvalContext{Variables: fields(variables), Functions: pureFunctions})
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

// fileSet computes fileset, and records the pattern so that a new file counts as a change.
func (f *file) fileSet(dir, glob string) cty.Value {
	base, inside := resolve(path.Dir(f.path), dir)
	if !inside || isUnknown(dir) || isUnknown(glob) {
		f.read("fileset", dir, path.Dir(f.path))
		return cty.DynamicVal
	}
	matches, _ := doublestar.Glob(f.tree, path.Join(base, glob), doublestar.WithFilesOnly(), doublestar.WithNoFollow()) // or none
	if len(matches) == 0 {
		return cty.SetValEmpty(cty.String)
	}
	var names []cty.Value
	for _, match := range matches {
		f.files[match], names = true, append(names, cty.StringVal(relative(base, match)))
	}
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
