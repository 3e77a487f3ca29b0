// Package transport fetches packs from and pushes packs to one Git remote over HTTP, SSH or a local path.
//
// It handles credentials, idle timeouts and retries of reads, and turns every failure into an error with a [Kind], a remedy
// and no secrets. It stores no objects: the caller decides what to request and where the pack goes.
package transport

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/plumbing/transport/file"
	githttp "github.com/go-git/go-git/v5/plumbing/transport/http"
	"github.com/go-git/go-git/v5/plumbing/transport/ssh"
)

const defaultTimeout = time.Minute

// A Remote is the client of one repository. Each operation opens its own session. It is safe for concurrent use.
type Remote struct {
	// IdleTimeout applies to the sessions that start after it is set.
	IdleTimeout time.Duration

	url      string // as configured; may hold a password, so it is never shown
	shown    string // without user name and password
	protocol string
	auth     *authenticator
	redactor *redactor
	web      *httpTransport // nil for remotes that are not http URLs
	ssh      *sshChoice     // nil unless the user's ssh may run
	maxWait  time.Duration  // the longest Retry-After that a read honours

	tokenWarning string // added to refusals

	rejectsTrees atomic.Bool // see fetchWithOptionalTrees

	mu            sync.Mutex
	defaultBranch string                   // see DefaultBranch
	refs          map[string]plumbing.Hash // see Refs
	atomic        bool                     // see Atomic
}

// Options configure a [Remote].
type Options struct {
	Credentials Credentials
	// Dir is the clone's directory, against which a relative path is resolved. Git runs commands there, to read the clone's
	// configuration. Both are unset without a clone.
	Dir string
	Git GitCommand
	// Untrusted reports that another user owns the clone, so that the commands in its configuration must not run.
	Untrusted bool
	// Environ is the environment of the user's ssh; nil means the process's own.
	Environ []string
	// IdleTimeout ends a session that transfers nothing for this long. The default is one minute.
	IdleTimeout time.Duration
	// MaxWait is the longest Retry-After that a read honours.
	MaxWait time.Duration
}

// New returns the client for the repository at an address. It validates the address, but does not use the network.
func New(rawURL string, o Options) (*Remote, error) {
	a, err := parseAddress(rawURL)
	if err != nil {
		return nil, err
	}
	if o.IdleTimeout <= 0 {
		o.IdleTimeout = defaultTimeout
	}
	r := &Remote{url: rawURL, shown: a.shown, redactor: &redactor{}, IdleTimeout: o.IdleTimeout, maxWait: o.MaxWait}
	for _, s := range a.secrets {
		r.redactor.add(s.user, s.text)
	}
	if o.Dir != "" && isRelativePath(rawURL) {
		r.url = filepath.Join(o.Dir, rawURL)
	}
	endpoint, err := transport.NewEndpoint(r.url)
	if err != nil {
		return nil, errors.New("the remote's URL cannot be used; it must be https, ssh or a path (git remote get-url shows it)")
	}
	r.protocol = endpoint.Protocol
	switch r.protocol {
	case "file", "ssh":
	case "http", "https":
		r.web = newHTTPTransport(o.Credentials.Web)
	default:
		return nil, fmt.Errorf("remote URL %s: the protocol %q is not supported; use https, ssh or a path", r.shown, r.protocol)
	}
	r.auth = newAuthenticator(r.url, endpoint, o.Credentials, o.Git, r.redactor, r.IdleTimeout)
	r.tokenWarning = r.auth.tokenWarning()
	r.ssh = newSSHChoice(r.url, endpoint, o)
	return r, nil
}

// String returns the address without credentials.
func (r *Remote) String() string { return r.shown }

// Secrets returns the passwords and tokens that are known so far, in all encodings that need redaction.
func (r *Remote) Secrets() []string {
	r.redactor.mu.RLock()
	defer r.redactor.mu.RUnlock()
	return slices.Clone(r.redactor.secrets)
}

// Close releases idle connections.
func (r *Remote) Close() {
	if r.web != nil {
		r.web.CloseIdleConnections()
	}
}

// A sessionFunc opens a session and uses it.
type sessionFunc func(context.Context, transport.Transport, *transport.Endpoint, transport.AuthMethod) error

// builtInSession runs use with go-git's client, credentials and an idle timeout. If the server demands authentication, it runs use once
// more with credentials from Git's helpers.
func (r *Remote) builtInSession(ctx context.Context, use sessionFunc) error {
	ctx, _, cancel := watch(ctx, r.IdleTimeout)
	defer cancel()
	attempt := func(auth transport.AuthMethod) error {
		endpoint, err := transport.NewEndpoint(r.url) // a session changes its endpoint when it is redirected
		if err != nil {
			return err
		}
		if auth != nil {
			endpoint.Password = "" // auth replaces the password in the URL
		}
		if r.protocol == "ssh" {
			defer dialWithin(ctx, endpoint)()
		}
		return sessionError(ctx, use(ctx, r.client(), endpoint, auth))
	}
	if r.web != nil {
		if err := r.web.configure(ctx, r.auth.git, r.url); err != nil {
			return err
		}
	}
	auth, err := within(ctx, func() (transport.AuthMethod, error) { return r.auth.method(ctx) }, func(transport.AuthMethod) {})
	if err != nil {
		return err
	}
	err = attempt(auth)
	if errors.Is(err, transport.ErrAuthenticationRequired) {
		if auth, ok := r.auth.ask(ctx); ok {
			return attempt(auth)
		}
	}
	return err
}

// sessionError adds the cause that a session's context and monitor have recorded to its error, which may be nil.
func sessionError(ctx context.Context, err error) error {
	var silent *idleTimeoutError
	switch {
	case err == nil:
		return nil
	case errors.As(context.Cause(ctx), &silent):
		return silent // go-git would report a cancellation
	case ctx.Err() != nil:
		return fmt.Errorf("%w: %w", ctx.Err(), err)
	}
	return withResponse(err, monitorOf(ctx).lastResponse())
}

// client returns go-git's transport for the remote's protocol.
func (r *Remote) client() transport.Transport {
	switch r.protocol {
	case "file":
		return file.DefaultClient
	case "ssh":
		return ssh.DefaultClient
	default:
		return githttp.NewClient(&http.Client{Transport: monitoredTransport{headerTransport{&r.web.Transport, r.auth.url, r.auth.extraHeaders}}})
	}
}

// within runs a call that takes no context, and returns early if ctx ends. If the call succeeds after that, its result is passed
// to late, which can release it.
func within[T any](ctx context.Context, call func() (T, error), late func(T)) (T, error) {
	type outcome struct {
		value T
		err   error
	}
	done := make(chan outcome, 1)
	go func() {
		value, err := call()
		done <- outcome{value, err}
	}()
	select {
	case o := <-done:
		return o.value, o.err
	case <-ctx.Done():
		go func() {
			if o := <-done; o.err == nil {
				late(o.value)
			}
		}()
		var none T
		return none, context.Cause(ctx)
	}
}
