package gitstate

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"
)

// An Elsewhere is another repository than the remote, from which commits are taken. They come into the store with their history, so
// that a publication can put branches of the remote on them: nothing that was published depends on the other repository.
// It may be used concurrently.
type Elsewhere struct {
	// Identity is how documents name the repository, see [RepositoryIdentity].
	Identity string

	store  *Store
	remote *remote

	mu    sync.Mutex
	asked bool // what refs there are
}

// A MissingRevisionError tells that a repository has no such branch, tag or commit, or more than one thing of the name.
type MissingRevisionError struct {
	Repository, Revision string
	Ambiguous            bool
}

func (e *MissingRevisionError) Error() string {
	if e.Ambiguous {
		return fmt.Sprintf("%s has both a branch and a tag %q; write refs/heads/%s or refs/tags/%s", e.Repository,
			e.Revision, e.Revision, e.Revision)
	}
	return fmt.Sprintf("%s has no branch, tag or commit %q; correct the name (a commit needs all 40 digits)", e.Repository, e.Revision)
}

// Elsewhere opens the repository at an address, "." for the remote itself. Git's insteadOf rules apply. The same address gives
// the same Elsewhere, which asks the repository for its branches once.
func (s *Store) Elsewhere(ctx context.Context, address string) (*Elsewhere, error) {
	identity, err := s.RepositoryIdentity(address)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	known := s.elsewheres[address]
	s.mu.Unlock()
	if known != nil {
		return known, nil
	}
	x := &Elsewhere{Identity: identity, store: s, remote: s.remote}
	if identity != "." {
		at := address
		if !schemeOf.MatchString(address) && !scpAddress.MatchString(address) {
			at = localPath(address, s.Root(), s.home())
		} else if s.workspace != nil {
			if out, err := s.workspace.git(ctx, nil, "ls-remote", "--get-url", "--", address); err == nil &&
				strings.TrimSpace(string(out)) != "" {
				at = strings.TrimSpace(string(out))
			}
		}
		if x.remote, err = newRemote(at, s.credentialsFor(at), s.workspace, s.remote.timeout, s.remote.maxWait); err != nil {
			return nil, err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if known := s.elsewheres[address]; known != nil {
		return known, nil
	}
	s.elsewheres[address] = x
	return x, nil
}

// RepositoryIdentity is how documents name the repository at an address, taken from the clone; see the function.
func (s *Store) RepositoryIdentity(address string) (string, error) {
	return RepositoryIdentity(address, s.Root(), s.home())
}

// home is the user's home directory, "" when it is not known.
func (s *Store) home() string {
	if s.workspace == nil {
		return ""
	}
	for _, entry := range s.workspace.environ {
		if value, ok := strings.CutPrefix(entry, "HOME="); ok {
			return value
		}
	}
	return ""
}

// credentialsFor are those for another repository: its own where there are some, else ours.
func (s *Store) credentialsFor(address string) Credentials {
	c, own := s.credentials, s.elsewhereCredentials
	if u, err := url.Parse(address); err == nil && own.Token != "" && covers(own.TokenURLs, u) {
		c.Token, c.TokenUser, c.TokenURLs = own.Token, own.TokenUser, own.TokenURLs
	}
	if own.SSHKeyFile != "" {
		c.SSHKeyFile, c.SSHKeyPassphrase = own.SSHKeyFile, own.SSHKeyPassphrase
	}
	return c
}

// Resolve finds the full id of the commit that a branch, a tag, a whole ref name, HEAD or a full id names in the repository
// (chapter E, 4.5). An error is a *[MissingRevisionError] or a *[FetchError].
func (x *Elsewhere) Resolve(ctx context.Context, revision string) (string, error) {
	if plumbing.IsHash(revision) {
		return revision, nil
	}
	if x.Identity == "." && revision == "HEAD" {
		return x.store.Resolve(ctx, revision)
	}
	refs, err := x.refs(ctx)
	if err != nil {
		return "", err
	}
	missing := &MissingRevisionError{Repository: x.remote.shown, Revision: revision}
	if revision == "HEAD" || strings.HasPrefix(revision, "refs/") {
		if id, ok := refs[revision]; ok {
			return id.String(), nil
		}
		return "", missing
	}
	branch, isBranch := refs[headsPrefix+revision]
	tag, isTag := refs["refs/tags/"+revision]
	switch {
	case isBranch && isTag:
		missing.Ambiguous = true
		return "", missing
	case isBranch:
		return branch.String(), nil
	case isTag:
		return tag.String(), nil
	}
	return "", missing
}

// refs are those of the repository with the commits that they lead to, asked for once.
func (x *Elsewhere) refs(ctx context.Context) (map[string]plumbing.Hash, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if !x.asked && (x.Identity != "." || x.remote.notedRefs() == nil) {
		if err := x.remote.fetch(ctx, func(advertised) request { return request{} }, nil); err != nil {
			return nil, err
		}
	}
	x.asked = true
	return x.remote.notedRefs(), nil
}

// Commit reads a commit of the repository. What neither the clone nor the remote has is fetched from there, with its whole history;
// known are commits that the remote has, whose history need not come again.
func (x *Elsewhere) Commit(ctx context.Context, revision string, known ...string) (*Snapshot, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return nil, err
	}
	s := x.store
	if x.Identity == "." || s.objects.hasSnapshot(id) || s.remote.hasTip(id) {
		return s.remoteSnapshot(ctx, id)
	}
	if _, err := x.refs(ctx); err != nil {
		return nil, err
	}
	var haves []plumbing.Hash
	for _, other := range known {
		if plumbing.IsHash(other) && s.remote.hasTip(plumbing.NewHash(other)) {
			if _, err := s.remoteSnapshot(ctx, plumbing.NewHash(other)); err == nil {
				haves = append(haves, plumbing.NewHash(other))
			}
		}
	}
	err = x.remote.fetch(ctx, func(a advertised) request {
		return request{wants: a.holding(id, x.remote.notedRefs()),
			haves: haves}
	}, s.objects.receive)
	missing := &MissingRevisionError{Repository: x.remote.shown, Revision: revision}
	var failed *FetchError
	switch {
	case errors.As(err, &failed) && failed.Kind == NotFound && len(x.remote.notedRefs()) > 0:
		return nil, missing // the repository answered before
	case err != nil:
		return nil, err
	}
	if _, err := s.objects.commit(id); errors.Is(err, plumbing.ErrObjectNotFound) {
		return nil, missing
	} else if err != nil {
		return nil, err
	}
	s.objects.mark(s.objects.brought, id, true)
	return s.objects.snapshot(id)
}

// holding returns what to ask for to get a commit: a ref that leads to it, itself, or every tip. An annotated tag is given by its
// own id only.
func (a advertised) holding(id plumbing.Hash, peeled map[string]plumbing.Hash) []plumbing.Hash {
	if a.gives(id) {
		return []plumbing.Hash{id}
	}
	for name, at := range peeled {
		if at == id && !a.refs[name].IsZero() {
			return []plumbing.Hash{a.refs[name]}
		}
	}
	return a.tips()
}

// hasTip tells whether a ref of the remote is at a commit, as the last session told.
func (r *remote) hasTip(id plumbing.Hash) bool {
	for _, tip := range r.notedRefs() {
		if tip == id {
			return true
		}
	}
	return false
}

// LookElsewhere makes the store ask other repositories, by their identities, for a commit that neither the clone nor the remote has:
// a pin may be lost, and the commit still be where it came from.
func (s *Store) LookElsewhere(repositories func(revision string) []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.elsewhereOf = repositories
}

// fromElsewhere is such a commit, nil when nobody has it.
func (s *Store) fromElsewhere(ctx context.Context, revision string) *Snapshot {
	s.mu.Lock()
	repositories := s.elsewhereOf
	s.mu.Unlock()
	if repositories == nil {
		return nil
	}
	for _, address := range repositories(revision) {
		x, err := s.Elsewhere(ctx, address)
		if err != nil || x.Identity == "." {
			continue
		}
		if found, err := x.Commit(ctx, revision); err == nil {
			return found
		}
	}
	return nil
}

// Secrets are the passwords and tokens in the repository's address, for whoever hides them.
func (x *Elsewhere) Secrets() []string {
	x.remote.redactor.mu.RLock()
	defer x.remote.redactor.mu.RUnlock()
	return append([]string(nil), x.remote.redactor.secrets...)
}
