package application

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"
)

// A kustomization is what the files of a kustomization and its bases say. It is not built, because a build may need files that only
// the job has.
type kustomization struct {
	dir, file string
	component bool
	// bases are the directories of the kustomizations that it includes directly.
	bases     []string
	namespace string
	// images maps the name of each container image to the name that the kustomization's own images field gives it.
	images map[string]string
	// references are the images as the manifests have them, with their tags.
	references []string
	hasSecrets bool
}

func isKustomization(name string) bool {
	return slices.Contains(konfig.RecognizedKustomizationFileNames(), name)
}

// kustomizationFiles returns the paths that the kustomization of a directory may have.
func kustomizationFiles(dir string) (files []string) {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		files = append(files, path.Join(dir, name))
	}
	return files
}

// readKustomization reads the kustomization in dir. It returns false if there is no valid one. parents are the directories that
// include it, which end a cycle.
func readKustomization(tree fs.FS, dir string, parents ...string) (kustomization, bool) {
	file, fields := parseKustomization(tree, dir)
	if fields == nil || slices.Contains(parents, dir) {
		return kustomization{}, false
	}
	k := kustomization{dir: dir, file: file, component: fields.Kind == types.ComponentKind, namespace: fields.Namespace,
		images: map[string]string{}, hasSecrets: len(fields.SecretGenerator) > 0}
	for _, entry := range slices.Concat(fields.Resources, fields.Components, patchFiles(fields)) {
		at := path.Join(dir, entry)
		if base, ok := readKustomization(tree, at, append(parents, dir)...); ok {
			k.addBase(base)
		} else if data, err := fs.ReadFile(tree, at); err == nil { // the build reports a missing file
			k.addManifests(string(data))
		}
	}
	for _, image := range fields.Images {
		if name := repositoryOf(image.Name); k.images[name] != "" {
			k.images[name] = repositoryOf(cmp.Or(image.NewName, name))
		}
	}
	return k, true
}

// parseKustomization returns the kustomization file in dir and its fields, which are nil if there is no valid one.
func parseKustomization(tree fs.FS, dir string) (string, *types.Kustomization) {
	for _, file := range kustomizationFiles(dir) {
		var fields types.Kustomization
		if data, err := fs.ReadFile(tree, file); err == nil && fields.Unmarshal(data) == nil {
			fields.FixKustomization() // moves deprecated fields such as bases to their successors
			return file, &fields
		}
	}
	return "", nil
}

// patchFiles returns the files of the patches, which may set images too.
func patchFiles(fields *types.Kustomization) (files []string) {
	for _, patch := range fields.Patches {
		if patch.Path != "" {
			files = append(files, patch.Path)
		}
	}
	for _, patch := range fields.PatchesStrategicMerge { //nolint:staticcheck // deprecated, but kustomize still reads it
		files = append(files, string(patch))
	}
	return files
}

func (k *kustomization) addBase(base kustomization) {
	k.bases = append(k.bases, base.dir)
	k.references = append(k.references, base.references...)
	k.namespace = cmp.Or(k.namespace, base.namespace)
	k.hasSecrets = k.hasSecrets || base.hasSecrets
	for _, name := range base.images {
		k.images[name] = name
	}
}

var documentStart = regexp.MustCompile(`(?m)^---`)

func (k *kustomization) addManifests(text string) {
	for _, manifest := range documentStart.Split(text, -1) {
		var object map[string]any
		if yaml.Unmarshal([]byte(manifest), &object) != nil {
			continue // it is a JSON Patch, or the build reports it
		}
		metadata, _ := object["metadata"].(map[string]any)
		namespace, _ := metadata["namespace"].(string)
		k.namespace = cmp.Or(k.namespace, namespace)
		if object["kind"] == "Secret" && (has(object, "data") || has(object, "stringData")) {
			k.hasSecrets = true
		}
		k.addImages(object)
	}
}

// addImages adds the images of the containers at any depth of an object.
func (k *kustomization) addImages(object map[string]any) {
	for key, value := range object {
		if nested, ok := value.(map[string]any); ok {
			k.addImages(nested)
		}
		if key != "containers" && key != "initContainers" {
			continue
		}
		containers, _ := value.([]any)
		for _, item := range containers {
			container, _ := item.(map[string]any)
			if reference, _ := container["image"].(string); reference != "" {
				k.images[repositoryOf(reference)] = repositoryOf(reference)
				k.references = append(k.references, reference)
			}
		}
	}
}

func (k *kustomization) imageNames() []string { return slices.Sorted(maps.Keys(k.images)) }

// repositoryOf returns an image reference without its tag and digest.
func repositoryOf(reference string) string {
	name, _, _ := strings.Cut(reference, "@")
	if colon := strings.LastIndex(name, ":"); colon > strings.LastIndex(name, "/") {
		return name[:colon]
	}
	return name
}
