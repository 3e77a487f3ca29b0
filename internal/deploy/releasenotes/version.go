package releasenotes

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Deployment describes the last successful deployment of a Unit for status, or returns nil if there was none. Its Version combines the
// version that the driver reads from the source, such as a chart's, with the Unit's images. Without either, it is the source commit.
func (n *Namer) Deployment(ctx context.Context, state *observed.State, u *observed.Unit, condition observed.Condition) (*report.Deployment, error) {
	r := n.describer
	d := &report.Deployment{Version: "unknown", Release: report.ReleaseName{Version: "unknown"}}
	deployed := u.Unit
	if condition != observed.Materialized {
		receipt, err := state.Receipt(u.Name)
		if err != nil || receipt == nil {
			return nil, err
		}
		d.Time = receipt.Controller.Get("observed_at").Str()
		if !receipt.Current(u.Blob) { // the deployed document is an older one
			if deployed = unitOfBlob(r.Commit(ctx, receipt.DesiredRevision), u.Path, receipt.UnitBlob); deployed == nil {
				return d, nil
			}
		}
	}
	artifacts, err := observed.ArtifactsOf(state).Last(u.Name)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(artifacts)) {
		d.Images = append(d.Images, r.imagesIn(artifacts[name])...)
	}
	if d.Images == nil {
		d.Images = r.imagesOfSpec(deployed.Spec)
	}
	d.SourceRevision = deployed.SourceRevision()
	label := imagesLabel(d.Images)
	if copiesTaggedImage(deployed.Spec) {
		label = imagesLabel(r.imagesOfSpec(deployed.Spec))
	}
	if version := r.versionReader(deployed); version != nil {
		if source := r.Commit(ctx, d.SourceRevision); source != nil {
			label = strings.TrimSpace(version(source) + " " + label)
		}
	}
	d.Version = cmp.Or(label, report.Abbreviate(d.SourceRevision), "deployed")
	d.Release = n.Name(ctx, history.Version{Kind: deployed.Kind, Source: deployed.Source(), Spec: deployed.Spec})
	return d, nil
}

// versionReader returns the driver's function that reads a Unit's version from its source files, or nil if there is none.
func (r *Describer) versionReader(u *resource.Unit) func(fs.FS) string {
	return r.Runner.Drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).Version
}

// imagesOfSpec returns the images that a desired spec names, redacted.
func (r *Describer) imagesOfSpec(spec *document.Node) []string {
	return r.imagesIn(resource.SpecValues(resource.WithWholeImages(spec)))
}

// imagesIn returns the distinct image references in a value, redacted.
func (r *Describer) imagesIn(value *document.Node) (images []string) {
	for _, text := range value.Texts() {
		if difference.IsImage(text) && !slices.Contains(images, text) {
			images = append(images, text)
		}
	}
	for i := range images {
		images[i] = r.Redact(images[i])
	}
	return images
}

// imagesLabel abbreviates the first image and counts the others: "web@1f7829d19124 +2".
func imagesLabel(images []string) string {
	if len(images) == 0 {
		return ""
	}
	label := reason.ShortImage(images[0])
	if len(images) > 1 {
		label += fmt.Sprintf(" +%d", len(images)-1)
	}
	return label
}

// versionLabel abbreviates a version number or the images in a value. It returns "" for other values, which may be secret.
func (r *Describer) versionLabel(value *document.Node) string {
	if difference.IsVersionNumber(value.Str()) {
		return r.Redact(value.Str())
	}
	return imagesLabel(r.imagesIn(value))
}

// DeployedCommits lists the commits that Namer.Deployment will read, so that they can be fetched together.
func (r *Describer) DeployedCommits(state *observed.State) (commits []string) {
	for _, name := range state.Names() {
		u := state.Unit(name)
		if receipt, err := state.Receipt(name); err == nil && receipt != nil && !receipt.Current(u.Blob) {
			commits = append(commits, receipt.DesiredRevision)
		}
		if r.versionReader(u.Unit) != nil && state.Roots.SourceRepository(u) == "." {
			commits = append(commits, u.SourceRevision())
		}
	}
	return commits
}

// unitOfBlob decodes an earlier version of the Unit at path. It returns nil if that version or the commit is not available.
func unitOfBlob(commit *gitstate.Snapshot, path, blob string) *resource.Unit {
	if commit == nil {
		return nil
	}
	data, err := commit.ReadBlob(blob)
	if err != nil {
		return nil
	}
	u, err := resource.DecodeUnit(path, data)
	if err != nil {
		return nil
	}
	return u
}
