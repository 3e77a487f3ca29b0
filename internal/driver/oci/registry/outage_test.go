package registry

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

func TestIsOutage(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		err  error
		want bool
	}{
		"maintenance":          {&transport.Error{StatusCode: http.StatusServiceUnavailable}, true},
		"a rate limit":         {&transport.Error{StatusCode: http.StatusTooManyRequests}, true},
		"a timeout":            {&url.Error{Err: context.DeadlineExceeded}, true},
		"a failed name server": {&url.Error{Err: &net.DNSError{IsTemporary: true}}, true},
		"an unknown host":      {&url.Error{Err: &net.DNSError{IsNotFound: true}}, false},
		"a refusal":            {&transport.Error{StatusCode: http.StatusForbidden}, false},
		"a failed login":       {errors.New("the credential helper failed"), false},
	} {
		if got := IsOutage(test.err); got != test.want {
			t.Errorf("%s: want %t, got %t", name, test.want, got)
		}
	}
}
