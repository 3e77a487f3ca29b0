package ociimages

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// tags returns publish.tags, with the placeholders for the commit replaced.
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

// A staleTag is an additional tag in one registry, such as "latest" from publish.tags, that is missing, names another image or
// could not be looked up. Reconcile moves it to the Unit's image after publishing that.
type staleTag struct {
	name string
	// lookup is the registry's state of the Unit's own tag. Once the image is published, it has the digest that this tag should
	// name.
	lookup *lookup
	// digest is the image that the tag names now, or "". err is set if that is unknown.
	digest string
	err    error
	// optional marks a tag of the settings file in a registry that has the image already. The job may have only read access there.
	optional bool
}

func (t staleTag) String() string { return t.lookup.target.Repository.Tagged(t.name) }

// staleTags returns, for each registry, those of the tags that do not name the Unit's image or cannot be looked up.
func (p *publisher) staleTags(ctx context.Context, tags []string) (stale []staleTag) {
	for i := range p.lookups {
		for _, name := range tags {
			t := staleTag{name: name, lookup: &p.lookups[i], optional: p.lookups[i].digest != "" && !slices.Contains(p.spec.tags(), name)}
			if t.lookup.err == nil {
				t.digest, t.err = p.access.Head(ctx, t.lookup.target.Repository, name)
			}
			if t.digest == "" || t.digest != t.lookup.digest {
				stale = append(stale, t)
			}
		}
	}
	return stale
}

// moveTags points the stale tags at the published image. It only warns about an optional tag that cannot be moved, and about one that
// mayStay. It returns the stateEntry of each of the latter.
func (p *publisher) moveTags(ctx context.Context, stale []staleTag) (stayed []string, _ error) {
	for _, t := range stale {
		if t.digest == t.lookup.digest {
			continue
		}
		repository := t.lookup.target.Repository
		switch err := p.tagImage(ctx, repository, t.lookup.digest, t.name); {
		case err == nil:
			p.access.Logf("TAG     %s", t)
		case p.mayStay(ctx, t, err):
			p.warn(fmt.Sprintf("%s stays on %s, an earlier build of the same code, because the registry does not move it", t, t.digest))
			stayed = append(stayed, t.stateEntry())
		case t.optional && ctx.Err() == nil:
			p.warn(fmt.Sprintf("%s does not name the Unit's image: %v", t, p.access.PushError("tag "+t.String(), repository, err)))
		default:
			return nil, p.access.PushError("tag "+t.String(), repository, err)
		}
	}
	return stayed, nil
}

// tagImage adds a tag to an image that a repository has already.
func (s *session) tagImage(ctx context.Context, r registry.Repository, digest, tag string) error {
	manifest, err := remote.Get(r.Digest(digest), s.access.Remote(ctx, r)...)
	if err != nil {
		return err
	}
	return remote.Tag(r.Tag(tag), manifest, s.access.Remote(ctx, r)...)
}
