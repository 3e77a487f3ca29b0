package patch

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"
	"sigs.k8s.io/yaml"
)

// Kustomize reads and rewrites the whole object for each patch, so patches that each add a field take quadratic time. This file combines
// consecutive patches of an object into one, where that has the same result.

// A form says which steps can be combined: those of the same form, unless it is standalone.
type form int

const (
	standalone form = iota
	jsonPatch
	strategicMerge
)

// A step is one part of a patch, or a combination of several.
type step struct {
	// transformer is nil in a combination.
	transformer resmap.Transformer
	form        form
	// operations are the content of a jsonPatch, and fields that of a strategicMerge.
	operations []json.RawMessage
	fields     *kyaml.Node
	// setsLabels and setsAnnotations are set if the step may change what a selector matches.
	setsLabels, setsAnnotations bool
}

// newStep returns the step for the text of a patch.
func newStep(text string) (*step, error) {
	transformer, err := transformerOf(text)
	if err != nil {
		return nil, err
	}
	text = strings.TrimSpace(text) // as Kustomize does, which shortens a block scalar at the end
	data := []byte(text)
	if !json.Valid(data) {
		data, _ = yaml.YAMLToJSON(data) // without it, the step is standalone
	}
	s := &step{transformer: transformer, setsLabels: bytes.Contains(data, []byte("labels")), setsAnnotations: bytes.Contains(data, []byte("annotations"))}
	if json.Unmarshal(data, &s.operations) == nil && len(s.operations) > 0 && !slices.ContainsFunc(s.operations, needsOwnPass) {
		s.form, s.operations = jsonPatch, slices.Clip(s.operations)
		return s, nil
	}
	mayDelete := bytes.Contains(data, []byte(`"$`)) || bytes.Contains(data, []byte("null"))
	hasLineBreak := bytes.Contains(data, []byte(`\n`)) // a block scalar may change when a combination is written as YAML
	isCombinable := data != nil && !mayDelete && !hasLineBreak
	if documents, err := factory.RF().SliceFromBytes([]byte(text)); err == nil && len(documents) == 1 && isCombinable {
		s.form, s.fields = strategicMerge, documents[0].YNode()
		return s, documents[0].SetName("any") // Kustomize ignores the name
	}
	return s, nil
}

var (
	identityPath = regexp.MustCompile(`^(/(apiVersion|kind|metadata)(/.*)?)?$`)
	labelPath    = regexp.MustCompile(`^/metadata/(labels|annotations)/[^/]+$`)
)

// needsOwnPass reports whether a JSON Patch operation reads a value, or may change an object's identity or Kustomize's own annotations.
func needsOwnPass(operation json.RawMessage) bool {
	var o struct{ Op, Path string }
	if json.Unmarshal(operation, &o) != nil || !slices.Contains([]string{"add", "replace", "remove"}, o.Op) {
		return true
	}
	isLabel := labelPath.MatchString(o.Path) && !strings.Contains(o.Path, "config.kubernetes.io")
	return identityPath.MatchString(o.Path) && !isLabel
}

// then returns the combination with a later step of the same form, or nil if there is none. It takes over the operations of s. schema
// is that of the object, and nil for a custom resource.
func (s *step) then(later *step, schema *openapi.ResourceSchema) *step {
	both := &step{form: s.form, setsLabels: s.setsLabels || later.setsLabels, setsAnnotations: s.setsAnnotations || later.setsAnnotations}
	if s.form == jsonPatch {
		both.operations = append(s.operations, later.operations...) //nolint:gocritic // a copy for each patch would be quadratic
		return both
	}
	if both.fields = union(s.fields, later.fields, schema); both.fields == nil {
		return nil
	}
	return both
}

// affects reports whether a step may change whether a target selects its object. s may be nil.
func (s *step) affects(target *types.Selector) bool {
	return s != nil && ((s.setsLabels && target.LabelSelector != "") || (s.setsAnnotations && target.AnnotationSelector != ""))
}

// compile returns the transformer of a step.
func (s *step) compile() (resmap.Transformer, error) {
	if s.transformer != nil {
		return s.transformer, nil
	}
	if s.form == strategicMerge {
		return transformerOf(kyaml.NewRNode(s.fields).MustString())
	}
	text, err := json.Marshal(s.operations)
	if err != nil {
		return nil, err
	}
	return transformerOf(string(text))
}

// union returns a strategic merge patch with the fields of two others, or nil if they have different values for one. It modifies neither.
func union(earlier, later *kyaml.Node, schema *openapi.ResourceSchema) *kyaml.Node {
	switch {
	case earlier.Kind != later.Kind:
		return nil
	case earlier.Kind == kyaml.MappingNode:
		return unionOfMappings(earlier, later, schema)
	case earlier.Kind == kyaml.SequenceNode && schema != nil:
		return unionOfLists(earlier, later, schema)
	case earlier.Kind == kyaml.ScalarNode && earlier.Value == later.Value && earlier.Tag == later.Tag && earlier.Style == later.Style:
		return earlier
	}
	return nil
}

func unionOfMappings(earlier, later *kyaml.Node, schema *openapi.ResourceSchema) *kyaml.Node {
	both := &kyaml.Node{Kind: kyaml.MappingNode, Content: slices.Clone(earlier.Content)}
	for field := range slices.Chunk(later.Content, 2) {
		at := valueIndex(both, field[0].Value)
		if at < 0 {
			both.Content = append(both.Content, field...)
			continue
		}
		if both.Content[at] = union(both.Content[at], field[1], schema.Lookup(field[0].Value)); both.Content[at] == nil {
			return nil
		}
	}
	return both
}

// unionOfLists combines lists that are merged by a single key. As in Kustomize, the items of the later patch come first.
func unionOfLists(earlier, later *kyaml.Node, schema *openapi.ResourceSchema) *kyaml.Node {
	strategy, keys := schema.PatchStrategyAndKeyList()
	if !strings.Contains(strategy, "merge") || len(keys) != 1 {
		return nil
	}
	both, positions := &kyaml.Node{Kind: kyaml.SequenceNode}, map[string]int{}
	for i, item := range slices.Concat(later.Content, earlier.Content) {
		key := valueIndex(item, keys[0])
		if key < 0 {
			return nil
		}
		at, isKnown := positions[item.Content[key].Value]
		switch {
		case !isKnown:
			positions[item.Content[key].Value], both.Content = len(both.Content), append(both.Content, item)
		case i < len(later.Content) || at >= len(later.Content): // one patch has the key twice
			return nil
		default:
			if both.Content[at] = union(item, both.Content[at], schema.Elements()); both.Content[at] == nil {
				return nil
			}
		}
	}
	return both
}

// valueIndex returns the index of a field's value in the content of a mapping, or -1.
func valueIndex(mapping *kyaml.Node, key string) int {
	for i := 0; mapping.Kind == kyaml.MappingNode && i < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			return i + 1
		}
	}
	return -1
}
