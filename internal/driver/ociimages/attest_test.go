package ociimages_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
	access "github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A keyPair is a private and a public key, as PEM.
type keyPair struct{ private, public []byte }

func newKeyPair(t *testing.T) keyPair {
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
	return keyPair{pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})}
}

func (k keyPair) signs(o attestation.Options) attestation.Options {
	o.Sign, o.Key = "cosign.key", func() (key, password []byte, err error) { return k.private, nil, nil }
	return o
}

func (k keyPair) isRequired(o attestation.Options) attestation.Options {
	o.Require = &attestation.Signers{Keys: func() ([]byte, error) { return k.public, nil }}
	return o
}

// referrers are the types of the documents beside an image.
func (s *server) referrers(path, digest string) (types []string) {
	s.t.Helper()
	index, err := remote.Referrers(s.ref(path).Context().Digest(digest))
	if err != nil {
		s.t.Fatal(err)
	}
	list, err := index.IndexManifest()
	if err != nil {
		s.t.Fatal(err)
	}
	for _, d := range list.Manifests {
		got, err := remote.Get(s.ref(path).Context().Digest(d.Digest.String()))
		if err != nil {
			s.t.Fatal(err)
		}
		var m v1.Manifest
		if err := json.Unmarshal(got.Manifest, &m); err != nil {
			s.t.Fatal(err)
		}
		types = append(types, strings.TrimSpace(m.ArtifactType+" "+m.Annotations["dev.sigstore.bundle.predicateType"]))
	}
	slices.Sort(types)
	return types
}

const signatureBundle = "application/vnd.dev.sigstore.bundle.v0.3+json https://sigstore.dev/cosign/sign/v1"

// TestSignaturesStandBesideTheImage covers registries with and without a list of referrers: the digest is that of the build, the signature
// goes along to other registries, and only images with one are taken where it is required.
func TestSignaturesStandBesideTheImage(t *testing.T) {
	t.Parallel()
	for name, referrers := range map[string]bool{"registry that lists referrers": true, "older registry": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			image, digest := randomImage(t)
			f, s := newFixture(t, image), newServer(t, nil, registry.WithReferrersSupport(referrers))
			f.buildx()
			ours, theirs := newKeyPair(t), newKeyPair(t)
			f.Options.Attestations = attestation.New(ours.isRequired(ours.signs(attestation.Options{})))
			first := "a: {type: registry, repository: " + s.Host + "/a}"
			if diff := cmp.Diff([]string{"a=" + s.Host + "/a@" + digest}, f.uris(f.with("{"+first+"}"))); diff != "" {
				t.Errorf("the digest of the build stays (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff([]string{signatureBundle}, s.referrers("a", digest)); diff != "" {
				t.Errorf("beside the image (-want +got):\n%s", diff)
			}

			// A run that only requires signatures copies the image with its signature.
			both := "{" + first + ", b: {type: registry, repository: " + s.Host + "/b}}"
			f.Options.Attestations = attestation.New(ours.isRequired(attestation.Options{}))
			f.uris(f.with(both))
			if diff := cmp.Diff([]string{signatureBundle}, s.referrers("b", digest)); diff != "" {
				t.Errorf("beside the copy (-want +got):\n%s", diff)
			}

			f.Options.Attestations = attestation.New(theirs.isRequired(attestation.Options{}))
			_, err := f.reconcile(f.with("{" + first + ", c: {type: registry, repository: " + s.Host + "/c}}"))
			if want := "verify the signature of " + s.Host + "/a@" + digest; err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("want %q, got %v", want, err)
			}
			if got := s.digest("c", authn.Anonymous); got != "" {
				t.Errorf("want nothing copied, got %s", got)
			}
		})
	}
}

// TestOnlyVouchedImagesGetASignatureLater: who can push under the tag must not get our signature for it.
func TestOnlyVouchedImagesGetASignatureLater(t *testing.T) {
	t.Parallel()
	image, digest := randomImage(t)
	f, s := newFixture(t, nil), newServer(t, nil)
	s.put("a", image)
	key := newKeyPair(t)
	f.Options.Attestations = attestation.New(key.isRequired(key.signs(attestation.Options{})))
	u := f.with("{a: {type: registry, repository: " + s.Host + "/a}}")
	if _, err := f.reconcile(u); err == nil || !strings.Contains(err.Error(), "verify the signature of") {
		t.Errorf("want a stranger's image refused, got %v", err)
	}
	if got := s.referrers("a", digest); len(got) > 0 {
		t.Errorf("want no signature, got %s", got)
	}
	u = record(u, "a", s.Host+"/a@"+digest)
	f.uris(u)
	f.uris(u) // signed once
	if diff := cmp.Diff([]string{signatureBundle}, s.referrers("a", digest)); diff != "" {
		t.Errorf("an image that a Receipt recorded (-want +got):\n%s", diff)
	}
}

// TestImagesOfOthersAreVerified is what is asked of an image before the Unit that pins it runs.
func TestImagesOfOthersAreVerified(t *testing.T) {
	t.Parallel()
	image, digest := randomImage(t)
	f, s := newFixture(t, image), newServer(t, nil)
	f.buildx()
	ours, theirs := newKeyPair(t), newKeyPair(t)
	f.Options.Attestations = attestation.New(ours.signs(attestation.Options{}))
	f.uris(f.with("{a: {type: registry, repository: " + s.Host + "/a}}"))
	for name, c := range map[string]struct {
		policy *attestation.Policy
		want   bool
	}{
		"nothing required": {nil, true},
		"ours":             {attestation.New(ours.isRequired(attestation.Options{})), true},
		"theirs":           {attestation.New(theirs.isRequired(attestation.Options{})), false},
	} {
		err := attestation.Images{Client: access.New(access.Options{Env: f.Options.Env}), Policy: c.policy}.Check(t.Context(), s.Host+"/a@"+digest)
		if (err == nil) != c.want {
			t.Errorf("%s: want accepted %v, got %v", name, c.want, err)
		}
	}
}

// TestUnsignedStatements have the forms in which scanners look for them.
func TestUnsignedStatements(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	f, s := newFixture(t, image), newServer(t, nil)
	f.tool("syft", `for a in "$@"; do case $a in spdx-json=*) echo '{"spdxVersion": "SPDX-2.3"}' > "${a#spdx-json=}" ;; esac; done`)
	f.Options.Attestations = attestation.New(attestation.Options{SBOM: true, Provenance: true, Builder: "https://forge.example/acme/shop/.github/workflows/deploy.yml@refs/heads/main"})
	f.uris(f.with("{a: {type: registry, repository: " + s.Host + "/a}}"))
	digest := s.digest("a", authn.Anonymous)
	if diff := cmp.Diff([]string{"application/spdx+json", "application/vnd.in-toto+json"}, s.referrers("a", digest)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestSyftListsWhatIsInside uses the real program, on what both builders leave.
func TestSyftListsWhatIsInside(t *testing.T) {
	t.Parallel()
	syft := hosttest.Tool(t, "syft")
	for name, prepare := range map[string]func(*fixture){"buildx": (*fixture).buildx, "docker": func(*fixture) {}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			image, _ := randomImage(t)
			f, s := newFixture(t, image), newServer(t, nil)
			prepare(f)
			if err := os.Symlink(syft, filepath.Join(f.bin, "syft")); err != nil {
				t.Fatal(err)
			}
			f.Options.Attestations = attestation.New(attestation.Options{SBOM: true})
			f.uris(f.with("{a: {type: registry, repository: " + s.Host + "/a}}"))
			if diff := cmp.Diff([]string{"application/spdx+json"}, s.referrers("a", s.digest("a", authn.Anonymous))); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// TestCosignAndWeUnderstandEachOther signs with keys of cosign, and verifies with cosign what we signed and the other way round.
func TestCosignAndWeUnderstandEachOther(t *testing.T) {
	t.Parallel()
	cosign := hosttest.Tool(t, "cosign")
	dir := t.TempDir()
	run := func(args ...string) (string, error) {
		c := exec.CommandContext(t.Context(), cosign, args...)
		c.Dir, c.Env = dir, append(os.Environ(), "COSIGN_PASSWORD=only for this test", "HOME="+dir)
		out, err := c.CombinedOutput()
		return string(out), err
	}
	if out, err := run("generate-key-pair"); err != nil {
		t.Fatal(err, out)
	}
	read := func(name string) []byte {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	image, digest := randomImage(t)
	f, s := newFixture(t, image), newServer(t, nil, registry.WithReferrersSupport(true))
	f.buildx()
	f.tool("syft", `for a in "$@"; do case $a in spdx-json=*) echo '{"spdxVersion": "SPDX-2.3"}' > "${a#spdx-json=}" ;; esac; done`)
	f.Options.Attestations = attestation.New(attestation.Options{
		Sign: "cosign.key", Key: func() (key, password []byte, err error) { return read("cosign.key"), []byte("only for this test"), nil },
		SBOM: true, Provenance: true, Builder: "https://forge.example/acme/shop/.github/workflows/deploy.yml@refs/heads/main",
	})
	u := f.with("{a: {type: registry, repository: " + s.Host + "/team/a}}")
	u.Checkout.Repository = "https://forge.example/acme/shop"
	f.uris(u)
	if out, err := run("verify", "--key", "cosign.pub", "--private-infrastructure", s.Host+"/team/a@"+digest); err != nil {
		t.Errorf("cosign verify: %v\n%s", err, out)
	}
	for kind, want := range map[string]string{"slsaprovenance1": `"builder"`, "spdxjson": `SPDX-2.3`} {
		out, err := run("verify-attestation", "--key", "cosign.pub", "--private-infrastructure", "--type", kind, s.Host+"/team/a@"+digest)
		if err != nil || !strings.Contains(decodedPayload(out), want) {
			t.Errorf("cosign verify-attestation --type %s: want %s, got %v\n%s", kind, want, err, out)
		}
	}

	other, otherDigest := randomImage(t)
	s.put("team/b", other)
	required := attestation.New(attestation.Options{Require: &attestation.Signers{Keys: func() ([]byte, error) { return read("cosign.pub"), nil }}})
	check := func() error {
		return attestation.Images{Client: access.New(access.Options{Env: f.Options.Env}), Policy: required}.Check(t.Context(), s.Host+"/team/b@"+otherDigest)
	}
	if check() == nil {
		t.Error("want an unsigned image refused")
	}
	if out, err := run("sign", "--key", "cosign.key", "--use-signing-config=false", "--tlog-upload=false", "--yes", s.Host+"/team/b@"+otherDigest); err != nil {
		t.Fatalf("cosign sign: %v\n%s", err, out)
	}
	if err := check(); err != nil {
		t.Errorf("want the signature of cosign accepted, got %v", err)
	}
}

// decodedPayload is the statement in what cosign verify-attestation prints.
func decodedPayload(out string) string {
	for line := range strings.Lines(out) {
		var envelope struct{ Payload []byte }
		if json.Unmarshal([]byte(line), &envelope) == nil && len(envelope.Payload) > 0 {
			return string(envelope.Payload)
		}
	}
	return ""
}
