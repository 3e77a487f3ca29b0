package ociimages

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// An image was built here or found in a registry.
type image struct {
	// content is the image, or the index of the images of several platforms.
	content remote.Taggable
	// single is the image of the Unit's platform.
	single func() (v1.Image, error)
	// multiple reports that content is an index.
	multiple bool
	// archive is the output of docker save, or "".
	archive string
	// from is the repository that it is copied from, nil for a new one.
	from *registry.Repository
	// referrers holds the attestations once they are created, and statedAs their names for the log.
	referrers []referrer
	statedAs  []string
	stated    bool
}

// digest returns the digest of the top manifest or index.
func (i *image) digest() (string, error) {
	manifest, err := i.content.RawManifest()
	if err != nil {
		return "", err
	}
	digest, _, err := v1.SHA256(bytes.NewReader(manifest))
	return digest.String(), err
}

// publish pushes the image to every target that lacks it and fills in the digests. It prefers a copy, which keeps the digest.
func (s *session) publish(ctx context.Context, found []lookup) error {
	lacking := false
	for _, f := range found {
		lacking = lacking || f.digest == ""
	}
	if !lacking && len(s.spec.Locals) == 0 {
		return nil
	}
	i, err := s.image(ctx, found)
	if err != nil {
		return err
	}
	digest, err := i.digest()
	if err != nil {
		return &driver.Error{Op: "read the image", Detail: s.redact(err.Error()), Err: err}
	}
	for n := range found {
		f := &found[n]
		if f.digest != "" {
			continue
		}
		if err := s.keepReplaced(ctx, *f, digest); err != nil {
			return err
		}
		s.logf("PUSH    %s", f.target.Repository.Tagged(s.spec.Tag))
		if err := s.attest(ctx, i, f.target.Repository, digest); err != nil {
			return err
		}
		if err := s.push(ctx, i, f.target.Repository, digest); err != nil {
			return err
		}
		f.digest = digest
		s.logf("PUSHED  %s", f.target.Repository.At(f.digest))
	}
	for _, l := range s.spec.Locals {
		if err := s.load(ctx, i, l); err != nil {
			return err
		}
	}
	return nil
}

// image returns the tagged image, else the recorded one, else a new build. If another run publishes during the build, its image wins.
func (s *session) image(ctx context.Context, found []lookup) (*image, error) {
	if s.spec.original != nil {
		return s.copyOriginal(ctx, found)
	}
	if from := existing(found); from != nil {
		i, err := s.copyOf(ctx, from.target.Repository, from.digest)
		if err != nil {
			return nil, err
		}
		return i, s.checkOrigin(found, *from, i)
	}
	for _, f := range found {
		if f.recorded == "" {
			continue
		}
		there, err := s.access.HeadDigest(ctx, f.target.Repository, f.recorded)
		if err != nil {
			return nil, err
		}
		if there {
			if err := s.sign(ctx, f.target.Repository, f.recorded, true); err != nil {
				return nil, err
			}
			return s.copyOf(ctx, f.target.Repository, f.recorded)
		}
		s.logf("GONE    %s, which was recorded, is in the registry no more", f.target.Repository.At(f.recorded))
	}
	if !s.unit.Rebuild {
		if from := s.reusable(ctx, found); from != nil {
			s.logf("SAME    only the targets or tags changed since %s was built", from)
			if err := s.sign(ctx, from.repository, from.digest, true); err != nil {
				return nil, err
			}
			return s.copyOf(ctx, from.repository, from.digest)
		}
	}
	if err := errors.Join(s.checkAttest(), s.checkPush(ctx, found)); err != nil {
		return nil, err
	}
	i, err := s.buildRecorded(ctx, found)
	if err != nil || s.unit.Rebuild {
		return i, err
	}
	if err := s.lookAgain(ctx, found); err != nil {
		return nil, err
	}
	if err := errors.Join(agree(found), s.checkRecorded(found)); err != nil {
		return nil, err
	}
	if err := s.checkSigned(ctx, found); err != nil {
		return nil, err
	}
	if from := existing(found); from != nil {
		s.logf("ADOPT   another run published %s meanwhile", from.target.Repository.At(from.digest))
		if i, err = s.copyOf(ctx, from.target.Repository, from.digest); err != nil {
			return nil, err
		}
		return i, s.checkOrigin(found, *from, i)
	}
	return i, s.checkRebuilt(found, i)
}

// A pin is an image in a repository.
type pin struct {
	repository registry.Repository
	digest     string
}

func (p pin) String() string { return p.repository.At(p.digest) }

// reusable returns the image of an older document that differs only in targets and tags. It returns nil if no registry has one, or
// if a target has the image already.
func (s *session) reusable(ctx context.Context, found []lookup) *pin {
	if s.unit.Earlier == nil || s.spec.original != nil || existing(found) != nil {
		return nil
	}
	for _, f := range document.As[containers](s.unit.Earlier(ctx)["containers"]).Images {
		text, digest, ok := strings.Cut(f.Value.URI, "@")
		r, err := registry.ParseRepository(text)
		if !ok || err != nil || s.access.LogIn(ctx, []registry.Repository{r}, func(line string) { s.logf("%s", line) })[text] != nil {
			continue
		}
		if there, err := s.access.HeadDigest(ctx, r, digest); err == nil && there {
			return &pin{r, digest}
		}
	}
	return nil
}

func (s *session) copyOf(ctx context.Context, r registry.Repository, digest string) (*image, error) {
	s.logf("COPY    %s", r.At(digest))
	return s.pull(ctx, r, digest)
}

// load brings the image into a local cluster, through an archive: so it needs no copy in a docker engine.
func (s *session) load(ctx context.Context, i *image, l localTarget) error {
	if err := s.writeArchive(i); err != nil {
		return err
	}
	s.logf("LOAD    %s into %s", s.spec.Local, l)
	c := s.command("kind load", "kind", "load", "image-archive", i.archive, "--name", l.Cluster)
	if l.Type == "minikube" {
		c = s.command("minikube image load", "minikube", "--profile", l.Cluster, "image", "load", i.archive)
	}
	c.Install = "install " + c.Path + ", or remove the target " + l.Name
	return c.Run(ctx)
}

func (s *session) writeArchive(i *image) error {
	if i.archive != "" {
		return nil
	}
	fail := func(err error) error {
		return &driver.Error{Op: "write an archive of the image", Detail: s.redact(err.Error()), Err: err}
	}
	single, err := i.single()
	if err != nil {
		return fail(err)
	}
	tag, err := name.NewTag(s.spec.Local)
	if err != nil {
		return fail(err)
	}
	path := s.temp("archive.tar")
	if err := tarball.WriteToFile(path, tag, single); err != nil {
		return fail(err)
	}
	i.archive = path
	return nil
}

// platform is the Unit's platform as an option for reading from a registry, none for several platforms.
func (s *session) platform() []remote.Option {
	if s.spec.Build == nil {
		return []remote.Option{remote.WithPlatform(v1.Platform{OS: "linux", Architecture: runtime.GOARCH})} // for a local cluster
	}
	p, err := v1.ParsePlatform(s.spec.Build.Platform)
	if err != nil || strings.Contains(s.spec.Build.Platform, ",") {
		return nil
	}
	return []remote.Option{remote.WithPlatform(*p)}
}

// pull returns the image of a repository that has a digest, without fetching its layers yet.
func (s *session) pull(ctx context.Context, r registry.Repository, digest string) (*image, error) {
	options := append(s.access.Remote(ctx, r), s.platform()...)
	got, err := remote.Get(r.Digest(digest), options...)
	if err != nil {
		return nil, s.access.Error("read "+r.At(digest), r, err)
	}
	return &image{content: got, single: got.Image, from: &r}, nil
}

// push writes an image under the Unit's tag, layers first, and sees that the tag has its digest then.
func (s *session) push(ctx context.Context, i *image, r registry.Repository, digest string) error {
	name := r.Tagged(s.spec.Tag)
	if err := remote.Push(r.Tag(s.spec.Tag), i.content, s.access.Remote(ctx, r)...); err != nil {
		return s.access.Error("push "+name, r, err)
	}
	got, err := s.access.Head(ctx, r, s.spec.Tag)
	switch {
	case err != nil:
		return err
	case got == "":
		return &driver.Error{Op: "push " + name, Detail: "the registry took the image, but does not have the tag",
			Fix: "check the registry's log and tag rules, then run again"}
	case got != digest:
		return &driver.Error{Op: "push " + name,
			Detail: fmt.Sprintf("%s was pushed, but the tag is %s now, so another push overwrote the image", digest, got),
			Fix:    "run again to use the current image"}
	}
	return nil
}
