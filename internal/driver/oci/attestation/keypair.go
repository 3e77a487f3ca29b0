package attestation

import (
	"context"
	"crypto"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"fmt"

	protocommon "github.com/sigstore/protobuf-specs/gen/pb-go/common/v1"
	"github.com/sigstore/sigstore/pkg/cryptoutils"
	"github.com/sigstore/sigstore/pkg/signature"
)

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
