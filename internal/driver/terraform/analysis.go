package terraform

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// analyzeModule reads the Unit's document and its root module: what the document lacks or says too much, and where the state is. What is not
// literally there is left out.
func (d *Driver) analyzeModule(s driver.Subject) driver.Analysis {
	var out driver.Analysis
	terraform := s.Spec.Get("terraform")
	out.Errors = missingParts(terraform)
	dir := path.Clean(s.Spec.Path("source", "path").Str())
	if s.Tree == nil || !fs.ValidPath(dir) {
		return out
	}
	if target, ok := s.Tree.Real(dir); ok {
		dir = target
	}
	unit := settingsOf(s.Spec)
	out.Errors = append(out.Errors, unit.check(s.Tree, dir, !s.Spec.Has("prepare"))...) // prepare may generate files
	tofu := d.tools.expectsTofu(unit, s.Tree, dir)
	module := d.modules.Module(s.Tree, dir, tofu)
	if module.Broken != "" {
		out.Broken = &driver.Error{Op: "read the root module", Pointer: "/source/path",
			Detail: path.Join(dir, module.Broken), Fix: "Terraform cannot read it; correct the file"}
	}
	if !module.Complete {
		return out
	}
	out.Errors = append(out.Errors, undeclared(module, terraform, dir)...)
	if len(missingParts(terraform)) > 0 {
		return out
	}
	entries, err := parseBackend(terraform.Get("backend"))
	if err != nil {
		return out // told by Check
	}
	if st, known := d.stateOf(s, module, dir, entries); known {
		if why := st.lost(); why != "" {
			out.Errors = append(out.Errors, lostState(why))
		} else {
			out.Claim = st.claim(s)
		}
	}
	return out
}

// missingParts are what parseSpec wants of every Unit that runs, although the schema does not (chapter G, 2.1).
func missingParts(terraform *document.Node) []*driver.Error {
	if terraform.IsNull() {
		return []*driver.Error{missingPart("/terraform", "add terraform with backend, variables and observeOutputs")}
	}
	var faults []*driver.Error
	for _, part := range []struct{ name, fix string }{
		{"backend", "write the backend's settings, or {} for those of the source"},
		{"variables", "write the variables, or {} for none"},
		{"observeOutputs", "list the outputs that the Receipt records, or [] for none"},
	} {
		if terraform.Get(part.name).IsNull() {
			faults = append(faults, missingPart("/terraform/"+part.name, part.fix))
		}
	}
	return faults
}

func missingPart(pointer, fix string) *driver.Error {
	return &driver.Error{Op: "spec" + pointer, Detail: "is missing", Pointer: pointer, Fix: fix}
}

// undeclared are the variables and observed outputs that the root module does not declare. Terraform only warns of such a
// variable, so that a misspelt one is never used.
func undeclared(module *config.Module, terraform *document.Node, dir string) []*driver.Error {
	var faults []*driver.Error
	if variables := terraform.Get("variables"); !variables.IsNull() && variables.Kind == document.Map && !isReference(variables) {
		for _, f := range variables.Fields() {
			v, declared := module.Variable(f.Key)
			if !declared {
				pointer := "/terraform/variables/" + document.PointerToken(f.Key)
				faults = append(faults, &driver.Error{Op: "spec" + pointer, Pointer: pointer,
					Detail: fmt.Sprintf("the root module in %s declares no variable %q%s", dir, f.Key, meant(f.Key, names(module.Variables, func(v config.Variable) string { return v.Name }))),
					Fix:    "declare it there, or remove it from the document"})
			} else if wants := mismatch(v.Type, f.Value); wants != "" {
				pointer := "/terraform/variables/" + document.PointerToken(f.Key)
				faults = append(faults, &driver.Error{Op: "spec" + pointer, Pointer: pointer,
					Detail: fmt.Sprintf("the root module in %s wants %s for the variable %q (type %s), not a %s", dir, wants,
						f.Key, v.Type, f.Value.Kind)})
			}
		}
	}
	for i, name := range terraform.Get("observeOutputs").Strs() {
		if _, declared := module.Output(name); !declared {
			pointer := fmt.Sprintf("/terraform/observeOutputs/%d", i)
			faults = append(faults, &driver.Error{Op: "spec" + pointer, Pointer: pointer,
				Detail: fmt.Sprintf("the root module in %s declares no output %q%s", dir, name, meant(name, names(module.Outputs, func(o config.Output) string { return o.Name }))),
				Fix:    "declare it there, or remove it from terraform.observeOutputs"})
		}
	}
	return faults
}

// mismatch says what a variable of a type wants, "" when the value may do. Terraform converts texts, numbers and truth values into each
// other where they read the same; what is in a collection is left to it.
func mismatch(typeName string, value *document.Node) string {
	if value.IsNull() || value.Kind == document.Map && isReference(value) {
		return ""
	}
	base, _, _ := strings.Cut(strings.TrimSpace(typeName), "(")
	scalar := value.Kind != document.Map && value.Kind != document.List
	switch base {
	case "string":
		if !scalar {
			return "a string"
		}
	case "number":
		if _, err := strconv.ParseFloat(value.Text, 64); !scalar || value.Kind == document.Bool ||
			value.Kind == document.String && err != nil {
			return "a number"
		}
	case "bool":
		if !scalar || value.Kind != document.Bool &&
			(value.Kind != document.String || !slices.Contains([]string{"true", "false", "1", "0"}, value.Text)) {
			return "true or false"
		}
	case "list", "set", "tuple":
		if value.Kind != document.List {
			return "a list"
		}
	case "map", "object":
		if value.Kind != document.Map {
			return "a mapping"
		}
	}
	return ""
}

// isReference tells whether a mapping is a reference as a whole: then its keys are no names.
func isReference(n *document.Node) bool {
	return len(n.Fields()) == 1 && strings.HasPrefix(n.Fields()[0].Key, "from")
}

func names[D any](declared []D, name func(D) string) []string {
	out := make([]string, len(declared))
	for i, d := range declared {
		out[i] = name(d)
	}
	return out
}

// meant says what is declared, where that helps to see a slip.
func meant(name string, names []string) string {
	if len(names) == 0 {
		return ", nor any other"
	}
	for _, n := range names {
		if strings.EqualFold(strings.ReplaceAll(n, "_", ""), strings.ReplaceAll(strings.ReplaceAll(name, "_", ""), "-", "")) {
			return fmt.Sprintf(" (there is %q)", n)
		}
	}
	if len(names) > mostNames {
		return fmt.Sprintf(" (there are %d others)", len(names))
	}
	return " (there is " + strings.Join(names, ", ") + ")"
}

const mostNames = 8

// ExternalInputs are the local modules outside of the Unit's source, directly called or not, and what else these and its own module name there.
func (d *Driver) ExternalInputs(s driver.Subject) []driver.Part {
	tree, dir := s.Tree, path.Clean(s.Spec.Path("source", "path").Str())
	if tree == nil || !fs.ValidPath(dir) {
		return nil
	}
	dir, ok := tree.Real(dir)
	if !ok {
		return nil
	}
	unit := settingsOf(s.Spec)
	parts := unit.inputs(tree, dir)
	tofu := d.tools.expectsTofu(unit, tree, dir)
	if !d.modules.Module(tree, dir, tofu).Complete {
		return parts
	}
	outside := func(at, what string) {
		real, there := tree.Real(at)
		if there && (real == dir || dir == "." || strings.HasPrefix(real, dir+"/")) {
			return
		}
		if from, err := filepath.Rel(dir, at); err == nil {
			parts = append(parts, driver.Part{Path: at, Name: what + " " + from})
		}
	}
	modules := d.modules.LocalModules(tree, dir, tofu)
	for _, at := range modules {
		outside(at, "local module")
	}
	for _, module := range append([]string{dir}, modules...) {
		m := d.modules.Module(tree, module, tofu)
		calls := slices.Collect(maps.Values(m.Calls))
		for _, named := range m.Paths {
			if slices.Contains(calls, named.Name) {
				continue // a module's, which is there already
			}
			at := path.Join(dir, named.Name)
			if named.OfModule {
				at = path.Join(module, named.Name)
			}
			// What holds the Unit itself would make every commit a change of it: such a text is the beginning of a longer path.
			above := at == "." || !fs.ValidPath(at) || strings.HasPrefix(dir+"/", at+"/")
			known := slices.ContainsFunc(parts, func(p driver.Part) bool { return p.Path == at || strings.HasPrefix(at, p.Path+"/") })
			if _, there := tree.Real(at); there && !above && !known {
				outside(at, "file")
			}
		}
	}
	return parts
}
