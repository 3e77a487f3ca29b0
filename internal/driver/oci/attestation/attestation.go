// Package attestation creates and verifies signatures, SBOMs and provenance. They are stored as OCI referrers, so the image keeps its
// digest. Each is a Sigstore bundle with an in-toto statement, as in cosign 3.
package attestation

import (
	"context"
	"encoding/hex"
	"encoding/json"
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
	// Sign selects the private key that Key returns or, if Keyless, a certificate for the job's identity. "" disables signing.
	Sign string
	// Key returns a private key as cosign generate-key-pair or openssl writes it (PEM), and its password.
	Key func() (key, password []byte, err error)
	// Token returns the job's identity (a JWT of OpenID Connect for the audience "sigstore").
	Token func(ctx context.Context) (string, error)
	// SBOM and Provenance enable those attestations for new images.
	SBOM, Provenance bool
	// Builder is the builder's URI, and Run the URL of the run or "".
	Builder, Run string
	// Require lists the signers of which an image needs one; nil requires no signature.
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
	// Identities are accepted in certificates.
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
	signing struct {
		sync.Once
		by  *signer
		err error
	}
	verifying struct {
		sync.Once
		by  []verifier
		err error
	}
}

// New returns a Policy. Keys and services are read when they are needed first.
func New(o Options) *Policy { return &Policy{options: o} }

// Signs reports whether images are signed.
func (p *Policy) Signs() bool { return p != nil && p.options.Sign != "" }

// Requires reports whether images need a signature.
func (p *Policy) Requires() bool { return p != nil && p.options.Require != nil }

// SBOM reports whether new images get an SBOM.
func (p *Policy) SBOM() bool { return p != nil && p.options.SBOM }

// Provenance reports whether new images get provenance.
func (p *Policy) Provenance() bool { return p != nil && p.options.Provenance }

type statement struct {
	Type          string    `json:"_type"`
	Subject       []subject `json:"subject"`
	PredicateType string    `json:"predicateType"`
	Predicate     any       `json:"predicate,omitempty"`
}

type subject struct {
	Digest map[string]string `json:"digest"`
}

// State returns an in-toto statement, signed if signing is enabled. predicate is encoded as JSON, and is nil for a Signature.
func (p *Policy) State(ctx context.Context, digest, kind string, predicate any) (registry.Attached, error) {
	algorithm, sum, _ := strings.Cut(digest, ":")
	text, err := json.Marshal(statement{"https://in-toto.io/Statement/v1", []subject{{map[string]string{algorithm: sum}}}, kind, predicate})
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
	by, err := p.signer()
	if err != nil {
		return registry.Attached{}, err
	}
	bundle, err := by.sign(ctx, &sign.DSSEData{Data: text, PayloadType: statementType})
	if err == nil {
		text, err = protojson.Marshal(bundle)
	}
	if err != nil {
		return registry.Attached{}, &driver.Error{Op: "sign " + digest, Detail: err.Error(), Err: err, Fix: by.fix}
	}
	return registry.Attached{Type: bundleType, Content: text,
		Annotations: map[string]string{"dev.sigstore.bundle.content": "dsse-envelope", predicateKey: kind}}, nil
}

// Check is an error unless one of the required signers vouches for an image.
func (p *Policy) Check(ctx context.Context, s *registry.Session, r registry.Repository, digest string) error {
	if !p.Requires() {
		return nil
	}
	by, err := p.verifiers()
	if err != nil {
		return err
	}
	return check(ctx, s, r, digest, by)
}

// Signed reports whether an image has our signature. For keyless signing, any certificate counts.
func (p *Policy) Signed(ctx context.Context, s *registry.Session, r registry.Repository, digest string) (bool, error) {
	by, err := p.signer()
	if err != nil {
		return false, err
	}
	return found(ctx, s, r, digest, []verifier{by.verifier})
}

// Enforce applies the policy to a published image. It adds a missing signature only if the image comes from a Receipt or from this run,
// because anyone may have pushed the others.
func (p *Policy) Enforce(ctx context.Context, s *registry.Session, r registry.Repository, digest string,
	trusted bool) (signed bool, err error) {
	if trusted && p.Signs() {
		there, err := p.Signed(ctx, s, r, digest)
		if err != nil {
			return false, err
		}
		if !there {
			a, err := p.State(ctx, digest, Signature, nil)
			if err != nil {
				return false, err
			}
			if err := s.Attach(ctx, r, digest, a); err != nil {
				return false, err
			}
			signed = true
		}
	}
	return signed, p.Check(ctx, s, r, digest)
}

func check(ctx context.Context, s *registry.Session, r registry.Repository, digest string, by []verifier) error {
	ok, err := found(ctx, s, r, digest, by)
	if err != nil || ok {
		return err
	}
	return &driver.Error{
		Op: "verify the signature of " + r.At(digest), Detail: "none of those that GITOPSCTR_REQUIRE_SIGNED_IMAGES names has signed it",
		Fix: "find out who pushed it; if it is the right one, sign it with cosign sign, or rebuild it with signing enabled",
	}
}

// found reports whether a verifier accepts one of an image's signatures.
func found(ctx context.Context, s *registry.Session, r registry.Repository, digest string, by []verifier) (ok bool, err error) {
	algorithm, text, _ := strings.Cut(digest, ":")
	sum, err := hex.DecodeString(text)
	if err != nil {
		return false, fmt.Errorf("%q is not a digest: %w", digest, err)
	}
	wanted := func(a registry.Attached) bool {
		kind, named := a.Annotations[predicateKey]
		return strings.HasPrefix(a.Type, "application/vnd.dev.sigstore.bundle") && (!named || kind == Signature)
	}
	err = s.EachAttached(ctx, r, digest, wanted, func(a registry.Attached) bool {
		for _, v := range by {
			ok = ok || v.accepts(a.Content, algorithm, sum)
		}
		return !ok
	})
	return ok, err
}
