package registry

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// responseTimeout limits the wait for a response after the whole request is sent. It is long, because some registries store a
// large layer only then.
const responseTimeout = 3 * time.Minute

// defaultLookupTimeout limits one lookup, including the library's retries, so that a registry that hangs does not block the
// run.
const defaultLookupTimeout = 20 * time.Second

// newTransport returns the library's transport with a response timeout.
func newTransport() http.RoundTripper {
	return &http.Transport{
		Proxy:                 http.ProxyFromEnvironment,
		DialContext:           (&net.Dialer{Timeout: 10 * time.Second, KeepAlive: 30 * time.Second}).DialContext,
		ForceAttemptHTTP2:     true,
		MaxIdleConnsPerHost:   16,
		IdleConnTimeout:       90 * time.Second,
		TLSHandshakeTimeout:   10 * time.Second,
		ExpectContinueTimeout: time.Second,
		ResponseHeaderTimeout: responseTimeout,
	}
}

// Remote returns the request options for a repository. Call LogIn first.
func (s *Session) Remote(ctx context.Context, r Repository) []remote.Option {
	return []remote.Option{
		remote.WithContext(ctx), remote.WithAuth(s.logins[r.Text].auth), remote.WithTransport(s.client.options.Transport),
		remote.WithUserAgent("gitopsctr"),
	}
}

// Head returns the digest that a tag has in a repository, or "" if the registry has no such tag or repository.
func (s *Session) Head(ctx context.Context, r Repository, tag string) (string, error) {
	found, err := s.describeTag(ctx, r, tag)
	if found == nil {
		return "", err
	}
	return found.Digest.String(), nil
}

// describeTag returns the manifest that a tag names, or nil.
func (s *Session) describeTag(ctx context.Context, r Repository, tag string) (*v1.Descriptor, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, s.client.options.LookupTime,
		fmt.Errorf("no answer within %s", s.client.options.LookupTime))
	defer cancel()
	found, err := resolve(ctx, r.Tag(tag), s.Remote(ctx, r))
	if isNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, s.lookupError(ctx, r, tag, err)
	}
	return found, nil
}

// resolve returns the manifest of a tag or digest. If a HEAD request fails, it tries GET, because a HEAD response has no error body and
// some registries omit the digest from it.
func resolve(ctx context.Context, ref name.Reference, options []remote.Option) (*v1.Descriptor, error) {
	head, err := remote.Head(ref, options...)
	switch {
	case err == nil:
		return head, nil
	case isNotFound(err) || ctx.Err() != nil:
		return nil, err
	}
	got, err := remote.Get(ref, options...)
	if err != nil {
		return nil, err
	}
	return &got.Descriptor, nil
}

// lookupError returns the error for a failed lookup of a tag, with its own remedy for a timeout.
func (s *Session) lookupError(ctx context.Context, r Repository, tag string, err error) error {
	cause := context.Cause(ctx)
	timedOut := errors.Is(ctx.Err(), context.DeadlineExceeded) && !errors.Is(cause, context.Canceled)
	if timedOut {
		return &driver.Error{Op: "look up " + r.Tagged(tag), Detail: r.Host + " gave " + cause.Error(), Err: err,
			Fix: "check the registry, proxies and firewalls (HTTPS_PROXY, NO_PROXY), then run again"}
	}
	return s.Error("look up "+r.Tagged(tag), r, err)
}

// HeadDigest reports whether a repository has a manifest. It does not look into an index.
func (s *Session) HeadDigest(ctx context.Context, r Repository, digest string) (exists bool, err error) {
	found, err := s.describeDigest(ctx, r, digest)
	return found != nil, err
}

// describeDigest returns the manifest with a digest, or nil.
func (s *Session) describeDigest(ctx context.Context, r Repository, digest string) (*v1.Descriptor, error) {
	ctx, cancel := context.WithTimeout(ctx, s.client.options.LookupTime)
	defer cancel()
	found, err := resolve(ctx, r.Digest(digest), s.Remote(ctx, r))
	if isNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, s.Error("look up "+r.At(digest), r, err)
	}
	return found, nil
}

func isNotFound(err error) bool { return hasStatus(err, http.StatusNotFound) }

// IsRefusal reports whether a registry has refused a request for lack of a login or a permission.
func IsRefusal(err error) bool {
	return hasStatus(err, http.StatusUnauthorized) || hasStatus(err, http.StatusForbidden)
}

// IsOutage reports whether a registry did not respond, failed, or asked to come back later. A host name that does not exist is no outage:
// the registry is then in another network.
func IsOutage(err error) bool {
	if response, ok := errors.AsType[*transport.Error](err); ok {
		return response.StatusCode >= http.StatusInternalServerError || response.StatusCode == http.StatusTooManyRequests
	}
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		return !lookup.IsNotFound
	}
	_, isNetwork := errors.AsType[net.Error](err)
	return isNetwork || errors.Is(err, io.ErrUnexpectedEOF)
}

// IsRejection reports whether a registry has answered a request with an error that a repetition would get too. Registries share no status
// for an immutable tag.
func IsRejection(err error) bool {
	_, answered := errors.AsType[*transport.Error](err)
	return answered && !IsOutage(err) && !hasStatus(err, http.StatusUnauthorized)
}

func hasStatus(err error, status int) bool {
	var response *transport.Error
	return errors.As(err, &response) && response.StatusCode == status
}
