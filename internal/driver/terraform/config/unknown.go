package config

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// WithUnknownVariables rewrites the files of a root module so that a plan treats some inputs as known after apply, which the
// tools have no option for. Each path is a variable name followed by object keys. Line numbers are preserved.
//
// Provider configurations and everything that they read keep the given values: a provider with unknown settings may fall back
// to another account or cluster.
func WithUnknownVariables(files map[string][]byte, paths [][]string) map[string][]byte {
	references := map[string][]hcl.Traversal{}
	for name, data := range files {
		file, diagnostics := hclsyntax.ParseConfig(data, name, hcl.InitialPos)
		if body, ok := file.Body.(*hclsyntax.Body); ok && !diagnostics.HasErrors() {
			collectReferences(references, body)
		}
	}
	dropReachable(references, "provider")
	all := slices.Concat(slices.Collect(maps.Values(references))...)
	slices.SortFunc(all, func(a, b hcl.Traversal) int { return b.SourceRange().Start.Byte - a.SourceRange().Start.Byte })

	variables, rewritten := groupByFirst(paths), maps.Clone(files)
	for _, reference := range all {
		name, isVariable := strings.CutPrefix(referencedObject(reference), "var.")
		if !isVariable || variables[name] == nil {
			continue
		}
		at := reference[:2].SourceRange()
		data, expression := rewritten[at.Filename], unknownExpression("var."+name, variables[name])
		rewritten[at.Filename] = slices.Concat(data[:at.Start.Byte], []byte(expression), data[at.End.Byte:])
	}
	return rewritten
}

// collectReferences adds the references of each object in a file, by the address of that object.
func collectReferences(references map[string][]hcl.Traversal, file *hclsyntax.Body) {
	for _, block := range file.Blocks {
		address := strings.Join(block.Labels, ".")
		switch block.Type {
		case "locals":
			for name, attribute := range block.Body.Attributes {
				references["local."+name] = append(references["local."+name], attribute.Expr.Variables()...)
			}
			continue
		case "provider":
			address = block.Type
		case "data", "ephemeral", "module", "output":
			address = block.Type + "." + address
		case "resource":
		default:
			continue
		}
		delete(block.Body.Attributes, "count") // it must be known
		references[address] = append(references[address], bodyReferences(block.Body)...)
	}
}

func bodyReferences(body *hclsyntax.Body) []hcl.Traversal {
	var references []hcl.Traversal
	for name, attribute := range body.Attributes {
		if name != "depends_on" { // it takes no expressions
			references = append(references, attribute.Expr.Variables()...)
		}
	}
	for _, block := range body.Blocks {
		references = append(references, bodyReferences(block.Body)...)
	}
	return references
}

// dropReachable removes an object and all objects that it reads.
func dropReachable(references map[string][]hcl.Traversal, address string) {
	reads := references[address]
	delete(references, address)
	for _, reference := range reads {
		dropReachable(references, referencedObject(reference))
	}
}

// referencedObject returns an address such as var.name or data.type.name.
func referencedObject(reference hcl.Traversal) string {
	address, length := reference.RootName(), 2
	if address == "data" || address == "ephemeral" {
		length = 3
	}
	for _, step := range reference[1:min(length, len(reference))] {
		if attribute, ok := step.(hcl.TraverseAttr); ok {
			address += "." + attribute.Name
		}
	}
	return address
}

// unknownExpression returns an expression that equals value, but whose parts at the paths are unknown during a plan.
func unknownExpression(value string, paths [][]string) string {
	if slices.ContainsFunc(paths, func(path []string) bool { return len(path) == 0 }) {
		// The index is always 0, but timestamp() is unknown until the apply. The list preserves the type.
		return fmt.Sprintf(`(tolist([%s])[length(regexall("x", timestamp()))])`, value)
	}
	var fields []string
	groups := groupByFirst(paths)
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		quoted := strings.NewReplacer("${", "$${", "%{", "%%{").Replace(fmt.Sprintf("%q", key))
		fields = append(fields, quoted+" = "+unknownExpression(value+"["+quoted+"]", groups[key]))
	}
	return fmt.Sprintf("merge(%s, {%s})", value, strings.Join(fields, ", "))
}

func groupByFirst(paths [][]string) map[string][][]string {
	groups := map[string][][]string{}
	for _, path := range paths {
		groups[path[0]] = append(groups[path[0]], path[1:])
	}
	return groups
}
