package manifests

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/generated"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/kustomize"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

const (
	mediaType = "application/vnd.gitopsctr.kubernetes-manifests.v1"
	// manifestFile is the only file in the payload of a chart or kustomization.
	manifestFile = "manifest.yaml"
	// maxPayload limits the total size of a payload, which stays in Git forever.
	maxPayload = 32 << 20
)

// rendered is the output of a renderer.
type rendered struct {
	files    map[string][]byte
	version  string
	warnings []string
	// unusedImages are the names in materialize.images that replace nothing, and valueReads are a chart's chart.ValueReads.
	unusedImages, valueReads []string
}

// Materialize renders the Unit's payload.
func (d *Driver) Materialize(ctx context.Context, r driver.Rendering) (_ driver.Payload, err error) {
	spec := unitspec.Decode(r.Spec)
	var out rendered
	switch {
	case spec.Helm():
		out, err = d.renderChart(ctx, r, spec)
	case spec.Kustomize():
		out, err = d.renderKustomization(ctx, r, spec)
	default:
		out.files, err = copyManifests(r, spec)
	}
	if err != nil {
		return driver.Payload{}, err
	}
	objects, err := manifest.Read(out.files)
	if err != nil {
		return driver.Payload{}, err
	}
	if err := cmp.Or(objects.CheckDuplicates(spec.Helm()), objects.Check(spec.Materialize.AllowSecrets)); err != nil {
		return driver.Payload{}, err
	}
	ciphertextWarnings, err := checkCiphertext(objects, spec.External())
	if err != nil {
		return driver.Payload{}, err
	}
	out.warnings = slices.Concat(out.warnings, ciphertextWarnings, ignoredHooks(objects, spec))
	if spec.Plain() { // after the checks, whose errors name the lines of the user's files
		if err := out.setImages(spec.Materialize.Images); err != nil {
			return driver.Payload{}, err
		}
	}
	imageWarnings, err := checkImages(ctx, r, out)
	if err != nil {
		return driver.Payload{}, err
	}
	out.warnings = append(out.warnings, imageWarnings...)
	metadata := unitspec.Metadata{Renderer: spec.Materialize.Type, Inventory: objects.Inventory()}
	if out.version != "" {
		metadata.Version = &out.version
	}
	return driver.Payload{Files: out.files, MediaType: mediaType, Warnings: out.warnings, Metadata: document.From(metadata)}, nil
}

// ignoredHooks returns a warning for each object with a hook annotation that a direct delivery does not honour.
func ignoredHooks(objects manifest.Objects, spec unitspec.Spec) (warnings []string) {
	if spec.External() {
		return nil
	}
	for _, o := range objects {
		if warning := o.IgnoredHookWarning(spec.Helm()); warning != "" && !o.Exclusion(spec.Helm()).Excludes() { // the delivery reports those
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// renderChart renders the chart at source.path. The version lists the fetched dependencies with their digests.
func (d *Driver) renderChart(ctx context.Context, r driver.Rendering, spec unitspec.Spec) (rendered, error) {
	settings := spec.Materialize
	root, dir, err := sourceDir(r, spec.Source.Path, "the chart")
	if err != nil {
		return rendered{}, err
	}
	if err := checkValuesFiles(dir, spec); err != nil {
		return rendered{}, err
	}
	request := &chart.Request{Root: root, Dir: dir, Release: settings.ReleaseName, Namespace: settings.Namespace,
		ValuesFiles: settings.ValuesFiles, KubeVersion: settings.KubeVersion, APIVersions: settings.APIVersions, Charts: map[chart.Dependency][]byte{}}
	if settings.Values != nil {
		request.Values = document.CanonicalJSON(settings.Values)
	}
	op := "render the chart " + spec.Source.Path
	out := rendered{version: chart.Version + "+sdk"}
	response, err := d.runChild(ctx, r, op, renderRequest{Chart: request})
	if err != nil {
		return rendered{}, err
	}
	if len(response.Missing) > 0 {
		fetched, err := d.withEnv(r.Env).fetchCharts(ctx, r, op, response.Missing)
		if err != nil {
			return rendered{}, err
		}
		for _, c := range fetched {
			request.Charts[c.Dependency] = c.Data
			out.version += " " + c.String()
		}
		if response, err = d.runChild(ctx, r, op, renderRequest{Chart: request}); err != nil {
			return rendered{}, err
		}
	}
	out.warnings = slices.Concat(response.Rendering.Warnings, archiveWarnings(request, spec))
	out.valueReads = response.Rendering.ValueReads
	if out.files, err = d.payloadFiles(op, response, dir, root); err != nil {
		return out, err
	}
	if !response.Rendering.Unstable || r.Proposed == nil {
		return out, nil
	}
	// Reuse a proposed payload that differs only in generated values, so that rendering again gives the same bytes.
	proposed, err := r.Proposed(ctx)
	for _, files := range proposed {
		if len(files) == 1 && generated.Equivalent(response.Rendering.Manifest, response.Rendering.Generated, files[manifestFile]) {
			out.files = files
			break
		}
	}
	return out, err
}

func (d *Driver) renderKustomization(ctx context.Context, r driver.Rendering, spec unitspec.Spec) (rendered, error) {
	root, dir, err := sourceDir(r, spec.Source.Path, "the kustomization")
	if err != nil {
		return rendered{}, err
	}
	op := "build the kustomization " + spec.Source.Path
	// kustomize reads JSON with a YAML parser, which refuses the surrogate pairs of canonical JSON.
	overrides, err := json.Marshal(document.From(spec.Materialize).Any())
	if err != nil {
		return rendered{}, err
	}
	request := &kustomize.Request{Root: root, Dir: dir, Overrides: overrides}
	response, err := d.runChild(ctx, r, op, renderRequest{Kustomize: request})
	if err != nil {
		return rendered{}, err
	}
	files, err := d.payloadFiles(op, response, root)
	return rendered{files: files, version: kustomize.Version + "+sdk", unusedImages: response.UnusedImages}, err
}

// payloadFiles returns the payload in a response, or an error if the rendering failed, is empty or is too large. It removes the
// temporary directories from the paths in the error.
func (d *Driver) payloadFiles(op string, response renderResponse, temporary ...string) (map[string][]byte, error) {
	switch {
	case response.Err != "":
		for _, dir := range temporary {
			response.Err = strings.ReplaceAll(response.Err, dir+string(filepath.Separator), "")
		}
		failure := &driver.Error{Op: op, Detail: d.options.Mask.String(response.Err)}
		if strings.Contains(response.Err, "missing metadata.name") { // Kustomize refuses such an object before manifest.Read sees it
			failure.Fix = manifest.GenerateNameRemedy
		}
		return nil, failure
	case len(bytes.TrimSpace(response.Rendering.Manifest)) == 0:
		return nil, &driver.Error{Op: op, Detail: "it renders nothing", Fix: "correct its files or spec.materialize"}
	case len(response.Rendering.Manifest) > maxPayload:
		return nil, tooLarge(op)
	}
	return map[string][]byte{manifestFile: response.Rendering.Manifest}, nil
}

func tooLarge(op string) error {
	return &driver.Error{Op: op, Detail: fmt.Sprintf("the manifests exceed the limit of %d MiB", maxPayload>>20), Fix: "split the Unit"}
}

// sourceDir returns the directories of the repository and of source.path, with symbolic links resolved.
func sourceDir(r driver.Rendering, at, what string) (root, dir string, err error) {
	if root, err = filepath.EvalSymlinks(r.SourceDir); err != nil {
		return "", "", err
	}
	dir = filepath.Join(root, filepath.FromSlash(at))
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return "", "", &driver.Error{Op: "render " + what, Pointer: "/source/path", Detail: at + " is not a directory",
			Fix: "name the directory of " + what}
	}
	dir, err = filepath.EvalSymlinks(dir)
	return root, dir, err
}
