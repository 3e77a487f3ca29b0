package ociimages

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// tags returns publish.tags.
func (s *spec) tags() (tags []string) {
	for _, tag := range s.Publish.Tags {
		tags = append(tags, s.withRevision(tag))
	}
	return tags
}

// tags returns the additional tags of the Unit and of the settings file.
func (s *session) tags() []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.spec.tags(), s.settings.Tags))))
}

func (s *spec) checkTags() error {
	for i, tag := range s.tags() {
		at := fmt.Sprintf("/publish/tags/%d", i)
		if err := checkTag(tag); err != nil && !s.pending(at) {
			return driver.Invalid(at, err.Error(), "use letters, digits, dots, dashes, underscores, {revision} and {shortRevision}")
		}
	}
	return nil
}

func checkTag(tag string) error {
	if !tagName.MatchString(tag) || strings.HasPrefix(tag, "input-") || strings.HasPrefix(tag, "digest-") {
		return fmt.Errorf("%q cannot be a tag; those that begin with input- and digest- are gitopsctr's own", tag)
	}
	return nil
}

// A staleTag is an additional tag that is not known to name the Unit's image.
type staleTag struct {
	name string
	// in is the registry's lookup, which has the desired digest once the image is published.
	in *lookup
	// digest is the image that the tag names now, or "". err is set if that is unknown.
	digest string
	err    error
	// optional marks a tag of the settings file in a registry that has the image already. The job may have only read access there.
	optional bool
}

func (t staleTag) String() string { return t.in.target.Repository.Tagged(t.name) }

// staleTags looks up tags in the registries that can be read.
func (s *session) staleTags(ctx context.Context, found []lookup, tags []string) (stale []staleTag) {
	for i := range found {
		for _, name := range tags {
			t := staleTag{name: name, in: &found[i], optional: found[i].digest != "" && !slices.Contains(s.spec.tags(), name)}
			if t.in.err == nil {
				t.digest, t.err = s.access.Head(ctx, t.in.target.Repository, name)
			}
			if t.digest == "" || t.digest != t.in.digest {
				stale = append(stale, t)
			}
		}
	}
	return stale
}

// moveTags points the tags at the published image.
func (s *session) moveTags(ctx context.Context, stale []staleTag) (warnings []string, _ error) {
	for _, t := range stale {
		if t.digest == t.in.digest {
			continue
		}
		switch err := s.moveTag(ctx, t); {
		case err == nil:
			s.logf("TAG     %s", t)
		case t.optional && ctx.Err() == nil:
			warnings = append(warnings, s.redact(fmt.Sprintf("%s does not name the Unit's image: %v", t, err)))
		default:
			return nil, err
		}
	}
	return warnings, nil
}

func (s *session) moveTag(ctx context.Context, t staleTag) error {
	r := t.in.target.Repository
	image, err := remote.Get(r.Digest(t.in.digest), s.access.Remote(ctx, r)...)
	if err == nil {
		err = remote.Tag(r.Tag(t.name), image, s.access.Remote(ctx, r)...)
	}
	if err != nil {
		return s.access.Error("tag "+t.String(), r, err)
	}
	return nil
}
