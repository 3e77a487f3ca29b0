package vitebundle_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// policy signs with a new key, and requires signatures of it.
func policy(t *testing.T) *attestation.Policy {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	public, err := x509.MarshalPKIXPublicKey(key.Public())
	if err != nil {
		t.Fatal(err)
	}
	return attestation.New(attestation.Options{
		Sign: "cosign.key",
		Key: func() (text, password []byte, err error) {
			return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), nil, nil
		},
		Require: &attestation.Signers{Keys: func() ([]byte, error) { return pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}), nil }},
	})
}

// TestBundlesAreSignedToo: what a frontend Unit publishes may need a signature as an image does.
func TestBundlesAreSignedToo(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	ours := policy(t)
	f.options.Attestations = ours
	uri := f.uri()
	client := registry.New(registry.Options{Env: f.options.Env})
	if err := (attestation.Images{Client: client, Policy: ours}).Check(t.Context(), uri); err != nil {
		t.Errorf("want our signature, got %v", err)
	}
	if again := f.uri(); again != uri {
		t.Errorf("want the signed bundle %s taken again, got %s", uri, again)
	}
	f.options.Attestations, f.recorded = policy(t), nil
	if _, err := f.reconcile(); err == nil || !strings.Contains(err.Error(), "verify the signature of "+uri) {
		t.Errorf("want a bundle refused that another signed, got %v", err)
	}
}
