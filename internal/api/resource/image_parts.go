package resource

import (
	"path"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// Most charts take an image in parts, such as image.repository and image.tag. A ContainerImages artifact stores only its uri, so the
// parts are derived when a pointer names one (docs/spec/units.md).

// imageField matches a pointer to a field of an image. Its groups are the pointer to the image and the name of the field.
var imageField = regexp.MustCompile(`^(/images/[^/]+)/([^/]+)$`)

// imageParts lists the derived fields of an image.
var imageParts = []string{"repository", "registry", "path", "digest", "tag"}

// ArtifactFor returns an artifact document as a pointer sees it. If the pointer names a field of an image, that image also has its
// parts. Other pointers see the stored document, so the value of /images/main has only uri.
func ArtifactFor(artifact *document.Node, pointer string) *document.Node {
	match := imageField.FindStringSubmatch(pointer)
	if artifact == nil || match == nil {
		return artifact
	}
	uri, err := artifact.At(match[1] + "/uri")
	if err != nil {
		return artifact
	}
	return artifact.WithAt(match[1], splitImage(uri.Str()))
}

// An image is the uri of an image with its parts.
type image struct {
	URI        string `json:"uri"`
	Repository string `json:"repository"`
	Registry   string `json:"registry"`
	Path       string `json:"path"`
	Digest     string `json:"digest"`
	Tag        string `json:"tag"`
}

// splitImage splits REGISTRY/PATH@DIGEST, or the NAME:TAG of an image in a local cluster.
func splitImage(uri string) *document.Node {
	repository, digest, pinned := strings.Cut(uri, "@")
	if !pinned {
		name, tag, _ := strings.Cut(uri, ":")
		return document.From(image{URI: uri, Repository: name, Path: name, Tag: tag}).Without("registry").Without("digest")
	}
	registry, below, _ := strings.Cut(repository, "/")
	// Container runtimes pull REPOSITORY:NAME@DIGEST by its digest, so the registry needs no tag NAME.
	tag := path.Base(repository) + "@" + digest
	return document.From(image{URI: uri, Repository: repository, Registry: registry, Path: below, Digest: digest, Tag: tag})
}

// taggedPin matches REPOSITORY:TAG@DIGEST. Its groups are the text before and after the tag.
var taggedPin = regexp.MustCompile(`^([^@]+):\w[\w.-]{0,127}(@.+)$`)

// WithoutImageTag returns REPOSITORY@DIGEST for REPOSITORY:TAG@DIGEST, and any other text unchanged.
func WithoutImageTag(image string) string { return taggedPin.ReplaceAllString(image, "$1$2") }

// WholeImagePointer returns the pointer to the uri of an image, given a pointer to its digest or tag. These two parts pin the image.
// It returns any other pointer unchanged.
func WholeImagePointer(pointer string) string {
	if match := imageField.FindStringSubmatch(pointer); match != nil && (match[2] == "digest" || match[2] == "tag") {
		return match[1] + "/uri"
	}
	return pointer
}

// WithWholeImages returns a desired spec for display, in which each field that took the digest or tag of an image, or formatted it,
// has its uri.
func WithWholeImages(spec *document.Node) *document.Node {
	for _, f := range spec.Path("resolvedInputs", "images").Fields() {
		spec = spec.WithAt(f.Key, f.Value)
	}
	return spec
}

// imageFieldsShape returns the shape against which a pointer to a field of an image is checked.
func imageFieldsShape() *shape.Shape {
	fields := []shape.Field{shape.Required("uri", shape.AnyText, "")}
	for _, part := range imageParts {
		fields = append(fields, shape.Added(part, shape.AnyText, ""))
	}
	return shape.Object("", shape.Required("images", shape.Table("", nil, shape.Object("", fields...)), ""))
}

// storedPointer accepts the artifact pointers that the Python implementation can resolve.
var storedPointer = shape.Compiled(shape.Rule{Not: `^/images/[^/]+/(` + strings.Join(imageParts, "|") + `)$`,
	Description: "a pointer to a stored field, such as /images/NAME/uri"})
