package registry

import (
	"context"
	"net/http"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// CheckPush tests the permission to push a tag, by starting an upload and cancelling it.
func (s *Session) CheckPush(ctx context.Context, r Repository, tag string) error {
	keys := staticKeychain{s.logins[r.Text].auth}
	if err := remote.CheckPushPermission(r.Tag(tag), keys, contextTransport{ctx, s.client.options.Transport}); err != nil {
		return s.PushError("push "+r.Tagged(tag), r, err)
	}
	return nil
}

// MayBeMissing reports whether the error of a lookup may mean that the repository does not exist yet. Quay answers 401 for such a
// repository, and creates it when a push begins. A deployment therefore calls CheckPush and repeats the lookup. A plan must not.
func (s *Session) MayBeMissing(r Repository, lookupErr error) bool {
	return hasStatus(lookupErr, http.StatusUnauthorized) && !s.isAnonymous(r)
}

func (s *Session) isAnonymous(r Repository) bool { return s.logins[r.Text].auth == authn.Anonymous }

// A staticKeychain returns the same credentials for every registry.
type staticKeychain struct{ authn.Authenticator }

// Resolve implements authn.Keychain.
func (k staticKeychain) Resolve(authn.Resource) (authn.Authenticator, error) {
	return k.Authenticator, nil
}

// A contextTransport adds a context to every request, because remote.CheckPushPermission takes none.
type contextTransport struct {
	ctx  context.Context //nolint:containedctx // the function that uses the transport takes no context
	next http.RoundTripper
}

func (t contextTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	return t.next.RoundTrip(r.WithContext(t.ctx))
}
