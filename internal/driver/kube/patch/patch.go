// Package patch holds the field patches of both Kubernetes drivers: strategic merge patches and JSON Patches, as Kustomize defines them.
//
// KubernetesManifests adds its patches to a kustomization. A chart has none, and a Kustomize build would refuse a hook that has the name
// of another object. So Apply runs Kustomize's transformer in memory, on one object at a time.
package patch

import (
	"encoding/json"
	"errors"
	"regexp"

	"sigs.k8s.io/kustomize/api/builtins" //nolint:staticcheck // deprecated, but the only way to run the transformer without a build
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/resid"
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
