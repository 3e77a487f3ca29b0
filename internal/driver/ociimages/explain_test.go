package ociimages_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestALimitOnPullsHasARemedy(t *testing.T) {
	t.Parallel()
	const (
		limit  = "toomanyrequests: You have reached your unauthenticated pull rate limit."
		solve  = "ERROR: failed to build: failed to solve: "
		status = "unexpected status from HEAD request to https://r.test/v2/library/alpine/manifests/3: 429 Too Many Requests"
	)
	for name, test := range map[string]struct {
		output    string
		hasRemedy bool
	}{
		"the classic builder":               {limit, true},
		"BuildKit":                          {solve + "alpine:3: failed to resolve source metadata for docker.io/library/alpine:3: " + status, true},
		"a RUN step of the classic builder": {"429 Too Many Requests\nThe command '/bin/sh -c npm ci' returned a non-zero code: 1", false},
		"a RUN step of BuildKit":            {"0.5 " + limit + "\n" + solve + `process "crane pull a" did not complete successfully: exit code: 1`, false},
		"a missing image":                   {solve + "alpine:0: not found", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, s := newFixture(t, nil), newServer(t, nil)
			f.answer("fail-docker-build", test.output)
			_, err := f.reconcile(f.with("{app: {type: registry, repository: " + s.Host + "/app}}"))
			failure, ok := errors.AsType[*driver.Error](err)
			if !ok || !strings.Contains(failure.Detail, test.output) {
				t.Fatalf("want the builder's error, got %v", err)
			}
			if got := strings.Contains(failure.Fix, "docker login"); got != test.hasRemedy {
				t.Errorf("want a login as the remedy: %t, got %q", test.hasRemedy, failure.Fix)
			}
		})
	}
}
