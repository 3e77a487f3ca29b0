package gitstate

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/clone"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// Externals opens the external repositories that documents name.
type Externals struct {
	clone    *clone.Clone
	remote   *Remote
	options  transport.Options // with the credentials of the state remote
	override transport.Credentials

	mu                 sync.Mutex
	opened             map[string]*External // by address
	sourceRepositories func(revision string) []string
}

// An External is a repository other than the state remote. Its commits are fetched with their history, so that they can be
// pinned on the state remote and published state never depends on it. It is safe for concurrent use.
type External struct {
	// Identity is the name under which documents refer to the repository; see [transport.RepositoryIdentity]. It is "." for the
	// state remote.
	Identity string

	state  *Remote
	remote *transport.Remote

	mu     sync.Mutex
	listed bool // the refs have been listed
}

// A MissingRevisionError reports a revision that is missing from a repository or ambiguous in it.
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

// Open returns the repository at an address, or the state remote for ".". Git's insteadOf rules apply. Each
// repository's refs are listed once per Store.
func (e *Externals) Open(ctx context.Context, address string) (*External, error) {
	identity, err := e.clone.RepositoryIdentity(address)
	if err != nil {
		return nil, err
	}
	e.mu.Lock()
	known := e.opened[address]
	e.mu.Unlock()
	if known != nil {
		return known, nil
	}
	external := &External{Identity: identity, state: e.remote, remote: e.remote.conn}
	if identity != "." {
		resolved := e.clone.ResolveAddress(ctx, address)
		if external.remote, err = transport.New(resolved, e.optionsFor(resolved)); err != nil {
			return nil, err
		}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if known := e.opened[address]; known != nil {
		return known, nil
	}
	e.opened[address] = external
	return external, nil
}

// optionsFor returns the options for an external repository. Credentials default to those of the state remote.
func (e *Externals) optionsFor(address string) transport.Options {
	options := e.options
	override := e.override
	if override.Token != "" && transport.Covers(override.TokenURLs, address) {
		options.Credentials.Token = override.Token
		options.Credentials.TokenUser = override.TokenUser
		options.Credentials.TokenURLs = override.TokenURLs
	}
	if override.SSHKeyFile != "" {
		options.Credentials.SSHKeyFile = override.SSHKeyFile
		options.Credentials.SSHKeyPassphrase = override.SSHKeyPassphrase
	}
	return options
}

// Resolve returns the commit ID for a branch, tag, full ref name, HEAD or full ID. An error is a *[MissingRevisionError] or a
// *[transport.FetchError].
func (x *External) Resolve(ctx context.Context, revision string) (string, error) {
	if plumbing.IsHash(revision) {
		return revision, nil
	}
	if x.Identity == "." && revision == "HEAD" {
		return x.state.local.resolveCommit(ctx, revision)
	}
	refs, err := x.refs(ctx)
	if err != nil {
		return "", err
	}
	missing := &MissingRevisionError{Repository: x.remote.String(), Revision: revision}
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

// refs returns the repository's peeled refs, listing them on first use.
func (x *External) refs(ctx context.Context) (map[string]plumbing.Hash, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	fetchedAsState := x.Identity == "." && x.remote.Refs() != nil // a fetch of the state branches has listed them
	if !x.listed && !fetchedAsState {
		if _, err := listRefs(ctx, x.remote); err != nil {
			return nil, err
		}
	}
	x.listed = true
	return x.remote.Refs(), nil
}

// Commit reads a commit. Unless the clone or the state remote has it, it is fetched with its history. known lists commits that
// may already be pinned on the state remote, so that their history need not be downloaded.
func (x *External) Commit(ctx context.Context, revision string, known ...string) (*Snapshot, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return nil, err
	}
	if x.Identity == "." || x.state.objects.hasSnapshot(id) || x.state.retained()[id] {
		return x.state.snapshot(ctx, id)
	}
	if _, err := x.refs(ctx); err != nil {
		if commit, stateErr := x.state.snapshot(ctx, id); stateErr == nil { // a branch that this run has not read retains it
			return commit, nil
		}
		return nil, err
	}
	haves := x.onStateRemote(ctx, known)
	err = x.remote.Fetch(ctx, func(a transport.Advertisement) transport.Request {
		return transport.Request{Wants: a.WantsForPeeled(id, x.remote.Refs()), Haves: haves}
	}, x.state.objects.receive)
	missing := &MissingRevisionError{Repository: x.remote.String(), Revision: revision}
	switch {
	case isUnknownCommit(err):
		return nil, missing
	case err != nil:
		return nil, err
	}
	if _, err := x.state.objects.commit(id); errors.Is(err, plumbing.ErrObjectNotFound) {
		return nil, missing
	} else if err != nil {
		return nil, err
	}
	x.state.objects.mark(x.state.objects.imported, id, true)
	return x.state.objects.snapshot(id)
}

// onStateRemote returns those of the revisions that the state remote retains, and makes sure that they are stored. It
// omits any that cannot be read, which only makes the download larger.
func (x *External) onStateRemote(ctx context.Context, revisions []string) []plumbing.Hash {
	var ids []plumbing.Hash
	for _, revision := range revisions {
		id, err := parseRevision(revision)
		if err != nil || !x.state.retained()[id] {
			continue
		}
		if _, err := x.state.snapshot(ctx, id); err != nil {
			continue
		}
		ids = append(ids, id)
	}
	return ids
}

// SetSourceRepositories names the external repositories to try for a commit that neither the clone nor the remote has, for
// example after a pin was deleted.
func (e *Externals) SetSourceRepositories(repositories func(revision string) []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.sourceRepositories = repositories
}

// find returns the commit from the first source repository that has it, or nil.
func (e *Externals) find(ctx context.Context, revision string) *Snapshot {
	e.mu.Lock()
	repositories := e.sourceRepositories
	e.mu.Unlock()
	if repositories == nil {
		return nil
	}
	for _, address := range repositories(revision) {
		x, err := e.Open(ctx, address)
		if err != nil || x.Identity == "." {
			continue
		}
		if found, err := x.Commit(ctx, revision); err == nil {
			return found
		}
	}
	return nil
}

// Secrets returns the repository's passwords and tokens, for redaction.
func (x *External) Secrets() []string {
	return x.remote.Secrets()
}
