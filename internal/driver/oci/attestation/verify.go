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

// accepts reports whether text is a valid Sigstore bundle with this signer's Signature of a digest. A bundle that cannot be
// parsed or verified is simply not accepted.
func (v verifier) accepts(text []byte, algorithm string, digest []byte) bool {
	var b bundle.Bundle
	if err := b.UnmarshalJSON(text); err != nil {
		return false
	}
	sigstore, err := verify.NewVerifier(v.trusted, v.options...)
	if err != nil {
		return false
	}
	result, err := sigstore.Verify(&b, verify.NewPolicy(verify.WithArtifactDigest(algorithm, digest), v.policy...))
	if err != nil {
		return false
	}
	return result.Statement != nil && result.Statement.GetPredicateType() == Signature
}

// keyVerifier returns a verifier for the signatures of one key. They need no timestamp.
func keyVerifier(public crypto.PublicKey) (verifier, error) {
	loaded, err := signature.LoadDefaultVerifier(public)
	if err != nil {
		return verifier{}, err
	}
	key := root.NewExpiringKey(loaded, time.Time{}, time.Time{})
	return verifier{
		trusted: root.NewTrustedPublicKeyMaterial(func(string) (root.TimeConstrainedVerifier, error) { return key, nil }),
		options: []verify.VerifierOption{verify.WithNoObserverTimestamps()},
		policy:  []verify.PolicyOption{verify.WithKey()},
	}, nil
}

// certificateVerifier returns a verifier for keyless signatures whose certificate was valid at a verified time. It requires
// entries in the transparency logs that the trusted root lists. Without identities, it accepts a certificate for any identity.
func certificateVerifier(trusted root.TrustedMaterial, identities ...verify.PolicyOption) verifier {
	v := verifier{trusted: trusted, options: []verify.VerifierOption{verify.WithObserverTimestamps(1)}, policy: identities}
	if len(trusted.RekorLogs()) > 0 {
		v.options = append(v.options, verify.WithTransparencyLog(1))
	}
	if len(trusted.CTLogs()) > 0 {
		v.options = append(v.options, verify.WithSignedCertificateTimestamps(1))
	}
	if len(identities) == 0 {
		v.policy = []verify.PolicyOption{verify.WithoutIdentitiesUnsafe()}
	}
	return v
}

// readVerifiers creates a verifier for each public key and each identity of Options.Require.
func (p *Policy) readVerifiers() (verifiers []verifier, err error) {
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
			verifiers = append(verifiers, v)
		}
	}
	if len(required.Identities) > 0 {
		trusted, err := p.trustedRoot()
		if err != nil {
			return nil, err
		}
		for _, identity := range required.Identities {
			matcher, err := verify.NewShortCertificateIdentity(identity.Issuer, "", "", "^(?:"+identity.Subject+")$")
			if err != nil {
				return fail(fmt.Errorf("%s=%s: %w", identity.Issuer, identity.Subject, err))
			}
			verifiers = append(verifiers, certificateVerifier(trusted, verify.WithCertificateIdentity(matcher)))
		}
	}
	if len(verifiers) == 0 {
		return fail(errors.New("there is no public key"))
	}
	return verifiers, nil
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
