package ociimages_test

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/asn1"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/digitorus/timestamp"
	"github.com/google/go-containerregistry/pkg/registry"
	prototrustroot "github.com/sigstore/protobuf-specs/gen/pb-go/trustroot/v1"
	"github.com/sigstore/sigstore-go/pkg/root"
	"github.com/sigstore/sigstore-go/pkg/testing/ca"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
	access "github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

const (
	issuer   = "https://token.forge.example"
	workflow = "deploy@shop.example"
)

// A sigstore is a certificate authority for identities and a clock, as a company could run them: without a public log.
type sigstore struct {
	t                     *testing.T
	authority, clock      *x509.Certificate
	authorityKey, clockBy *ecdsa.PrivateKey
	// Root and Services are the files that say what to believe and what to ask.
	Root, Services string
}

func newSigstore(t *testing.T) *sigstore {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s := &sigstore{t: t}
	top, topKey, err := ca.GenerateRootCa()
	must(err)
	s.authority, s.authorityKey, err = ca.GenerateFulcioIntermediate(top, topKey)
	must(err)
	clocks, clocksKey, err := ca.GenerateTSAIntermediate(top, topKey)
	must(err)
	s.clockBy, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(err)
	s.clock, err = ca.GenerateTSALeafCert(time.Now().Add(-time.Minute), s.clockBy, clocks, clocksKey)
	must(err)

	mux := http.NewServeMux()
	mux.HandleFunc("POST /api/v2/signingCert", s.certify)
	mux.HandleFunc("POST /time", s.tell)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)

	from, until := time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	trusted, err := root.NewTrustedRoot(root.TrustedRootMediaType01,
		[]root.CertificateAuthority{&root.FulcioCertificateAuthority{Root: top, Intermediates: []*x509.Certificate{s.authority}, ValidityPeriodStart: from, ValidityPeriodEnd: until, URI: server.URL}}, nil,
		[]root.TimestampingAuthority{&root.SigstoreTimestampingAuthority{Root: top, Intermediates: []*x509.Certificate{clocks}, Leaf: s.clock, ValidityPeriodStart: from, ValidityPeriodEnd: until, URI: server.URL}}, nil)
	must(err)
	one := root.ServiceConfiguration{Selector: prototrustroot.ServiceSelector_ANY}
	services, err := root.NewSigningConfig(root.SigningConfigMediaType02,
		[]root.Service{{URL: server.URL, MajorAPIVersion: 1, ValidityPeriodStart: from}}, nil, nil, one,
		[]root.Service{{URL: server.URL + "/time", MajorAPIVersion: 1, ValidityPeriodStart: from}}, one)
	must(err)
	dir := t.TempDir()
	s.Root, s.Services = filepath.Join(dir, "root.json"), filepath.Join(dir, "services.json")
	for file, content := range map[string]json.Marshaler{s.Root: trusted, s.Services: services} {
		text, err := json.Marshal(content)
		must(err)
		must(os.WriteFile(file, text, 0o600))
	}
	return s
}

// A publicHalf is a key that signs elsewhere.
type publicHalf struct{ key crypto.PublicKey }

func (k publicHalf) Public() crypto.PublicKey { return k.key }

func (publicHalf) Sign(io.Reader, []byte, crypto.SignerOpts) ([]byte, error) {
	return nil, os.ErrPermission
}

// certify is what Fulcio does: it gives a key a certificate for the identity of the token.
func (s *sigstore) certify(w http.ResponseWriter, r *http.Request) {
	var asked struct {
		PublicKeyRequest struct{ PublicKey struct{ Content string } }
	}
	if r.Header.Get("Authorization") != "Bearer "+identity(workflow) || json.NewDecoder(r.Body).Decode(&asked) != nil {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	block, _ := pem.Decode([]byte(asked.PublicKeyRequest.PublicKey.Content))
	key, err := x509.ParsePKIXPublicKey(block.Bytes)
	if err != nil {
		s.t.Error(err)
		return
	}
	certificate, err := ca.GenerateLeafCert(workflow, issuer, time.Now().Add(-time.Minute), publicHalf{key}, s.authority, s.authorityKey)
	if err != nil {
		s.t.Error(err)
		return
	}
	text := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw}))
	_ = json.NewEncoder(w).Encode(map[string]any{"signedCertificateEmbeddedSct": map[string]any{"chain": map[string]any{"certificates": []string{text}}}})
}

// tell is what a clock does: it signs the time at which it saw a signature.
func (s *sigstore) tell(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	asked, err := timestamp.ParseRequest(body)
	if err != nil {
		s.t.Error(err)
		return
	}
	stamp := timestamp.Timestamp{HashAlgorithm: asked.HashAlgorithm, HashedMessage: asked.HashedMessage, Time: time.Now(), Policy: asn1.ObjectIdentifier{1, 3, 6, 1, 4, 1, 57264, 2}}
	answer, err := stamp.CreateResponseWithOpts(s.clock, s.clockBy, crypto.SHA256)
	if err != nil {
		s.t.Error(err)
		return
	}
	_, _ = w.Write(answer)
}

// identity is a token of the forge; only Fulcio looks at its signature.
func identity(who string) string {
	return "e30." + base64.RawURLEncoding.EncodeToString([]byte(`{"sub": "`+who+`", "email": "`+who+`", "email_verified": true}`)) + ".e30"
}

// TestAJobSignsWithItsIdentity signs without a key, with a certificate authority and a clock of our own, and lets cosign verify it.
func TestAJobSignsWithItsIdentity(t *testing.T) {
	t.Parallel()
	image, digest := randomImage(t)
	f, s, service := newFixture(t, image), newServer(t, nil, registry.WithReferrersSupport(true)), newSigstore(t)
	f.buildx()
	f.Options.Attestations = attestation.New(attestation.Options{
		Sign: attestation.Keyless, Token: func(context.Context) (string, error) { return identity(workflow), nil }, TrustedRoot: service.Root, Services: service.Services,
	})
	uri := s.Host + "/team/a@" + digest
	f.uris(f.with("{a: {type: registry, repository: " + s.Host + "/team/a}}"))
	for who, want := range map[attestation.Identity]bool{
		{Issuer: issuer, Subject: `deploy@shop\.example`}:              true,
		{Issuer: issuer, Subject: `.*@shop\.example`}:                  true,
		{Issuer: issuer, Subject: `deploy@shop`}:                       false,
		{Issuer: issuer, Subject: `deploy@other\.example`}:             false,
		{Issuer: "https://other.example", Subject: `.*@shop\.example`}: false,
	} {
		policy := attestation.New(attestation.Options{TrustedRoot: service.Root, Require: &attestation.Signers{Identities: []attestation.Identity{who}}})
		err := attestation.Images{Client: access.New(access.Options{Env: f.Options.Env}), Policy: policy}.Check(t.Context(), uri)
		if (err == nil) != want {
			t.Errorf("%s: want accepted %v, got %v", who, want, err)
		}
	}
	if stranger := newSigstore(t); true {
		policy := attestation.New(attestation.Options{TrustedRoot: stranger.Root, Require: &attestation.Signers{Identities: []attestation.Identity{{Issuer: issuer, Subject: ".*"}}}})
		if err := (attestation.Images{Client: access.New(access.Options{Env: f.Options.Env}), Policy: policy}).Check(t.Context(), uri); err == nil {
			t.Error("want a certificate of an unknown authority refused")
		}
	}

	t.Run("cosign", func(t *testing.T) {
		t.Parallel()
		c := exec.CommandContext(t.Context(), hosttest.Tool(t, "cosign"), "verify", "--trusted-root", service.Root, "--certificate-identity", workflow, "--certificate-oidc-issuer", issuer,
			"--use-signed-timestamps", "--insecure-ignore-tlog", "--insecure-ignore-sct", uri)
		c.Env = append(os.Environ(), "HOME="+t.TempDir())
		if out, err := c.CombinedOutput(); err != nil || !strings.Contains(string(out), "certificate") {
			t.Errorf("cosign verify: %v\n%s", err, out)
		}
	})
}
