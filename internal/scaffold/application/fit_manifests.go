package application

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/imageref"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// fitManifests completes the Unit of a kustomization or of plain manifests. If the source has neither and no answer names a cluster,
// it returns the Unit unchanged, which then only publishes its files.
func (f Fitter) fitManifests(u scaffold.Unit, images []string) (Fitted, error) {
	fitted, found := f.readManifests(u)
	if fitted.Manifests == nil && len(images) > 0 {
		return Fitted{}, fmt.Errorf("--image needs a kustomization or manifests, and %s has none; name their directory with --source-path", u.SourcePath)
	}
	var err error
	if fitted.Unit, err = f.withAnswers(fitted.Unit, fitted.SourcePath); err != nil {
		return Fitted{}, err
	}
	if fitted.Manifests == nil {
		if fitted.KubeContext != "" || fitted.Namespace != "" {
			fitted.Manifests = &scaffold.Manifests{Paths: futurePatterns(u.SourcePath)}
		}
		return fitted, nil
	}
	fitted.keepNamespace(found)
	for _, argument := range images {
		replacement, err := f.replaceImage(fitted.Unit, found, argument)
		if err != nil {
			return Fitted{}, fmt.Errorf("--image %s: %w", argument, err)
		}
		fitted.Manifests.Images = append(fitted.Manifests.Images, replacement)
	}
	fitted.remarkOn(found)
	return fitted, nil
}

// readManifests locates the source of a Unit, and returns the Unit with its Manifests set, if there are any.
func (f Fitter) readManifests(u scaffold.Unit) (Fitted, contents) {
	fitted := Fitted{Unit: u}
	if file := f.locate(kustomizationFiles(u.SourcePath)...); file != "" {
		fitted.SourcePath = path.Dir(file)
		fitted.Manifests = &scaffold.Manifests{}
		k := f.Repository.kustomizationAt(fitted.SourcePath)
		if k == nil { // its build reports the error
			return fitted, contents{}
		}
		fitted.Manifests.Namespace = k.ownNamespace
		if k.unsupported {
			fitted.Notes.Add(noteUnsupported, fitted.SourcePath)
		}
		return fitted, k.contents
	}
	for _, dir := range []string{path.Clean(u.SourcePath), path.Join(f.Directory, u.SourcePath)} {
		set := f.Repository.plainSetAt(dir, u.Environment, f.Environments)
		fitted.Notes.Merge(set.notes)
		if len(set.files) > 0 {
			fitted.SourcePath = dir
			fitted.Manifests = &scaffold.Manifests{Paths: f.Repository.patterns(set)}
			return fitted, set.contents
		}
	}
	return fitted, contents{}
}

// futurePatterns returns the paths of a Unit whose manifests are not written yet.
func futurePatterns(dir string) []string {
	if path.Clean(dir) == "." { // the root also holds gitopsctr's own documents and the workflows
		return []string{"manifests/**/*.yaml"}
	}
	return allYAML
}

// keepNamespace prefers the namespace that the manifests name to the answer.
func (f *Fitted) keepNamespace(found contents) {
	named := cmp.Or(f.Manifests.Namespace, found.namespace())
	if named != "" && f.Namespace != "" && named != f.Namespace {
		f.Notes.Add(noteOwnNamespace, f.SourcePath+" ("+named+")")
	}
	f.Namespace = cmp.Or(named, f.Namespace)
	f.Manifests.Namespace = found.anyNamespace()
}

// remarkOn notes the parts of the manifests that will fail a deployment.
func (f *Fitted) remarkOn(found contents) {
	if found.hasSecrets {
		f.Notes.Add(noteSecrets, f.SourcePath)
	}
	var texts []string
	for _, o := range found.objects {
		texts = append(texts, o.name, o.namespace)
	}
	isReplaced := setOf(distinct(f.Manifests.Images, func(image scaffold.ManifestImage) string { return image.Name }))
	for _, c := range found.containers {
		if f.Manifests.Paths != nil && !isReplaced[imageref.Parse(c.reference).Name] { // a kustomization may replace it itself
			texts = append(texts, c.reference)
		}
	}
	if slices.ContainsFunc(texts, hasTemplateSyntax) {
		f.Notes.Add(noteTemplateSyntax, f.SourcePath)
	}
}

// replaceImage returns the replacement for one --image argument. It refuses a name that no container has, which would have no effect.
func (f Fitter) replaceImage(u scaffold.Unit, found contents, argument string) (scaffold.ManifestImage, error) {
	name, producer, named := strings.Cut(argument, "=")
	if !named {
		name, producer = mainImage, argument
		if own := found.ownImages(); len(own) == 1 {
			name = own[0]
		}
	}
	switch {
	case len(found.images) == 0:
		return scaffold.ManifestImage{}, errors.New("no container was found in the manifests; leave out --image, and write materialize.images")
	case found.images[name] == "":
		return scaffold.ManifestImage{}, fmt.Errorf("name an image of %s: use --image NAME=UNIT with %s", u.SourcePath, wording.Either(found.imageNames()))
	case slices.ContainsFunc(u.Manifests.Images, func(other scaffold.ManifestImage) bool { return other.Name == name }):
		return scaffold.ManifestImage{}, fmt.Errorf("%s is already replaced; name another image with --image NAME=UNIT", name)
	}
	target, err := f.publishedTarget(u.Environment, producer)
	return scaffold.ManifestImage{Name: name, Unit: producer, Target: target}, err
}
