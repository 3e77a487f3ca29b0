// Package kustomize builds kustomizations as "kustomize build" does, from the files of one repository only. The library keeps
// global state and fetches URLs with the default HTTP client, so Build belongs in a process of its own.
package kustomize

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// Version is the release of the kustomize command that corresponds to the library.
const Version = "v5.8.1"

// A Request holds the inputs of Build.
type Request struct {
	// Root and Dir are the absolute directories of the repository and the kustomization, without symbolic links.
	Root, Dir string
	// Overrides is a JSON object with the Unit's images and patches.
	Overrides []byte
}

// Build returns the manifests of a kustomization, and the names of the Unit's images that replace nothing.
func Build(r Request) (manifests []byte, unused []string, err error) {
	manifests, images, err := build(r)
	if err != nil {
		return nil, nil, err
	}
	return manifests, unusedImages(r, manifests, images), nil
}

// build returns the manifests of a kustomization, and the Unit's entries in its images.
func build(r Request) ([]byte, []types.Image, error) {
	options := krusty.MakeDefaultOptions()
	options.Reorder = krusty.ReorderOptionUnspecified // the command's default
	files := &repository{FileSystem: filesys.MakeFsOnDisk(), request: r}
	resources, err := krusty.MakeKustomizer(options).Run(files, r.Dir)
	switch {
	case files.refusal != nil:
		return nil, nil, files.refusal
	case err != nil && types.IsErrOnlyBuiltinPluginsAllowed(err), err != nil && strings.Contains(err.Error(), "external plugins disabled"):
		return nil, nil, fmt.Errorf("plugins and KRM functions are not supported; commit their output instead: %w", err)
	case err != nil:
		return nil, nil, err
	}
	manifests, err := resources.AsYaml()
	return manifests, files.images, err
}

// A repository confines kustomize to one directory tree, and checks each kustomization as it is read.
type repository struct {
	filesys.FileSystem
	request Request
	// refusal is the first read that was refused. kustomize would report it as a missing file.
	refusal error
	// images are the Unit's entries in the top kustomization, once that has been read.
	images []types.Image
}

// ReadFile reads a file for kustomize. It refuses files outside the repository and unsupported kustomizations, and adds the Unit's
// overrides to the top kustomization.
func (r *repository) ReadFile(name string) ([]byte, error) {
	target, err := filepath.EvalSymlinks(name)
	if err != nil {
		return nil, err
	}
	refuse := func(err error) ([]byte, error) {
		r.refusal = cmp.Or(r.refusal, fmt.Errorf("%s: %w", name, err))
		return nil, r.refusal
	}
	if relative, err := filepath.Rel(r.request.Root, target); err != nil || !filepath.IsLocal(relative) {
		return refuse(errors.New("it is outside the repository"))
	}
	data, err := r.FileSystem.ReadFile(name)
	if err != nil || !slices.Contains(konfig.RecognizedKustomizationFileNames(), filepath.Base(name)) {
		return data, err
	}
	var k types.Kustomization
	if err := k.Unmarshal(data); err != nil {
		return refuse(err)
	}
	if err := checkSupported(&k); err != nil {
		return refuse(err)
	}
	if filepath.Dir(name) == r.request.Dir {
		if data, err = r.override(data, &k); err != nil {
			return refuse(err)
		}
	}
	return data, nil
}

// remote matches the references that kustomize clones or downloads.
var remote = regexp.MustCompile(`(?i)^(git::|[a-z]+://|[a-z][a-z0-9-]*@|github\.com[/:])`)

// credentials matches the user and password of a URL.
var credentials = regexp.MustCompile(`//[^/]*@`)

func checkSupported(k *types.Kustomization) error {
	if len(k.HelmCharts)+len(k.HelmChartInflationGenerator) > 0 {
		return errors.New("helmCharts is not supported; deploy the chart as a Unit with materialize.type: helm")
	}
	for _, reference := range references(k) {
		if remote.MatchString(reference) {
			return fmt.Errorf("remote bases are not supported: %s; commit the files, for example with kustomize localize",
				credentials.ReplaceAllString(reference, "//"))
		}
	}
	return nil
}

// References returns the entries of the kustomization in dir that may name other kustomizations. All other files must be
// below dir. It returns nil if there is no valid kustomization.
func References(tree fs.FS, dir string) []string {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		var k types.Kustomization
		if data, err := fs.ReadFile(tree, path.Join(dir, name)); err != nil || k.Unmarshal(data) != nil {
			continue // try the next name; the build reports an invalid file
		}
		return references(&k)
	}
	return nil
}

func references(k *types.Kustomization) []string {
	bases := k.Bases //nolint:staticcheck // deprecated, but kustomize still reads it
	all := slices.Concat(k.Resources, bases, k.Components, k.Generators, k.Transformers, k.Validators)
	return slices.DeleteFunc(all, func(entry string) bool { return strings.Contains(entry, "\n") }) // inline configurations
}
