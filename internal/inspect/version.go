package inspect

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
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// deployment describes the last successful deployment of a Unit for status, or returns nil if there was none. Its Version combines the
// version that the driver reads from the source, such as a chart's, with the Unit's images. Without either, it is the source commit.
func (b *board) deployment(ctx context.Context, u *observed.Unit, condition observed.Condition) (*report.Deployment, error) {
	r, state := b.reader, b.view.State
	d := &report.Deployment{Version: "unknown", Release: report.ReleaseName{Version: "unknown"}}
	deployed := u.Unit
	if condition != observed.Materialized {
		receipt, err := state.Receipt(u.Name)
		if err != nil || receipt == nil {
			return nil, err
		}
		d.Time = receipt.Controller.Get("observed_at").Str()
		if !receipt.Current(u.Blob) { // the deployed document is an older one
			if deployed = unitOfBlob(r.commit(ctx, receipt.DesiredRevision), u.Path, receipt.UnitBlob); deployed == nil {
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
		if source := r.commit(ctx, d.SourceRevision); source != nil {
			label = strings.TrimSpace(version(source) + " " + label)
		}
	}
	d.Version = cmp.Or(label, report.Abbreviate(d.SourceRevision), "deployed")
	d.Release = b.namer.Name(ctx, history.Version{Kind: deployed.Kind, Source: deployed.Source(), Spec: deployed.Spec})
	return d, nil
}

// versionReader returns the driver's function that reads a Unit's version from its source files, or nil if there is none.
func (r *Reader) versionReader(u *resource.Unit) func(fs.FS) string {
	return r.Runner.Drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).Version
}

// imagesOfSpec returns the images that a desired spec names, redacted.
func (r *Reader) imagesOfSpec(spec *document.Node) []string {
	return r.imagesIn(resource.SpecValues(resource.WithWholeImages(spec)))
}

// imagesIn returns the distinct image references in a value, redacted.
func (r *Reader) imagesIn(value *document.Node) (images []string) {
	for _, text := range value.Texts() {
		if difference.IsImage(text) && !slices.Contains(images, text) {
			images = append(images, text)
		}
	}
	for i := range images {
		images[i] = r.redact(images[i])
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
func (r *Reader) versionLabel(value *document.Node) string {
	if difference.IsVersionNumber(value.Str()) {
		return r.redact(value.Str())
	}
	return imagesLabel(r.imagesIn(value))
}
