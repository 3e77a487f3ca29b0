// Package patch holds the field patches of both Kubernetes drivers: strategic merge patches and JSON Patches, as Kustomize defines them.
//
// KubernetesManifests adds its patches to a kustomization. A chart has none, and a Kustomize build would refuse a hook that has the name
// of another object. So Apply runs Kustomize's transformer in memory, on one object at a time.
package patch

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/api/builtins" //nolint:staticcheck // deprecated, but the only way to run the transformer without a build
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/kio"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	"sigs.k8s.io/kustomize/kyaml/resid"
	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"
	"sigs.k8s.io/yaml"
)

// A Patch is an entry of the field patches.
type Patch struct {
	// Patch is a string as in Kustomize, or the patch itself so that it can contain references.
	Patch  json.RawMessage `json:"patch"`
	Target *types.Selector `json:"target"`
}

// ForKustomize returns the patch as an entry of a kustomization.
func (p Patch) ForKustomize() (types.Patch, error) {
	var text string
	if json.Unmarshal(p.Patch, &text) == nil {
		return types.Patch{Patch: text, Target: p.Target}, nil
	}
	structured, err := yaml.JSONToYAML(p.Patch)
	return types.Patch{Patch: string(structured), Target: p.Target}, err
}

var factory = resmap.NewFactory(provider.NewDefaultDepProvider().GetResourceFactory())

// parts returns the patch as entries that each have a target. A strategic merge patch without one may have several documents, and each
// selects the object that it names. namespace is the default for those.
func (p Patch) parts(namespace string) (parts []types.Patch, _ error) {
	whole, err := p.ForKustomize()
	if err != nil || whole.Target != nil {
		return []types.Patch{whole}, err
	}
	documents, err := factory.RF().SliceFromBytes([]byte(whole.Patch))
	if err != nil || len(documents) == 0 {
		return nil, errors.New("it needs a target, unless it is a strategic merge patch with apiVersion, kind and metadata.name")
	}
	for _, d := range documents {
		id := idOf(d, namespace)
		target := resid.ResId{Gvk: id.Gvk, Name: regexp.QuoteMeta(id.Name), Namespace: id.EffectiveNamespace()}
		parts = append(parts, types.Patch{Patch: d.MustString(), Target: &types.Selector{ResId: target}})
	}
	return parts, nil
}

// transformerOf returns a transformer that applies the text of a patch to every object that it gets.
func transformerOf(text string) (resmap.Transformer, error) {
	config, err := json.Marshal(types.Patch{Patch: text, Target: &types.Selector{}})
	if err != nil {
		return nil, err
	}
	transformer := builtins.NewPatchTransformerPlugin()
	if transformer.Config(resmap.NewPluginHelpers(nil, nil, factory, nil), config) != nil { // its error only repeats the text
		return nil, errors.New("it is neither a list of JSON Patch operations nor a strategic merge patch with kind and metadata.name")
	}
	return transformer, nil
}

// A Result is the outcome of Apply.
type Result struct {
	Manifests string
	// Unmatched has the indexes of the patches that have selected no object.
	Unmatched []int
}

// An Error is the failure of one patch. It quotes no field of an object, because that may be a secret.
type Error struct {
	Index  int
	Detail string
}

func (e *Error) Error() string { return fmt.Sprintf("patch %d: %s", e.Index, e.Detail) }

// loadSchema fills Kustomize's global schema of the built-in kinds. The library would do that on first use, while other goroutines read it
// without a lock.
var loadSchema = sync.OnceValue(openapi.Schema)

// Apply applies patches in order to a stream of manifests. For selection, an object without a namespace has the given one. The objects that
// no patch selects keep their form. Apply is safe for concurrent use.
func Apply(patches []Patch, manifests, namespace string) (Result, error) {
	if len(patches) <= maxSingle {
		return (&stream{namespace: namespace}).run(patches, manifests)
	}
	return applyCombined(patches, manifests, namespace)
}

// maxSingle is the number of patches up to which Kustomize gets each one as it is written. Combining so few would save little time.
const maxSingle = 20

// applyCombined is Apply with the combinations of combine.go.
func applyCombined(patches []Patch, manifests, namespace string) (Result, error) {
	if result, err := (&stream{namespace: namespace, combines: true}).run(patches, manifests); err == nil {
		return result, nil
	}
	return (&stream{namespace: namespace}).run(patches, manifests) // only single patches show which one has failed
}

// A stream holds the objects while they are patched.
type stream struct {
	namespace string
	// combines is set if consecutive patches of an object are applied together; see combine.go.
	combines bool
	objects  []*object
}

// run is Apply for an empty stream.
func (s *stream) run(patches []Patch, manifests string) (result Result, _ error) {
	loadSchema()
	reader := kio.ByteReader{Reader: strings.NewReader(manifests), OmitReaderAnnotations: true}
	nodes, err := reader.Read()
	if err != nil {
		return result, err
	}
	for _, node := range nodes {
		r := &resource.Resource{RNode: *node}
		id := idOf(r, s.namespace)
		s.objects = append(s.objects, &object{Resource: r, namespace: s.namespace, original: id, current: id})
	}
	for i, p := range patches {
		matched, err := s.apply(p)
		if err != nil {
			detail, _, _ := strings.Cut(err.Error(), "\n") // Kustomize appends the content of the field
			return Result{}, &Error{Index: i, Detail: strings.TrimSuffix(detail, ": node contents:")}
		}
		if !matched {
			result.Unmatched = append(result.Unmatched, i)
		}
	}
	result.Manifests, err = s.encode()
	return result, err
}

// catchPanic turns a panic into an error. Kustomize panics on some malformed objects, and its message may quote them.
func catchPanic(err *error) {
	if recover() != nil {
		*err = errors.New("Kustomize cannot read one of its objects")
	}
}

// apply applies one patch, and reports whether each of its parts has selected an object.
func (s *stream) apply(p Patch) (matched bool, err error) {
	defer catchPanic(&err)
	parts, err := p.parts(s.namespace)
	if err != nil {
		return false, err
	}
	matched = true
	for _, part := range parts {
		next, err := newStep(part.Patch)
		if err != nil {
			return false, err
		}
		if !s.combines {
			next.form = standalone
		}
		selected, err := s.selectedBy(part.Target)
		if err != nil {
			return false, fmt.Errorf("its target is invalid: %w", err)
		}
		for _, obj := range selected {
			if err := obj.add(next); err != nil {
				return false, fmt.Errorf("it does not fit %s %s: %w", obj.original.Kind, obj.original.Name, err)
			}
		}
		s.objects = slices.DeleteFunc(s.objects, (*object).IsNilOrEmpty) // after $patch: delete
		matched = matched && len(selected) > 0
	}
	return matched, nil
}

// selectedBy returns the objects that a target selects. As in Kustomize, a renamed object also answers to its first name.
func (s *stream) selectedBy(target *types.Selector) (selected []*object, _ error) {
	patterns, err := types.NewSelectorRegex(target)
	if err != nil {
		return nil, err
	}
	matches := func(id resid.ResId) bool {
		return patterns.MatchGvk(id.Gvk) && patterns.MatchName(id.Name) && patterns.MatchNamespace(id.EffectiveNamespace())
	}
	for _, obj := range s.objects {
		isRenamedMatch := obj.current != obj.original && matches(obj.current)
		if !matches(obj.original) && !isRenamedMatch {
			continue
		}
		if obj.pending.affects(target) {
			if err := obj.flush(); err != nil {
				return nil, err
			}
		}
		hasLabels, labelErr := obj.MatchesLabelSelector(target.LabelSelector)
		hasAnnotations, annotationErr := obj.MatchesAnnotationSelector(target.AnnotationSelector)
		if err := cmp.Or(labelErr, annotationErr); err != nil {
			return nil, err
		}
		if hasLabels && hasAnnotations {
			selected = append(selected, obj)
		}
	}
	return selected, nil
}

// encode returns the objects as YAML. The patched ones are written as a Kustomize build does, which quotes a string such as "no".
func (s *stream) encode() (_ string, err error) {
	defer catchPanic(&err)
	var documents []string
	for _, obj := range s.objects {
		if err := obj.flush(); err != nil {
			return "", err
		}
		text, err := obj.encode()
		if err != nil {
			return "", err
		}
		documents = append(documents, text)
	}
	return strings.Join(documents, "---\n"), nil
}

// An object is one document of a stream.
type object struct {
	*resource.Resource
	// namespace is the default. original is the identity before any patch, and current that after the last one.
	namespace         string
	original, current resid.ResId
	isPatched         bool
	// form is that of the last step. pending has the steps that are yet to be applied, or is nil.
	form    form
	pending *step
}

// idOf returns the identity of an object or a strategic merge patch. namespace is the default, which a cluster-scoped kind ignores.
func idOf(r *resource.Resource, namespace string) resid.ResId {
	return resid.NewResIdWithNamespace(r.GetGvk(), r.GetName(), cmp.Or(r.GetNamespace(), namespace))
}

// add applies a step, or leaves it pending. The first step of a form is applied at once, because Kustomize then also rewrites fields that
// the step does not name, such as nulls.
func (o *object) add(next *step) error {
	continues := next.form != standalone && next.form == o.form
	if continues && o.pending != nil {
		schema := openapi.SchemaForResourceType(o.current.AsTypeMeta())
		if both := o.pending.then(next, schema); both != nil {
			o.pending = both
			return nil
		}
	}
	if err := o.flush(); err != nil {
		return err
	}
	o.form, o.pending = next.form, next
	if continues {
		return nil
	}
	return o.flush()
}

// flush applies the pending steps.
func (o *object) flush() error {
	if o.pending == nil {
		return nil
	}
	transformer, err := o.pending.compile()
	if err != nil {
		return err
	}
	o.pending = nil
	return o.transform(transformer)
}

// transform patches the object. Before the first patch it reads the object as Helm does, because Kustomize takes the booleans no and
// off for strings, and refuses a repeated key.
func (o *object) transform(transformer resmap.Transformer) error {
	if !o.isPatched {
		plain, err := readAsHelm(o.MustString())
		if err != nil {
			return err
		}
		o.RNode, o.isPatched = *plain, true
	}
	if err := transformer.Transform(factory.FromResource(o.Resource)); err != nil || o.IsNilOrEmpty() {
		return err
	}
	if o.GetName() == "" { // Helm would quote the malformed metadata
		return errors.New("the object would have no name")
	}
	o.current = idOf(o.Resource, o.namespace)
	return nil
}

func readAsHelm(text string) (*kyaml.RNode, error) {
	data, err := yaml.YAMLToJSON([]byte(text))
	if err != nil { // it may quote the object
		return nil, errors.New("its manifest is not valid YAML")
	}
	if data, err = yaml.JSONToYAML(data); err != nil {
		return nil, err
	}
	return kyaml.Parse(string(data))
}

func (o *object) encode() (string, error) {
	if !o.isPatched {
		return o.RNode.String()
	}
	o.RemoveBuildAnnotations()
	data, err := o.AsYAML()
	return string(data), err
}
