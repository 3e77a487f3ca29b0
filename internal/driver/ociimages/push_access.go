package ociimages

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// checkPush returns an error if a registry would refuse the push. It runs before the build, which may take long.
func (p *publisher) checkPush(ctx context.Context) error {
	for _, l := range p.lookups {
		if err := p.probePush(ctx, l.target.Repository); err != nil {
			return err
		}
	}
	return nil
}

// probePush tests this job's permission to push to a repository, by starting an upload and cancelling it.
func (p *publisher) probePush(ctx context.Context, r registry.Repository) error {
	auth, transport := p.access.Access(r)
	if err := remote.CheckPushPermission(r.Tag(p.spec.Tag), staticKeychain{auth}, contextTransport{ctx, transport}); err != nil {
		return p.access.Error("push "+r.Tagged(p.spec.Tag), r, err)
	}
	return nil
}

// pushNotes returns a line of the plan for each registry that lacks the image and would refuse this job's push. These are not
// errors, because plan jobs are often read-only.
func (p *publisher) pushNotes(ctx context.Context) string {
	notes := make([]string, len(p.lookups))
	var group errgroup.Group
	for i, l := range p.lookups {
		if l.err != nil || l.digest != "" {
			continue
		}
		group.Go(func() error {
			if err := p.probePush(ctx, l.target.Repository); err != nil && ctx.Err() == nil {
				notes[i] = fmt.Sprintf("  this job may not do so, and one that does needs access: %s\n", err)
			}
			return nil
		})
	}
	_ = group.Wait() // the functions return no error
	return strings.Join(notes, "")
}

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
