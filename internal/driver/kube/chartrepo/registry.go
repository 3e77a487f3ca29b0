package chartrepo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// chartLayers are the media types of a chart in a registry.
var chartLayers = []types.MediaType{"application/vnd.cncf.helm.chart.content.v1.tar+gzip", "application/tar+gzip"}

// pull downloads a chart from an OCI registry, where its version is a tag. location is the repository's URL without oci://.
func (c *Client) pull(ctx context.Context, wanted chart.Dependency, location string, log io.Writer) ([]byte, error) {
	op := "pull the chart " + wanted.String() + " from " + wanted.Repository
	repository, err := registry.ParseRepository(strings.TrimSuffix(location, "/") + "/" + wanted.Name)
	if err != nil {
		return nil, &driver.Error{Op: op, Detail: "its repository " + err.Error(), Fix: "write the repository as oci://REGISTRY/PATH"}
	}
	session := c.registry.Open(false)
	say := func(line string) { _, _ = fmt.Fprintln(log, line) }
	if failed := session.LogIn(ctx, []registry.Repository{repository}, say); failed[repository.Text] != nil {
		return nil, failed[repository.Text]
	}
	image, err := remote.Image(repository.Tag(strings.ReplaceAll(wanted.Version, "+", "_")),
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
		Fix: "correct the repository's URL"}
}

func chartTooLarge(op string) error {
	return &driver.Error{Op: op, Detail: fmt.Sprintf("it has more than %d MiB", maxChart>>20)}
}
