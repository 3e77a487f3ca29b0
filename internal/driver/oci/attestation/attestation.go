// Package attestation says who vouches for an image: signatures, and signed statements such as its SBOM. They stand beside the image in
// its registry, so its digest stays as it is.
//
// Its central idea is that a signature is a statement about a digest like every other one. All have the form that cosign 3 writes and reads:
// a Sigstore bundle with an in-toto statement. It knows no Units.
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

// What a statement says of an image, as cosign names it.
const (
	// Signature says nothing but that the signer stands for the image.
	Signature = "https://sigstore.dev/cosign/sign/v1"
	// SPDX is an SBOM, Provenance how the image was made (SLSA 1.0).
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

// Options say what images are given and what they must have.
type Options struct {
	// Sign is what signs: the private key that Key returns, or, when it is Keyless, a certificate for the job's identity. "" signs nothing.
	Sign string
	// Key returns a private key as cosign generate-key-pair or openssl writes it (PEM), and its password.
	Key func() (key, password []byte, err error)
	// Token returns the job's identity (a JWT of OpenID Connect for the audience "sigstore").
	Token func(ctx context.Context) (string, error)
	// SBOM and Provenance tell which statements are made of a new image.
	SBOM, Provenance bool
	// Builder names who builds, as a URI; Run is the address of the run, "" when there is none.
	Builder, Run string
	// Require is whose signature an image must have before it is used; nil is nobody's.
	Require *Signers
	// TrustedRoot and Services are files as cosign trusted-root create and cosign signing-config create write them; "" are those of
	// Sigstore's public service, which are fetched.
	TrustedRoot, Services string
}

// Keyless is the value of Options.Sign that signs without a key.
const Keyless = "oidc"

// Signers are whose signatures count.
type Signers struct {
	// Keys returns public keys (PEM), one or more.
	Keys func() ([]byte, error)
	// Identities are those of certificates.
	Identities []Identity
}

// An Identity is who a certificate is for.
type Identity struct {
	// Issuer is the OpenID Connect provider, for example https://token.actions.githubusercontent.com.
	Issuer string
	// Subject is a regular expression for the whole name, for example https://github.com/acme/shop/.github/workflows/deploy.yml@refs/heads/main.
	Subject string
}

// A Policy signs and verifies as the Options say. It is safe for concurrent use; nil signs nothing and requires nothing.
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

// Signs tells whether images are signed.
func (p *Policy) Signs() bool { return p != nil && p.options.Sign != "" }

// Requires tells whether images need a signature.
func (p *Policy) Requires() bool { return p != nil && p.options.Require != nil }

// SBOM and Provenance tell which statements new images get.
func (p *Policy) SBOM() bool { return p != nil && p.options.SBOM }

// Provenance tells whether new images get one.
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

// State returns a statement about an image as it is attached: signed, when the Options say so. predicate is a value for JSON, nil for a
// Signature.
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

// Signed tells whether an image has a signature of the one that signs here; of a certificate only that it is one, not whose.
func (p *Policy) Signed(ctx context.Context, s *registry.Session, r registry.Repository, digest string) (bool, error) {
	by, err := p.signer()
	if err != nil {
		return false, err
	}
	return found(ctx, s, r, digest, []verifier{by.verifier})
}

// Vouch sees that something in a registry is signed as the Options say. What a Receipt or this run vouches for gets the signature that it
// lacks, and signed tells so; nothing else does, for who pushed it may be anybody.
func (p *Policy) Vouch(ctx context.Context, s *registry.Session, r registry.Repository, digest string,
	vouched bool) (signed bool, err error) {
	if vouched && p.Signs() {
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

// found tells whether one of the verifiers accepts a signature that stands beside an image.
func found(ctx context.Context, s *registry.Session, r registry.Repository, digest string, by []verifier) (ok bool, err error) {
	algorithm, text, _ := strings.Cut(digest, ":")
	sum, err := hex.DecodeString(text)
	if err != nil {
		return false, fmt.Errorf("%q is no digest: %w", digest, err)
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
