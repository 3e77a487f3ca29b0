package config

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/hashicorp/terraform-config-inspect/tfconfig"
)

// addFile merges a file into the module. A broken file still contributes, for example its sensitive variables.
func (m *Module) addFile(f moduleFile, data []byte) {
	name := f.name
	defer func() {
		if recover() != nil { // tfconfig is not designed for untrusted files
			m.Complete = false
		}
	}()
	file, diagnostics := parse(name, data)
	for _, d := range diagnostics {
		if tooDeep, ok := d.Extra.(*NestingError); ok {
			m.TooDeep = tooDeep
		} else if m.SyntaxError == "" && d.Severity == hcl.DiagError && d.Subject != nil {
			m.SyntaxError = fmt.Sprintf("%s line %d: %s", name, d.Subject.Start.Line, d.Summary)
		}
	}
	declared := tfconfig.NewModule("")
	if tfconfig.LoadModuleFromFile(file, declared).HasErrors() || diagnostics.HasErrors() || !understood(file.Body) {
		m.Complete = false
	}
	m.merge(declared)
	if isOverrideFile(name) && len(declared.RequiredCore) > 0 {
		m.RequiredVersions = nil
		m.RequiredTofuVersions = nil
	}
	m.RequiredVersions = append(m.RequiredVersions, declared.RequiredCore...)
	if _, isTofu := terraformName(f.path); isTofu {
		m.RequiredTofuVersions = append(m.RequiredTofuVersions, declared.RequiredCore...)
	}
	m.CompatibleTofuVersions = append(m.CompatibleTofuVersions, compatibleTofuVersions(file.Body)...)
	m.readBlocks(file.Body)
	m.MovedFrom = append(m.MovedFrom, movedFrom(file.Body)...)
	m.ProgramUses = append(m.ProgramUses, programUses(f.path, file.Body)...)
	if native, ok := file.Body.(*hclsyntax.Body); ok {
		m.Providers = m.Providers || slices.ContainsFunc(native.Blocks, func(b *hclsyntax.Block) bool { return b.Type == "provider" })
		m.readExpressions(native)
	}
}

// merge adds the declarations of one file. An override file changes only the arguments that it sets, and a value that any
// file marks as sensitive stays so.
func (m *Module) merge(file *tfconfig.Module) {
	for name, declared := range file.Variables {
		i, found := slices.BinarySearchFunc(m.Variables, name, Variable.compare)
		if !found {
			m.Variables = slices.Insert(m.Variables, i, Variable{Name: name, Required: true})
		}
		v := &m.Variables[i]
		v.Type = cmp.Or(declared.Type, v.Type)
		v.Required = v.Required && declared.Required
		v.Secret = v.Secret || declared.Sensitive
	}
	for name, declared := range file.Outputs {
		i, found := slices.BinarySearchFunc(m.Outputs, name, Output.compare)
		if !found {
			m.Outputs = slices.Insert(m.Outputs, i, Output{Name: name})
		}
		m.Outputs[i].Secret = m.Outputs[i].Secret || declared.Sensitive
	}
	for _, source := range file.DataResources {
		m.ReadsStates = m.ReadsStates || isStateSource(source.Type)
		m.LooksUp = m.LooksUp || !slices.Contains(withoutLookup, source.Type)
	}
	for name, call := range file.ModuleCalls {
		m.Calls[name] = cmp.Or(call.Source, m.Calls[name])
	}
	for name, provider := range file.RequiredProviders {
		if provider.Source == "" {
			continue
		}
		if earlier := m.providerSources[name]; earlier != "" && earlier != provider.Source {
			m.Complete = false
		}
		m.providerSources[name] = provider.Source
	}
}

// readBlocks reads the settings that tfconfig leaves out: ephemeral resources, ephemeral and constant variables, encryption and the backend.
// It ignores malformed blocks, which Terraform reports.
func (m *Module) readBlocks(body hcl.Body) {
	top, _, _ := body.PartialContent(&hcl.BodySchema{
		Blocks: []hcl.BlockHeaderSchema{{Type: "terraform"}, {Type: "variable", LabelNames: []string{"name"}},
			{Type: "ephemeral", LabelNames: []string{"type", "name"}}},
	})
	for _, block := range top.Blocks {
		m.LooksUp = m.LooksUp || block.Type == "ephemeral"
		content, _, _ := block.Body.PartialContent(&hcl.BodySchema{
			Attributes: []hcl.AttributeSchema{{Name: "ephemeral"}, {Name: "const"}},
			Blocks:     []hcl.BlockHeaderSchema{{Type: "encryption"}},
		})
		if content.Attributes["ephemeral"] != nil && block.Type == "variable" {
			m.Ephemeral = true
			if i, found := slices.BinarySearchFunc(m.Variables, block.Labels[0], Variable.compare); found {
				m.Variables[i].Ephemeral = true
			}
		}
		m.Constants = m.Constants || content.Attributes["const"] != nil
		m.Encryption = m.Encryption || len(content.Blocks) > 0
		if block.Type == "terraform" {
			m.readBackend(block.Body)
		}
	}
}

// compatibleTofuVersions returns the values of opentofu in the compatible_with blocks of a file's language blocks. It ignores malformed
// blocks, which OpenTofu reports.
func compatibleTofuVersions(body hcl.Body) (constraints []string) {
	top, _, _ := body.PartialContent(&hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{{Type: "language"}}})
	for _, language := range top.Blocks {
		nested, _, _ := language.Body.PartialContent(&hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{{Type: "compatible_with"}}})
		for _, block := range nested.Blocks {
			content, _, _ := block.Body.PartialContent(&hcl.BodySchema{Attributes: []hcl.AttributeSchema{{Name: "opentofu"}}})
			if constraint := content.Attributes["opentofu"]; constraint != nil {
				value, _ := constraint.Expr.Value(nil) // unknown on failure
				constraints = append(constraints, stringOf(value))
			}
		}
	}
	return constraints
}

// knownBlocks are the types of top-level blocks. Any other is a typo or a newer language feature.
var knownBlocks = map[string]bool{
	"terraform": true, "variable": true, "output": true, "locals": true, "module": true, "resource": true, "data": true, "provider": true,
	"moved": true, "import": true, "removed": true, "check": true, "ephemeral": true, "action": true, "language": true,
}

// understood reports whether a file has only known blocks. JSON files cannot be checked.
func understood(body hcl.Body) bool {
	native, ok := body.(*hclsyntax.Body)
	if !ok {
		return true
	}
	for _, block := range native.Blocks {
		if !knownBlocks[block.Type] {
			return false
		}
	}
	return len(native.Attributes) == 0
}

// movedFrom returns the sources of the moved blocks in a file, without their instance keys. It ignores malformed blocks.
func movedFrom(body hcl.Body) (sources []string) {
	top, _, _ := body.PartialContent(&hcl.BodySchema{Blocks: []hcl.BlockHeaderSchema{{Type: "moved"}}})
	for _, block := range top.Blocks {
		content, _, _ := block.Body.PartialContent(&hcl.BodySchema{Attributes: []hcl.AttributeSchema{{Name: "from"}}})
		if content.Attributes["from"] == nil {
			continue
		}
		steps, diagnostics := hcl.AbsTraversalForExpr(content.Attributes["from"].Expr)
		if diagnostics.HasErrors() {
			continue
		}
		sources = append(sources, strings.Join(namesOf(steps), "."))
	}
	return sources
}
