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

// newSigner returns the signer that Options.Sign selects.
func (p *Policy) newSigner() (*signer, error) {
	if p.options.Sign == Keyless {
		return p.keylessSigner()
	}
	return p.keySigner()
}

// keySigner returns a signer that uses the user's private key. It writes to no transparency log unless Options.Services names
// one.
func (p *Policy) keySigner() (*signer, error) {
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
	pair, err := newKeypair(private)
	if err != nil {
		return nil, fail(err)
	}
	verifier, err := keyVerifier(pair.GetPublicKey())
	if err != nil {
		return nil, fail(err)
	}
	options := sign.BundleOptions{}
	if p.options.Services != "" {
		services, err := p.services()
		if err != nil {
			return nil, err
		}
		if err := addServices(&options, services); err != nil {
			return nil, err
		}
	}
	return &signer{verifier: verifier, fix: "look at the services of GITOPSCTR_SIGSTORE_SERVICES",
		sign: func(ctx context.Context, c sign.Content) (*protobundle.Bundle, error) {
			options := options // a copy, because several Units may sign at once
			options.Context = ctx
			return sign.Bundle(c, pair, options)
		}}, nil
}

// keylessSigner returns a signer that uses an ephemeral key and a certificate for the job's identity.
func (p *Policy) keylessSigner() (*signer, error) {
	services, err := p.services()
	if err != nil {
		return nil, err
	}
	authority, err := root.SelectService(services.FulcioCertificateAuthorityURLs(), sign.FulcioAPIVersions, time.Now())
	if err != nil {
		return nil, &driver.Error{Op: "find who certifies identities", Detail: err.Error(), Err: err,
			Fix: "name a certificate authority in the file of GITOPSCTR_SIGSTORE_SERVICES"}
	}
	var options sign.BundleOptions
	if err := addServices(&options, services); err != nil {
		return nil, err
	}
	options.CertificateProvider = sign.NewFulcio(&sign.FulcioOptions{BaseURL: authority.URL, Timeout: serviceTimeout, Retries: 1})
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
			options := options // a copy, because several Units may sign at once
			options.Context = ctx
			options.CertificateProviderOptions = &sign.CertificateProviderOptions{IDToken: token}
			return sign.Bundle(c, pair, options)
		},
	}, nil
}

// serviceTimeout limits a request to a Sigstore service.
const serviceTimeout = 30 * time.Second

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
		authorities, err := root.SelectServices(urls, c.TimestampAuthorityURLsConfig(), sign.TimestampAuthorityAPIVersions, time.Now())
		if err != nil {
			return fail(err)
		}
		for _, authority := range authorities {
			o.TimestampAuthorities = append(o.TimestampAuthorities,
				sign.NewTimestampAuthority(&sign.TimestampAuthorityOptions{URL: authority.URL, Timeout: serviceTimeout, Retries: 1}))
		}
	}
	if urls := c.RekorLogURLs(); len(urls) > 0 {
		logs, err := root.SelectServices(urls, c.RekorLogURLsConfig(), sign.RekorAPIVersions, time.Now())
		if err != nil {
			return fail(err)
		}
		for _, log := range logs {
			o.TransparencyLogs = append(o.TransparencyLogs,
				sign.NewRekor(&sign.RekorOptions{BaseURL: log.URL, Timeout: 2 * serviceTimeout, Retries: 1, Version: log.MajorAPIVersion}))
		}
	}
	return nil
}

// A keypair adapts the user's private key to sign.Keypair.
type keypair struct {
	private crypto.Signer
	details signature.AlgorithmDetails
}

func newKeypair(private crypto.PrivateKey) (*keypair, error) {
	key, ok := private.(crypto.Signer)
	if !ok {
		return nil, fmt.Errorf("a key of type %T cannot sign", private)
	}
	details, err := signature.GetDefaultAlgorithmDetails(key.Public())
	return &keypair{key, details}, err
}

// GetHashAlgorithm returns the hash that is used with the key.
func (k *keypair) GetHashAlgorithm() protocommon.HashAlgorithm { return k.details.GetProtoHashType() }

// GetSigningAlgorithm returns the key's signature algorithm.
func (k *keypair) GetSigningAlgorithm() protocommon.PublicKeyDetails {
	return k.details.GetSignatureAlgorithm()
}

// GetHint returns the key's identifier, which is a hash of the public key, or nil if the key cannot be encoded.
func (k *keypair) GetHint() []byte {
	der, err := x509.MarshalPKIXPublicKey(k.GetPublicKey())
	if err != nil {
		return nil
	}
	sum := sha256.Sum256(der)
	return []byte(base64.StdEncoding.EncodeToString(sum[:]))
}

// GetKeyAlgorithm returns the type of the key.
func (k *keypair) GetKeyAlgorithm() string {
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

// GetPublicKey returns the public key.
func (k *keypair) GetPublicKey() crypto.PublicKey { return k.private.Public() }

// GetPublicKeyPem returns the public key as PEM.
func (k *keypair) GetPublicKeyPem() (string, error) {
	text, err := cryptoutils.MarshalPublicKeyToPEM(k.GetPublicKey())
	return string(text), err
}

// SignData returns the signature and the signed bytes: data, or its digest if the algorithm uses one.
func (k *keypair) SignData(_ context.Context, data []byte) (sig, message []byte, err error) {
	hash := k.details.GetHashType()
	message = data
	if hash != 0 {
		h := hash.New()
		_, _ = h.Write(data) // never fails
		message = h.Sum(nil)
	}
	sig, err = k.private.Sign(rand.Reader, message, hash)
	return sig, message, err
}
