package ociimages_test

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

// A promoted is a Unit whose tested image is in the registry dev, and which publishes to prod. Its own build gives another image.
type promoted struct {
	*fixture
	dev, prod     *server
	u             driver.Unit
	tested, built string
}

func newPromoted(t *testing.T) *promoted {
	tested, testedDigest := randomImage(t)
	built, builtDigest := randomImage(t)
	p := &promoted{fixture: newFixture(t, built), dev: newServer(t, nil), prod: newServer(t, nil), tested: testedDigest, built: builtDigest}
	p.buildx()
	p.dev.put("app", tested)
	p.u = p.with("{main: {type: registry, repository: " + p.prod.Host + "/app}}")
	p.offer(testedDigest)
	return p
}

func (p *promoted) offer(digest string) {
	p.u.Spec = resource.WithTestedImage(p.u.Spec, p.dev.Host+"/app@"+digest)
}

// deploy reconciles the Unit, checks the digest of its image, and records the result.
func (p *promoted) deploy(want string) driver.Result {
	p.t.Helper()
	p.u.TempDir = p.t.TempDir()
	result, err := p.reconcile(p.u)
	if err != nil {
		p.t.Fatal(err)
	}
	if got := result.Artifacts["containers"].Path("images", "main", "uri").Str(); got != p.prod.Host+"/app@"+want {
		p.t.Fatalf("want %s, got %s\n%s", want, got, p.Log)
	}
	p.u.Previous.Recorded, p.u.Previous.State, p.u.Mode = result.Artifacts, result.State, driver.Mode{}
	return result
}

func (p *promoted) checkNoDrift() {
	p.t.Helper()
	if drift, err := ociimages.New(p.Options).Verify(p.t.Context(), p.u); err != nil || drift.Drifted {
		p.t.Errorf("want no drift, got %q, %v", drift.Text, err)
	}
}

// answering returns a registry's rule that answers the requests with a method and a part of their path.
func answering(status int, method, part string) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, r *http.Request) bool {
		if !strings.HasPrefix(r.Method, method) || !strings.Contains(r.URL.Path, part) {
			return false
		}
		w.WriteHeader(status)
		_, _ = io.WriteString(w, `{"errors": [{"code": "DENIED", "message": "no"}]}`)
		return true
	}
}

func TestTestedImageIsCopiedOrElseBuilt(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		given func(*promoted)
		// warning is part of the warning of a build, and "" for a copy. planBuilds is set if a plan can know of that build.
		warning    string
		planBuilds bool
	}{
		"it can be read": {given: func(*promoted) {}},
		"the Unit's tag has an earlier build": {given: func(p *promoted) {
			earlier, _ := randomImage(p.t)
			p.prod.put("app", earlier)
		}},
		"it is gone": {given: func(p *promoted) { p.offer("sha256:" + inputHex) }, warning: "it is gone from its registry", planBuilds: true},
		"the job has no login": {given: func(p *promoted) { p.dev.before(requireLogin("dev", "example")) },
			warning: "with an account that may pull from"},
		"its layers may not be downloaded": {given: func(p *promoted) { p.dev.before(answering(http.StatusForbidden, "GET", "/blobs/")) },
			warning: "with an account that may pull from"},
		"it lacks the required signature": {given: func(p *promoted) {
			key := newKeyPair(p.t)
			p.Options.Attestations = attestation.New(key.isRequired(key.signs(attestation.Options{})))
		}, warning: "GITOPSCTR_REQUIRE_SIGNED_IMAGES", planBuilds: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPromoted(t)
			test.given(p)
			copies, want := test.warning == "", p.built
			if copies {
				want = p.tested
			}
			plan, err := ociimages.New(p.Options).Plan(t.Context(), p.u)
			if err != nil || (plan.Changes.Publication == driver.BuildImage) != test.planBuilds || (plan.Artifacts != nil) != copies {
				t.Errorf("the plan has the artifacts %v and the error %v:\n%s", plan.Artifacts, err, plan.Text)
			}
			if digest, err := ociimages.New(p.Options).Rehearse(t.Context(), p.u); digest != want {
				t.Errorf("want the rehearsal to give %s, got %s, %v", want, digest, err)
			}
			warnings := strings.Join(p.deploy(want).Warnings, "\n")
			if p.fixture.built() == copies || (warnings == "") != copies || !strings.Contains(warnings, test.warning) {
				t.Errorf("want a copy: %t, and the warning %q; got %q and the calls %q", copies, test.warning, warnings, p.calls(p.u))
			}

			// The image stays, whether or not the tested one can be read now.
			p.dev.before(nil)
			p.deploy(want)
			p.dev.http.Close()
			p.deploy(want)
			p.checkNoDrift()
		})
	}
}

func TestOutageOfTheTestedRegistryFailsTheRun(t *testing.T) {
	t.Parallel()
	for name, breakDown := range map[string]func(*server){
		"no answer": func(s *server) { s.http.Close() },
		"an error":  func(s *server) { s.before(answering(http.StatusNotImplemented, "", "/app/")) },
		"of blobs":  func(s *server) { s.before(answering(http.StatusNotImplemented, "", "/blobs/")) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPromoted(t)
			breakDown(p.dev)
			if _, err := p.reconcile(p.u); err == nil || !strings.Contains(err.Error(), p.dev.Host) || p.fixture.built() {
				t.Errorf("want an error and no build, got %v and the calls %q", err, p.calls(p.u))
			}
		})
	}
}

func TestRebuildReplacesTheTestedImageUntilTheNextDocument(t *testing.T) {
	t.Parallel()
	p := newPromoted(t)
	copied := p.deploy(p.tested)
	p.u.Mode.Rebuild = true
	rebuilt := p.deploy(p.built)
	p.deploy(p.built)
	p.checkNoDrift()

	for want, restored := range map[string]driver.Result{p.tested: copied, p.built: rebuilt} {
		p.u.Mode.RolledBack = true
		p.u.Previous = driver.Previous{}
		drivertest.Wire(&p.u, drivertest.Stubs{EarlierArtifacts: func(context.Context) map[string]*document.Node { return restored.Artifacts }})
		p.deploy(want)
	}
}

func TestSharedRepositoryNeedsNoPushForTheTestedImage(t *testing.T) {
	t.Parallel()
	p := newPromoted(t)
	p.prod = p.dev
	p.u = p.with("{main: {type: registry, repository: " + p.prod.Host + "/app}}")
	p.offer(p.tested)
	p.dev.before(answering(http.StatusForbidden, "P", ""))
	p.deploy(p.tested)
	p.checkNoDrift()
}

// The copy of an image for two platforms has dev's signature and SBOMs, and gets those of prod's job too.
func TestTestedImageGetsTheAttestationsOfItsJob(t *testing.T) {
	t.Parallel()
	p := newPromoted(t)
	index, err := random.Index(64, 1, 2)
	if err != nil {
		t.Fatal(err)
	}
	manifest, err := index.IndexManifest()
	if err != nil {
		t.Fatal(err)
	}
	if err := remote.WriteIndex(p.dev.ref("app"), index); err != nil {
		t.Fatal(err)
	}
	digest, devKey, prodKey := digestOf(t, index), newKeyPair(t), newKeyPair(t)
	p.Options.Attestations = attestation.New(devKey.signs(attestation.Options{}))
	p.uris(record(p.with("{main: {type: registry, repository: "+p.dev.Host+"/app}}"), "main", p.dev.Host+"/app@"+digest))

	p.tool("syft", `for a in "$@"; do case $a in spdx-json=*) echo '{"spdxVersion": "SPDX-2.3"}' > "${a#spdx-json=}" ;; esac; done`)
	p.Options.Attestations = attestation.New(devKey.isRequired(prodKey.signs(attestation.Options{SBOM: true, Provenance: true})))
	p.offer(digest)
	p.deploy(digest)
	const bundle = "application/vnd.dev.sigstore.bundle.v0.3+json "
	want := map[string][]string{digest: {signatureBundle, signatureBundle, bundle + attestation.Provenance}}
	for _, platform := range manifest.Manifests {
		want[platform.Digest.String()] = []string{bundle + attestation.SPDX}
	}
	for subject, types := range want {
		if diff := cmp.Diff(slices.Sorted(slices.Values(types)), p.prod.referrers("app", subject)); diff != "" {
			t.Errorf("beside %s (-want +got):\n%s", subject, diff)
		}
	}
	p.Options.Attestations = attestation.New(prodKey.isRequired(attestation.Options{}))
	p.deploy(digest)
}

func TestImmutableTagStaysOnlyOnAnEarlierBuildOfTheSameCode(t *testing.T) {
	t.Parallel()
	for name, sameCode := range map[string]bool{"a rebuilt image": true, "new code": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPromoted(t)
			p.u.Spec = p.u.Spec.With("publish", p.u.Spec.Get("publish").With("tags", document.NewList(document.NewString("v1"))))
			p.deploy(p.tested)
			deployed := p.u.Spec
			p.u.Previous = driver.Previous{}
			drivertest.Wire(&p.u, drivertest.Stubs{DeployedSpec: func(context.Context) *document.Node { return deployed },
				SameInputs: func(context.Context) bool { return sameCode }})
			next, digest := randomImage(t)
			p.dev.put("app", next)
			p.offer(digest)
			p.prod.before(answering(http.StatusBadRequest, "PUT", "/manifests/v1"))
			if !sameCode {
				if _, err := p.reconcile(p.u); err == nil || !strings.Contains(err.Error(), "/app:v1") {
					t.Errorf("want the run to fail for the tag, got %v", err)
				}
				return
			}
			if warnings := p.deploy(digest).Warnings; len(warnings) != 1 || !strings.Contains(warnings[0], "/app:v1 stays on "+p.tested) {
				t.Errorf("want a warning about the tag, got %q", warnings)
			}
			p.checkNoDrift()
			p.u.Previous.State = ""
			if drift, _ := ociimages.New(p.Options).Verify(t.Context(), p.u); !drift.Drifted {
				t.Error("want drift for a tag that no deployment has left there")
			}
		})
	}
}

func TestBuildsThatMayReadTheVariablesOfTheirJob(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		spec, build, settings string
		want                  bool
	}{
		"arguments and SSH":      {build: ", args: {A: b}", settings: "ssh: [default]"},
		"prepare":                {spec: ", prepare: [make]", settings: "{}", want: true},
		"a secret":               {build: ", secrets: {npm: NPM_TOKEN}", settings: "{}", want: true},
		"a secret of the file":   {settings: "secrets: {npm: NPM_TOKEN}", want: true},
		"a variable for a login": {spec: ", env: {AWS_PROFILE: prod}", settings: "{}"},
	} {
		f := newFixture(t, nil)
		tree := sourceTree{fstest.MapFS{"app/Dockerfile": {Data: []byte("FROM scratch\n")}, "app/Dockerfile.build.yaml": {Data: []byte(test.settings)}}}
		u := f.unit("{build: {dockerfile: app/Dockerfile, platform: linux/amd64" + test.build + "}" + test.spec + "}")
		if got := ociimages.New(f.Options).Analyze(driver.Subject{Spec: u.Spec, Tree: tree}).ReadsJobVariables; got != test.want {
			t.Errorf("%s: want %t, got %t", name, test.want, got)
		}
	}
}
