package kubernetes

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/chart"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

const (
	mediaType = "application/vnd.gitopsctr.kubernetes-manifests.v1"
	// manifestFile is the only file of a chart's payload.
	manifestFile = "manifest.yaml"
	// helmVersion is what payloads say of their renderer; the reference has the answer of "helm version --short" there. Charts that
	// were fetched follow, with their digests.
	helmVersion = chart.Version + "+sdk"
	// RenderArgument as the only argument makes the program render one chart, see chart.Child.
	RenderArgument = "render-chart-for-gitopsctr"
)

// maxPayload is how many bytes the files of a payload may have together: each of them stays in Git for ever.
const maxPayload = 32 << 20

// defaultPaths are the patterns of plain manifests when the Unit has none.
var defaultPaths = []string{"**/*.yaml", "**/*.yml"}

// renderChart renders the chart at source.path, with dependencies from elsewhere where it has them not. version says what with.
func (d *Driver) renderChart(ctx context.Context, r driver.Rendering) (files map[string][]byte, version string, err error) {
	how := r.Spec.Get("materialize")
	dir, err := sourceDir(r, "the chart")
	if err != nil {
		return nil, "", err
	}
	values := how.Get("values")
	asked := chart.Request{Dir: dir, Release: how.Get("releaseName").Str(), Namespace: how.Get("namespace").Str()}
	if !values.IsNull() {
		asked.Values = document.EncodeYAML(values)
	}
	op := "render the chart " + r.Spec.Path("source", "path").Str()
	answer, err := d.runChart(ctx, r, op, asked)
	version = helmVersion
	if err == nil && len(answer.Missing) > 0 {
		var found []fetchedChart
		if found, err = d.fetchCharts(ctx, r, op, answer.Missing); err != nil {
			return nil, "", err
		}
		for _, c := range found {
			asked.Charts = append(asked.Charts, c.archive)
			version += " " + c.String()
		}
		answer, err = d.runChart(ctx, r, op, asked)
	}
	switch {
	case err != nil:
		return nil, "", err
	case answer.Err != "":
		return nil, "", &driver.Error{Op: op, Detail: d.options.Mask.String(answer.Err)}
	case len(bytes.TrimSpace(answer.Manifest)) == 0:
		return nil, "", &driver.Error{Op: op, Detail: "it renders nothing", Fix: "correct its templates or materialize.values"}
	case len(answer.Manifest) > maxPayload:
		return nil, "", tooLarge(op)
	}
	return map[string][]byte{manifestFile: answer.Manifest}, version, nil
}

// runChart renders in a process of its own.
func (d *Driver) runChart(ctx context.Context, r driver.Rendering, op string, asked chart.Request) (answer chart.Response, err error) {
	var request bytes.Buffer
	if err := gob.NewEncoder(&request).Encode(asked); err != nil {
		return answer, err
	}
	limited, cancel := context.WithTimeoutCause(ctx, d.options.RenderTimeout, fmt.Errorf("it took more than %s", d.options.RenderTimeout))
	defer cancel()
	output := &boundedBuffer{left: maxPayload + 4096}
	command := driver.Command{
		Name: op, Path: d.options.Program, Args: []string{RenderArgument}, Dir: r.TempDir, Env: []string{"HOME=" + r.TempDir},
		Stdin: &request, Stdout: output, Log: r.Log, Mask: d.options.Mask, Grace: 1, ReadOnly: true, // it has nothing to tidy up
	}
	if err := command.Run(limited); err != nil {
		switch {
		case output.full:
			return answer, tooLarge(op)
		case limited.Err() != nil && ctx.Err() == nil:
			return answer, &driver.Error{Op: op, Detail: context.Cause(limited).Error(),
				Fix: "look for a template that repeats without end", Err: err}
		}
		return answer, err
	}
	if err := gob.NewDecoder(&output.Buffer).Decode(&answer); err != nil {
		return answer, &driver.Error{Op: op, Err: fmt.Errorf("read what was rendered: %w", err)}
	}
	return answer, nil
}

func tooLarge(op string) error {
	return &driver.Error{Op: op, Detail: fmt.Sprintf("the manifests have more than %d MiB, which is too much for a Git ref",
		maxPayload>>20), Fix: "cut the Unit into several"}
}

// copyManifests copies the files that materialize.paths selects.
func copyManifests(r driver.Rendering) (map[string][]byte, error) {
	if _, err := sourceDir(r, "the manifests"); err != nil {
		return nil, err
	}
	at := r.Spec.Path("source", "path").Str()
	root, err := os.OpenRoot(r.SourceDir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()
	disk, err := source.NewDisk(root)
	if err != nil {
		return nil, err
	}
	index, err := source.NewIndex(disk)
	if err != nil {
		return nil, err
	}
	patterns, given := defaultPaths, r.Spec.Path("materialize", "paths")
	if !given.IsNull() && len(given.Items()) > 0 {
		patterns = nil
		for _, p := range given.Items() {
			patterns = append(patterns, p.Str())
		}
	}
	files, size := map[string][]byte{}, 0
	for i, pattern := range patterns {
		pointer := ""
		if !given.IsNull() && len(given.Items()) > 0 {
			pointer = fmt.Sprintf("/materialize/paths/%d", i)
		}
		matches, err := selectFiles(index, at, pattern, pointer)
		if err != nil {
			return nil, err
		}
		for _, name := range matches {
			if files[name] != nil {
				continue
			}
			data, err := index.FileSystem().ReadFile(path.Join(at, name))
			if err != nil {
				return nil, err
			}
			if size += len(data); size > maxPayload {
				return nil, tooLarge("copy the manifests at " + at)
			}
			files[name] = append([]byte{}, data...)
		}
	}
	if len(files) == 0 {
		return nil, &driver.Error{Op: "copy the manifests at " + at, Pointer: "/materialize",
			Detail: "no file below " + at + " matches " + strings.Join(patterns, " or "), Fix: "correct source.path or materialize.paths"}
	}
	return files, nil
}

// selectFiles are the files that a pattern selects below a directory. A match that is a symbolic link is an error: the ref holds
// files only, and what a link leads to may be selected by its own name.
func selectFiles(index *source.Index, at, pattern, pointer string) ([]string, error) {
	matches, err := index.Glob(at, pattern)
	if err != nil {
		return nil, &driver.Error{Op: "copy the manifests at " + at, Pointer: pointer, Detail: err.Error(),
			Fix: "write a pattern below source.path", Err: err}
	}
	var names []string
	for _, m := range matches {
		switch {
		case m.File.Symlink():
			return nil, &driver.Error{Op: "copy the manifests at " + at, Pointer: pointer,
				Detail: path.Join(at, m.Path) + " is a symbolic link",
				Fix:    "commit the file itself, or choose patterns that leave the link out"}
		case m.File.Mode != source.ModeDir && m.File.Mode != source.ModeSubmodule:
			names = append(names, m.Path)
		}
	}
	return names, nil
}

// sourceDir is the absolute directory of source.path.
func sourceDir(r driver.Rendering, what string) (string, error) {
	at := r.Spec.Path("source", "path").Str()
	dir := filepath.Join(r.SourceDir, filepath.FromSlash(at))
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return "", &driver.Error{Op: "render " + what, Pointer: "/source/path", Detail: at + " is not a directory",
			Fix: "name the directory of " + what}
	}
	return dir, nil
}

// A boundedBuffer takes a number of bytes and fails for more.
type boundedBuffer struct {
	bytes.Buffer
	left int
	full bool
}

var errFull = errors.New("too much output")

func (b *boundedBuffer) Write(p []byte) (int, error) {
	if b.left -= len(p); b.left < 0 {
		b.full = true
		return 0, errFull
	}
	return b.Buffer.Write(p)
}

// metadata is spec.materialization.metadata.
func metadata(renderer, version string, inventory *document.Node) *document.Node {
	said := document.NewNull()
	if version != "" {
		said = document.NewString(version)
	}
	return document.NewMap(
		document.NewField("renderer", document.NewString(renderer)),
		document.NewField("inventory", inventory),
		document.NewField("version", said),
		document.NewField("releaseName", document.NewNull()),
		document.NewField("namespace", document.NewNull()))
}
