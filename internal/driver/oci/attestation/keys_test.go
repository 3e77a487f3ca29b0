package attestation

import (
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/sigstore/sigstore/pkg/cryptoutils"
)

func newSigningKey(t *testing.T) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func TestOnlyASigningKeyMakesAKeypair(t *testing.T) {
	t.Parallel()
	key := newSigningKey(t)
	pair, err := newKeypair(key)
	if err != nil {
		t.Fatal(err)
	}
	if signature, digest, err := pair.SignData(t.Context(), []byte("data")); err != nil || !ecdsa.VerifyASN1(&key.PublicKey, digest, signature) {
		t.Errorf("want a valid signature, got %x and %v", signature, err)
	}
	exchangeKey, err := ecdh.X25519().GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := newKeypair(exchangeKey); fmt.Sprint(err) != "a key of type *ecdh.PrivateKey cannot sign" {
		t.Errorf("want a key for key exchange refused, got %v", err)
	}
}

func TestRequiredSignersNeedAPublicKey(t *testing.T) {
	t.Parallel()
	public, err := cryptoutils.MarshalPublicKeyToPEM(newSigningKey(t).Public())
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		keys       string
		unreadable error
		want       int
		failure    string
	}{
		"one key":              {keys: string(public), want: 1},
		"two keys":             {keys: string(public) + "# the next one\n" + string(public), want: 2},
		"an empty file":        {failure: "there is no public key"},
		"text that is not PEM": {keys: "ssh-ed25519 AAAA", failure: "there is no public key"},
		"an unreadable file":   {unreadable: errors.New("no such file"), failure: "no such file"},
	} {
		verifiers, err := New(Options{Require: &Signers{Keys: func() ([]byte, error) { return []byte(test.keys), test.unreadable }}}).verifiers()
		if len(verifiers) != test.want || (err != nil) != (test.failure != "") || !strings.Contains(fmt.Sprint(err), test.failure) {
			t.Errorf("%s: want %d verifiers and the error %q, got %d and %v", name, test.want, test.failure, len(verifiers), err)
		}
	}
}
