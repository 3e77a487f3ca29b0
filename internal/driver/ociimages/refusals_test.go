package ociimages_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

// refuse answers with an error of the distribution API.
func refuse(w http.ResponseWriter, status int, code, message string) bool {
	w.WriteHeader(status)
	_, _ = fmt.Fprintf(w, `{"errors": [{"code": %q, "message": %q}]}`, code, message)
	return true
}

func isRead(r *http.Request) bool { return r.Method == http.MethodGet || r.Method == http.MethodHead }

func (f *fixture) logIn(s *server) {
	f.dockerConfig(`{"auths": {%q: {"username": "robot", "password": %q}}}`, s.Host, canary)
}

// A quay authorizes requests as Quay does. It grants no access to a missing repository, and creates that when an account that may do
// so requests a token to push.
type quay struct {
	mayCreate bool
	exists    atomic.Bool
}

func (q *quay) authorize(w http.ResponseWriter, r *http.Request) bool {
	switch {
	case r.URL.Path == "/v2/auth":
		if _, password, _ := r.BasicAuth(); password == canary && q.mayCreate && strings.Contains(r.FormValue("scope"), "push") {
			q.exists.Store(true)
		}
		_, _ = fmt.Fprintf(w, `{"token": "access-%t"}`, q.exists.Load())
		return true
	case r.Header.Get("Authorization") == "Bearer access-true":
		return false
	}
	w.Header().Set("WWW-Authenticate", `Bearer realm="https://quay.test/v2/auth",service="quay.test"`)
	return refuse(w, http.StatusUnauthorized, "UNAUTHORIZED", "access to the requested resource is not authorized")
}

func TestPushCreatesARepositoryThatAnswers401(t *testing.T) {
	t.Parallel()
	for _, mayCreate := range []bool{true, false} {
		image, _ := randomImage(t)
		q := &quay{mayCreate: mayCreate}
		f, s := newFixture(t, image), newServer(t, q.authorize)
		f.Options.Transport = redirect(s.Host)
		f.dockerConfig(`{"auths": {"quay.test": {"username": "robot", "password": %q}}}`, canary)
		u := f.with("{app: {type: registry, repository: quay.test/app}}")
		if plan, err := ociimages.New(f.Options).Plan(t.Context(), u); err != nil || plan.Changes.Create != 1 || q.exists.Load() {
			t.Fatalf("want a plan that creates no repository, got %s, %v, created: %t", plan.Changes, err, q.exists.Load())
		}
		_, err := f.reconcile(u)
		s.before(nil)
		if pushed := s.digest("app", authn.Anonymous) != ""; pushed != mayCreate || (err == nil) != mayCreate {
			t.Fatalf("may create: %t; got pushed: %t, %v", mayCreate, pushed, err)
		}
		if !mayCreate && (!strings.Contains(err.Error(), "push to quay.test/app") || len(f.calls(u)) > 0) {
			t.Errorf("want the missing permission before any build, got %v after %q", err, f.calls(u))
		}
	}
}

func TestReaderPlansAndVerifies(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	readOnly := func(w http.ResponseWriter, r *http.Request) bool {
		return !isRead(r) && refuse(w, http.StatusForbidden, "DENIED", "read only")
	}
	f, s := newFixture(t, image), newServer(t, readOnly)
	d, u := ociimages.New(f.Options), f.with("{app: {type: registry, repository: "+s.Host+"/app}}")
	if plan, err := d.Plan(t.Context(), u); err != nil || plan.Changes.Create != 1 {
		t.Errorf("want the plan of a new image, got %s, %v", plan.Changes, err)
	}
	s.before(nil)
	f.uris(u)
	s.before(readOnly)
	if plan, err := d.Plan(t.Context(), u); err != nil || plan.Changes.Any() {
		t.Errorf("want an empty plan, got %s, %v", plan.Changes, err)
	}
	if drift, err := d.Verify(t.Context(), u); err != nil || drift.Drifted {
		t.Errorf("want no drift, got %v, %v", drift, err)
	}
}

func TestRefusalNamesItsCause(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		// The registry refuses the writes of a deployment, or else the reads of a drift check.
		writes        bool
		status        int
		message, want string
	}{
		"a pull":           {false, http.StatusForbidden, "denied", "allow this account to pull from HOST/app"},
		"a push":           {true, http.StatusForbidden, "denied", "allow this account to push to HOST/app"},
		"an expired login": {false, http.StatusForbidden, "Your authorization token has expired.", "the login to HOST has expired; log in again"},
		"either cause": {false, http.StatusUnauthorized, "authentication required",
			"the login to HOST has expired or is wrong, or its account may not pull from HOST/app; log in again, or grant that permission"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, nil)
			s := newServer(t, func(w http.ResponseWriter, r *http.Request) bool {
				return r.URL.Path != "/v2/" && isRead(r) != test.writes && refuse(w, test.status, "DENIED", test.message)
			})
			f.logIn(s)
			u := f.with("{app: {type: registry, repository: " + s.Host + "/app}}")
			_, err := ociimages.New(f.Options).Verify(t.Context(), u)
			if test.writes {
				_, err = f.reconcile(u)
			}
			if want := strings.ReplaceAll(test.want, "HOST", s.Host); err == nil || !strings.HasSuffix(err.Error(), want) {
				t.Errorf("want %q, got %v", want, err)
			}
		})
	}
}

// immutableTags refuses a second write of any tag, as ECR does.
func immutableTags() func(http.ResponseWriter, *http.Request) bool {
	var written sync.Map
	return func(w http.ResponseWriter, r *http.Request) bool {
		_, name, isManifest := strings.Cut(r.URL.Path, "/manifests/")
		if r.Method != http.MethodPut || !isManifest || strings.HasPrefix(name, "sha256:") {
			return false
		}
		_, exists := written.LoadOrStore(r.URL.Path, true)
		return exists && refuse(w, http.StatusBadRequest, "TAG_INVALID",
			"The image tag '"+name+"' already exists in the 'app' repository and cannot be overwritten because the repository is immutable.")
	}
}

// deployTwoImages deploys two builds of one commit to a registry with immutable tags, as after a change of a build argument.
func deployTwoImages(t *testing.T, tags *document.Node) error {
	t.Helper()
	s := newServer(t, immutableTags())
	for _, argument := range []string{"first", "second", "second"} {
		image, _ := randomImage(t)
		f := newFixture(t, image)
		u := f.unit(fmt.Sprintf("{source: {path: app, revision: %s, inputHash: 'sha256:%s'}, build: {dockerfile: app/Dockerfile, "+
			"platform: linux/amd64, args: {A: %s}}, publish: {targets: {app: {type: registry, repository: %s/app}}}}",
			strings.Repeat("a", 40), inputHex, argument, s.Host))
		if tags != nil {
			u.Spec = u.Spec.With("publish", u.Spec.Get("publish").With("tags", tags))
		}
		if _, err := f.reconcile(u); err != nil {
			return err
		}
	}
	return nil
}

func TestExampleUnitsWorkWithImmutableTags(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/reference/drivers/ociimages.md")
	if err != nil {
		t.Fatal(err)
	}
	examples := 0
	for _, block := range strings.Split(string(page), "```yaml\n")[1:] {
		block, _, _ = strings.Cut(block, "```")
		example, err := document.Decode("example.yaml", []byte(block))
		if err != nil || example.Path("spec", "build") == nil {
			continue
		}
		examples++
		if err := deployTwoImages(t, example.Path("spec", "publish", "tags")); err != nil {
			t.Errorf("%v:\n%s", err, block)
		}
	}
	if examples < 2 {
		t.Errorf("found only %d examples", examples)
	}
}

func TestImmutableTagThatMustMoveIsExplained(t *testing.T) {
	t.Parallel()
	err := deployTwoImages(t, document.NewList(document.NewString("latest")))
	if want := "remove it from the Unit's tags"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("want %q, got %v", want, err)
	}
}
