package tgconfig

import (
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/function"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// DecryptFunction is the function with which a configuration reads a SOPS file.
const DecryptFunction = "sops_decrypt_file"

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

// function returns the Terragrunt function with this name. For a name that is not implemented, it returns a function with an
// unknown result, so that the arguments are still evaluated and the files in them recorded.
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

// location implements the functions that return a path, such as get_terragrunt_dir. It returns false for any other function.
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

// includedDir returns the directory of the included file that has the label, or of the only included file. If there is none, it
// returns the directory of f itself.
func (f *file) includedDir(label string) string {
	i := slices.IndexFunc(f.includes, func(included *file) bool { return included.name == label || len(f.includes) == 1 })
	if i < 0 {
		return path.Dir(f.path)
	}
	return path.Dir(f.includes[i].path)
}

// call implements the functions that read files, the environment or the outside world, and records what they read.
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
	case DecryptFunction:
		for _, at := range f.read(name, first, f.dir, path.Dir(f.path)) {
			f.decrypted[f.source(at)] = true
		}
	case "run_cmd":
		f.recordMentions(cty.TupleVal(arguments), f.dir, path.Dir(f.path))
		// An argument with an extension may name a script or a data file. The command runs in the directory of this file.
		for _, word := range arguments {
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
	// The remaining functions read from outside the repository: run_cmd, sops_decrypt_file, get_aws_*, timestamp and uuid.
	f.external[name] = true
	return unknownText, nil
}

// isUnknown reports whether a string has an unknown part other than the path of the repository.
func isUnknown(name string) bool {
	return strings.Contains(strings.TrimPrefix(name, top), config.Unknown)
}

// getEnv implements get_env, and records the variable with its default.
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
	if f.ignoreDefaults || fallback == "" { // without a default, the job most likely sets it
		return unknownText
	}
	return cty.StringVal(fallback)
}

// findInParents implements find_in_parent_folders.
func (f *file) findInParents(arguments []cty.Value) (cty.Value, error) {
	for dir := f.dir; dir != "."; {
		dir = path.Dir(dir)
		name := argument(arguments, 0)
		if name == "" {
			name = path.Base(f.configIn(dir))
		}
		at, inside := resolve(dir, name)
		if !inside {
			continue
		}
		if f.exists(at) || (isUnknown(at) && len(f.matches(at)) > 0) {
			return cty.StringVal(absolute(at)), nil
		}
		f.missing[pattern(at)] = true
	}
	if len(arguments) > 1 {
		return arguments[1], nil
	}
	return cty.NilVal, errNoFile
}

// readTerragruntConfig implements read_terragrunt_config.
func (f *file) readTerragruntConfig(arguments []cty.Value) (cty.Value, error) {
	name := argument(arguments, 0)
	value := cty.DynamicVal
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
