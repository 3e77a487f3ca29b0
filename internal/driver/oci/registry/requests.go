package registry

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// answerTime is how long a registry may take to answer after it has the whole request: some store a large layer only then.
const answerTime = 3 * time.Minute

// lookupTime is how long one lookup may take, with all that the library repeats: a registry that hangs must not hold up the run.
const lookupTime = 20 * time.Second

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
		ResponseHeaderTimeout: answerTime,
	}
}

// Remote returns the request options for a repository. Call LogIn first.
func (s *Session) Remote(ctx context.Context, r Repository) []remote.Option {
	return []remote.Option{
		remote.WithContext(ctx), remote.WithAuth(s.logins[r.Text].auth), remote.WithTransport(s.client.options.Transport),
		remote.WithUserAgent("gitopsctr"),
	}
}

// Access returns the means to reach a repository, for library functions that take no options.
func (s *Session) Access(r Repository) (authn.Authenticator, http.RoundTripper) {
	return s.logins[r.Text].auth, s.client.options.Transport
}

// Head returns the digest that a tag has in a repository, "" when the registry has no such tag or repository.
func (s *Session) Head(ctx context.Context, r Repository, name string) (string, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, s.client.options.LookupTime,
		fmt.Errorf("no answer within %s", s.client.options.LookupTime))
	defer cancel()
	tag, options := r.Tag(name), s.Remote(ctx, r)
	head, err := remote.Head(tag, options...)
	if err == nil {
		return head.Digest.String(), nil
	}
	if !absent(err) && ctx.Err() == nil {
		// A HEAD response has no error body, and some registries omit the digest.
		var got *remote.Descriptor
		if got, err = remote.Get(tag, options...); err == nil {
			return got.Digest.String(), nil
		}
	}
	if absent(err) {
		return "", nil
	}
	if cause := context.Cause(ctx); errors.Is(ctx.Err(), context.DeadlineExceeded) && !errors.Is(cause, context.Canceled) {
		return "", &driver.Error{Op: "look up " + r.Tagged(name), Detail: r.Host + " gave " + cause.Error(), Err: err,
			Fix: "check the registry, proxies and firewalls (HTTPS_PROXY, NO_PROXY), then run again"}
	}
	return "", s.Error("look up "+r.Tagged(name), r, err)
}

// HeadDigest reports whether a repository has an image, with one request.
func (s *Session) HeadDigest(ctx context.Context, r Repository, digest string) (there bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.client.options.LookupTime)
	defer cancel()
	_, err = remote.Head(r.Digest(digest), s.Remote(ctx, r)...)
	if absent(err) {
		return false, nil
	}
	if err != nil {
		return false, s.Error("look up "+r.At(digest), r, err)
	}
	return true, nil
}

func absent(err error) bool {
	var answer *transport.Error
	return errors.As(err, &answer) && answer.StatusCode == http.StatusNotFound
}

// Error describes a registry's response without request bodies and URLs, which may contain tokens.
func (s *Session) Error(op string, r Repository, err error) error {
	e := &driver.Error{Op: op, Err: err}
	var answer *transport.Error
	var request *url.Error
	source := s.logins[r.Text].source
	switch {
	case errors.As(err, &answer):
		e.Detail = answerText(answer)
		switch answer.StatusCode {
		case http.StatusUnauthorized, http.StatusForbidden:
			e.Detail += " (access with: " + source + ")"
			e.Fix = fmt.Sprintf("log in to %s with an account that may pull from and push to %s", r.Host, r.Text)
		case http.StatusNotFound:
			e.Fix = "create the repository " + r.Text + ", if the registry does not do so by itself"
		case http.StatusTooManyRequests:
			e.Fix = "the registry limits requests; run again later"
		default:
			e.Fix = "check the registry and run again"
		}
	case errors.As(err, &request):
		e.Detail, e.Fix = request.Err.Error(), unreachable(r, request.Err)
	default:
		e.Detail = err.Error()
	}
	e.Detail = s.Redact(e.Detail)
	return e
}

// unreachable is the way out when a registry gave no answer.
func unreachable(r Repository, err error) string {
	var unknown x509.UnknownAuthorityError
	var wrongHost x509.HostnameError
	var certificate *tls.CertificateVerificationError
	switch {
	case errors.As(err, &unknown):
		return "name the certificate authority of " + r.Host + " in the variable SSL_CERT_FILE (a file in PEM format) or SSL_CERT_DIR of the job, and run again"
	case errors.As(err, &wrongHost):
		return "write the registry's name as its certificate has it, or give it a certificate for " + r.Host
	case errors.As(err, &certificate):
		return "renew or correct the certificate of " + r.Host + "; authorities of your own are named by SSL_CERT_FILE or SSL_CERT_DIR"
	case strings.Contains(err.Error(), "server gave HTTP response to HTTPS client"):
		return r.Host + " speaks plain HTTP, which is used only for localhost, names that end in .local and private addresses: enable HTTPS on the registry, or reach it by such a name"
	}
	return "see that " + r.Host + " can be reached from here, and run again"
}

// answerText is the status and the registry's own diagnostics; their free-form details are left out.
func answerText(answer *transport.Error) string {
	text := fmt.Sprintf("the registry answered %d %s", answer.StatusCode, http.StatusText(answer.StatusCode))
	var said []string
	for _, d := range answer.Errors {
		said = append(said, strings.TrimSuffix(string(d.Code)+": "+d.Message, ": "))
	}
	if len(said) > 0 {
		text += ": " + strings.Join(said, "; ")
	}
	return text
}
