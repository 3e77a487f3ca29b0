package vitebundle_test

import (
	"io"
	"log"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	ggcr "github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
)

// empty takes everything out of the registry.
func (f *fixture) empty() {
	f.server.Config.Handler = ggcr.New(ggcr.Logger(log.New(io.Discard, "", 0)))
}

// uri reconciles and returns what the artifact names, which is recorded from then on.
func (f *fixture) uri() string {
	f.t.Helper()
	result, err := f.reconcile()
	if err != nil {
		f.t.Fatal(err)
	}
	f.recorded = result.Artifacts
	return result.Artifacts["frontend"].Path("bundle", "uri").Str()
}

func (f *fixture) tag() name.Tag {
	f.t.Helper()
	tag, err := name.NewTag(f.host + "/team/front:input-" + hex)
	if err != nil {
		f.t.Fatal(err)
	}
	return tag
}

// verifies sees what Verify says: a part of its text, "" for no drift.
func (f *fixture) verifies(want string) {
	f.t.Helper()
	drift, err := vitebundle.New(f.options).Verify(f.t.Context(), f.unit())
	if err != nil || drift.Drifted != (want != "") || !strings.Contains(drift.Text, want) || drift.Changes.Any() != drift.Drifted {
		f.t.Errorf("verify: want %q, got %v, %v, %q", want, err, drift.Changes, drift.Text)
	}
}

func TestABundleThatIsGone(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	first := f.uri()
	f.verifies("")

	// Only the tag was lost: the registry deletes it, the bundle stays.
	request, err := http.NewRequestWithContext(t.Context(), http.MethodDelete, f.server.URL+"/v2/team/front/manifests/input-"+hex, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil || response.StatusCode != http.StatusAccepted {
		t.Fatalf("delete the tag: %v, %v", response, err)
	}
	_ = response.Body.Close()
	f.verifies("is gone")
	calls := f.calls()
	if again := f.uri(); again != first || f.calls() != calls {
		t.Errorf("want %s tagged again without a build, got %s, %q", first, again, f.calls())
	}
	f.verifies("")

	// All is gone: the same source makes the same bundle.
	f.empty()
	f.verifies("is gone")
	if again := f.uri(); again != first || f.calls() == calls {
		t.Errorf("want %s built again, got %s, %q", first, again, f.calls())
	}

	// A build that gives something else is refused before anything is pushed, until that is accepted.
	f.empty()
	f.write("web/built/index.html", "other")
	_, digest, _ := strings.Cut(first, "@")
	if _, err := f.reconcile(); err == nil || !strings.Contains(err.Error(), digest) || !strings.Contains(err.Error(), "nothing was pushed") || !strings.Contains(err.Error(), "--accept-new-result") {
		t.Errorf("got %v", err)
	}
	if _, err := remote.Head(f.tag()); err == nil {
		t.Error("something was pushed")
	}
	f.accept = true
	if other := f.uri(); other == first {
		t.Errorf("want another digest than that of %s", first)
	}
	f.accept = false
	f.verifies("")
}

func TestATagThatMoved(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	first := f.uri()
	image, err := random.Image(10, 1)
	if err != nil {
		t.Fatal(err)
	}
	if err := remote.Write(f.tag(), image); err != nil {
		t.Fatal(err)
	}
	_, digest, _ := strings.Cut(first, "@")
	f.verifies(digest + " was recorded")
	moved, err := image.Digest()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.reconcile(); err == nil || !strings.Contains(err.Error(), digest) || !strings.Contains(err.Error(), moved.String()) {
		t.Errorf("want an error with both digests, got %v", err)
	}
	f.accept = true
	if _, err := f.reconcile(); err == nil || !strings.Contains(err.Error(), "it is not a frontend bundle") {
		t.Errorf("what is no bundle is never accepted, got %v", err)
	}
}
