package ociimages

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// Anyone who can push to one target could have this job copy an image to all others. An image found under the Unit's tag is therefore
// copied only if the Receipt or its label confirms its origin.

// checkOrigin refuses to copy an image of unconfirmed origin.
func (s *session) checkOrigin(found []lookup, from lookup, i *image) error {
	lacking := false
	for _, f := range found {
		lacking = lacking || f.digest == ""
	}
	if !lacking || from.recorded == from.digest || s.unit.AcceptNewResult {
		return nil
	}
	name := from.target.Repository.At(from.digest)
	single, err := i.single()
	if err != nil {
		return &driver.Error{Op: "read " + name, Detail: s.redact(err.Error()), Err: err}
	}
	config, err := single.ConfigFile()
	if err != nil {
		return &driver.Error{Op: "read " + name, Detail: s.redact(err.Error()), Err: err}
	}
	if config.Config.Labels[hashLabel] == s.spec.Source.InputHash {
		return nil
	}
	return &driver.Error{
		Op: "copy " + name,
		Detail: fmt.Sprintf("it has the Unit's tag, but neither a Receipt nor its label %s says that it was built from these inputs; nothing was copied",
			hashLabel),
		Fix: fmt.Sprintf("delete the tag %s to have the image built, or accept it with reconcile --unit %s --reapply --accept-new-result",
			from.target.Repository.Tagged(s.spec.Tag), s.unit.QualifiedName),
	}
}

// checkPush sees, before a build that may take long, that every registry would take the image.
func (s *session) checkPush(ctx context.Context, found []lookup) error {
	for _, f := range found {
		if err := s.mayPush(ctx, f.target.Repository); err != nil {
			return err
		}
	}
	return nil
}

// mayPush is an error when a registry would not take an image from this job: it begins an upload and gives it up.
func (s *session) mayPush(ctx context.Context, r registry.Repository) error {
	auth, transport := s.access.Access(r)
	if err := remote.CheckPushPermission(r.Tag(s.spec.Tag), onlyKey{auth}, within{ctx, transport}); err != nil {
		return s.access.Error("push "+r.Tagged(s.spec.Tag), r, err)
	}
	return nil
}

// pushNotes explains why registries would refuse a push. These are not errors, because plan jobs are often read-only.
func (s *session) pushNotes(ctx context.Context, found []lookup) string {
	notes := make([]string, len(found))
	var group errgroup.Group
	for i, f := range found {
		if f.err != nil || f.digest != "" {
			continue
		}
		group.Go(func() error {
			if err := s.mayPush(ctx, f.target.Repository); err != nil && ctx.Err() == nil {
				notes[i] = fmt.Sprintf("  this job may not do so, and one that does needs access: %s\n", err)
			}
			return nil
		})
	}
	_ = group.Wait() // no function of it fails
	return strings.Join(notes, "")
}

// An onlyKey opens everything.
type onlyKey struct{ authn.Authenticator }

// Resolve implements authn.Keychain.
func (k onlyKey) Resolve(authn.Resource) (authn.Authenticator, error) { return k.Authenticator, nil }

// A within ends requests with a context, for a function of the library that takes none.
type within struct {
	ctx context.Context //nolint:containedctx // see above
	to  http.RoundTripper
}

func (w within) RoundTrip(r *http.Request) (*http.Response, error) {
	return w.to.RoundTrip(r.WithContext(w.ctx))
}

// keepReplaced tags the replaced image as digest-HEX. It may still be in use, and registries often delete untagged images.
func (s *session) keepReplaced(ctx context.Context, f lookup, digest string) error {
	r := f.target.Repository
	if f.replaces == "" || f.replaces == digest {
		return nil
	}
	tag := "digest-" + strings.TrimPrefix(f.replaces, "sha256:")
	s.logf("KEEP    %s as %s", r.At(f.replaces), tag)
	old, err := remote.Get(r.Digest(f.replaces), s.access.Remote(ctx, r)...)
	if err == nil {
		err = remote.Tag(r.Tag(tag), old, s.access.Remote(ctx, r)...)
	}
	if err != nil {
		return s.access.Error("tag "+r.At(f.replaces)+" as "+tag, r, err)
	}
	return nil
}
