package gitstate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/plumbing/transport/file"
	githttp "github.com/go-git/go-git/v5/plumbing/transport/http"
	"github.com/go-git/go-git/v5/plumbing/transport/ssh"
)

const defaultTimeout = time.Minute

// A remote is the repository that holds the state, and how to talk to it. Each of its operations is one session.
type remote struct {
	url      string // as configured; may hold a password, so it is never shown
	shown    string // without user name and password
	protocol string
	auth     *authenticator
	redactor *redactor
	timeout  time.Duration
	web      *web          // nil for remotes that are no http URLs
	maxWait  time.Duration // the longest Retry-After that a read honours

	mu            sync.Mutex
	defaultBranch string // as the last session told
	refs          map[string]plumbing.Hash
}

func newRemote(rawURL string, c Credentials, w *workspace, timeout, maxWait time.Duration) (*remote, error) {
	a, err := parseAddress(rawURL)
	if err != nil {
		return nil, err
	}
	r := &remote{url: rawURL, shown: a.shown, redactor: &redactor{}, timeout: timeout, maxWait: maxWait}
	for _, s := range a.secrets {
		r.redactor.add(s.user, s.text)
	}
	if r.timeout <= 0 {
		r.timeout = defaultTimeout
	}
	if w != nil && isRelativePath(rawURL) {
		r.url = absoluteFrom(w.root, rawURL)
	}
	endpoint, err := transport.NewEndpoint(r.url)
	if err != nil {
		return nil, errors.New("the remote's URL cannot be used; it must be https, ssh or a path (git remote get-url shows it)")
	}
	r.protocol = endpoint.Protocol
	switch r.protocol {
	case "file", "ssh":
	case "http", "https":
		r.web = newWeb(c.Web)
	default:
		return nil, fmt.Errorf("remote URL %s: the protocol %q is not supported; use https, ssh or a path", r.shown, r.protocol)
	}
	r.auth = newAuthenticator(r.url, endpoint, c, w, r.redactor, r.timeout)
	return r, nil
}

func (r *remote) close() {
	if r.web != nil {
		r.web.CloseIdleConnections()
	}
}

// session opens one session by a protocol's client, with credentials. It ends with ctx, or when nothing came or went for the
// time limit. A server that asks for
// credentials is asked again with those that Git's helpers know.
func (r *remote) session(
	ctx context.Context, use func(context.Context, transport.Transport, *transport.Endpoint, transport.AuthMethod) error,
) error {
	ctx, x, cancel := watch(ctx, r.timeout)
	defer cancel()
	attempt := func(auth transport.AuthMethod) error {
		endpoint, err := transport.NewEndpoint(r.url) // a session changes its endpoint when it is redirected
		if err != nil {
			return err
		}
		if auth != nil {
			endpoint.Password = "" // not both
		}
		if r.protocol == "ssh" {
			defer dialWithin(ctx, endpoint)()
		}
		err = use(ctx, r.client(), endpoint, auth)
		var silent *silenceError
		switch {
		case err == nil:
			return nil
		case errors.As(context.Cause(ctx), &silent):
			return silent // the library calls it cancelled
		case ctx.Err() != nil:
			return fmt.Errorf("%w: %w", ctx.Err(), err)
		}
		return answeredError(err, x.said())
	}
	if r.web != nil {
		if err := r.web.configure(ctx, r.auth.workspace, r.url); err != nil {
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

func (r *remote) client() transport.Transport {
	switch r.protocol {
	case "file":
		return file.DefaultClient
	case "ssh":
		return ssh.DefaultClient
	default:
		return githttp.NewClient(&http.Client{Transport: watched{headed{&r.web.Transport, r.auth.url, r.auth.beside}}})
	}
}
