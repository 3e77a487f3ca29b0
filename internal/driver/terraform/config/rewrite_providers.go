package config

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// A provider with unknown settings may fall back to another account or cluster, so its settings must stay known. The variables,
// local values and data sources that a provider reads therefore keep their last applied values. The resources and modules that it
// reads still get unknown inputs, because the plan has to show their changes. That is usually harmless: a cluster that gets a new
// subnet keeps its endpoint. If a provider setting does become unknown, providerGuard makes the plan fail.

// replaceReferences edits all uses of substituted objects. It returns the resources and modules with unknown inputs that a provider
// configuration reads.
func (r *rewriter) replaceReferences() (providerSources []string) {
	keepsLast := map[string]bool{}
	r.markStatic("provider", r.inputs.KeepProviderSources, keepsLast)
	for _, address := range slices.Sorted(maps.Keys(keepsLast)) {
		if isManaged(address) && r.readsUnknown(address) {
			providerSources = append(providerSources, address)
		}
	}
	if r.inputs.KeepInstances {
		for _, u := range slices.Concat(slices.Collect(maps.Values(r.uses))...) {
			if u.static {
				r.markStatic(u.address, false, keepsLast)
			}
		}
	}
	for _, address := range slices.Sorted(maps.Keys(keepsLast)) {
		r.copyLocal(address, map[string]bool{})
	}
	for address, uses := range r.uses {
		for _, e := range r.editsOf(uses, keepsLast[address]) {
			r.edits[e.at.Filename] = append(r.edits[e.at.Filename], e)
		}
	}
	return providerSources
}

// markStatic adds to found an object that must be known, and those that it reads. found maps each of them to whether it keeps its last
// applied values, which resources and modules do only with keepManaged. The search continues through the objects that do.
func (r *rewriter) markStatic(address string, keepManaged bool, found map[string]bool) {
	if _, seen := found[address]; seen {
		return
	}
	keepsLastValues := keepManaged || !isManaged(address)
	found[address] = keepsLastValues
	if !keepsLastValues {
		return
	}
	for _, u := range r.uses[address] {
		r.markStatic(u.address, keepManaged, found)
	}
}

// isManaged reports whether an address is that of a resource or a module.
func isManaged(address string) bool {
	kind, _, _ := strings.Cut(address, ".")
	return !slices.Contains([]string{"provider", "var", "local", "data", "ephemeral"}, kind)
}

// providerGuard returns a Terraform file that makes the plan fail if a provider setting is unknown. The file declares a resource whose
// count is computed from all settings. That count is zero if they are known. Otherwise it is unknown, which the tool rejects.
func (r *rewriter) providerGuard() []byte {
	var settings []string
	var add func(*hclsyntax.Block)
	add = func(block *hclsyntax.Block) {
		for _, name := range slices.Sorted(maps.Keys(block.Body.Attributes)) {
			setting := r.source(block.Body.Attributes[name].Expr, true)
			settings = append(settings, r.gen.define("provider.setting"+strconv.Itoa(len(settings)), setting))
		}
		for _, nested := range block.Body.Blocks {
			add(nested)
		}
	}
	for _, block := range r.blocks {
		if block.Type == "provider" {
			add(block)
		}
	}
	return fmt.Appendf(nil, "resource \"terraform_data\" \"gitopsctr_provider_settings_must_be_known\" {\n"+
		"count = sha1(jsonencode(%s)) == \"\" ? 1 : 0\n}\n", tupleOf(settings))
}

// copyLocal splits a local value in two. The original keeps the last values, for the providers and arguments that need known ones. All
// other readers get a copy with the unknown values.
func (r *rewriter) copyLocal(address string, visited map[string]bool) {
	if _, done := r.substitutes[address]; done || visited[address] {
		return
	}
	if r.locals[address] == nil || !r.readsUnknown(address) {
		return
	}
	visited[address] = true
	for _, u := range r.uses[address] {
		r.copyLocal(u.address, visited)
	}
	r.substitute(address, r.source(r.locals[address], false), address)
}

// reachable adds an object and everything that it reads to found.
func (r *rewriter) reachable(address string, found map[string]bool) map[string]bool {
	if !found[address] {
		found[address] = true
		for _, u := range r.uses[address] {
			r.reachable(u.address, found)
		}
	}
	return found
}

// readsUnknown reports whether an object reads, directly or not, a value whose unknown and last versions differ.
func (r *rewriter) readsUnknown(address string) bool {
	for read := range r.reachable(address, map[string]bool{}) {
		if s := r.substitutes[read]; s.unknown != s.last {
			return true
		}
	}
	return false
}
