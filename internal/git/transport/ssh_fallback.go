package transport

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/go-git/go-git/v5/plumbing/transport"
)

// An sshFallback chooses between the built-in SSH client and the user's ssh. The built-in client is first, unless it would connect to
// the wrong place. Once only ssh has reached the repository, it serves the remaining sessions.
type sshFallback struct {
	target  sshTarget
	options Options

	mu       sync.Mutex
	searched bool
	ssh      *openSSH

	needed atomic.Bool
}

// newSSHFallback returns nil if the user's ssh must not run for a remote.
func newSSHFallback(address string, ep *transport.Endpoint, o Options) *sshFallback {
	if ep.Protocol != "ssh" || o.Credentials.UserSSH == nil {
		return nil
	}
	target, safe := parseSSHTarget(address, ep)
	if !safe {
		return nil
	}
	return &sshFallback{target: target, options: o}
}

// program returns the user's ssh, or nil if it cannot be used. The receiver may be nil.
func (f *sshFallback) program(ctx context.Context) *openSSH {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.searched {
		search, cancel := context.WithTimeout(ctx, f.options.IdleTimeout)
		defer cancel()
		f.ssh = findOpenSSH(search, f.target, f.options)
		f.searched = ctx.Err() == nil
	}
	return f.ssh
}

// session runs use with the client that reaches the remote.
func (r *Remote) session(ctx context.Context, use sessionFunc) error {
	ssh := r.fallback.program(ctx)
	if ssh == nil {
		return r.builtInSession(ctx, use)
	}
	if ssh.rerouted || r.fallback.needed.Load() {
		return r.openSSHSession(ctx, ssh, use)
	}
	builtInErr := r.builtInSession(ctx, use)
	if !isConnectError(builtInErr) || ctx.Err() != nil {
		return builtInErr
	}
	err := r.openSSHSession(ctx, ssh, use)
	if err == nil {
		r.fallback.needed.Store(true)
	}
	if isConnectError(err) && classify(builtInErr, builtInErr.Error()).Transient() {
		return builtInErr // a retry may succeed without ssh
	}
	return err
}

// openSSHSession runs use with the user's ssh and an idle timeout.
func (r *Remote) openSSHSession(ctx context.Context, ssh *openSSH, use sessionFunc) error {
	ctx, _, cancel := watch(ctx, r.IdleTimeout)
	defer cancel()
	return sessionError(ctx, use(ctx, openSSHTransport{ctx, ssh}, nil, nil))
}

// A connectError is a failure before the server has advertised its refs. No request was sent, so another client can safely try again.
type connectError struct{ error }

func (e connectError) Unwrap() error { return e.error }

func isConnectError(err error) bool { return errors.As(err, &connectError{}) }
