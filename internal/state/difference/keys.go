package difference

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// ParametersKey is the key under which the specs that LackingKeys compares have the parameters of their Stacks.
const ParametersKey = "parameters"

// The tables of a spec whose keys the user chooses. Helm merges the nested keys of its values with those of the chart.
var (
	flatTables   = []string{"/terraform/variables", "/inputs", "/env", "/secretEnv", "/secretValues", "/" + ParametersKey}
	nestedTables = []string{"/values", "/materialize/values"}
)

// LackingKeys names the keys that the spec source has gained since the spec earlier, and that the spec target lacks. The specs may be
// authored or desired. It returns nil if one of them is nil.
func LackingKeys(earlier, source, target *document.Node) (names []string) {
	if earlier == nil || source == nil || target == nil {
		return nil
	}
	variables := document.NewMap(slices.Concat(target.Get("env").Fields(), target.Get("secretEnv").Fields())...)
	target = target.With("env", variables).With("secretEnv", variables) // either table sets an environment variable
	for _, at := range slices.Concat(flatTables, nestedTables) {
		had, _ := earlier.At(at) // nil for a missing table
		has, _ := source.At(at)
		own, _ := target.At(at)
		names = append(names, lackingIn(at, had, has, own, slices.Contains(nestedTables, at))...)
	}
	return names
}

// lackingIn is LackingKeys for the tables at a pointer.
func lackingIn(at string, earlier, source, target *document.Node, nested bool) (names []string) {
	if isReference(earlier) || isReference(source) || isReference(target) { // the keys of its value are unknown
		return nil
	}
	for _, f := range source.Fields() {
		below := at + "/" + document.PointerToken(f.Key)
		switch {
		case !earlier.Has(f.Key) && !target.Has(f.Key):
			names = append(names, phrase.Field(below))
		case nested:
			names = append(names, lackingIn(below, earlier.Get(f.Key), f.Value, target.Get(f.Key), nested)...)
		}
	}
	return names
}

func isReference(n *document.Node) bool {
	if !isMap(n) {
		return false
	}
	ref, _ := expression.Parse("", n) // the build reports an invalid one
	return ref != nil
}
