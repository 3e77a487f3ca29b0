// Package attestation creates and verifies signatures, SBOMs and provenance. They are stored as OCI referrers, so the image keeps its
// digest. Each is a Sigstore bundle with an in-toto statement, as in cosign 3.
package attestation

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/sigstore/sigstore-go/pkg/sign"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// The predicate types, as cosign names them.
const (
	// Signature has no predicate.
	Signature = "https://sigstore.dev/cosign/sign/v1"
	// SPDX is an SBOM, and Provenance is SLSA 1.0.
	SPDX       = "https://spdx.dev/Document"
	Provenance = "https://slsa.dev/provenance/v1"
)

const (
	bundleType    = "application/vnd.dev.sigstore.bundle.v0.3+json"
	statementType = "application/vnd.in-toto+json"
	spdxType      = "application/spdx+json"
	// predicateKey is the annotation by which cosign finds a statement of a kind.
	predicateKey = "dev.sigstore.bundle.predicateType"
)

// Options select the attestations to create and to require.
type Options struct {
	// Sign enables signing unless it is "". The value Keyless signs with a certificate for the job's identity, and any other
	// value signs with the private key from Key.
	Sign string
	// Key returns a private key as cosign generate-key-pair or openssl writes it (PEM), and its password.
	Key func() (key, password []byte, err error)
	// Token returns the job's identity: an OpenID Connect token for the audience "sigstore".
	Token func(ctx context.Context) (string, error)
	// SBOM and Provenance enable those attestations for new images.
	SBOM, Provenance bool
	// Builder and Run are recorded in the provenance: the builder's URI, and the URL of the run or "".
	Builder, Run string
	// Require lists the trusted signers. An image needs a signature from one of them. If it is nil, no signature is required.
	Require *Signers
	// TrustedRoot and Services are files from cosign trusted-root create and cosign signing-config create. The default is public Sigstore.
	TrustedRoot, Services string
}

// Keyless is the value of Options.Sign that signs without a key.
const Keyless = "oidc"

// Signers are the trusted signers.
type Signers struct {
	// Keys returns public keys (PEM), one or more.
	Keys func() ([]byte, error)
	// Identities are the signers that are accepted for keyless signatures.
	Identities []Identity
}

// An Identity is the subject of a certificate.
type Identity struct {
	// Issuer is the OpenID Connect provider, for example https://token.actions.githubusercontent.com.
	Issuer string
	// Subject is a regular expression for the whole name, for example https://github.com/acme/shop/.github/workflows/deploy.yml@refs/heads/main.
	Subject string
}

// A Policy signs and verifies images. It is safe for concurrent use. A nil Policy signs and requires nothing.
type Policy struct {
	options Options
	// signer and verifiers load their keys and services once, when they are first needed.
	signer    func() (*signer, error)
	verifiers func() ([]verifier, error)
}

// New returns a Policy. Keys and services are read when they are first needed.
func New(o Options) *Policy {
	p := &Policy{options: o}
	p.signer = sync.OnceValues(p.newSigner)
	p.verifiers = sync.OnceValues(p.readVerifiers)
	return p
}

// Signs reports whether images are signed.
func (p *Policy) Signs() bool { return p != nil && p.options.Sign != "" }

// Requires reports whether images need a signature.
func (p *Policy) Requires() bool { return p != nil && p.options.Require != nil }

// SBOM reports whether new images get an SBOM.
func (p *Policy) SBOM() bool { return p != nil && p.options.SBOM }

// Provenance reports whether new images get provenance.
func (p *Policy) Provenance() bool { return p != nil && p.options.Provenance }

// A statement is an in-toto statement: a typed claim, the predicate, about the subjects.
type statement struct {
	Type          string    `json:"_type"`
	Subject       []subject `json:"subject"`
	PredicateType string    `json:"predicateType"`
	Predicate     any       `json:"predicate,omitempty"`
}

type subject struct {
	Digest map[string]string `json:"digest"`
}

// Attest returns an in-toto statement about the image with a digest, signed if signing is enabled. kind is the predicate type.
// predicate is encoded as JSON, and is nil for a Signature. An unsigned SBOM is returned as a bare SPDX document.
func (p *Policy) Attest(ctx context.Context, digest, kind string, predicate any) (registry.Attached, error) {
	algorithm, sum, _ := strings.Cut(digest, ":")
	text, err := json.Marshal(statement{
		Type:          "https://in-toto.io/Statement/v1",
		Subject:       []subject{{Digest: map[string]string{algorithm: sum}}},
		PredicateType: kind,
		Predicate:     predicate,
	})
	if err != nil {
		return registry.Attached{}, err
	}
	if !p.Signs() {
		if kind == SPDX { // scanners look for the bare document
			text, err = json.Marshal(predicate)
			return registry.Attached{Type: spdxType, Content: text}, err
		}
		return registry.Attached{Type: statementType, Content: text, Annotations: map[string]string{"in-toto.io/predicate-type": kind}}, nil
	}
	signer, err := p.signer()
	if err != nil {
		return registry.Attached{}, err
	}
	fail := func(err error) (registry.Attached, error) {
		return registry.Attached{}, &driver.Error{Op: "sign " + digest, Detail: err.Error(), Err: err, Fix: signer.fix}
	}
	bundle, err := signer.sign(ctx, &sign.DSSEData{Data: text, PayloadType: statementType})
	if err != nil {
		return fail(err)
	}
	text, err = protojson.Marshal(bundle)
	if err != nil {
		return fail(err)
	}
	return registry.Attached{Type: bundleType, Content: text,
		Annotations: map[string]string{"dev.sigstore.bundle.content": "dsse-envelope", predicateKey: kind}}, nil
}

// ErrUnsigned is the cause of the error for an image that lacks a required signature.
var ErrUnsigned = errors.New("none of those that GITOPSCTR_REQUIRE_SIGNED_IMAGES names has signed it")

// Check returns an error if signatures are required and none of the required signers has signed the image.
func (p *Policy) Check(ctx context.Context, s *registry.Session, r registry.Repository, digest string) error {
	if !p.Requires() {
		return nil
	}
	verifiers, err := p.verifiers()
	if err != nil {
		return err
	}
	signed, err := hasSignature(ctx, s, r, digest, verifiers)
	if err != nil || signed {
		return err
	}
	return &driver.Error{
		Op: "verify the signature of " + r.At(digest), Detail: ErrUnsigned.Error(), Err: ErrUnsigned,
		Fix: "find out who pushed it; if it is the right one, sign it with cosign sign, or rebuild it with signing enabled",
	}
}

// Signed reports whether an image has our signature. For keyless signing, any certificate counts.
func (p *Policy) Signed(ctx context.Context, s *registry.Session, r registry.Repository, digest string) (bool, error) {
	signer, err := p.signer()
	if err != nil {
		return false, err
	}
	return hasSignature(ctx, s, r, digest, []verifier{signer.verifier})
}

// Enforce applies the policy to a published image. It adds and logs a missing signature only if the image
// is trusted, which means that it comes from a Receipt or from this run. Anyone may have pushed any other image.
func (p *Policy) Enforce(ctx context.Context, s *registry.Session, r registry.Repository, digest string, trusted bool) error {
	if trusted && p.Signs() {
		if err := p.signIfUnsigned(ctx, s, r, digest); err != nil {
			return err
		}
	}
	return p.Check(ctx, s, r, digest)
}

// signIfUnsigned signs an image unless it has our signature already.
func (p *Policy) signIfUnsigned(ctx context.Context, s *registry.Session, r registry.Repository, digest string) error {
	alreadySigned, err := p.Signed(ctx, s, r, digest)
	if err != nil || alreadySigned {
		return err
	}
	signature, err := p.Attest(ctx, digest, Signature, nil)
	if err != nil {
		return err
	}
	if err := s.Attach(ctx, r, digest, signature); err != nil {
		return err
	}
	s.Logf("ATTEST  %s with a signature", r.At(digest))
	return nil
}

// hasSignature reports whether one of the verifiers accepts one of an image's signatures.
func hasSignature(ctx context.Context, s *registry.Session, r registry.Repository, digest string, verifiers []verifier) (accepted bool, err error) {
	algorithm, text, _ := strings.Cut(digest, ":")
	sum, err := hex.DecodeString(text)
	if err != nil {
		return false, fmt.Errorf("%q is not a digest: %w", digest, err)
	}
	maybeSignature := func(a registry.Attached) bool {
		kind, named := a.Annotations[predicateKey]
		return strings.HasPrefix(a.Type, "application/vnd.dev.sigstore.bundle") && (!named || kind == Signature)
	}
	err = s.EachAttached(ctx, r, digest, maybeSignature, func(a registry.Attached) bool {
		for _, v := range verifiers {
			accepted = accepted || v.accepts(a.Content, algorithm, sum)
		}
		return !accepted
	})
	return accepted, err
}
