package application

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A Fitter completes a new Unit from the files and the other Units of a repository.
type Fitter struct {
	Tree fs.FS
	// Directory is the user's directory, relative to the repository root.
	Directory string
	// Units are those of the new Unit's environment, and Promoted those of the environments whose releases it takes.
	Units, Promoted map[string]*resource.AuthoredUnit
}

// Fit completes the Unit of an image, a chart or an overlay, and returns others unchanged. images are the values of --image: [VALUE=]UNIT.
func (f Fitter) Fit(u scaffold.Unit, images []string) (scaffold.Unit, error) {
	switch {
	case u.Kind == releaseKind:
		return f.fitRelease(u, images)
	case u.Kind == overlayKind:
		return f.fitOverlay(u, images)
	case len(images) > 0:
		return u, fmt.Errorf("--image sets the image of a chart or a kustomization, so it needs --kind %s or %s", releaseKind, overlayKind)
	case u.Kind == imageKind:
		return f.fitImage(u), nil
	}
	return u, nil
}

func (f Fitter) fitImage(u scaffold.Unit) scaffold.Unit {
	if u.CopiedTarget = firstTarget(f.Promoted[u.Name]); u.CopiedTarget != "" {
		return u
	}
	if u.Dockerfile = f.locate(path.Join(u.SourcePath, defaultDockerfile), u.SourcePath); u.Dockerfile != "" {
		b := buildOf(f.Tree, u.Dockerfile)
		u.Context = b.context
		u.SourcePath = b.source
	}
	return u
}

func (f Fitter) fitRelease(u scaffold.Unit, images []string) (scaffold.Unit, error) {
	if file := f.locate(path.Join(u.SourcePath, chartFile)); file != "" {
		u.SourcePath = path.Dir(file)
		u.ValuesFiles = valuesFiles(f.Tree, u.SourcePath, u.Environment)
	}
	for _, argument := range images {
		values, err := f.connect(u, argument)
		if err != nil {
			return u, fmt.Errorf("--image %s: %w", argument, err)
		}
		u.ImageValues = append(u.ImageValues, values...)
	}
	return u, nil
}

// connect returns the values that give a chart the image of one --image argument.
func (f Fitter) connect(u scaffold.Unit, argument string) (values []scaffold.ImageValue, err error) {
	at, producer, named := strings.Cut(argument, "=")
	if !named {
		at, producer = mainImage, argument
	}
	target, err := f.publishedTarget(u.Environment, producer)
	if err != nil {
		return nil, err
	}
	value, err := f.imageValue(u, at)
	if err != nil {
		return nil, err
	}
	for _, part := range slices.Sorted(maps.Keys(value.parts)) {
		keys := slices.Concat(value.keys[:len(value.keys)-1], strings.Split(part, "."))
		if slices.ContainsFunc(u.ImageValues, func(v scaffold.ImageValue) bool { return slices.Equal(v.Keys, keys) }) {
			return nil, fmt.Errorf("%s already has an image; name another value with --image VALUE=UNIT", at)
		}
		values = append(values, scaffold.ImageValue{Keys: keys, Unit: producer, Target: target, Field: value.parts[part]})
	}
	return values, nil
}

// imageValue returns the image at a path in the values that a Unit's chart has in its environment.
func (f Fitter) imageValue(u scaffold.Unit, at string) (imageValue, error) {
	c, ok := readChart(f.Tree, u.SourcePath, u.Environment)
	if !ok {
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
			if file := path.Join(dir, name); !path.IsAbs(name) && isFile(f.Tree, file) {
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

func isFile(tree fs.FS, name string) bool {
	info, err := fs.Stat(tree, name)
	return err == nil && !info.IsDir()
}
