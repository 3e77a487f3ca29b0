package chartrepo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// chartLayers are the media types of a chart in a registry.
var chartLayers = []types.MediaType{"application/vnd.cncf.helm.chart.content.v1.tar+gzip", "application/tar+gzip"}

// A puller downloads charts from OCI registries. Each registry gets only the login for its own host.
type puller struct {
	registry *registry.Client
	log      io.Writer
}

// A download is a packaged chart. If it comes from a registry, manifestHash is the digest of its manifest, without "sha256:".
type download struct {
	archive      []byte
	manifestHash string
}

// pullChart downloads a chart whose repository is a registry. location is the repository's URL without oci://.
func (p puller) pullChart(ctx context.Context, wanted chart.Dependency, location string) ([]byte, error) {
	op := "pull the chart " + wanted.String() + " from " + wanted.Repository
	repository, err := registry.ParseRepository(strings.TrimSuffix(location, "/") + "/" + wanted.Name)
	if err != nil {
		return nil, &driver.Error{Op: op, Detail: "its repository " + err.Error(), Fix: "write the repository as oci://REGISTRY/PATH"}
	}
	found, err := p.pull(ctx, op, repository, tagOf(repository, wanted.Version))
	return found.archive, err
}

// pullAddress downloads a chart that the index of an HTTP repository lists as oci://REGISTRY/PATH[:TAG][@DIGEST]. The default tag is
// the chart's version.
func (p puller) pullAddress(ctx context.Context, op string, address *url.URL, version string) (download, error) {
	tagged, digest, pinned := strings.Cut(address.Path, "@")
	path, tag, _ := strings.Cut(tagged, ":")
	repository, err := registry.ParseRepository(address.Host + path)
	if err != nil {
		return download{}, &driver.Error{Op: op, Detail: "its address in the repository's index is invalid: " + err.Error(),
			Fix: "contact the repository's operator"}
	}
	op += " at oci://" + repository.Text
	if pinned {
		return p.pull(ctx, op, repository, repository.Digest(digest))
	}
	return p.pull(ctx, op, repository, tagOf(repository, cmp.Or(tag, version)))
}

// tagOf returns the tag of a chart's version. A tag cannot have a +, so Helm writes _ for it.
func tagOf(repository registry.Repository, version string) name.Tag {
	return repository.Tag(strings.ReplaceAll(version, "+", "_"))
}

// pull downloads the chart at a tag or a digest of a repository.
func (p puller) pull(ctx context.Context, op string, repository registry.Repository, reference name.Reference) (download, error) {
	session := p.registry.Open(false)
	say := func(line string) { _, _ = fmt.Fprintln(p.log, line) }
	if err := session.LogInTo(ctx, repository, say); err != nil {
		return download{}, err
	}
	image, err := remote.Image(reference, session.Remote(ctx, repository)...)
	if err != nil {
		return download{}, session.Error(op, repository, err)
	}
	digest, err := image.Digest()
	if err != nil {
		return download{}, session.Error(op, repository, err)
	}
	manifest, err := image.Manifest()
	if err != nil {
		return download{}, session.Error(op, repository, err)
	}
	for _, layer := range manifest.Layers {
		if !slices.Contains(chartLayers, layer.MediaType) {
			continue
		}
		if layer.Size > maxChart {
			return download{}, chartTooLarge(op)
		}
		content, err := image.LayerByDigest(layer.Digest)
		if err != nil {
			return download{}, session.Error(op, repository, err)
		}
		archive, err := content.Compressed() // reading verifies the digest
		if err != nil {
			return download{}, session.Error(op, repository, err)
		}
		data, err := io.ReadAll(archive)
		if err = errors.Join(err, archive.Close()); err != nil {
			return download{}, session.Error(op, repository, err)
		}
		return download{archive: data, manifestHash: digest.Hex}, nil
	}
	return download{}, &driver.Error{Op: op, Detail: "the artifact is not a Helm chart",
		Fix: "correct the repository's URL"}
}

func chartTooLarge(op string) error {
	return &driver.Error{Op: op, Detail: fmt.Sprintf("it has more than %d MiB", maxChart>>20)}
}
