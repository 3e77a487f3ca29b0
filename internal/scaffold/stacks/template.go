// Package stacks describes an application once. From the Units that init would write for each environment it makes one template, and
// finds the parameters and overrides with which that expands to the same Units again.
//
// The template only decides how short the documents are. What an environment deploys does not depend on it, because Fit compares the
// real expansion with the Units, and turns each remaining difference into an override.
package stacks

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// A Member is a Unit of the application in one environment. Its name and its references are those within the template.
type Member struct {
	Environment, Name, Kind string
	Spec                    *document.Node
}

const (
	environmentExpression = "${{ environment }}"
	contextField          = "kubeContext"
	existingField         = "existing"
	valuesFilesField      = "valuesFiles"
)

// sharedNames names the parameters that applications have in common, by field. All others start with the name of their template.
var sharedNames = map[string]string{contextField: "kube-context", "namespace": "namespace", "repository": "registry"}

// NewTemplate returns the spec of a template for the members, which are in the order of a release. known has the parameters that each
// environment has so far. A parameter gets one of their names only if it has the same values.
func NewTemplate(name string, members []Member, known map[string]*document.Node) *document.Node {
	t := &templater{name: name, known: known, parameters: document.NewList(), values: map[string][]variant{}}
	base := commonEnvironment(members)
	units := document.NewMap()
	for _, unit := range unitNames(members) {
		var variants []variant
		var kind string
		for _, m := range members {
			if m.Name == unit {
				variants, kind = append(variants, variant{m.Environment, m.Spec}), m.Kind
			}
		}
		if i := slices.IndexFunc(variants, func(v variant) bool { return v.environment == base }); i > 0 {
			variants[0], variants[i] = variants[i], variants[0]
		}
		units.Add(document.NewField(unit, document.NewMap(text("apiVersion", resource.UnitAPI), text("kind", kind),
			document.NewField("spec", t.spec(variants)))))
	}
	spec := document.NewMap(document.NewField("interpolate", document.NewBool(true)))
	if len(t.parameters.Items()) > 0 {
		spec.Add(document.NewField("parameters", t.parameters))
	}
	return spec.With("unitTemplates", units)
}

func text(key, value string) document.Field { return document.NewField(key, document.NewString(value)) }

// unitNames returns the distinct names of members, in their order.
func unitNames(members []Member) (names []string) {
	for _, m := range members {
		names = lists.AppendNew(names, m.Name)
	}
	return names
}

// commonEnvironment returns the environment whose fields the template gets. It is one with the most Units, whose outline most others
// share. Among those it has the fewest fields, so that a new environment inherits no setting that only some have.
func commonEnvironment(members []Member) string {
	var environments []string
	outlines, units := map[string]string{}, map[string]int{}
	for _, m := range members {
		environments = lists.AppendNew(environments, m.Environment)
		outlines[m.Environment] += m.Name + string(document.CanonicalJSON(outline(m.Spec.Without(existingField))))
		units[m.Environment]++
	}
	sharing := map[string]int{}
	for _, o := range outlines {
		sharing[o]++
	}
	return slices.MinFunc(environments, func(a, b string) int {
		return cmp.Or(units[b]-units[a], sharing[outlines[b]]-sharing[outlines[a]], len(outlines[a])-len(outlines[b]))
	})
}

// outline returns a value with empty strings.
func outline(n *document.Node) *document.Node {
	if n.Kind == document.String {
		return document.NewString("")
	}
	return mapChildren(n, outline)
}

// mapChildren returns a mapping or a list with changed children, and a scalar as it is.
func mapChildren(n *document.Node, change func(*document.Node) *document.Node) *document.Node {
	changed, _ := n.Rewritten(func(_ int, child *document.Node) (*document.Node, error) { return change(child), nil }) // the function never fails
	return changed
}

// escaped returns a value whose strings a template does not interpolate.
func escaped(n *document.Node) *document.Node {
	if n.Kind == document.String {
		return document.NewString(escape(n.Text))
	}
	return mapChildren(n, escaped)
}

func escape(text string) string { return strings.ReplaceAll(text, "${{", "$${{") }

// A variant is the value that a field has in one environment. In a list of them, the first decides the fields of the template.
type variant struct {
	environment string
	value       *document.Node
}

// A templater generalizes the Units of one template, and collects its parameters.
type templater struct {
	name       string
	known      map[string]*document.Node
	parameters *document.Node
	// values has the values of each of the parameters.
	values map[string][]variant
}

// spec returns the spec of a Unit template. The mark of an adopted Unit is a parameter of this template alone, so that neither a new
// environment nor a new service inherits it.
func (t *templater) spec(variants []variant) *document.Node {
	spec := t.generalize("", variants).Without(existingField)
	if !slices.ContainsFunc(variants, func(v variant) bool { return v.value.Has(existingField) }) {
		return spec
	}
	var marks []variant
	for _, v := range variants {
		marks = append(marks, variant{v.environment, document.NewBool(v.value.Has(existingField))})
	}
	mark := t.parameter(existingField, marks, text("type", "boolean"), document.NewField("default", document.NewBool(false)))
	return spec.WithFields(append([]document.Field{text(existingField, mark)}, spec.Fields()...))
}

// generalize returns the template's value for a field. It ignores the variants that have another structure than the first.
func (t *templater) generalize(key string, variants []variant) *document.Node {
	first := variants[0].value
	variants = slices.DeleteFunc(slices.Clone(variants), func(v variant) bool {
		return v.value == nil || v.value.Kind != first.Kind || len(v.value.Items()) != len(first.Items())
	})
	if first.Kind == document.String {
		return document.NewString(t.text(key, variants))
	}
	if shape.HasReferenceKey(first) {
		return escaped(first)
	}
	general, _ := first.Rewritten(func(i int, _ *document.Node) (*document.Node, error) { // the function never fails
		children := slices.Clone(variants)
		for j, v := range variants {
			children[j].value, _ = v.value.At("/" + first.ChildToken(i)) // nil if that variant lacks the field
		}
		if first.Kind == document.Map {
			return t.generalize(first.Fields()[i].Key, children), nil
		}
		return t.generalize(key, children), nil
	})
	return general
}

// text returns the template's text for a string: the string itself, an expression with the environment's name, or a parameter.
// It never names one cluster, because a new environment would deploy there without having chosen it.
func (t *templater) text(key string, variants []variant) string {
	first := variants[0].value.Text
	general, found := withEnvironmentName(variants)
	namesOneCluster := key == contextField && general == escape(first)
	if found && !namesOneCluster {
		return general
	}
	// The last element of a repository names the image, so the rest is the same for all applications.
	suffix := first[max(strings.LastIndex(first, "/"), 0):]
	if key != "repository" || !all(variants, func(v variant) bool { return strings.HasSuffix(v.value.Text, suffix) }) {
		suffix = ""
	}
	values := slices.Clone(variants)
	for i, v := range variants {
		values[i].value = document.NewString(strings.TrimSuffix(v.value.Text, suffix))
	}
	return t.parameter(key, values, text("type", "string")) + escape(suffix)
}

func all(variants []variant, holds func(variant) bool) bool {
	return !slices.ContainsFunc(variants, func(v variant) bool { return !holds(v) })
}

// mostOccurrences limits the search of withEnvironmentName.
const mostOccurrences = 6

// withEnvironmentName returns the expression that gives each variant from the name of its environment. Not every occurrence need be that
// name, as in devices/values-dev.yaml.
func withEnvironmentName(variants []variant) (string, bool) {
	first := variants[0]
	parts := strings.SplitN(first.value.Text, first.environment, mostOccurrences+1)
	for choice := 1<<(len(parts)-1) - 1; choice >= 0; choice-- {
		literals := []string{parts[0]}
		for i, part := range parts[1:] {
			if choice&(1<<i) != 0 {
				literals = append(literals, part)
			} else {
				literals[len(literals)-1] += first.environment + part
			}
		}
		// A dollar sign before an expression would escape it.
		isEscaping := slices.ContainsFunc(literals[:len(literals)-1], func(literal string) bool { return strings.HasSuffix(literal, "$") })
		if isEscaping || !all(variants, func(v variant) bool { return strings.Join(literals, v.environment) == v.value.Text }) {
			continue
		}
		for i, literal := range literals {
			literals[i] = escape(literal)
		}
		return strings.Join(literals, environmentExpression), true
	}
	return "", false
}

var wordStart = regexp.MustCompile(`[A-Z]`)

// parameter declares a parameter for a field, unless one has these values already, and returns its expression.
func (t *templater) parameter(key string, values []variant, declaration ...document.Field) string {
	own := t.name + "-" + cmp.Or(sharedNames[key], strings.ToLower(wordStart.ReplaceAllString(key, "-$0")))
	name := cmp.Or(sharedNames[key], own)
	for n := 1; t.hasOtherValues(name, values); n++ {
		if name = own; n > 1 {
			name += "-" + strconv.Itoa(n)
		}
	}
	if t.values[name] == nil {
		t.parameters.Append(document.NewMap(append([]document.Field{text("name", name)}, declaration...)...))
	}
	t.values[name] = append(t.values[name], values...)
	return "${{ parameters." + name + " }}"
}

// hasOtherValues reports whether an Environment or another field of the template gives a parameter another value.
func (t *templater) hasOtherValues(name string, values []variant) bool {
	return !all(values, func(v variant) bool {
		agrees := func(other variant) bool {
			return other.environment != v.environment || document.Equal(other.value, v.value)
		}
		shared := t.known[v.environment].Get(name)
		return all(t.values[name], agrees) && (shared == nil || document.Equal(shared, v.value))
	})
}
