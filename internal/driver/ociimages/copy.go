package ociimages

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A Unit with spec.copy publishes an existing image. The document names its digest, so no tag or label has to be trusted.

func (s *spec) checkCopy() error {
	switch {
	case s.node.Get("copy").IsNull():
		return nil
	case s.Build != nil:
		return driver.Invalid("/copy", "cannot be used together with build", "remove build: the Unit publishes the copied image")
	case !s.node.Has("source") && s.node.Has("prepare"):
		return driver.Invalid("/prepare", "runs only before a build", "remove it")
	case !s.node.Has("source") && s.Publish != nil && slices.ContainsFunc(s.Publish.Tags, func(tag string) bool { return s.withRevision(tag) != tag }):
		return driver.Invalid("/publish/tags", "names the pinned commit, but a Unit without source has none",
			"add the source.path of the Unit that builds the image, or use a reference as the tag")
	case s.pending("/copy"):
		return nil
	}
	text, digest, _ := strings.Cut(s.Copy, "@")
	repository, err := registry.ParseRepository(text)
	if err != nil || !registry.IsDigest(digest) {
		return driver.Invalid("/copy", fmt.Sprintf("%q does not name an image by its digest", s.Copy), "write REGISTRY/PATH@sha256:DIGEST, without a tag")
	}
	s.original = &pin{repository, digest}
	return nil
}

// parseCopy is parseSpec for a Unit with spec.copy. Its tag does not depend on its source.
func (s *spec) parseCopy(unit string) error {
	if s.Publish == nil {
		return driver.Invalid("/publish", "is missing", "add publish with targets")
	}
	if err := s.check(); err != nil || s.original == nil {
		return err
	}
	hex := strings.TrimPrefix(s.original.digest, "sha256:")
	s.Tag, s.Local = "digest-"+hex, unit+":"+hex
	return nil
}

var errOriginalGone = errors.New("it is gone from its registry")

// findOriginal returns a repository that has the image: a target that has it already, else the one that spec.copy names, else a
// target that has lost only its tag.
func (s *session) findOriginal(ctx context.Context, found []lookup) (*pin, error) {
	original := s.spec.original
	if from := existing(found); from != nil {
		return &pin{from.target.Repository, from.digest}, nil
	}
	there := false
	err := s.access.LogIn(ctx, []registry.Repository{original.repository}, func(line string) { s.logf("%s", line) })[original.repository.Text]
	if err == nil {
		there, err = s.access.HeadDigest(ctx, original.repository, original.digest)
	}
	if there {
		return original, nil
	}
	for _, f := range found {
		if f.err != nil {
			return nil, f.err // it may have the image
		}
		if untagged, _ := s.access.HeadDigest(ctx, f.target.Repository, original.digest); untagged { // the first error says more
			return &pin{f.target.Repository, original.digest}, nil
		}
	}
	if err != nil {
		return nil, err
	}
	return nil, &driver.Error{Op: "look up " + original.String(), Detail: errOriginalGone.Error(), Err: errOriginalGone, Pointer: "/copy",
		Fix: "bring it back with gitopsctr reconcile --unit UNIT --reapply in the environment that built it, or promote what is there now"}
}

func (s *session) copyOriginal(ctx context.Context, found []lookup) (*image, error) {
	from, err := s.findOriginal(ctx, found)
	if err != nil {
		return nil, err
	}
	if err := s.driver.options.Attestations.Check(ctx, s.access, from.repository, from.digest); err != nil {
		return nil, err
	}
	return s.copyOf(ctx, from.repository, from.digest)
}
