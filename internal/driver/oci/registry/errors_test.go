package registry

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

func TestImmutableTagsAreRecognisedInEachWording(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]bool{
		"The image tag 'v1' cannot be overwritten because the repository is immutable.": true, // ECR
		"cannot update tag v1. The repository has enabled tag immutability":             true, // Google's Artifact Registry
		"the manifest of team/immutability is invalid":                                  false,
	} {
		response := &transport.Error{StatusCode: http.StatusBadRequest, Errors: []transport.Diagnostic{{Message: message}}}
		err := New(Options{}).Open(false).PushError("push", Repository{}, response)
		if got := strings.Contains(err.Error(), "remove it from the Unit's tags"); got != want {
			t.Errorf("want the remedy for immutable tags: %t, got %v", want, err)
		}
	}
}

func TestARateLimitAdvisesALoginOnlyWithoutOne(t *testing.T) {
	t.Parallel()
	r, err := ParseRepository("r.test/app")
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		logins       []Login
		advisesLogin bool
	}{
		"anonymous": {nil, true},
		"logged in": {[]Login{{Registry: r.Host, Username: "user", Password: "password"}}, false},
	} {
		s := New(Options{Env: []string{"HOME=" + t.TempDir()}, Logins: test.logins}).Open(false)
		if err := s.LogInTo(t.Context(), r, func(string) {}); err != nil {
			t.Fatal(err)
		}
		text := s.PushError("push", r, &transport.Error{StatusCode: http.StatusTooManyRequests}).Error()
		if got := strings.Contains(text, "log in to r.test"); got != test.advisesLogin || !strings.Contains(text, "run again later") {
			t.Errorf("%s: want a later run, and a login: %t; got %s", name, test.advisesLogin, text)
		}
	}
}
