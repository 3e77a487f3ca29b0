package attestation

import (
	"crypto"
	"encoding/pem"
	"errors"
	"fmt"
	"time"

	"github.com/sigstore/sigstore-go/pkg/bundle"
	"github.com/sigstore/sigstore-go/pkg/root"
	"github.com/sigstore/sigstore-go/pkg/verify"
	"github.com/sigstore/sigstore/pkg/cryptoutils"
	"github.com/sigstore/sigstore/pkg/signature"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A verifier accepts the signatures of one signer.
type verifier struct {
	trusted root.TrustedMaterial
	options []verify.VerifierOption
	policy  []verify.PolicyOption
}

// accepts reports whether a bundle is the signer's Signature of a digest.
func (v verifier) accepts(text []byte, algorithm string, digest []byte) bool {
	var b bundle.Bundle
	if b.UnmarshalJSON(text) != nil {
		return false
	}
	by, err := verify.NewVerifier(v.trusted, v.options...)
	if err != nil {
		return false
	}
	result, err := by.Verify(&b, verify.NewPolicy(verify.WithArtifactDigest(algorithm, digest), v.policy...))
	return err == nil && result.Statement != nil && result.Statement.GetPredicateType() == Signature
}

// keyVerifier accepts the signatures of a key, without a timestamp.
func keyVerifier(public crypto.PublicKey) (verifier, error) {
	by, err := signature.LoadDefaultVerifier(public)
	if err != nil {
		return verifier{}, err
	}
	key := root.NewExpiringKey(by, time.Time{}, time.Time{})
	return verifier{
		trusted: root.NewTrustedPublicKeyMaterial(func(string) (root.TimeConstrainedVerifier, error) { return key, nil }),
		options: []verify.VerifierOption{verify.WithNoObserverTimestamps()},
		policy:  []verify.PolicyOption{verify.WithKey()},
	}, nil
}

// certificateVerifier accepts certificates that were valid at a verified time. It requires entries in the transparency logs that the
// trusted root lists.
func certificateVerifier(trusted root.TrustedMaterial, who ...verify.PolicyOption) verifier {
	v := verifier{trusted: trusted, options: []verify.VerifierOption{verify.WithObserverTimestamps(1)}, policy: who}
	if len(trusted.RekorLogs()) > 0 {
		v.options = append(v.options, verify.WithTransparencyLog(1))
	}
	if len(trusted.CTLogs()) > 0 {
		v.options = append(v.options, verify.WithSignedCertificateTimestamps(1))
	}
	if len(who) == 0 {
		v.policy = []verify.PolicyOption{verify.WithoutIdentitiesUnsafe()}
	}
	return v
}

// verifiers returns a verifier for each required signer.
func (p *Policy) verifiers() ([]verifier, error) {
	p.verifying.Do(func() { p.verifying.by, p.verifying.err = p.readVerifiers() })
	return p.verifying.by, p.verifying.err
}

func (p *Policy) readVerifiers() (by []verifier, err error) {
	fail := func(err error) ([]verifier, error) {
		return nil, &driver.Error{Op: "read the signers of GITOPSCTR_REQUIRE_SIGNED_IMAGES", Detail: err.Error(), Err: err,
			Fix: "name files with public keys, or identities as ISSUER=SUBJECT"}
	}
	required := p.options.Require
	if required.Keys != nil {
		text, err := required.Keys()
		if err != nil {
			return fail(err)
		}
		for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
			key, err := cryptoutils.UnmarshalPEMToPublicKey(pem.EncodeToMemory(block))
			if err != nil {
				return fail(err)
			}
			v, err := keyVerifier(key)
			if err != nil {
				return fail(err)
			}
			by = append(by, v)
		}
	}
	if len(required.Identities) > 0 {
		trusted, err := p.trustedRoot()
		if err != nil {
			return nil, err
		}
		for _, i := range required.Identities {
			who, err := verify.NewShortCertificateIdentity(i.Issuer, "", "", "^(?:"+i.Subject+")$")
			if err != nil {
				return fail(fmt.Errorf("%s=%s: %w", i.Issuer, i.Subject, err))
			}
			by = append(by, certificateVerifier(trusted, verify.WithCertificateIdentity(who)))
		}
	}
	if len(by) == 0 {
		return fail(errors.New("there is no public key"))
	}
	return by, nil
}

// trustedRoot returns the trusted certificate authorities, logs and timestamp authorities.
func (p *Policy) trustedRoot() (root.TrustedMaterial, error) {
	read := root.FetchTrustedRoot
	if p.options.TrustedRoot != "" {
		read = func() (*root.TrustedRoot, error) { return root.NewTrustedRootFromPath(p.options.TrustedRoot) }
	}
	trusted, err := read()
	if err != nil {
		return nil, &driver.Error{Op: "find the trusted root of Sigstore", Detail: err.Error(), Err: err,
			Fix: "allow the job to reach tuf-repo-cdn.sigstore.dev, or name a file in GITOPSCTR_SIGSTORE_ROOT"}
	}
	return trusted, nil
}
