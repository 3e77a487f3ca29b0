package ociimages

import (
	"bytes"
	"context"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// An attester attaches the attestations of one image (SBOMs, provenance and signature) in each registry that gets the image. It
// collects them once, for the first registry.
type attester struct {
	*session
	policy *attestation.Policy
	image  *image
	digest string

	// collected reports whether the following fields are filled in.
	collected bool
	// referrers are the attestations that this job makes, and originals the stored ones of a copied image.
	referrers []referrer
	originals []*remote.Descriptor
	// names describe the referrers in the log.
	names []string
}

// A referrer is an attestation together with its subject: the digest of the image, or of the image for one of its platforms.
type referrer struct {
	subject string
	registry.Attached
}

func (s *session) newAttester(img *image, digest string) *attester {
	return &attester{session: s, policy: s.driver.options.Attestations, image: img, digest: digest}
}

// attest pushes the image by digest and attaches its attestations, if it has any. It runs before the image is tagged, so that a
// tagged image always has all of them.
func (a *attester) attest(ctx context.Context, r registry.Repository) error {
	if a.image.from != nil && a.image.from.Text == r.Text && !a.addsToCopy() {
		return nil // the image comes from this repository, so they are attached already
	}
	if !a.collected {
		if err := a.collect(ctx); err != nil {
			return err
		}
		a.collected = true
	}
	if len(a.referrers)+len(a.originals) == 0 {
		return nil
	}
	if err := remote.Push(r.Digest(a.digest), a.image.content, a.access.Remote(ctx, r)...); err != nil {
		return a.access.PushError("push "+r.At(a.digest), r, err)
	}
	for _, referrer := range a.referrers {
		if err := a.access.Attach(ctx, r, referrer.subject, referrer.Attached); err != nil {
			return err
		}
	}
	for _, original := range a.originals {
		digest := original.Digest.String()
		if err := remote.Push(r.Digest(digest), original, a.access.Remote(ctx, r)...); err != nil {
			return a.access.PushError("copy the referrer "+a.image.from.At(digest), r, err)
		}
	}
	a.access.Logf("ATTEST  %s with %s", r.At(a.digest), strings.Join(a.names, ", "))
	return nil
}

// collect creates the attestations of a new image. For a copied image it reads those of the original, and tolerates a failure unless
// the policy signs images or requires signatures.
func (a *attester) collect(ctx context.Context) error {
	if a.image.from == nil {
		return a.create(ctx)
	}
	if err := a.readOriginals(ctx); err != nil {
		if a.policy.Signs() || a.policy.Requires() {
			return err
		}
		a.access.Logf("NOTE    only the image is copied: %v", err)
	}
	if a.addsToCopy() {
		return a.create(ctx)
	}
	return nil
}

// addsToCopy reports whether a copied image gets the attestations of this job too. The tested image does, because it stands in for a build.
func (a *attester) addsToCopy() bool {
	return a.spec.isTested(a.digest) && (a.policy.Signs() || a.policy.SBOM() || a.policy.Provenance())
}

// create makes the attestations that the policy enables.
func (a *attester) create(ctx context.Context) error {
	if a.policy.SBOM() {
		if err := a.createSBOMs(ctx); err != nil {
			return err
		}
	}
	if a.policy.Provenance() {
		if err := a.add(ctx, "its provenance", a.digest, attestation.Provenance, a.policy.ProvenancePredicate(a.origin())); err != nil {
			return err
		}
	}
	if a.policy.Signs() {
		return a.add(ctx, "a signature", a.digest, attestation.Signature, nil)
	}
	return nil
}

// add makes one attestation about the digest subject. name describes it in the log.
func (a *attester) add(ctx context.Context, name, subject, predicateType string, predicate any) error {
	attached, err := a.policy.Attest(ctx, subject, predicateType, predicate)
	if err != nil {
		return err
	}
	a.referrers = append(a.referrers, referrer{subject, attached})
	a.names = append(a.names, name)
	return nil
}

// readOriginals reads the attestations of a copied image. For an index it also reads those of each platform, where the SBOMs are.
func (a *attester) readOriginals(ctx context.Context) error {
	subjects := []string{a.digest}
	if described, ok := a.image.content.(*remote.Descriptor); ok && described.MediaType.IsIndex() {
		index, err := v1.ParseIndexManifest(bytes.NewReader(described.Manifest))
		if err != nil {
			return &driver.Error{Op: "read " + a.image.from.At(a.digest), Detail: a.access.Redact(err.Error()), Err: err}
		}
		for _, platform := range index.Manifests {
			subjects = append(subjects, platform.Digest.String())
		}
	}
	for _, subject := range subjects {
		found, err := a.access.Referrers(ctx, *a.image.from, subject)
		if err != nil {
			return err
		}
		a.originals = append(a.originals, found...)
	}
	if len(a.originals) > 0 {
		a.names = []string{"the attestations of the original"}
	}
	return nil
}

// origin returns the inputs of the build, for its provenance.
func (a *attester) origin() attestation.Origin {
	origin := attestation.Origin{
		Repository: a.unit.Checkout.Repository, Revision: a.spec.Source.Revision,
		Parameters: map[string]any{
			"unit": a.unit.QualifiedName, "path": a.spec.Source.Path, "inputHash": a.spec.Source.InputHash,
			"dockerfile": a.spec.Build.Dockerfile, "platform": a.spec.Build.Platform, "target": a.settings.Target,
			"arguments": append([]string{}, a.settings.Args...),
		},
	}
	if a.spec.Build.Context != "" {
		origin.Parameters["context"] = a.spec.Build.Context
	}
	if a.image.from != nil {
		origin.Parameters["copiedFrom"] = a.image.from.At(a.digest)
	}
	return origin
}
