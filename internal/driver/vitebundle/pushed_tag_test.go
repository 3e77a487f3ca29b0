package vitebundle_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
)

func TestTagMustNameTheBundleAfterThePush(t *testing.T) {
	t.Parallel()
	other := "sha256:" + strings.Repeat("0", 64)
	for name, test := range map[string]struct {
		// lookup answers the requests for the tag after the push, unless it is nil.
		lookup  http.HandlerFunc
		failure string
	}{
		"it does":    {},
		"it is gone": {http.NotFound, "the registry took the bundle, but does not have the tag"},
		"another push has moved it": {func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/vnd.oci.image.manifest.v1+json")
			w.Header().Set("Content-Length", "2")
			w.Header().Set("Docker-Content-Digest", other)
		}, "but the tag is " + other + " now, so another push overwrote the bundle"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			registry := f.server.Config.Handler
			var pushed atomic.Bool
			f.server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				isTag := strings.Contains(r.URL.Path, "/manifests/input-")
				if isTag && pushed.Load() && test.lookup != nil {
					test.lookup(w, r)
					return
				}
				if isTag && r.Method == http.MethodPut {
					pushed.Store(true)
				}
				registry.ServeHTTP(w, r)
			})
			if _, err := f.reconcile(); (err != nil) != (test.failure != "") || !strings.Contains(fmt.Sprint(err), test.failure) {
				t.Errorf("want the error %q, got %v", test.failure, err)
			}
		})
	}
}

// A plan tolerates a registry that it cannot read, but must not take its own cancellation for that.
func TestCancelledPlanOfABundleFails(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	d := vitebundle.New(f.options)
	if plan, err := d.Plan(t.Context(), f.unit()); err != nil || !strings.Contains(plan.Text, "it could not be looked up") {
		t.Errorf("want a plan without the registry, got %q and %v", plan.Text, err)
	}
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := d.Plan(cancelled, f.unit()); !errors.Is(err, context.Canceled) {
		t.Errorf("want context.Canceled, got %v", err)
	}
}
