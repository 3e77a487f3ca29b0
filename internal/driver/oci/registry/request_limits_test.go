package registry

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// sessionWithServer returns an anonymous session for a repository on a loopback server.
func sessionWithServer(t *testing.T, o Options, serve http.HandlerFunc) (*Session, Repository) {
	t.Helper()
	server := httptest.NewServer(serve)
	t.Cleanup(server.Close)
	session, r := New(o).Open(false), repositoryNamed(t, server.Listener.Addr().String()+"/app")
	if err := session.LogInTo(t.Context(), r, func(string) {}); err != nil {
		t.Fatal(err)
	}
	return session, r
}

func TestLookupThatTimesOutNamesTheWait(t *testing.T) {
	t.Parallel()
	session, r := sessionWithServer(t, Options{LookupTime: 10 * time.Millisecond}, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	_, err := session.Head(t.Context(), r, "v1")
	if want := r.Host + " gave no answer within 10ms; check the registry, proxies and firewalls"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("want an error with %q, got %v", want, err)
	}
	session, r = sessionWithServer(t, Options{}, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v2/" {
			http.NotFound(w, r)
		}
	})
	if digest, err := session.Head(t.Context(), r, "v1"); digest != "" || err != nil {
		t.Errorf("want no digest and no error for a missing tag, got %q and %v", digest, err)
	}
}

func TestNumberOfAttachedDocumentsIsLimited(t *testing.T) {
	t.Parallel()
	const referrer = `{"schemaVersion": 2}`
	digest, size, err := v1.SHA256(strings.NewReader(referrer))
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		kind    string
		count   int
		refused bool
	}{
		"at the limit":         {"wanted", maxAttached, false},
		"above the limit":      {"wanted", maxAttached + 1, true},
		"many of another kind": {"other", maxAttached + 1, false},
	} {
		index := v1.IndexManifest{SchemaVersion: 2, MediaType: types.OCIImageIndex,
			Manifests: slices.Repeat([]v1.Descriptor{{MediaType: types.OCIManifestSchema1, Digest: digest, Size: size, ArtifactType: test.kind}}, test.count)}
		session, r := sessionWithServer(t, Options{}, func(w http.ResponseWriter, r *http.Request) {
			if strings.Contains(r.URL.Path, "/referrers/") {
				w.Header().Set("Content-Type", string(types.OCIImageIndex))
				_ = json.NewEncoder(w).Encode(index)
				return
			}
			_, _ = fmt.Fprint(w, referrer)
		})
		err := session.EachAttached(t.Context(), r, digest.String(), func(a Attached) bool { return a.Type == "wanted" }, func(Attached) bool { return true })
		if (err != nil) != test.refused || test.refused && !strings.Contains(err.Error(), "more than 64 documents of this kind") {
			t.Errorf("%s: want refused %t, got %v", name, test.refused, err)
		}
	}
}
