package registry

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
)

// A Repository is a parsed REGISTRY/PATH that keeps the user's spelling. The names of go-containerregistry would rewrite
// docker.io, and would place localhost/x on docker.io.
type Repository struct {
	// Text is REGISTRY/PATH as the user wrote it. Host is the registry, with its port.
	Text, Host string
	remote     name.Repository
}

// The syntax of a registry host and a path.
var (
	registryPattern = regexp.MustCompile(`^(?:localhost|[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?)(?::[1-9][0-9]{0,4})?$`)
	pathPattern     = regexp.MustCompile(`^[a-z0-9]+(?:[._-]+[a-z0-9]+)*(?:/[a-z0-9]+(?:[._-]+[a-z0-9]+)*)*$`)
)

// ParseRepository parses REGISTRY/PATH.
func ParseRepository(text string) (Repository, error) {
	host, path, ok := strings.Cut(text, "/")
	switch {
	case text == "":
		return Repository{}, errors.New("is empty")
	case !ok || !registryPattern.MatchString(host) || !pathPattern.MatchString(path):
		return Repository{}, fmt.Errorf("%q is not a repository", text)
	case host != "localhost" && !strings.ContainsAny(host, ".:"):
		return Repository{}, fmt.Errorf("%q names no registry: %q has neither a dot nor a port", text, host)
	}
	options := []name.Option{name.StrictValidation}
	if host == "localhost" {
		options = append(options, name.Insecure) // as docker does; the library knows only localhost with a port
	}
	registry, err := name.NewRegistry(host, options...)
	if err != nil {
		return Repository{}, fmt.Errorf("%q is not a repository: %w", text, err)
	}
	return Repository{Text: text, Host: host, remote: registry.Repo(path)}, nil
}

// At returns REPOSITORY@DIGEST.
func (r Repository) At(digest string) string { return r.Text + "@" + digest }

// Tagged returns REPOSITORY:TAG.
func (r Repository) Tagged(tag string) string { return r.Text + ":" + tag }

// Tag returns the reference to a tag, for go-containerregistry.
func (r Repository) Tag(tag string) name.Tag { return r.remote.Tag(tag) }

// Digest returns the reference to a manifest or a blob, for go-containerregistry.
func (r Repository) Digest(digest string) name.Digest { return r.remote.Digest(digest) }
