package transport

import (
	"context"
	"sync"

	"github.com/go-git/go-git/v5/plumbing/transport"
)

// An sshChoice looks once for the user's ssh, which then serves all sessions, with the same key as for git push. Without it, the
// built-in client does.
type sshChoice struct {
	target  sshTarget
	options Options

	mu       sync.Mutex
	searched bool
	ssh      *openSSH
}

// newSSHChoice returns nil if the user's ssh must not run for a remote.
func newSSHChoice(address string, ep *transport.Endpoint, o Options) *sshChoice {
	if ep.Protocol != "ssh" || o.Credentials.UserSSH == nil {
		return nil
	}
	target, safe := parseSSHTarget(address, ep)
	if !safe {
		return nil
	}
	return &sshChoice{target: target, options: o}
}

// program returns the user's ssh, or nil if it cannot be used. The receiver may be nil.
func (c *sshChoice) program(ctx context.Context) *openSSH {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.searched {
		search, cancel := context.WithTimeout(ctx, c.options.IdleTimeout)
		defer cancel()
		c.ssh = findOpenSSH(search, c.target, c.options)
		c.searched = ctx.Err() == nil
	}
	return c.ssh
}

// session runs use with the client that reaches the remote.
func (r *Remote) session(ctx context.Context, use sessionFunc) error {
	ssh := r.ssh.program(ctx)
	if ssh == nil {
		return r.builtInSession(ctx, use)
	}
	ctx, _, cancel := watch(ctx, r.IdleTimeout)
	defer cancel()
	return sessionError(ctx, use(ctx, openSSHTransport{ctx, ssh}, nil, nil))
}
