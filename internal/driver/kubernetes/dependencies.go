package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// maxChart limits the size of a chart archive. Helm applies the same limit to its content.
const maxChart = 100 << 20

// chartLayers are the media types of a chart in a registry.
var chartLayers = []types.MediaType{"application/vnd.cncf.helm.chart.content.v1.tar+gzip", "application/tar+gzip"}

// charts caches the archives of one run, so that all Units get the same bytes.
type charts struct {
	mu    sync.Mutex
	known map[chart.Dependency][]byte
}

// A fetchedChart is the archive of a dependency.
type fetchedChart struct {
	chart.Dependency
	archive []byte
}

// String names the chart with the digest of its archive, as the payload's metadata do.
func (c fetchedChart) String() string {
	return c.Name + "-" + c.Version + "@sha256:" + document.SHA256Hex(c.archive)
}

// fetchCharts fetches dependencies from their repositories.
func (d *Driver) fetchCharts(ctx context.Context, r driver.Rendering, op string, wanted []chart.Dependency) ([]fetchedChart, error) {
	if r.Untrusted != nil {
		return nil, &driver.Error{Op: op, Detail: (&chart.MissingError{Charts: wanted}).Error() + ", and nothing is downloaded for untrusted code: " + r.Untrusted.Reason,
			Fix: "run helm dependency build and commit charts/, or plan from a branch of this repository"}
	}
	d.charts.mu.Lock() // Units of one template need the same charts
	defer d.charts.mu.Unlock()
	repositories := d.newRepositories()
	var found []fetchedChart
	for _, w := range wanted {
		archive, known := d.charts.known[w]
		if !known {
			var err error
			if at, ok := strings.CutPrefix(w.Repository, "oci://"); ok {
				archive, err = d.pullChart(ctx, r, w, at)
			} else {
				archive, err = repositories.fetch(ctx, w)
			}
			if err != nil {
				return nil, err
			}
			d.charts.known[w] = archive
		}
		c := fetchedChart{w, archive}
		found = append(found, c)
		_, _ = fmt.Fprintf(r.Log, "CHART   %s from %s\n", c, redactURL(w.Repository))
	}
	return found, nil
}

// pullChart pulls a chart from a registry, where its version is a tag.
func (d *Driver) pullChart(ctx context.Context, r driver.Rendering, w chart.Dependency, at string) ([]byte, error) {
	op := "pull the chart " + w.String() + " from " + w.Repository
	repository, err := registry.ParseRepository(strings.TrimSuffix(at, "/") + "/" + w.Name)
	if err != nil {
		return nil, &driver.Error{Op: op, Detail: "its repository " + err.Error(), Fix: "write oci://REGISTRY/PATH in Chart.yaml"}
	}
	session := d.registry.Open(false)
	say := func(line string) { _, _ = fmt.Fprintln(r.Log, line) }
	if failed := session.LogIn(ctx, []registry.Repository{repository}, say); failed[repository.Text] != nil {
		return nil, failed[repository.Text]
	}
	image, err := remote.Image(repository.Tag(strings.ReplaceAll(w.Version, "+", "_")),
		session.Remote(ctx, repository)...) // as Helm does: tags have no +
	if err != nil {
		return nil, session.Error(op, repository, err)
	}
	manifest, err := image.Manifest()
	if err != nil {
		return nil, session.Error(op, repository, err)
	}
	for _, layer := range manifest.Layers {
		if !slices.Contains(chartLayers, layer.MediaType) {
			continue
		}
		if layer.Size > maxChart {
			return nil, chartTooLarge(op)
		}
		content, err := image.LayerByDigest(layer.Digest)
		if err != nil {
			return nil, session.Error(op, repository, err)
		}
		archive, err := content.Compressed() // reading verifies the digest
		if err != nil {
			return nil, session.Error(op, repository, err)
		}
		data, err := io.ReadAll(archive)
		if err = errors.Join(err, archive.Close()); err != nil {
			return nil, session.Error(op, repository, err)
		}
		return data, nil
	}
	return nil, &driver.Error{Op: op, Detail: "the artifact is not a Helm chart",
		Fix: "correct the repository in Chart.yaml"}
}

func chartTooLarge(op string) error {
	return &driver.Error{Op: op, Detail: fmt.Sprintf("it has more than %d MiB", maxChart>>20)}
}
