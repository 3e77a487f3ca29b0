package terragrunt

import (
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/function"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// An implementation computes a function from arguments that may be null or unknown.
type implementation func(arguments []cty.Value) (cty.Value, error)

func (call implementation) function() function.Function {
	return function.New(&function.Spec{
		VarParam: &function.Parameter{Type: cty.DynamicPseudoType, AllowNull: true, AllowUnknown: true, AllowDynamicType: true},
		Type:     function.StaticReturnType(cty.DynamicPseudoType),
		Impl:     func(arguments []cty.Value, _ cty.Type) (cty.Value, error) { return call(arguments) },
	})
}

// argument returns the text of an argument, or "" if it is absent.
func argument(arguments []cty.Value, i int) string {
	if i >= len(arguments) {
		return ""
	}
	return text(arguments[i])
}

var (
	unknownText = cty.StringVal(config.Unknown)
	errNoFile   = errors.New("no such file")
)

// function returns the function of a name. One that is not implemented returns an unknown value, so that its arguments are
// still evaluated.
func (f *file) function(name string) function.Function {
	if pure, ok := pureFunctions[name]; ok {
		return pure
	}
	return implementation(func(arguments []cty.Value) (cty.Value, error) {
		if location, ok := f.location(name, argument(arguments, 0)); ok {
			return cty.StringVal(location), nil
		}
		return f.call(name, arguments)
	}).function()
}

// location computes the functions that describe where a file is.
func (f *file) location(name, argument string) (string, bool) {
	switch name {
	case "get_terragrunt_dir":
		return absolute(f.dir), true
	case "get_original_terragrunt_dir":
		return absolute(f.unit), true
	case "get_parent_terragrunt_dir":
		return absolute(f.includedDir(argument)), true
	case "get_repo_root":
		return top, true
	case "get_path_from_repo_root":
		return f.dir, true
	case "get_path_to_repo_root":
		return relative(f.dir, "."), true
	case "path_relative_to_include":
		return relative(f.includedDir(argument), f.dir), true
	case "path_relative_from_include":
		return relative(f.dir, f.includedDir(argument)), true
	case "abspath":
		if path.IsAbs(argument) || strings.HasPrefix(argument, config.Unknown) {
			return path.Clean(argument), true
		}
		return path.Join(top, f.dir, argument), true
	}
	return "", false
}

// includedDir returns the directory of the file itself, unless it includes another: the one with the label, or the only one.
func (f *file) includedDir(label string) string {
	i := slices.IndexFunc(f.includes, func(included *file) bool { return included.name == label || len(f.includes) == 1 })
	if i < 0 {
		return path.Dir(f.path)
	}
	return path.Dir(f.includes[i].path)
}

// call computes the functions that read something.
func (f *file) call(name string, arguments []cty.Value) (cty.Value, error) {
	first := argument(arguments, 0)
	switch name {
	case "get_env":
		return f.getEnv(first, argument(arguments, 1)), nil
	case "find_in_parent_folders":
		return f.findInParents(arguments)
	case "read_terragrunt_config":
		return f.readTerragruntConfig(arguments)
	case "file", "templatefile", "read_tfvars_file":
		return f.readFile(name, arguments)
	case "fileexists":
		found := f.read(name, first, path.Dir(f.path), f.dir)
		if isUnknown(first) {
			return cty.UnknownVal(cty.Bool), nil
		}
		return cty.BoolVal(len(found) > 0), nil
	case "fileset":
		return f.fileSet(first, argument(arguments, 1)), nil
	case "mark_as_read":
		f.read(name, first, f.dir)
		return cty.StringVal(first), nil
	case "sops_decrypt_file":
		f.read(name, first, f.dir, path.Dir(f.path))
	case "run_cmd":
		f.mentionAll(cty.TupleVal(arguments), f.dir, path.Dir(f.path))
		for _, word := range arguments { // it runs in the directory of the file
			if name := text(word); !isUnknown(name) && path.Ext(name) != "" {
				f.read("", name, path.Dir(f.path))
			}
		}
	default:
		if strings.HasPrefix(name, "file") { // filebase64, filesha256 and the like
			f.read(name, first, path.Dir(f.path), f.dir)
		}
		if !strings.HasPrefix(name, "get_aws_") && name != "timestamp" && name != "uuid" {
			return cty.DynamicVal, nil
		}
	}
	f.external[name] = true
	return unknownText, nil
}

func isUnknown(name string) bool {
	return strings.Contains(strings.TrimPrefix(name, top), config.Unknown)
}

func (f *file) getEnv(name, fallback string) cty.Value {
	if isUnknown(name) {
		return unknownText
	}
	if f.variables[name] == "" {
		f.variables[name] = fallback
	}
	if value, ok := f.env[name]; ok {
		return cty.StringVal(value)
	}
	if f.ignoreDefaults || fallback == "" { // a job that leaves it empty is unlikely
		return unknownText
	}
	return cty.StringVal(fallback)
}

func (f *file) findInParents(arguments []cty.Value) (cty.Value, error) {
	for dir := f.dir; dir != "."; {
		dir = path.Dir(dir)
		name := argument(arguments, 0)
		if name == "" {
			name = path.Base(f.configIn(dir))
		}
		if at, inside := resolve(dir, name); inside && (f.exists(at) || isUnknown(at) && len(f.matches(at)) > 0) {
			return cty.StringVal(absolute(at)), nil
		}
	}
	if len(arguments) > 1 {
		return arguments[1], nil
	}
	return cty.NilVal, errNoFile
}

func (f *file) readTerragruntConfig(arguments []cty.Value) (cty.Value, error) {
	name, value := argument(arguments, 0), cty.DynamicVal
	found := f.read("read_terragrunt_config", name, f.dir, path.Dir(f.path))
	for _, at := range found {
		if inside := f.configIn(at); f.exists(inside) {
			at = inside
		}
		if value = f.readData(at); value.IsNull() {
			value = f.readConfig(at)
		}
	}
	switch {
	case isUnknown(name):
		return cty.DynamicVal, nil
	case len(found) > 0:
		return value, nil
	case len(arguments) > 1:
		return arguments[1], nil
	}
	return cty.NilVal, errNoFile
}
