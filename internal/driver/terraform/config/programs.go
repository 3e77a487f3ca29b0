package config

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// RemoteModule is the Cause of a module that is not in the repository, and so cannot be inspected.
const RemoteModule = "a remote module"

// The causes of the programs that only log in.
const (
	loginPlugin = "a credential plugin"
	kubeconfig  = "a kubeconfig"
)

// MayReadSource reports whether a use is a program that may read the files beside the module, such as a script.
func MayReadSource(u driver.ProgramUse) bool {
	return !slices.Contains([]string{RemoteModule, loginPlugin, kubeconfig}, u.Cause)
}

// programTypes are the types of resources, data sources and actions that run a program.
var programTypes = []string{"external", "toolbox_external", "shell_script", "local_command", "ansible_playbook", "ko_build", "packer_image"}

// A programFinder collects the ProgramUses of one file. It sees native and JSON syntax alike, as settings that have a path of block types,
// labels and keys, such as provider, helm, kubernetes, exec.
type programFinder struct {
	file string
	uses []driver.ProgramUse
}

// programUses returns the uses in the body of a module's file.
func programUses(file string, body hcl.Body) []driver.ProgramUse {
	f := &programFinder{file: file}
	if native, ok := body.(*hclsyntax.Body); ok {
		f.walkNative(nil, native)
	} else {
		attributes, _ := body.JustAttributes() // Terraform reports a malformed file
		for name, attribute := range attributes {
			f.walkJSON([]string{name}, attribute.Expr)
		}
	}
	slices.SortStableFunc(f.uses, func(a, b driver.ProgramUse) int { return a.Line - b.Line })
	return f.uses
}

// TerragruntProgramUses returns the uses in a Terragrunt configuration, or in a file that one reads. They include those in the Terraform
// code that its strings contain, because generate blocks write such strings into the module.
func TerragruntProgramUses(tree fs.FS, file string) []driver.ProgramUse {
	data, err := fs.ReadFile(tree, file)
	if err != nil {
		return nil // Terragrunt reports it
	}
	parsed, _ := parse(file, data) // a template may not parse, and the blocks before its first error count
	uses := programUses(file, parsed.Body)
	native, ok := parsed.Body.(*hclsyntax.Body)
	if !ok || path.Ext(file) != ".hcl" {
		return uses
	}
	_ = hclsyntax.VisitAll(native, func(node hclsyntax.Node) hcl.Diagnostics { // the visitor returns no diagnostics
		switch n := node.(type) {
		case *hclsyntax.FunctionCallExpr:
			if n.Name == "run_cmd" {
				uses = append(uses, driver.ProgramUse{File: file, Line: n.Range().Start.Line, Cause: "run_cmd"})
			}
		case *hclsyntax.TemplateExpr:
			generated, _ := NativeFile.Parse([]byte(withPlaceholders(n)), file, n.Range().Start) // most strings are not code
			for _, use := range programUses(file, generated.Body) {
				use.Line = n.Range().Start.Line
				uses = append(uses, use)
			}
		}
		return nil
	})
	return uses
}

// withPlaceholders returns the text of a template with a word for each interpolation or directive. The text inside a directive is a
// template of its own.
func withPlaceholders(template *hclsyntax.TemplateExpr) string {
	var text strings.Builder
	for _, part := range template.Parts {
		if literal, ok := part.(*hclsyntax.LiteralValueExpr); ok {
			text.WriteString(constantText(literal))
		} else {
			text.WriteString("computed")
		}
	}
	return text.String()
}

func (f *programFinder) walkNative(at []string, body *hclsyntax.Body) {
	for name, attribute := range body.Attributes {
		f.inspect(extend(at, name), attribute.NameRange, attribute.Expr)
		if len(at) > 0 && configuresProviders(at) {
			f.walkObjects(at, attribute.Expr)
		}
	}
	for _, block := range body.Blocks {
		inner := extend(at, block.Type)
		f.inspect(inner, block.TypeRange, nil)
		for _, label := range block.Labels {
			inner = extend(inner, label)
			f.inspect(inner, block.TypeRange, nil)
		}
		f.walkNative(inner, block.Body)
	}
}

// walkObjects inspects the keys of all objects in an expression, as if they were directly below at.
func (f *programFinder) walkObjects(at []string, expression hclsyntax.Expression) {
	_ = hclsyntax.VisitAll(expression, func(node hclsyntax.Node) hcl.Diagnostics { // the visitor returns no diagnostics
		if object, ok := node.(*hclsyntax.ObjectConsExpr); ok {
			for _, item := range object.Items {
				f.inspect(extend(at, constantText(item.KeyExpr)), item.KeyExpr.Range(), item.ValueExpr)
			}
		}
		return nil
	})
}

func (f *programFinder) walkJSON(at []string, value hcl.Expression) {
	items, _ := hcl.ExprList(value) // a list stands for repeated blocks
	for _, item := range items {
		f.walkJSON(at, item)
	}
	pairs, _ := hcl.ExprMap(value)
	for _, pair := range pairs {
		inner := extend(at, constantText(pair.Key))
		f.inspect(inner, pair.Key.Range(), pair.Value)
		f.walkJSON(inner, pair.Value)
	}
}

// inspect records a setting that may start a program. value is nil for a block.
func (f *programFinder) inspect(at []string, place hcl.Range, value hcl.Expression) {
	use := driver.ProgramUse{File: f.file, Line: place.Start.Line}
	top, name := at[0], at[len(at)-1]
	parent := at[max(len(at)-2, 0)]
	isType := len(at) == 2 && slices.Contains([]string{"resource", "data", "action", "ephemeral"}, top) || top == "check" && parent == "data"
	isModuleSource := len(at) == 3 && top == "module" && name == "source"
	switch {
	case top == "provider" && name == "command":
		use.Cause = loginPlugin
		use.Plugin = constantText(value)
	case configuresProviders(at) && name == "exec":
		use.Cause = loginPlugin
	case top == "provider" && (name == "config_path" || name == "config_paths"):
		use.Cause = kubeconfig
	case parent == "provisioner" && name == "local-exec":
		use.Cause = "a local-exec provisioner"
	case isType && slices.Contains(programTypes, name):
		use.Cause = "a block of type " + name
	case top == "resource" && name == "postrender":
		use.Cause = "a post-renderer"
	case top == "terraform" && (parent == "key_provider" || parent == "method") && name == "external":
		use.Cause = "external state encryption"
	case top == "terraform" && slices.Contains([]string{"before_hook", "after_hook", "error_hook"}, name):
		use.Cause = "a hook"
	case isModuleSource && !isLocalSource(constantText(value)):
		use.Cause = RemoteModule
	default:
		return
	}
	f.uses = append(f.uses, use)
}

// configuresProviders reports whether a path is in a provider block, or in the locals that such blocks may share.
func configuresProviders(at []string) bool { return at[0] == "provider" || at[0] == "locals" }

func extend(at []string, name string) []string { return append(slices.Clip(at), name) }

// constantText returns the value of an expression that is a constant string, and otherwise "".
func constantText(expression hcl.Expression) string {
	if expression == nil {
		return ""
	}
	value, diagnostics := expression.Value(nil)
	if diagnostics.HasErrors() || value.Type() != cty.String || !value.IsKnown() || value.IsNull() {
		return ""
	}
	return value.AsString()
}
