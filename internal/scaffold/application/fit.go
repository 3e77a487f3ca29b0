package application

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A Fitter completes a new Unit from the files and the other Units of a repository.
type Fitter struct {
	Repository *Repository
	Answers    Answers
	// Directory is the user's directory, relative to the repository root.
	Directory string
	// Environments are the names of all environments.
	Environments []string
	// Units are those of the new Unit's environment.
	Units map[string]*resource.AuthoredUnit
}

// A Fitted is a completed Unit, with the assumptions that were made and the files that were left out.
type Fitted struct {
	scaffold.Unit
	Notes scaffold.Notes
}

// flagsByKind lists the answer flags that apply to each kind.
var flagsByKind = map[string][]*Flag{imageKind: {registryFlag}, "ViteOciBundle": {registryFlag},
	releaseKind: {contextFlag, namespaceFlag}, manifestsKind: {contextFlag, namespaceFlag}}

// Fit completes the Unit of an image, a chart or manifests, and returns others unchanged. images are the values of --image, which have
// the form [VALUE=]UNIT. An unusable answer is an *answerflag.Error.
func (f Fitter) Fit(u scaffold.Unit, images []string) (Fitted, error) {
	paths := func() []string { return append(f.Repository.Paths(), path.Clean(u.SourcePath)) }
	if err := f.Answers.checkScopes(paths, f.Environments); err != nil {
		return Fitted{}, err
	}
	fitted, err := f.fit(u, images)
	if err != nil {
		return Fitted{}, err
	}
	for _, flag := range flags {
		if len(f.Answers.of(flag)) > 0 && !slices.Contains(flagsByKind[u.Kind], flag) {
			fitted.Notes.Add(fmt.Sprintf(noteOtherKind, flag.Name, u.Kind), u.Name)
		}
	}
	if u.Kind == releaseKind && f.Repository.isFile(path.Join(fitted.SourcePath, chartFile)) {
		fitted.Notes.Add(noteUnusedValues, f.unusedValues(fitted.Unit)...)
	}
	return fitted, nil
}

// fit is Fit without the checks that a Survey makes once for all Units.
func (f Fitter) fit(u scaffold.Unit, images []string) (Fitted, error) {
	switch {
	case u.Kind == releaseKind:
		return f.fitRelease(u, images)
	case u.Kind == manifestsKind:
		return f.fitManifests(u, images)
	case len(images) > 0:
		return Fitted{}, fmt.Errorf("--image sets the image of a chart or of manifests, so it needs --kind %s or %s", releaseKind, manifestsKind)
	case u.Kind == imageKind:
		return f.fitImage(u)
	}
	u, err := f.withAnswers(u, u.SourcePath)
	return Fitted{Unit: u}, err
}

// withAnswers returns the Unit with the answers that apply to its kind and to a directory.
func (f Fitter) withAnswers(u scaffold.Unit, dir string) (_ scaffold.Unit, err error) {
	fields := map[*Flag]*string{registryFlag: &u.Registry, contextFlag: &u.KubeContext, namespaceFlag: &u.Namespace}
	for _, flag := range flagsByKind[u.Kind] {
		if *fields[flag], err = f.Answers.value(flag, path.Clean(dir), u.Environment); err != nil {
			return u, err
		}
	}
	return u, nil
}

func (f Fitter) fitImage(u scaffold.Unit) (fitted Fitted, err error) {
	dir := u.SourcePath
	dockerfile := f.locate(path.Join(u.SourcePath, defaultDockerfile), u.SourcePath)
	if dockerfile != "" {
		dir = path.Dir(dockerfile)
	}
	if dockerfile != "" {
		b := buildOf(f.Repository.tree, dockerfile)
		u.Dockerfile = dockerfile
		u.Context = b.context
		u.SourcePath = b.source
		if missing := b.missingFiles(f.Repository.tree, dockerfile); len(missing) > 0 {
			fitted.Notes.Add(noteMissingFiles, dockerfile+" ("+wording.Some(missing, 3)+")")
		}
	}
	fitted.Unit, err = f.withAnswers(u, dir)
	return fitted, err
}

func (f Fitter) fitRelease(u scaffold.Unit, images []string) (fitted Fitted, err error) {
	var c chart
	if file := f.locate(path.Join(u.SourcePath, chartFile)); file != "" {
		u.SourcePath = path.Dir(file)
		c = f.Repository.chartAt(u.SourcePath, u.Environment, f.Environments)
		for _, values := range f.Repository.valuesFilesOf(u.SourcePath, u.Environment, f.Environments) {
			u.ValuesFiles = append(u.ValuesFiles, relative(u.SourcePath, values.path))
			if values.distant {
				fitted.Notes.Add(noteDistantValues, values.path)
			}
		}
	}
	for _, argument := range images {
		values, err := f.connect(u, c, argument)
		if err != nil {
			return Fitted{}, fmt.Errorf("--image %s: %w", argument, err)
		}
		u.ImageValues = append(u.ImageValues, values...)
	}
	fitted.Unit, err = f.withAnswers(u, u.SourcePath)
	return fitted, err
}

// unusedValues returns the files that may hold values for a Unit's chart in its environment, and that neither it nor another Unit uses.
func (f Fitter) unusedValues(u scaffold.Unit) (files []string) {
	var used []string
	for _, other := range f.Units {
		used = append(used, valuesFilesIn(other)...)
	}
	mayApply := func(candidate valuesFile) bool {
		isCommon := !candidate.distant && len(withoutWords(candidate.label, slices.Concat(valuesWords, []string{"common"}))) == 0
		return isCommon || candidate.mentions(u.Environment)
	}
	for _, candidate := range f.Repository.valuesCandidates(u.SourcePath, mayApply) {
		if !slices.Contains(u.ValuesFiles, relative(u.SourcePath, candidate.path)) && !slices.Contains(used, candidate.path) {
			files = append(files, candidate.path)
		}
	}
	return files
}

// valuesFilesIn returns the values files of a Unit, relative to the repository root.
func valuesFilesIn(u *resource.AuthoredUnit) (files []string) {
	for _, name := range slices.Concat(u.Spec.Get("valuesFiles").Strs(), u.Spec.Path("materialize", "valuesFiles").Strs()) {
		files = append(files, path.Join(sourcePathOf(u), name))
	}
	return files
}

// connect returns the values that give a chart the image of one --image argument.
func (f Fitter) connect(u scaffold.Unit, c chart, argument string) (values []scaffold.ImageValue, err error) {
	at, producer, named := strings.Cut(argument, "=")
	if !named {
		at, producer = mainImage, argument
	}
	target, err := f.publishedTarget(u.Environment, producer)
	if err != nil {
		return nil, err
	}
	value, err := c.imageValue(u, at)
	if err != nil {
		return nil, err
	}
	values = value.references(producer, target)
	for _, added := range values {
		if slices.ContainsFunc(u.ImageValues, func(v scaffold.ImageValue) bool { return slices.Equal(v.Keys, added.Keys) }) {
			return nil, fmt.Errorf("%s already has an image; name another value with --image VALUE=UNIT", at)
		}
	}
	return values, nil
}

// imageValue returns the image at a path in the values that a Unit's chart has in its environment.
func (c chart) imageValue(u scaffold.Unit, at string) (imageValue, error) {
	if slug(c.name) == "" {
		return imageValue{}, fmt.Errorf("%s is missing or invalid; name the chart's directory with --source-path", path.Join(u.SourcePath, chartFile))
	}
	var paths []string
	for _, value := range c.images {
		if value.path() == at {
			return value, nil
		}
		paths = append(paths, value.path())
	}
	remedy := "leave out --image, and write the fromArtifact references in spec.values"
	if len(paths) > 0 {
		remedy = "use --image VALUE=UNIT with " + wording.Either(paths)
	}
	files := wording.Either(append([]string{"values.yaml"}, u.ValuesFiles...))
	return imageValue{}, fmt.Errorf("%s has no image name or repository at %q in %s; %s", u.SourcePath, at, files, remedy)
}

// locate returns the first of the files that exists, or "". It looks in the repository root, and then in the user's directory.
func (f Fitter) locate(files ...string) string {
	for _, dir := range []string{".", f.Directory} {
		for _, name := range files {
			if file := path.Join(dir, name); !path.IsAbs(name) && f.Repository.isFile(file) {
				return file
			}
		}
	}
	return ""
}

// publishedTarget returns the name of the first image that a Unit of the environment publishes.
func (f Fitter) publishedTarget(environment, producer string) (string, error) {
	target := firstTarget(f.Units[producer])
	if target == "" {
		return "", fmt.Errorf("%s has no Unit %q that publishes an image; create it first, with --kind %s", environment, producer, imageKind)
	}
	return target, nil
}

// firstTarget returns the name of the first image that a Unit publishes, or "". The Unit may be nil.
func firstTarget(u *resource.AuthoredUnit) string {
	if u == nil || u.Kind != imageKind {
		return ""
	}
	if targets := u.Spec.Path("publish", "targets").Fields(); len(targets) > 0 {
		return targets[0].Key
	}
	return ""
}
