// Package chart renders Helm charts, byte for byte as "helm template --include-crds" of the same version does.
//
// It uses Helm's engine without its actions, which pull in cluster and registry clients. A test compares it with the command.
package chart

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"text/template"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartloader "helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/engine"
	release "helm.sh/helm/v4/pkg/release/v1"
	releaseutil "helm.sh/helm/v4/pkg/release/v1/util"
)

// Version is the version of the Helm library. KubeVersion is the default Kubernetes version of "helm template" in that version.
const (
	Version     = "v4.3.3"
	KubeVersion = "v1.37.0"
)

// A Request holds the inputs of Render.
type Request struct {
	// Root and Dir are the absolute directories of the repository and the chart, without symbolic links.
	Root, Dir          string
	Release, Namespace string
	// Values are the Unit's inline values as a JSON object, or empty.
	Values []byte
	// ValuesFiles are relative to Dir. Later files and Values take precedence.
	ValuesFiles []string
	// KubeVersion and APIVersions are the flags of "helm template" with these names.
	KubeVersion string
	APIVersions []string
	// Charts are the downloaded archives of the dependencies that are not in the chart's charts/ directory.
	Charts map[Dependency][]byte
}

// A Variant changes the conditions of a rendering.
type Variant struct {
	// Upgrade renders the second revision of the release.
	Upgrade bool
	// Funcs replace template functions.
	Funcs template.FuncMap
}

// Render returns the manifests of a release: its CRDs, its objects in the order of installation, and its hooks, tests included.
func Render(ctx context.Context, r Request, v Variant) ([]byte, error) {
	c, err := r.Load()
	if err != nil {
		return nil, err
	}
	if err := chartutil.ValidateReleaseName(r.Release); err != nil {
		return nil, fmt.Errorf("release name %q: %w", r.Release, err)
	}
	given, err := r.values()
	if err != nil {
		return nil, err
	}
	if err := chartutil.ProcessDependencies(c, given); err != nil {
		return nil, fmt.Errorf("its dependencies: %w", err)
	}
	capabilities, err := r.Capabilities()
	if err != nil {
		return nil, err
	}
	if wants := c.Metadata.KubeVersion; wants != "" && !chartutil.IsCompatibleRange(wants, capabilities.KubeVersion.String()) {
		return nil, fmt.Errorf("it requires Kubernetes %s, but is rendered for %s; set materialize.kubeVersion", wants, capabilities.KubeVersion.String())
	}
	options := common.ReleaseOptions{Name: r.Release, Namespace: r.Namespace, Revision: 1, IsInstall: true}
	if v.Upgrade {
		options.Revision = 2
		options.IsInstall = false
		options.IsUpgrade = true
	}
	values, err := util.ToRenderValues(c, given, options, capabilities)
	if err != nil {
		return nil, err
	}
	files, err := engine.Engine{CustomTemplateFuncs: v.Funcs}.RenderWithContext(ctx, c, values)
	if err != nil {
		return nil, err
	}
	for name := range files {
		if strings.HasSuffix(name, "NOTES.txt") { // not a manifest
			delete(files, name)
		}
	}
	hooks, manifests, err := releaseutil.SortManifests(files, nil, releaseutil.InstallOrder)
	if err != nil {
		return nil, err
	}
	return assemble(c, hooks, manifests), nil
}

// values merges the values files in order, and then the inline values.
func (r Request) values() (common.Values, error) {
	merged := common.Values{}
	for _, name := range r.ValuesFiles {
		values, err := r.readValues(name)
		if err != nil {
			return nil, fmt.Errorf("the values file %s: %w", name, err)
		}
		merged = chartloader.MergeMaps(merged, values)
	}
	if len(r.Values) == 0 {
		return merged, nil
	}
	var inline map[string]any
	err := json.Unmarshal(r.Values, &inline)
	return chartloader.MergeMaps(merged, inline), err
}

func (r Request) readValues(name string) (common.Values, error) {
	data, err := r.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return chartloader.LoadValues(bytes.NewReader(data))
}

// resolve follows a relative path and its symbolic links, and refuses to leave the repository.
func (r Request) resolve(dir, name string) (string, error) {
	target, err := filepath.EvalSymlinks(filepath.Join(dir, filepath.FromSlash(name)))
	relative, relErr := filepath.Rel(r.Root, target)
	unresolved := err != nil || relErr != nil
	if unresolved || filepath.IsAbs(name) || !filepath.IsLocal(relative) {
		return "", errors.New("it is not in the repository; the path is relative to the chart")
	}
	return target, nil
}

// Capabilities returns the .Capabilities that "helm template" has with the request's flags.
func (r Request) Capabilities() (*common.Capabilities, error) {
	version, err := common.ParseKubeVersion(cmp.Or(r.KubeVersion, KubeVersion))
	if err != nil {
		return nil, fmt.Errorf("materialize.kubeVersion: %w", err)
	}
	c := common.DefaultCapabilities.Copy()
	c.KubeVersion = *version
	c.APIVersions = append(slices.Clone(c.APIVersions), r.APIVersions...)
	return c, nil
}

// assemble formats the output as "helm template" does.
func assemble(c *chart.Chart, hooks []*release.Hook, manifests []releaseutil.Manifest) []byte {
	var b bytes.Buffer
	add := func(source, text string) { fmt.Fprintf(&b, "---\n# Source: %s\n%s\n", source, text) }
	for _, crd := range c.CRDObjects() {
		add(crd.Filename, string(crd.File.Data))
	}
	for _, m := range manifests {
		add(m.Name, m.Content)
	}
	body := bytes.Clone(bytes.TrimSpace(b.Bytes()))
	b.Reset()
	b.Write(body)
	b.WriteByte('\n')
	for _, hook := range hooks {
		add(hook.Path, hook.Manifest)
	}
	return b.Bytes()
}
