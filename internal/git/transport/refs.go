package transport

import (
	"maps"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/capability"
)

// Refs returns the refs of the last fetch, with tags peeled and later pushes applied. It is nil before the first fetch and
// must not be modified.
func (r *Remote) Refs() map[string]plumbing.Hash {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.refs
}

// HasTip reports whether any of [Remote.Refs] points to the commit.
func (r *Remote) HasTip(id plumbing.Hash) bool {
	for _, tip := range r.Refs() {
		if tip == id {
			return true
		}
	}
	return false
}

// DefaultBranch returns the branch that HEAD pointed to in the last session, or "" if it is unknown.
func (r *Remote) DefaultBranch() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.defaultBranch
}

// recordRefs stores an advertisement for [Remote.Refs].
func (r *Remote) recordRefs(a *packp.AdvRefs) {
	refs := maps.Clone(a.References)
	if refs == nil {
		refs = map[string]plumbing.Hash{}
	}
	maps.Copy(refs, a.Peeled)
	if a.Head != nil {
		refs["HEAD"] = *a.Head
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refs = refs
}

func (r *Remote) recordDefaultBranch(c *capability.List) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.defaultBranch = ""
	for _, symref := range c.Get(capability.SymRef) {
		if branch, ok := strings.CutPrefix(symref, "HEAD:refs/heads/"); ok {
			r.defaultBranch = branch
		}
	}
}

// recordUpdates applies a successful push to the recorded refs.
func (r *Remote) recordUpdates(updates []*packp.Command) {
	r.mu.Lock()
	defer r.mu.Unlock()
	refs := maps.Clone(r.refs) // others may be reading the old ones
	if refs == nil {
		return
	}
	for _, u := range updates {
		if u.New.IsZero() {
			delete(refs, u.Name.String())
		} else {
			refs[u.Name.String()] = u.New
		}
	}
	r.refs = refs
}
