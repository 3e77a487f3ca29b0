package ociimages

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// Attestations are attached before an image is tagged, so a tagged image always has all of them.

// A referrer is a document for an image, or for one of its platforms.
type referrer struct {
	digest string
	registry.Attached
}

// attest pushes an image by digest and attaches its documents.
func (s *session) attest(ctx context.Context, i *image, r registry.Repository, digest string) error {
	if i.from != nil && i.from.Text == r.Text {
		return nil // already attached
	}
	if !i.stated {
		if err := s.state(ctx, i, digest); err != nil {
			return err
		}
		i.stated = true
	}
	if len(i.referrers) == 0 {
		return nil
	}
	if err := remote.Push(r.Digest(digest), i.content, s.access.Remote(ctx, r)...); err != nil {
		return s.access.Error("push "+r.At(digest), r, err)
	}
	for _, b := range i.referrers {
		if err := s.access.Attach(ctx, r, b.digest, b.Attached); err != nil {
			return err
		}
	}
	s.logf("ATTEST  %s with %s", r.At(digest), strings.Join(i.statedAs, ", "))
	return nil
}

// state makes the documents of an image: a copy takes those of the original along, which was signed before.
func (s *session) state(ctx context.Context, i *image, digest string) error {
	policy := s.driver.options.Attestations
	add := func(name, about, kind string, predicate any) error {
		a, err := policy.State(ctx, about, kind, predicate)
		if err != nil {
			return err
		}
		i.referrers, i.statedAs = append(i.referrers, referrer{about, a}), append(i.statedAs, name)
		return nil
	}
	if i.from != nil {
		err := s.readReferrers(ctx, i, digest)
		if err != nil && !policy.Signs() && !policy.Requires() {
			s.logf("NOTE    only the image is copied: %v", err)
			return nil
		}
		return err
	}
	if policy.SBOM() {
		contents, err := s.contents(i, digest)
		if err != nil {
			return err
		}
		for _, c := range contents {
			list, err := s.listPackages(ctx, c.place)
			if err != nil {
				return err
			}
			if err := add("an SBOM", c.digest, attestation.SPDX, list); err != nil {
				return err
			}
		}
	}
	if policy.Provenance() {
		if err := add("its provenance", digest, attestation.Provenance, policy.Made(s.origin())); err != nil {
			return err
		}
	}
	if policy.Signs() {
		return add("a signature", digest, attestation.Signature, nil)
	}
	return nil
}

// readReferrers reads the documents of a copied image. An SBOM belongs to the image of one platform.
func (s *session) readReferrers(ctx context.Context, i *image, digest string) error {
	subjects := []string{digest}
	if described, ok := i.content.(*remote.Descriptor); ok && described.MediaType.IsIndex() {
		index, err := v1.ParseIndexManifest(bytes.NewReader(described.Manifest))
		if err != nil {
			return &driver.Error{Op: "read " + i.from.At(digest), Detail: s.redact(err.Error()), Err: err}
		}
		for _, platform := range index.Manifests {
			subjects = append(subjects, platform.Digest.String())
		}
	}
	all := func(registry.Attached) bool { return true }
	for _, subject := range subjects {
		if err := s.access.EachAttached(ctx, *i.from, subject, all, func(a registry.Attached) bool {
			i.referrers, i.statedAs = append(i.referrers, referrer{subject, a}), []string{"the attestations of the original"}
			return true
		}); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) origin() attestation.Origin {
	origin := attestation.Origin{
		Repository: s.unit.Repository, Revision: s.spec.Source.Revision,
		Parameters: map[string]any{
			"unit": s.unit.QualifiedName, "path": s.spec.Source.Path, "inputHash": s.spec.Source.InputHash,
			"dockerfile": s.spec.Build.Dockerfile, "platform": s.spec.Build.Platform, "target": s.settings.Target,
			"arguments": append([]string{}, s.settings.Args...),
		},
	}
	if s.spec.Build.Context != "" {
		origin.Parameters["context"] = s.spec.Build.Context
	}
	return origin
}

// A content is the image of one platform, and where on disk syft finds it.
type content struct{ digest, place string }

// contents returns the images of all platforms.
func (s *session) contents(i *image, digest string) ([]content, error) {
	fail := func(err error) ([]content, error) {
		return nil, &driver.Error{Op: "read the built image", Detail: s.redact(err.Error()), Err: err}
	}
	index, ok := i.content.(v1.ImageIndex)
	if !ok {
		if i.archive != "" {
			return []content{{digest, "docker-archive:" + i.archive}}, nil
		}
		return []content{{digest, "oci-dir:" + s.temp("layout")}}, nil
	}
	list, err := index.IndexManifest()
	if err != nil {
		return fail(err)
	}
	var all []content
	for _, d := range list.Manifests {
		single, err := index.Image(d.Digest)
		if err != nil {
			return fail(err)
		}
		dir := s.temp(d.Digest.Hex)
		to, err := layout.Write(dir, empty.Index)
		if err == nil {
			err = to.AppendImage(single)
		}
		if err != nil {
			return fail(err)
		}
		all = append(all, content{d.Digest.String(), "oci-dir:" + dir})
	}
	return all, nil
}

// checkAttest looks for the SBOM tool before a build, which may take long.
func (s *session) checkAttest() error {
	if !s.driver.options.Attestations.SBOM() {
		return nil
	}
	if _, err := driver.LookPath(s.env(), "syft"); err != nil {
		return &driver.Error{Op: "make an SBOM", Detail: err.Error(), Err: err, Fix: installSyft}
	}
	return nil
}

const installSyft = "install syft (anchore/sbom-action/download-syft in a workflow), or take sbom out of GITOPSCTR_ATTEST_IMAGES"

// listPackages runs syft to produce an SPDX document.
func (s *session) listPackages(ctx context.Context, place string) (json.RawMessage, error) {
	file := filepath.Join(s.unit.TempDir, "sbom.json")
	c := s.command("syft", "syft", "scan", place, "--quiet", "--output", "spdx-json="+file)
	c.Env, c.Install = append(c.Env[:len(c.Env):len(c.Env)], "SYFT_CHECK_FOR_APP_UPDATE=false"), installSyft
	if err := c.Run(ctx); err != nil {
		return nil, err
	}
	list, err := os.ReadFile(file)
	if err == nil && !json.Valid(list) {
		err = errors.New("it is not JSON")
	}
	if err != nil {
		return nil, &driver.Error{Op: "read the SBOM of syft", Detail: err.Error(), Err: err}
	}
	return list, nil
}

// checkSigned sees that every registry that has the image has a signature that counts, where one is required.
func (s *session) checkSigned(ctx context.Context, found []lookup) error {
	for _, f := range found {
		if f.digest != "" {
			if err := s.sign(ctx, f.target.Repository, f.digest, f.recorded == f.digest); err != nil {
				return err
			}
		}
	}
	return nil
}

// sign applies the signing policy to a published image.
func (s *session) sign(ctx context.Context, r registry.Repository, digest string, trusted bool) error {
	signed, err := s.driver.options.Attestations.Enforce(ctx, s.access, r, digest, trusted || s.unit.AcceptNewResult)
	if signed {
		s.logf("ATTEST  %s with a signature", r.At(digest))
	}
	return err
}
