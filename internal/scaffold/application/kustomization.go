package application

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/imageref"
)

var (
	kustomizationNames = []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}
	// remoteEntry matches the resources that kustomize clones or downloads.
	remoteEntry = regexp.MustCompile(`(?i)^(git::|[a-z]+://|[a-z][a-z0-9-]*@|github\.com[/:])`)
)

// A kustomization is what the files of a kustomization and its bases say. It is not built, because a build may need files that only
// the job has.
type kustomization struct {
	contents
	dir       string
	component bool
	// bases are the directories of the kustomizations that it includes directly, and files its resources and patches.
	bases, files []string
	// ownNamespace is its field namespace.
	ownNamespace string
	// unsupported reports a remote base or a chart, which the driver refuses.
	unsupported bool
}

// kustomizationFields are the fields of a kustomization file that affect its objects and images, including deprecated ones.
type kustomizationFields struct {
	Kind, Namespace, NamePrefix, NameSuffix             string
	Resources, Bases, Components, PatchesStrategicMerge []string
	Patches                                             []struct{ Path string }
	Images, ImageTags                                   []struct{ Name, NewName string }
	SecretGenerator, HelmCharts                         []any
}

// kustomizationFiles returns the paths that the kustomization of a directory may have.
func kustomizationFiles(dir string) (files []string) {
	for _, name := range kustomizationNames {
		files = append(files, path.Join(dir, name))
	}
	return files
}

// kustomizationAt returns the kustomization in dir, or nil if there is no valid one. Callers must not change it.
func (r *Repository) kustomizationAt(dir string) *kustomization {
	if k, known := r.kustomizations[dir]; known {
		return k
	}
	r.kustomizations[dir] = nil // ends a cycle of bases
	for _, file := range kustomizationFiles(dir) {
		var fields kustomizationFields
		if data, err := fs.ReadFile(r.tree, file); err == nil && yaml.Unmarshal(data, &fields) == nil {
			r.kustomizations[dir] = r.newKustomization(file, fields)
			break
		}
	}
	return r.kustomizations[dir]
}

func (r *Repository) newKustomization(file string, fields kustomizationFields) *kustomization {
	k := &kustomization{dir: path.Dir(file), component: fields.Kind == "Component", ownNamespace: fields.Namespace,
		unsupported: len(fields.HelmCharts) > 0}
	k.hasSecrets = len(fields.SecretGenerator) > 0
	for _, entry := range slices.Concat(fields.Resources, fields.Bases, fields.Components) {
		at := path.Join(k.dir, entry)
		if remoteEntry.MatchString(entry) {
			k.unsupported = true
		} else if base := r.kustomizationAt(at); base != nil {
			k.addBase(base)
		} else {
			k.files = append(k.files, at)
			k.add(r.manifestAt(at).contents)
		}
	}
	for _, name := range fields.patchFiles() { // a patch adds no object, but may set an image
		at := path.Join(k.dir, name)
		patch := r.manifestAt(at).contents
		patch.objects = nil
		k.files = append(k.files, at)
		k.add(patch)
	}
	for _, image := range slices.Concat(fields.Images, fields.ImageTags) {
		if name := imageref.Parse(image.Name).Name; k.images[name] != "" {
			k.images[name] = imageref.Parse(cmp.Or(image.NewName, name)).Name
		}
	}
	for i, o := range k.objects {
		if o.isNamespaced() {
			k.objects[i].namespace = cmp.Or(k.ownNamespace, o.namespace)
		}
		if !o.isShared() {
			k.objects[i].name = fields.NamePrefix + o.name + fields.NameSuffix
		}
	}
	return k
}

func (f kustomizationFields) patchFiles() []string {
	files := slices.Clone(f.PatchesStrategicMerge)
	for _, patch := range f.Patches {
		if patch.Path != "" {
			files = append(files, patch.Path)
		}
	}
	return files
}

func (k *kustomization) addBase(base *kustomization) {
	k.add(base.contents)
	k.bases = append(k.bases, base.dir)
	k.unsupported = k.unsupported || base.unsupported
	if base.component { // it transforms the objects of its parent
		k.ownNamespace = cmp.Or(k.ownNamespace, base.ownNamespace)
	}
}
