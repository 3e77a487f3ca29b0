package attestation

import (
	"context"
	"crypto"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"time"

	protobundle "github.com/sigstore/protobuf-specs/gen/pb-go/bundle/v1"
	protocommon "github.com/sigstore/protobuf-specs/gen/pb-go/common/v1"
	"github.com/sigstore/sigstore-go/pkg/root"
	"github.com/sigstore/sigstore-go/pkg/sign"
	"github.com/sigstore/sigstore/pkg/cryptoutils"
	"github.com/sigstore/sigstore/pkg/signature"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A signer makes Sigstore bundles.
type signer struct {
	sign func(context.Context, sign.Content) (*protobundle.Bundle, error)
	// verifier accepts this signer's signatures.
	verifier verifier
	// fix is the remedy if signing fails.
	fix string
}

func (p *Policy) signer() (*signer, error) {
	p.signing.Do(func() {
		if p.options.Sign == Keyless {
			p.signing.by, p.signing.err = p.keyless()
		} else {
			p.signing.by, p.signing.err = p.byKey()
		}
	})
	return p.signing.by, p.signing.err
}

// byKey signs with a private key. Nothing is written to a public log unless the user names services that have one.
func (p *Policy) byKey() (*signer, error) {
	fail := func(err error) error {
		return &driver.Error{Op: "read the private key of GITOPSCTR_SIGN_IMAGES", Detail: err.Error(), Err: err,
			Fix: "use a key from cosign generate-key-pair, with its password in COSIGN_PASSWORD"}
	}
	text, password, err := p.options.Key()
	if err != nil {
		return nil, fail(err)
	}
	private, err := cryptoutils.UnmarshalPEMToPrivateKey(text, cryptoutils.StaticPasswordFunc(password))
	if err != nil {
		return nil, fail(err)
	}
	pair, err := newPair(private)
	if err != nil {
		return nil, fail(err)
	}
	verifier, err := keyVerifier(pair.GetPublicKey())
	if err != nil {
		return nil, fail(err)
	}
	o := sign.BundleOptions{}
	if p.options.Services != "" {
		services, err := p.services()
		if err == nil {
			err = addServices(&o, services)
		}
		if err != nil {
			return nil, err
		}
	}
	return &signer{verifier: verifier, fix: "look at the services of GITOPSCTR_SIGSTORE_SERVICES",
		sign: func(ctx context.Context, c sign.Content) (*protobundle.Bundle, error) {
			o := o
			o.Context = ctx
			return sign.Bundle(c, pair, o)
		}}, nil
}

// keyless signs with an ephemeral key and a certificate for the job's identity.
func (p *Policy) keyless() (*signer, error) {
	services, err := p.services()
	if err != nil {
		return nil, err
	}
	authority, err := root.SelectService(services.FulcioCertificateAuthorityURLs(), sign.FulcioAPIVersions, time.Now())
	if err != nil {
		return nil, &driver.Error{Op: "find who certifies identities", Detail: err.Error(), Err: err,
			Fix: "name a certificate authority in the file of GITOPSCTR_SIGSTORE_SERVICES"}
	}
	var o sign.BundleOptions
	if err := addServices(&o, services); err != nil {
		return nil, err
	}
	o.CertificateProvider = sign.NewFulcio(&sign.FulcioOptions{BaseURL: authority.URL, Timeout: serviceTime, Retries: 1})
	material, err := p.trustedRoot()
	if err != nil {
		return nil, err
	}
	return &signer{
		verifier: certificateVerifier(material),
		fix:      "give the job the permission id-token: write, and see that it can reach the services of Sigstore",
		sign: func(ctx context.Context, c sign.Content) (*protobundle.Bundle, error) {
			token, err := p.options.Token(ctx)
			if err != nil {
				return nil, err
			}
			pair, err := sign.NewEphemeralKeypair(nil)
			if err != nil {
				return nil, err
			}
			o := o
			o.Context, o.CertificateProviderOptions = ctx, &sign.CertificateProviderOptions{IDToken: token}
			return sign.Bundle(c, pair, o)
		},
	}, nil
}

// serviceTime is how long a service of Sigstore may take to answer.
const serviceTime = 30 * time.Second

// services returns the Sigstore signing configuration.
func (p *Policy) services() (*root.SigningConfig, error) {
	read := root.FetchSigningConfig
	if p.options.Services != "" {
		read = func() (*root.SigningConfig, error) { return root.NewSigningConfigFromPath(p.options.Services) }
	}
	c, err := read()
	if err != nil {
		return nil, &driver.Error{Op: "find the services of Sigstore", Detail: err.Error(), Err: err,
			Fix: "allow the job to reach tuf-repo-cdn.sigstore.dev, or name services of your own in GITOPSCTR_SIGSTORE_SERVICES"}
	}
	return c, nil
}

// addServices adds the timestamp authorities and transparency logs.
func addServices(o *sign.BundleOptions, c *root.SigningConfig) error {
	fail := func(err error) error {
		return &driver.Error{Op: "choose among the services of Sigstore", Detail: err.Error(), Err: err,
			Fix: "correct the file of GITOPSCTR_SIGSTORE_SERVICES"}
	}
	if urls := c.TimestampAuthorityURLs(); len(urls) > 0 {
		clocks, err := root.SelectServices(urls, c.TimestampAuthorityURLsConfig(), sign.TimestampAuthorityAPIVersions, time.Now())
		if err != nil {
			return fail(err)
		}
		for _, clock := range clocks {
			o.TimestampAuthorities = append(o.TimestampAuthorities,
				sign.NewTimestampAuthority(&sign.TimestampAuthorityOptions{URL: clock.URL, Timeout: serviceTime, Retries: 1}))
		}
	}
	if urls := c.RekorLogURLs(); len(urls) > 0 {
		logs, err := root.SelectServices(urls, c.RekorLogURLsConfig(), sign.RekorAPIVersions, time.Now())
		if err != nil {
			return fail(err)
		}
		for _, log := range logs {
			o.TransparencyLogs = append(o.TransparencyLogs,
				sign.NewRekor(&sign.RekorOptions{BaseURL: log.URL, Timeout: 2 * serviceTime, Retries: 1, Version: log.MajorAPIVersion}))
		}
	}
	return nil
}

// A pair is a key of the user's, as the library takes it.
type pair struct {
	private crypto.Signer
	details signature.AlgorithmDetails
}

func newPair(private crypto.PrivateKey) (*pair, error) {
	key, ok := private.(crypto.Signer)
	if !ok {
		return nil, fmt.Errorf("a key of type %T cannot sign", private)
	}
	details, err := signature.GetDefaultAlgorithmDetails(key.Public())
	return &pair{key, details}, err
}

// GetHashAlgorithm implements sign.Keypair, as do all that follow.
func (k *pair) GetHashAlgorithm() protocommon.HashAlgorithm { return k.details.GetProtoHashType() }

// GetSigningAlgorithm names the key's algorithm.
func (k *pair) GetSigningAlgorithm() protocommon.PublicKeyDetails {
	return k.details.GetSignatureAlgorithm()
}

// GetHint is the name of the key: a hash of its public half.
func (k *pair) GetHint() []byte {
	der, err := x509.MarshalPKIXPublicKey(k.GetPublicKey())
	if err != nil {
		return nil
	}
	sum := sha256.Sum256(der)
	return []byte(base64.StdEncoding.EncodeToString(sum[:]))
}

// GetKeyAlgorithm names the family of the key.
func (k *pair) GetKeyAlgorithm() string {
	switch k.details.GetKeyType() {
	case signature.ECDSA:
		return "ECDSA"
	case signature.RSA:
		return "RSA"
	case signature.ED25519:
		return "ED25519"
	}
	return ""
}

// GetPublicKey returns the public half.
func (k *pair) GetPublicKey() crypto.PublicKey { return k.private.Public() }

// GetPublicKeyPem returns the public key as PEM.
func (k *pair) GetPublicKeyPem() (string, error) {
	text, err := cryptoutils.MarshalPublicKeyToPEM(k.GetPublicKey())
	return string(text), err
}

// SignData returns the signature and the signed bytes: data, or its digest if the algorithm uses one.
func (k *pair) SignData(_ context.Context, data []byte) (signed, what []byte, err error) {
	hash := k.details.GetHashType()
	if what = data; hash != 0 {
		h := hash.New()
		_, _ = h.Write(data) // never fails
		what = h.Sum(nil)
	}
	signed, err = k.private.Sign(rand.Reader, what, hash)
	return signed, what, err
}
