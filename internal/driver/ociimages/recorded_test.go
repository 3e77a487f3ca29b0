package ociimages_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/authn"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

// buildx lets the docker script build by BuildKit, which keeps the digest of the image given.
func (f *fixture) buildx() {
	f.answer("buildx-version", "github.com/docker/buildx v0.30.1 x")
	f.answer("buildx-inspect", "Driver: docker-container\n")
}

// record gives the Unit the artifact of a Receipt.
func record(u driver.Unit, target, uri string) driver.Unit {
	image := document.NewMap(document.NewField("uri", document.NewString(uri)))
	u.Previous.Recorded = map[string]*document.Node{"containers": document.NewMap(document.NewField("images", document.NewMap(document.NewField(target, image))))}
	return u
}

func (f *fixture) built() bool {
	calls, err := os.ReadFile(filepath.Join(f.bin, "calls"))
	return err == nil && strings.Contains(string(calls), "build --platform")
}

func TestAVanishedImageIsHealed(t *testing.T) {
	t.Parallel()
	image, digest := randomImage(t)
	_, other := randomImage(t)
	for name, test := range map[string]struct {
		// untagged: the registry has the recorded image, without the tag. tagged: it has the image under the tag.
		untagged, tagged bool
		recorded         string
		accept           bool
		wantBuild        bool
		want             string
		wantErr          []string
	}{
		"built again, with the same digest":          {recorded: digest, wantBuild: true, want: digest},
		"only the tag was lost":                      {untagged: true, recorded: digest, want: digest},
		"built again, with another digest":           {recorded: other, wantBuild: true, wantErr: []string{"HOST/app@" + other + " is gone", "gave " + digest, "--accept-new-result"}},
		"built again, with another that is accepted": {recorded: other, accept: true, wantBuild: true, want: digest},
		"a tag that somebody moved":                  {tagged: true, recorded: other, wantErr: []string{"recorded HOST/app@" + other, "the tag is HOST/app@" + digest, "--accept-new-result"}, want: digest},
		"a tag that somebody moved, accepted":        {tagged: true, recorded: other, accept: true, want: digest},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, s := newFixture(t, image), newServer(t, nil)
			f.buildx()
			if test.tagged {
				s.put("app", image)
			}
			if test.untagged {
				if err := remote.Write(s.ref("app").Context().Digest(digest), image); err != nil {
					t.Fatal(err)
				}
			}
			u := record(f.with("{app: {type: registry, repository: "+s.Host+"/app}}"), "app", s.Host+"/app@"+test.recorded)
			u.Mode.AcceptNewResult = test.accept
			_, err := f.reconcile(u)
			if (err != nil) != (test.wantErr != nil) {
				t.Fatalf("want an error: %t, got %v", test.wantErr != nil, err)
			}
			for _, want := range test.wantErr {
				if want = strings.ReplaceAll(want, "HOST", s.Host); !strings.Contains(err.Error(), want) {
					t.Errorf("want %q in: %v", want, err)
				}
			}
			if got := s.digest("app", authn.Anonymous); got != test.want {
				t.Errorf("want the tag to be %q, got %q", test.want, got)
			}
			if got := f.built(); got != test.wantBuild {
				t.Errorf("want a build: %t, got %t", test.wantBuild, got)
			}
		})
	}
}

// publishMeanwhile lets another run publish an image after the first n lookups of the tag.
func (s *server) publishMeanwhile(n int32, i v1.Image) {
	var looked atomic.Int32
	s.before(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodHead && strings.HasSuffix(r.URL.Path, "/app/manifests/"+tag) && looked.Add(1) == n+1 {
			s.before(nil)
			s.put("app", i)
		}
		return false
	})
}

func TestTheImageOfARunThatWasFasterIsTaken(t *testing.T) {
	t.Parallel()
	ours, _ := randomImage(t)
	theirs, digest := randomImage(t)
	f, s := newFixture(t, ours), newServer(t, nil)
	f.buildx()
	s.publishMeanwhile(1, theirs)
	want := []string{"app=" + s.Host + "/app@" + digest, "copy=" + s.Host + "/copy@" + digest}
	got := f.uris(f.with("{app: {type: registry, repository: " + s.Host + "/app}, copy: {type: registry, repository: " + s.Host + "/copy}}"))
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if got := s.digest("copy", authn.Anonymous); got != digest || !f.built() {
		t.Errorf("want the faster run's image %s everywhere after a build, got %s", digest, got)
	}
}

func TestATagThatIsAnotherImageAfterThePushIsAnError(t *testing.T) {
	t.Parallel()
	ours, digest := randomImage(t)
	theirs, other := randomImage(t)
	f, s := newFixture(t, ours), newServer(t, nil)
	f.buildx()
	s.publishMeanwhile(3, theirs) // the push itself looks once
	_, err := f.reconcile(f.with("{app: {type: registry, repository: " + s.Host + "/app}}"))
	if err == nil || !strings.Contains(err.Error(), digest+" was pushed, but the tag is "+other) {
		t.Errorf("want both digests, got %v", err)
	}
}

func TestVerifyAsksOncePerTarget(t *testing.T) {
	t.Parallel()
	image, digest := randomImage(t)
	_, other := randomImage(t)
	for name, test := range map[string]struct {
		there    bool
		recorded string
		want     string
	}{
		"as recorded": {there: true, recorded: digest},
		"gone":        {recorded: digest, want: "  HOST/app:" + tag + " is gone\n"},
		"moved":       {there: true, recorded: other, want: "  HOST/app:" + tag + " is " + digest + ", but " + other + " was recorded\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, s := newFixture(t, nil), newServer(t, nil)
			if test.there {
				s.put("app", image)
			}
			var asked atomic.Int32
			s.before(func(_ http.ResponseWriter, r *http.Request) bool {
				if strings.Contains(r.URL.Path, "/manifests/") {
					asked.Add(1)
				}
				return false
			})
			u := record(f.with("{app: {type: registry, repository: "+s.Host+"/app}}"), "app", s.Host+"/app@"+test.recorded)
			drift, err := ociimages.New(f.Options).Verify(t.Context(), u)
			if err != nil {
				t.Fatal(err)
			}
			want := strings.ReplaceAll(test.want, "HOST", s.Host)
			if drift.Drifted != (want != "") || drift.Text != want {
				t.Errorf("want drift %q, got %t %q", want, drift.Drifted, drift.Text)
			}
			if got := asked.Load(); got != 1 {
				t.Errorf("want one request for the tag, got %d", got)
			}
		})
	}
}

func TestVerifyWithoutRegistry(t *testing.T) {
	t.Parallel()
	f := newFixture(t, nil)
	drift, err := ociimages.New(f.Options).Verify(t.Context(), f.with("{app: {type: kind, cluster: dev}}"))
	if err != nil || drift.Unchecked == "" {
		t.Errorf("want an unchecked Unit, got %+v, %v", drift, err)
	}
}
